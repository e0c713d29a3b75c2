//go:build !(linux || darwin || freebsd || windows)

package diskspace

import "errors"

// Space returns errors.ErrUnsupported on this platform.
func Space(string) (size, free uint64, err error) { return 0, 0, errors.ErrUnsupported }

func freeInodes(string) (free uint64, limited bool) { return 0, false }
