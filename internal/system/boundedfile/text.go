package server

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/text/textfile"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// ReadText reads a hand-edited text file of at most limit bytes. It converts the text to UTF-8 with
// LF line endings, so that the result does not depend on the editor that saved the file.
func ReadText(path string, limit int) ([]byte, error) {
	b, err := boundedfile.Read(path, limit)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// ReadSecret reads a token or the cluster secret from a file with one line. As with ReadText, the
// result does not depend on the file's encoding or line ending. ReadSecret returns an error if the
// contents are ambiguous or the secret is too short. It ignores further lines that start with
// "also:", which hold other values that a server accepts during a rotation.
func ReadSecret(path string) (string, error) {
	values, err := credential.ReadFile(path)
	if err != nil {
		return "", err
	}
	return values[0], nil
}
