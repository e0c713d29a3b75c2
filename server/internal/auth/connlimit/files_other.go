//go:build !unix

package connlimit

// FileLimit returns a large number, because this system has no limit on open files per process.
func FileLimit() int { return maxFiles }

// FilesInUse returns an estimate of how many files the process has open.
func FilesInUse() int { return usualFiles }

func outOfFiles(error) bool { return false }
