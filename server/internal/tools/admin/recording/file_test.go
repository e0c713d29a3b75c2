package recording

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/ndjson"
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

func TestALargeFileIsRefusedByItsStart(t *testing.T) {
	for start, want := range map[string]string{
		"":         "this is no recording",
		"RAFTTRC1": "header cannot be read",
		"RAFTTRC2": "major version 2",
		strings.Repeat(`{"hello":1}`+"\n", headBytes/8): "line 1: the format is",
	} {
		path := filepath.Join(t.TempDir(), "large")
		if err := errors.Join(os.WriteFile(path, []byte(start), 0o600), os.Truncate(path, 16*headBytes)); err != nil {
			t.Fatal(err)
		}

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := ReadFile(path)
		runtime.ReadMemStats(&after)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: got %v, want %q", start, err, want)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 3*headBytes {
			t.Errorf("%.20q: it allocated %d bytes", start, allocated)
		}
	}
}

func TestALargeRecordingOpens(t *testing.T) {
	var binary, lines bytes.Buffer
	header := trace.Header{Major: trace.Major}
	w, err := trace.NewWriter(&binary, header)
	n, linesErr := ndjson.NewWriter(&lines, header)
	err = errors.Join(err, linesErr)
	caption := trace.Event{Body: trace.Caption{Text: strings.Repeat("ä", 30_000)}}
	for err == nil && binary.Len() <= headBytes {
		err = errors.Join(w.Append(&caption), n.Append(&caption))
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}

	for _, data := range []*bytes.Buffer{&binary, &lines} {
		path := filepath.Join(t.TempDir(), "large")
		if err := os.WriteFile(path, data.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
		if f, err := Open(path); err != nil || !f.Complete || f.End != data.Len() {
			t.Errorf("%.8q: got %+v, %v", data, f, err)
		}
	}
}
