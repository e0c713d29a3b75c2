//go:build !linux

package logstore

// origin is not implemented on this platform, so copied directories are not detected.
func (osFS) origin(string) (origin, error) { return origin{}, nil }
