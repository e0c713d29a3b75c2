package store

// DirectFS is an FS with direct I/O: writes that bypass the page cache.
//
// Deprecated: The store writes through the page cache and never calls OpenDirect. A DirectFS still
// works as an FS.
type DirectFS interface {
	FS
	// OpenDirect opens an existing file for writing whole blocks, and returns the block size.
	OpenDirect(name string) (h Handle, block int, err error)
}
