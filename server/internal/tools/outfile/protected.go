package outfile

// This file decides from a file's first bytes whether it may be a recording or a backup.

import (
	"bytes"
	"io"
	"os"
	"unicode/utf8"
)

// headBytes is how much of a file is examined.
const headBytes = 4096

// whyProtected returns why the regular file at path is replaced only with --force, or "" if it is
// empty or ordinary text.
//
// Every binary file is protected, because recordings and backups are often compressed, archived or
// encrypted, and a damaged one may still be worth keeping. The pictures, diagrams, scripts and
// reports that the commands write are all text.
func whyProtected(path string) string {
	head, err := readHead(path)
	if err != nil {
		return "cannot be read, and may be a recording or a backup"
	}

	text := bytes.TrimLeft(head, "\ufeff \t\r\n")
	isJSONRecording := bytes.HasPrefix(text, []byte("{")) &&
		bytes.Contains(text, []byte(`"raftarium-trace"`))

	switch {
	case bytes.HasPrefix(text, []byte("RAFTTRC")), isJSONRecording:
		return "is a recording"
	case bytes.HasPrefix(text, []byte("RFTBACK")):
		return "is a backup"
	case bytes.HasPrefix(text, []byte("-----BEGIN")):
		return "may be an encrypted recording or backup"
	case isBinary(head):
		return "is not a text file, and may hold a recording or a backup"
	}
	return ""
}

func readHead(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	return io.ReadAll(io.LimitReader(f, headBytes))
}

// isBinary reports whether the start of a file has a NUL byte or is not UTF-8. It ignores a last
// character that is cut off.
func isBinary(head []byte) bool {
	for utf8.FullRune(head) {
		r, size := utf8.DecodeRune(head)
		isInvalid := r == utf8.RuneError && size == 1
		if r == 0 || isInvalid {
			return true
		}
		head = head[size:]
	}
	return false
}
