package export

import (
	"bytes"
	"errors"

	"github.com/raftarium/raftarium/raft/textfile"
)

// Plain prepares the contents of a recording file for parsing. It returns the binary format
// unchanged, and converts JSON lines to UTF-8 from whichever encoding an editor saved them in. The
// result may share memory with data. If the file is unusable, the error explains the likely cause.
func Plain(data []byte) ([]byte, error) {
	const magic = "RAFTTRC"
	if len(data) == 0 {
		return nil, errors.New("the file is empty")
	}
	if bytes.HasPrefix(data, []byte(magic)) {
		return data, nil
	}
	// A binary file that was saved as UTF-16 has a byte-order mark and zero bytes between the
	// letters of the magic string.
	if first := data[:min(32, len(data))]; bytes.Contains(bytes.ReplaceAll(first, []byte{0}, nil),
		[]byte(magic)) {
		return nil, errSavedAsText
	}
	head, err := textfile.Decode(textfile.Whole(data[:min(64, len(data))]))
	if err != nil || !bytes.HasPrefix(bytes.TrimSpace(head), []byte("{")) {
		return data, nil // the binary decoder will report the error
	}
	text, err := textfile.Decode(textfile.Whole(data))
	return bytes.TrimLeft(bytes.TrimRight(text, " \t"), " \t\n"), err
}

var errSavedAsText = errors.New("this recording in the binary form was saved as text, by an " +
	"editor or by > in PowerShell, which destroys it: make it again with --out, or copy the file " +
	"as it is")
