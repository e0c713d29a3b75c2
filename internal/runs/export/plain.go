package export

import (
	"bytes"
	"errors"

	"github.com/raftarium/raftarium/internal/text/textfile"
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
	mayBeBinary := bytes.IndexByte(data, 0) >= 0 && data[0] != '{'
	if err != nil && mayBeBinary {
		// The advice in err, to save the file as UTF-8, would not repair a binary recording.
		return nil, errors.New("this is no recording, or an editor or > in PowerShell has " +
			"re-encoded it; make it again with --out")
	}
	if err != nil {
		return nil, err
	}

	text = bytes.TrimLeft(bytes.TrimRight(text, " \t"), " \t\n")
	if !bytes.HasPrefix(text, []byte("{")) {
		return data, nil // the binary decoder will report the error
	}
	return text, nil
}
