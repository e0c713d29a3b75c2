//go:build !linux

package logwatch

// isSurelyLinked leaves the answer to linkCount, because only Linux has a cheaper way to ask.
func isSurelyLinked(statFile) bool { return false }
