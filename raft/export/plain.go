package export

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/raft/textfile"
)

// Plain prepares the contents of a recording file for parsing. It returns the binary format
// unchanged, and decodes JSON lines as a text file. The result may share memory with data. If the
// file is unusable, the error explains the likely cause.
func Plain(data []byte) ([]byte, error) {
	const magic = "RAFTTRC"
	if len(data) == 0 {
		return nil, errors.New("the file is empty")
	}
	if bytes.HasPrefix(data, []byte(magic)) {
		return data, nil
	}

	text, err := textfile.DecodeTruncated(data)
	if err != nil {
		return nil, fmt.Errorf("this is no recording, or it is damaged: %w. If a binary recording "+
			"was saved as text, by an editor or by > in PowerShell, make it again with --out", err)
	}
	text = bytes.TrimLeft(bytes.TrimRight(text, " \t"), " \t\n")
	if !bytes.HasPrefix(text, []byte("{")) {
		return data, nil // the binary decoder will report the error
	}
	return text, nil
}
