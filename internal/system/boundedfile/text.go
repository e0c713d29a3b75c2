package boundedfile

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/text/textfile"
)

// ReadText reads a hand-edited text file of at most limit bytes. It converts the text to UTF-8 with
// LF line endings, so that the result does not depend on the editor that saved the file.
func ReadText(path string, limit int) ([]byte, error) {
	b, err := Read(path, limit)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}
