package credential

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

const (
	minLength   = 16      // minimum length of a token or secret
	maxFileSize = 4 << 10 // bytes
)

// alsoPrefix marks a line with an additional accepted value. The prefix is required so that a title
// or a comment in the file never becomes a valid token.
const alsoPrefix = "also:"

// ReadFile returns the values in a credential file: the primary value, followed by the values on
// lines that start with "also:". It tolerates UTF-16, byte-order marks and any line endings.
func ReadFile(path string) ([]string, error) {
	b, err := boundedfile.Read(path, maxFileSize)
	if err != nil {
		return nil, err
	}
	values, err := parse(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, value := range values {
		if len(value) < minLength {
			return nil, fmt.Errorf("%s holds %d characters; a secret needs at least %d", path,
				len(value), minLength)
		}
	}
	return values, nil
}

func parse(b []byte) ([]string, error) {
	text, err := textfile.Decode(b)
	if err != nil {
		return nil, err
	}
	var unmarked []byte
	var also []string
	for line := range bytes.Lines(text) {
		word, err := textfile.Word(line)
		if err != nil {
			return nil, err
		}
		if len(word) < len(alsoPrefix) || !strings.EqualFold(word[:len(alsoPrefix)], alsoPrefix) {
			unmarked = append(unmarked, line...)
			continue
		}
		also = append(also, strings.TrimSpace(word[len(alsoPrefix):]))
	}
	first, err := textfile.Word(unmarked)
	if err != nil {
		return nil, fmt.Errorf("%w; further lines must start with %q", err, alsoPrefix)
	}
	return append([]string{first}, also...), nil
}
