package recording

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// Recorder writes the events of a running cluster to a file.
type Recorder struct {
	remote.Watcher
	Path   string
	Span   time.Duration // how long to record; 0 means until the context is done
	Last   time.Duration // rotate the file after this long; 0 means never
	Force  bool          // overwrite existing files
	Events int           // how many events have been written

	stop      context.CancelCauseFunc // stops recording, with the write error as the cause
	file      *os.File
	rotated   bool // the file at RotatedPath was written by this recorder
	out       *trace.Writer
	state     trace.State
	bodies    trace.Bodies
	began     raft.Time // time of the current file's first event
	lastFlush time.Time

	past        history.Ring // the cluster's event history
	pastWritten uint64       // the version of it that the current file has
}

// Record writes events to r.Path until ctx is done or r.Span has elapsed.
func (r *Recorder) Record(ctx context.Context) error {
	if r.Span < 0 || r.Last < 0 {
		return exit.Invalid(errors.New("--for and --last must not be negative"))
	}

	files := []string{r.Path}
	if r.Last > 0 {
		files = append(files, RotatedPath(r.Path))
	}
	for _, file := range files {
		if err := r.target(file).Check(); err != nil {
			return err
		}
	}

	if r.Span > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, r.Span)
		defer cancel()
	}
	ctx, r.stop = context.WithCancelCause(ctx)
	defer r.stop(nil)

	r.Consume, r.Aside, r.past.Capacity = r.write, r.mergeHistory, history.ClusterCapacity
	r.State = &r.state
	err := r.Run(ctx)
	if err == nil && errors.Is(context.Cause(ctx), ErrWrite) {
		err = context.Cause(ctx)
	}

	if r.file == nil {
		if err == nil && !exit.Interrupted(ctx) {
			err = r.CheckReachable()
		}
		if err == nil {
			err = errors.New("nothing was recorded: no events came")
		}
		return err
	}

	if r.Disconnected && r.out != nil {
		err = errors.Join(err, r.markServersSilent())
	}
	err = errors.Join(err, r.close())
	fmt.Fprintf(r.Log, "%s has %s. Open it in the web UI, or look for broken properties with "+
		"'raftarium check %s'.\n", r.Path, humanize.Count(r.Events, "event"),
		humanize.Shell(r.Path))
	return err
}

// markServersSilent ends a recording whose connection was lost. The servers may have continued to
// run, so the recording must not look complete.
func (r *Recorder) markServersSilent() error {
	for i := range r.state.Nodes {
		n := &r.state.Nodes[i]
		if !n.Alive || n.Silent {
			continue
		}

		id := trace.EventID{Node: trace.FirstHub, Boot: 1, N: uint64(r.Events)}
		silent := trace.Event{ID: id, At: r.state.At, Body: trace.Silent{Node: n.ID}}
		if err := r.put(&silent); err != nil {
			return err
		}
	}
	return nil
}

// ErrWrite is wrapped by errors that occur while writing the file.
var ErrWrite = errors.New("the recording has stopped")

// write appends all events that have been received so far.
func (r *Recorder) write() error {
	buf := make([]trace.Event, 0, 256)
	for {
		events, err := r.Next(buf[:0])
		for i := range events {
			if err := r.put(&events[i]); err != nil {
				r.stop(fmt.Errorf("%w: %w", ErrWrite, err))
				return err
			}
		}
		if err != nil || len(events) == 0 {
			return errors.Join(err, r.flush())
		}
	}
}

// flushInterval is the minimum time between two flushes of buffered events to the file.
const flushInterval = time.Second

func (r *Recorder) flush() error {
	if r.out == nil || time.Since(r.lastFlush) < flushInterval {
		return nil
	}
	r.lastFlush = time.Now()
	if err := r.out.Flush(); err != nil {
		r.stop(fmt.Errorf("%w: %w", ErrWrite, err))
		return err
	}
	return nil
}

// put appends one event, and rotates the file at a key frame once it spans r.Last. Every file
// starts with a key frame (a snapshot of the full state), so that it can be read on its own.
func (r *Recorder) put(ev *trace.Event) error {
	_, key := ev.Body.(trace.KeyFrame)
	full := r.Last > 0 && r.out != nil && ev.At-r.began >= raft.Time(r.Last/time.Microsecond)
	if key && full {
		if err := r.rotate(); err != nil {
			return err
		}
	}

	if r.out == nil {
		if err := r.create(ev.At); err != nil {
			return err
		}
		if !key || full { // a periodic key frame lacks the data of old entries
			if err := r.out.KeyFrame(r.state.Clone(),
				r.bodies.Newest(keyFrameBodyBytes)); err != nil {
				return err
			}
		}
	}

	world.Apply(&r.state, &r.bodies, ev)
	r.Events++
	if err := r.out.Append(ev); err != nil {
		return err
	}
	return r.writeHistory()
}

// mergeHistory takes the event history from one of the hub's JSON frames.
func (r *Recorder) mergeHistory(text []byte) error {
	var aside struct{ Past []history.Event }
	if err := json.Unmarshal(text, &aside); err != nil {
		return fmt.Errorf("reading the event history: %w", err)
	}
	r.past.Merge(aside.Past, 0)
	return nil
}

// writeHistory appends the part of the event history that the current file does not have.
func (r *Recorder) writeHistory() error {
	events, version := r.past.Since(r.pastWritten)
	r.pastWritten = version
	for i := range events {
		r.Events++
		err := r.out.Append(&trace.Event{At: r.state.At, Body: events[i].Measured()})
		if err != nil {
			return err
		}
	}
	return nil
}

// keyFrameBodyBytes limits the total size of the log entry payloads in the full state (key frame)
// at the start of a file.
const keyFrameBodyBytes = 1 << 20

// target returns the output file at path.
func (r *Recorder) target(path string) *outfile.Target {
	return &outfile.Target{Path: path, Force: r.Force, OnlyNew: true}
}

// create creates the file and writes its header. An older file is replaced only after the header
// has been written.
func (r *Recorder) create(at raft.Time) error {
	header := r.Stream.Header()
	f, err := r.target(r.Path).Create(Mode(header))
	if err != nil {
		return err
	}
	defer f.Discard()

	destination := &struct{ io.Writer }{f}
	out, err := trace.NewWriter(destination, header)
	if err != nil {
		return err
	}
	if r.file, err = f.Publish(); err != nil {
		return err
	}
	destination.Writer = r.file

	r.out = out
	r.began, r.lastFlush, r.pastWritten = at, time.Now(), 0
	return nil
}

// rotate closes the file, and renames it to RotatedPath.
func (r *Recorder) rotate() error {
	// Another program may have created that file since Record checked it.
	if !r.rotated {
		if err := r.target(RotatedPath(r.Path)).Check(); err != nil {
			return err
		}
	}
	if err := r.close(); err != nil {
		return err
	}
	r.rotated = true
	return inuse.Rename(r.Path, RotatedPath(r.Path))
}

// close writes the trailer and closes the file, if it is open.
func (r *Recorder) close() error {
	if r.out == nil {
		return nil
	}
	err := errors.Join(r.out.Close(), r.file.Close())
	r.out = nil
	return err
}

// RotatedPath returns the name that a recording file gets when it is rotated: "a.raftrace" becomes
// "a.before.raftrace".
func RotatedPath(path string) string {
	ext := filepath.Ext(path)
	return strings.TrimSuffix(path, ext) + ".before" + ext
}
