package exit

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestStatusLooksThroughWrappedErrors(t *testing.T) {
	for want, err := range map[int]error{0: nil, Failed: io.EOF,
		Usage:     fmt.Errorf("putting: %w", Usagef("--ttl: %w", io.EOF)),
		Undecided: errors.Join(io.EOF, Error{Undecided, io.EOF})} {
		if got := Status(err); got != want || err != nil && !errors.Is(err, io.EOF) {
			t.Errorf("%v has status %d, want %d", err, got, want)
		}
	}
}
