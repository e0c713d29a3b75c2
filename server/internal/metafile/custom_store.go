package metafile

import (
	"slices"

	"github.com/raftarium/raftarium/store"
)

// CustomStore is the name of the file that marks the data directory of a server with a custom
// store. Such a directory has the server's identity, but not its log.
const CustomStore = "uses-custom-store"

// HasCustomStore reports whether dir contains the CustomStore marker file. It returns false if dir
// cannot be read, and leaves that error to the code that opens the store.
func HasCustomStore(fsys store.FS, dir string) bool {
	names, _ := fsys.List(dir)
	return slices.Contains(names, CustomStore)
}
