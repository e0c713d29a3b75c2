package recording

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

func TestOpenFindsTheEndOfARecording(t *testing.T) {
	var b bytes.Buffer
	w, err := trace.NewWriter(&b, trace.Header{Major: trace.Major})
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	whole := b.String()
	for _, c := range []struct {
		data     string
		complete bool
		trailing int
	}{{whole, true, 0}, {whole + whole, true, len(whole)}, {whole[:len(whole)-1], false, 0}} {
		path := filepath.Join(t.TempDir(), "a.raftrace")
		if err := os.WriteFile(path, []byte(c.data), 0o600); err != nil {
			t.Fatal(err)
		}
		if f, err := Open(path); err != nil || f.Complete != c.complete || f.Trailing != c.trailing {
			t.Errorf("%d of %d bytes: got %+v, %v", len(c.data), len(whole), f, err)
		}
	}
}
