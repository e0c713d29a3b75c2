package diskspace

import "golang.org/x/sys/windows"

// Space returns the size of the file system that contains dir, and the space available to this
// process, in bytes.
func Space(dir string) (size, free uint64, err error) {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return 0, 0, err
	}
	if err := windows.GetDiskFreeSpaceEx(name, &free, &size, nil); err != nil {
		return 0, 0, err
	}
	return size, free, nil
}

func freeInodes(string) (free uint64, limited bool) { return 0, false }
