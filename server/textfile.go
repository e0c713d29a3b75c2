package server

import (
	"fmt"
	"io"
	"os"

	"github.com/raftarium/raftarium/raft/textfile"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// ReadText reads a text file of up to most bytes that a person may have edited. It returns the text
// in UTF-8 with lines that end in a line feed, whichever editor saved it.
func ReadText(path string, most int) ([]byte, error) {
	b, err := readSome(path, most)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// ReadSecret reads a file that holds one line: a token, or the secret that members share. The same
// line returns the same secret, whichever editor saved it. It refuses a file that would return
// another one, and a secret that is too short. Further lines that start with "also:" are ignored
// here; they hold other values that a server accepts during a rotation.
func ReadSecret(path string) (string, error) {
	values, err := credential.ReadFile(path)
	if err != nil {
		return "", err
	}
	return values[0], nil
}

func readSome(path string, most int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	b, err := io.ReadAll(io.LimitReader(f, int64(most)+1))
	if err == nil && len(b) > most {
		err = fmt.Errorf("%s is longer than the %d bytes allowed", path, most)
	}
	return b, err
}
