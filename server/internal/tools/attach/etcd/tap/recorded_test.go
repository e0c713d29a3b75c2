package tap

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"
)

var rewrite = flag.Bool("rewrite", false, "write what was read into the golden file")

// testTimeout limits every wait in these tests.
const testTimeout = 30 * time.Second

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// messageLog records the messages that a Tap reports, one line each.
type messageLog struct {
	mu    sync.Mutex
	lines []string
}

var fates = [...]string{"passed", "leaves", "cut", "down", "broken"}

func (s *messageLog) add(format string, a ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = append(s.lines, fmt.Sprintf(format, a...))
}

func (s *messageLog) tap() *Tap {
	return New(Config{Message: func(m *Message, fate Fate) {
		line := fmt.Sprintf("%s %x>%x type %d term %d", fates[fate], m.From&0xff, m.To&0xff, m.Type,
			m.Term)
		for _, part := range []struct {
			format string
			value  any
		}{{"after %d", m.Index}, {"of %d", m.LogTerm}, {"commit %d", m.Commit},
			{"reject %v", m.Reject}, {"hint %d", m.RejectHint}, {"%s", string(m.Context)},
			{"snapshot %v", m.Snapshot}} {
			if !reflect.ValueOf(part.value).IsZero() {
				line += " " + fmt.Sprintf(part.format, part.value)
			}
		}
		for _, e := range m.Entries {
			line += fmt.Sprint(" ", e)
		}
		s.add("%s", line)
	}, ParseError: func(from, to ID, err error) { s.add("unread %x>%x: %v", from&0xff, to&0xff, err) }})
}

func (s *messageLog) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.lines, "\n") + "\n"
}

// listen listens on loopback until the test ends.
func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// member starts a fake member that accepts one connection, reads the given number of bytes and then
// writes the answer.
func member(t *testing.T, asked int, answer []byte) (at string, got <-chan []byte) {
	l, read := listen(t), make(chan []byte, 1)
	go func() {
		defer close(read)
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(testTimeout))
		b := make([]byte, asked)
		n, _ := io.ReadFull(conn, b)
		_, _ = conn.Write(answer)
		read <- b[:n]
	}()
	return l.Addr().String(), read
}

// play sends recorded traffic through a relay in both directions, and fails the test if the relay
// changes any byte.
func play(t *testing.T, s *messageLog, up, down []byte) {
	t.Helper()
	to, got := member(t, len(up), down)
	tap, l := s.tap(), listen(t)
	tap.Relay(l, to)
	defer tap.Close()
	conn, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(testTimeout))
	if _, err = conn.Write(up); err != nil {
		t.Fatal(err)
	}
	answer, _ := io.ReadAll(conn)
	if !bytes.Equal(answer, down) {
		t.Errorf("%d bytes came back, and not the %d that were sent", len(answer), len(down))
	}
	if asked := <-got; !bytes.Equal(asked, up) {
		t.Errorf("%d bytes arrived, and not the %d that were sent", len(asked), len(up))
	}
}

// TestRecordedConnectionsPassUnchangedAndAreRead replays peer connections that were recorded from
// real etcd clusters.
func TestRecordedConnectionsPassUnchangedAndAreRead(t *testing.T) {
	asked, err := filepath.Glob("testdata/*.up")
	if err != nil || len(asked) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	for _, path := range asked {
		name := strings.TrimSuffix(path, ".up")
		t.Run(filepath.Base(name), func(t *testing.T) {
			up, down := read(t, path), read(t, name+".down")
			var s messageLog
			play(t, &s, up, down)
			if *rewrite {
				if err := os.WriteFile(name+".txt", []byte(s.String()), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if diff := cmp.Diff(string(read(t, name+".txt")), s.String()); diff != "" {
				t.Errorf("what was read is not as in %s.txt (-want +got):\n%s", name, diff)
			}
		})
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
