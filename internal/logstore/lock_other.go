//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package logstore

import "os"

// flock does nothing where the system has none.
func flock(*os.File) error { return nil }

// flockShared does nothing either.
func flockShared(*os.File) error { return nil }
