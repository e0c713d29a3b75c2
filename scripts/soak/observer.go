package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
)

// The event recording is rotated at recordingSize bytes, and only the newest files are retained.
const (
	recordingSize = 24 << 20
	recordings    = 3
)

// observer subscribes to the events of all servers, as 'raftarium run' does. A hub.Hub merges the
// events into one ordered stream and checks Raft's safety properties, and a websocket client of the
// hub records the stream to files.
type observer struct {
	cluster *cluster
	log     *os.File
	count   int // number of recording files created

	mu     sync.Mutex
	hub    *hub.Hub
	stop   func()
	events uint64
	missed uint64
}

// emitTimeout limits the wait until an emitted event appears in the merged stream of all servers'
// events.
const emitTimeout = 2 * time.Second

// watch starts a new hub.Hub, which merges and checks the servers' events, and stops any previous
// hub. It must be called again after a data-loss fault, because the old hub's checks would report
// the server's missing entries as a violation.
func (w *observer) watch() error {
	w.close()

	w.mu.Lock()
	defer w.mu.Unlock()

	var members []trace.Member
	for _, s := range w.cluster.all() {
		members = append(members, w.member(s))
	}
	h := hub.New(hub.Config{Cluster: w.cluster.id, Members: members, Secret: secret,
		Store: "file", Machine: "kv", Title: "soak", Raft: raft.DefaultConfig(),
		Log: slog.New(&violationHandler{slog.NewTextHandler(w.log, nil), w.cluster.report})})
	if w.count > 0 {
		h.Tell(trace.Missed{Count: 1, Why: "the soak listens anew"})
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		h.Close()
		return err
	}

	front := &http.Server{Handler: h, ReadHeaderTimeout: time.Second}
	ctx, cancel := context.WithCancel(context.Background())
	var wait sync.WaitGroup
	wait.Go(func() { _ = front.Serve(l) }) // returns when the server is closed
	wait.Go(func() {
		if err := w.record(ctx, l.Addr().String()); err != nil && ctx.Err() == nil {
			fmt.Fprintln(w.log, "the recording has ended:", err)
		}
	})

	w.hub, w.stop = h, func() {
		cancel()
		h.Close()
		_ = front.Close() // the recorder is the only client
		wait.Wait()
	}
	return nil
}

func (w *observer) member(s *server) trace.Member {
	return trace.Member{ID: s.ID, Name: s.ID.String(), Address: s.Listen}
}

// close stops the hub and the recorder. It waits without holding w.mu, because the recorder needs
// that lock.
func (w *observer) close() {
	w.mu.Lock()
	stop := w.stop
	w.hub, w.stop = nil, nil
	w.mu.Unlock()
	if stop != nil {
		stop()
	}
}

// emit adds an event for an injected fault, and waits until the hub has placed it in the stream.
func (w *observer) emit(body trace.Body) {
	w.mu.Lock()
	h := w.hub
	w.mu.Unlock()
	if h == nil {
		return
	}
	select {
	case <-h.Tell(body):
	case <-time.After(emitTimeout):
	}
}

func (w *observer) join(s *server) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.hub != nil {
		w.hub.Join(w.member(s))
	}
}

func (w *observer) leave(id raft.NodeID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.hub != nil {
		w.hub.Leave(id)
	}
}

// record reads the merged event stream from the hub at address and writes it to rotating files.
func (w *observer) record(ctx context.Context, address string) error {
	conn, _, err := websocket.Dial(ctx, "ws://"+address+"/v1/watch?all", nil)
	if err != nil {
		return err
	}
	defer conn.CloseNow()
	conn.SetReadLimit(framing.MaxDown)

	var failed error
	remote := framing.NewRemote(1, func(frame []byte) {
		failed = errors.Join(failed, conn.Write(ctx, websocket.MessageBinary, frame))
	})
	remote.Hello("")
	remote.Open("")

	var out recording
	defer out.close()
	events := make([]trace.Event, 0, 4096)
	for failed == nil {
		_, frame, err := conn.Read(ctx)
		if err == nil {
			err = remote.Feed(frame)
		}
		if err != nil {
			return err
		}

		for got := cap(events); got == cap(events); {
			if events, _, err = remote.Next(0, events[:0]); err != nil {
				return err
			}
			got = len(events)
			for i := range events {
				if err := w.write(&out, remote.Header(), &events[i]); err != nil {
					return err
				}
			}
		}
	}
	return failed
}

// write appends an event to the recording. Files are rotated only at a key frame (a full copy of
// the cluster state), so that each file can be replayed on its own.
func (w *observer) write(out *recording, h trace.Header, ev *trace.Event) error {
	w.mu.Lock()
	w.events++
	if m, ok := ev.Body.(trace.Missed); ok {
		w.missed += m.Count
	}
	w.mu.Unlock()
	_, key := ev.Body.(trace.KeyFrame)
	if key && (out.file == nil || out.size > recordingSize) {
		out.close()
		w.count++
		if err := out.begin(w.recording(w.count), h); err != nil {
			return err
		}
		_ = os.Remove(w.recording(w.count - recordings)) // the file may not exist
	}
	if out.file == nil {
		return nil
	}
	return out.events.Append(ev)
}

func (w *observer) recording(n int) string {
	return filepath.Join(w.cluster.dir, fmt.Sprintf("events-%03d.raftrace", n))
}

// recording is an open .raftrace file.
type recording struct {
	file   *os.File
	events *trace.Writer
	size   int
}

func (r *recording) begin(path string, h trace.Header) (err error) {
	if r.file, err = os.Create(path); err != nil {
		return err
	}
	r.size = 0
	r.events, err = trace.NewWriter(r, h)
	return err
}

// Write implements io.Writer.
func (r *recording) Write(b []byte) (int, error) {
	r.size += len(b)
	return r.file.Write(b)
}

func (r *recording) close() {
	if r.file != nil {
		_, _ = r.events.Close(), r.file.Close() // a truncated file is still readable
	}
	r.file = nil
}

// violationHandler is the log handler of the hub.Hub that checks the servers' events. The hub logs
// failed safety checks at error level, so the handler reports every error record as a violation.
type violationHandler struct {
	slog.Handler
	report *report
}

// Handle implements slog.Handler.
func (j *violationHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelError {
		text := r.Message
		r.Attrs(func(a slog.Attr) bool {
			text += "; " + a.String()
			return true
		})
		j.report.violation("a check over the events", text)
	}
	return j.Handler.Handle(ctx, r)
}
