package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

func recordCommand() *cobra.Command {
	var r recorder
	cmd := &cobra.Command{
		Use:        "record FILE",
		Short:      "Record all events of a running cluster in a file, for the page and 'check'",
		SuggestFor: []string{"capture", "trace"},
		Long: paragraphs("Record all events of a running cluster in a file, until Ctrl-C. Open "+
			"the file in the page to see what happened, and go back in time in it; 'raftarium "+
			"check' looks for broken properties, and 'raftarium export' converts it.",
			"To have a recording when something goes wrong, let this run all the time with "+
				"--last: it keeps about the last hour, or what you choose, in two files. The "+
				"older one has '.before' in its name.",
			"The file can be opened while the recording goes on, and also if this command is "+
				"killed. Values that clients write are in it."),
		Example: `  raftarium record incident.raftrace
  raftarium record --for 10m --endpoints 10.0.0.1:7001,10.0.0.2:7001 incident.raftrace
  raftarium record --last 1h /var/tmp/cluster.raftrace`,
		Args: words("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.path, r.remarks, r.take = args[0], cmd.ErrOrStderr(), r.write
			if err := r.record(cmd.Context()); err != nil || !r.json {
				return err
			}
			return printJSON(cmd.OutOrStdout(), struct {
				File   string `json:"file"`
				Events int    `json:"events"`
			}{r.path, r.events})
		},
		ValidArgsFunction: cobra.FixedCompletions([]string{"raftrace"},
			cobra.ShellCompDirectiveFilterFileExt),
	}
	r.longFlags(cmd, defaultTimeout, streamTimeout)
	jsonFlag(cmd, &r.json)
	f := cmd.Flags()
	f.DurationVar(&r.span, "for", 0, "how long to record, as 30s or 5m; 0 for until Ctrl-C")
	f.DurationVar(&r.last, "last", 0, "how much to keep at least, as 1h; 0 keeps all")
	f.BoolVar(&r.all, "all", false, "record everything also under load, which slows the servers "+
		"down; else a part is left out then")
	f.BoolVar(&r.force, "force", false, "replace the file if there is one")
	return cmd
}

// recorder writes the events of a cluster into a file.
type recorder struct {
	watcher
	path  string
	span  time.Duration
	last  time.Duration
	force bool
	json  bool

	stop   context.CancelCauseFunc // ends the recording; its cause is what failed, if anything did
	file   *os.File
	out    *trace.Writer
	state  trace.State
	bodies trace.Bodies
	began  raft.Time // the first event of the file
	events int
	told   time.Time // when the last chunk was written
}

func (r *recorder) record(ctx context.Context) error {
	if r.span < 0 || r.last < 0 {
		return usage(errors.New("--for and --last must not be negative"))
	}
	files := []string{r.path}
	if r.last > 0 {
		files = append(files, before(r.path))
	}
	for _, file := range files {
		if _, err := os.Stat(file); err == nil && !r.force {
			return fmt.Errorf("%s exists; name another file, or replace it with --force", file)
		}
	}
	if r.span > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, r.span)
		defer cancel()
	}
	ctx, r.stop = context.WithCancelCause(ctx)
	defer r.stop(nil)
	err := r.run(ctx)
	if err == nil && errors.Is(context.Cause(ctx), errRecording) {
		err = context.Cause(ctx)
	}
	if r.file == nil {
		if err == nil && !interrupted(ctx) {
			err = r.unreachable()
		}
		if err == nil {
			err = errors.New("nothing was recorded: no events came")
		}
		return err
	}
	err = errors.Join(err, r.close())
	fmt.Fprintf(r.remarks, "%s has %s. Open it in the page, or look for broken properties with "+
		"'raftarium check %s'.\n", r.path, count(r.events, "event"), r.path)
	return err
}

// errRecording is wrapped by the error that ends a recording.
var errRecording = errors.New("writing the recording")

// write writes the events that are here.
func (r *recorder) write() error {
	buf := make([]trace.Event, 0, 256)
	for {
		events, _, err := r.remote.Next(world.Never, buf[:0])
		for i := range events {
			if err := r.put(&events[i]); err != nil {
				r.stop(fmt.Errorf("%w %s: %w", errRecording, r.path, err))
				return err
			}
		}
		if err != nil || len(events) == 0 {
			return errors.Join(err, r.flush())
		}
	}
}

// flushTime is how long events may wait until they are in the file.
const flushTime = time.Second

func (r *recorder) flush() error {
	if r.out == nil || time.Since(r.told) < flushTime {
		return nil
	}
	r.told = time.Now()
	if err := r.out.Flush(); err != nil {
		r.stop(fmt.Errorf("%w %s: %w", errRecording, r.path, err))
		return err
	}
	return nil
}

// put writes an event. A file begins with a key frame, so that it can be read alone.
func (r *recorder) put(ev *trace.Event) error {
	_, key := ev.Body.(trace.KeyFrame)
	full := r.last > 0 && r.out != nil && ev.At-r.began >= raft.Time(r.last/time.Microsecond)
	if key && full {
		if err := r.close(); err != nil {
			return err
		}
		if err := os.Rename(r.path, before(r.path)); err != nil {
			return err
		}
	}
	if r.out == nil {
		if err := r.begin(ev.At); err != nil {
			return err
		}
		if !key {
			if err := r.out.KeyFrame(r.state.Clone(), r.bodies.Newest(keyBodies)); err != nil {
				return err
			}
		}
	}
	world.Apply(&r.state, &r.bodies, ev)
	r.events++
	return r.out.Append(ev)
}

// keyBodies is how many bytes of bodies the first key frame has.
const keyBodies = 1 << 20

// begin begins the file.
func (r *recorder) begin(at raft.Time) (err error) {
	if r.file, err = os.Create(r.path); err != nil {
		return err
	}
	r.began, r.told = at, time.Now()
	r.out, err = trace.NewWriter(r.file, r.remote.Header())
	return err
}

// close writes the end of the file, if it is open.
func (r *recorder) close() error {
	if r.out == nil {
		return nil
	}
	err := errors.Join(r.out.Close(), r.file.Close())
	r.out = nil
	return err
}

// before names the file of what was recorded before the present one.
func before(path string) string {
	ext := filepath.Ext(path)
	return strings.TrimSuffix(path, ext) + ".before" + ext
}
