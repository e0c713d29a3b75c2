package native

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// request is one line of input in the step protocol.
type request struct {
	Time     raft.Time         `json:"time"`
	Messages []json.RawMessage `json:"messages,omitzero"`
	// Seed and Disk are set only in the first request.
	Seed *uint64 `json:"seed,omitempty"`
	Disk *string `json:"disk,omitempty"`

	// The remaining fields are only for the shims. A shim receives Input instead of Messages, so
	// that it does not have to parse and re-encode the messages.
	Input  string        `json:"input,omitempty"`
	Shim   *shimSettings `json:"shim,omitempty"`
	Report bool          `json:"report,omitempty"` // asks the Python shim to fill in reply.loaded
	pauseRequest
}

// reply is the line of output that ends a step. It is recognized by the presence of the field
// "wake".
type reply struct {
	Wake     json.RawMessage   `json:"wake"`
	Messages []json.RawMessage `json:"messages"`
	Disk     *string           `json:"disk"`
	Prints   []string          `json:"prints"`

	// The remaining fields are only for the shims. Output holds the program's output in chunks,
	// each prefixed with its stream's number, "1" or "2".
	Output  []string      `json:"output"`
	Failure *step.Failure `json:"failure"`
	Trace   *scriptTrace  `json:"trace"`
	Mark    *markRequest  `json:"mark"` // is sent in a line of its own, without Wake
	loaded
	pauseReply
}

// The shims report these kinds of failure in addition to the kinds in package step.
const (
	unsupportedKind step.FailureKind = "unsupported" // Text names the feature that needs real time
	spinKind        step.FailureKind = "spin"        // a busy loop that another thread might end
)

// maxSeed is the largest seed that is represented exactly in languages that parse JSON numbers as
// float64.
const maxSeed = 1<<53 - 1

// steppedProcess is a process that implements the step protocol, by itself or through a shim.
type steppedProcess struct {
	program *program
	dir     string // its private working directory, if it has one
	boot    step.Boot
	shim    *shimSettings // nil without a shim
	pauses  pauseRequest  // for the next request

	child   *child // nil before the first step, unless there is a shim
	replies *bufio.Reader
	output  output
	errors  *errorPipe
	done    chan struct{} // closed by Close
	workers sync.WaitGroup

	turns   atomic.Uint64                // counts requests and replies, so it is odd during a step
	aborted atomic.Pointer[step.Failure] // why the watchdog killed the process

	// The remaining fields are used by probe.
	report      bool
	loaded      loaded
	unsupported string // the feature that forces the program to run in real time
	spins       bool
}

func (s *steppedProcess) attach(c *child) {
	s.child, s.done = c, make(chan struct{})
	s.replies = bufio.NewReaderSize(c.stdout, 32<<10)
	s.output.limit = s.program.limits.output
	if s.shim != nil {
		s.output.limit *= 4 // only a backstop: the shim enforces the limit itself, in characters
	}
	s.errors = newErrorPipe(c.stderr, &s.output, c.kill)
	s.workers.Go(s.errors.run)
	s.workers.Go(s.watch)
}

func (s *steppedProcess) Step(now raft.Time, messages [][]byte) step.Result {
	if s.child == nil {
		c, err := s.program.processes.start(s.program.command.inDir(s.dir))
		if err != nil {
			return step.Result{Wake: step.Never,
				Failure: &step.Failure{Kind: step.Exited, Text: err.Error()}}
		}
		s.attach(c)
	}

	r, failure := s.exchange(now, messages)
	wake := step.Never
	if failure == nil {
		wake, failure = s.accept(now, r)
	}
	if failure != nil {
		s.child.kill()
		s.output.flush()
		failure = truncateFailure(failure)
	}

	result := s.output.take()
	s.output.resetSize()
	result.Wake, result.Failure = wake, failure
	if s.boot.Trace && s.shim != nil {
		result.Trace = s.takeTrace(r, len(result.Messages))
	}
	if r != nil && s.shim != nil {
		result.Paused, result.Reached = r.Paused, r.Reached
	}
	if failure == nil && r.Disk != nil {
		// The copy must not be nil even if the state is empty, because a nil result.Disk means that
		// the saved state is unchanged.
		result.Disk = append([]byte{}, *r.Disk...)
	}
	return result
}

func (s *steppedProcess) request(now raft.Time, messages [][]byte) ([]byte, error) {
	r := request{Time: now, Report: s.report}
	if s.turns.Load() == 0 {
		r.Seed, r.Shim = new((s.boot.Seed^s.boot.Seed>>53)&maxSeed), s.shim
		if s.boot.Disk != nil && s.shim == nil {
			r.Disk = new(string(s.boot.Disk))
		}
	}
	if s.shim != nil {
		r.Input, r.pauseRequest = string(joinLines(messages)), s.takePauses()
	} else {
		r.Messages = make([]json.RawMessage, len(messages))
		for i, m := range messages {
			r.Messages[i] = m
		}
	}
	line, err := json.Marshal(r)
	return append(line, '\n'), err
}

// joinLines formats messages as the input of a Maelstrom program, one per line.
func joinLines(messages [][]byte) []byte {
	var lines []byte
	for _, m := range messages {
		lines = append(append(lines, bytes.TrimSpace(m)...), '\n')
	}
	return lines
}

// exchange sends a request and reads the output up to the reply.
func (s *steppedProcess) exchange(now raft.Time, messages [][]byte) (*reply, *step.Failure) {
	line, err := s.request(now, messages)
	if err != nil {
		return nil, violation("could not be sent a message: %v", err)
	}

	s.turns.Add(1)
	defer s.turns.Add(1)
	// A write error means that the process has exited. The loop below then finds the cause in its
	// output.
	_, _ = s.child.stdin.Write(line)

	for {
		line, err := readLine(s.replies, 2*s.output.limit)
		if errors.Is(err, errLongLine) {
			return nil, s.program.limits.exceeded(step.Output)
		}

		var r reply
		if isObject(line) && err == nil {
			invalid := json.Unmarshal(line, &r)
			if r.Wake != nil && invalid != nil {
				return nil, violation("sent a reply with a field of the wrong type: %s", line)
			}
		}

		if r.Wake != nil {
			return &r, nil
		}
		if r.Mark != nil && s.shim != nil {
			_, _ = s.child.stdin.Write(s.program.mark(*r.Mark))
			continue
		}

		if !s.output.write(stdout, line) {
			return nil, s.program.limits.exceeded(step.Output)
		}
		if err != nil {
			return nil, s.explainEnd()
		}
	}
}

var errLongLine = errors.New("line too long")

// readLine returns the next line, including its newline. The slice is valid until the next read.
func readLine(r *bufio.Reader, limit int) ([]byte, error) {
	var long []byte
	for {
		part, err := r.ReadSlice('\n')
		if !errors.Is(err, bufio.ErrBufferFull) {
			if long != nil {
				part = append(long, part...)
			}
			return part, err
		}
		long = append(long, part...)
		if len(long) > limit {
			return nil, errLongLine
		}
	}
}

// accept validates a reply, adds its messages and printed lines to s.output, and returns its wake
// time.
func (s *steppedProcess) accept(now raft.Time, r *reply) (raft.Time, *step.Failure) {
	if s.shim == nil {
		s.errors.drain()
	}

	for _, piece := range r.Output {
		if r.Trace != nil && strings.HasPrefix(piece, "1") {
			r.Trace.write(&s.output, piece[1:])
		} else if piece != "" && (piece[0] == '1' || piece[0] == '2') {
			s.output.write(stream(piece[0]-'0'), []byte(piece[1:]))
		}
	}
	for _, text := range r.Prints {
		s.output.write(stderr, []byte(text+"\n"))
	}
	for _, m := range r.Messages {
		if !isMessage(m) {
			return step.Never, violation("sent a message without dest and body: %s", m)
		}
		s.output.write(stdout, append(m, '\n'))
	}

	if r.Files != nil {
		s.loaded = r.loaded
	}
	if r.Failure != nil && s.shim != nil {
		return step.Never, s.translate(r.Failure)
	}
	if s.output.overflowed() {
		return step.Never, s.program.limits.exceeded(step.Output)
	}

	wake := math.Inf(1) // a JSON null leaves wake at infinity
	if json.Unmarshal(r.Wake, &wake) != nil || wake <= float64(now) {
		return step.Never, violation("replied with wake %s at time %d, but wake must be null or a "+
			"later time in microseconds", r.Wake, now)
	}
	return raft.Time(min(math.Ceil(wake), float64(step.Never))), nil
}

func violation(format string, args ...any) *step.Failure {
	return &step.Failure{Kind: step.Protocol, Text: fmt.Sprintf(format, args...)}
}

// translate converts a failure reported by a shim into the form that users see.
func (s *steppedProcess) translate(f *step.Failure) *step.Failure {
	if s.program.command.language == nodeJS {
		addNodeStack(f, strings.Split(f.Detail, "\n"))
		f.Text = jsmark.CleanError(f.Text)
	}
	switch f.Kind {
	case step.BusyLoop, step.Memory, step.Output:
		f.Text = s.program.limits.exceeded(f.Kind).Text
	case step.Exited:
		f.Text = "the process ended with " + f.Text
	case spinKind:
		s.spins = true
		return s.needsRealTime(f, "a loop that never waits, beside other threads")
	case unsupportedKind:
		return s.needsRealTime(f, f.Text)
	}
	return f
}

func (s *steppedProcess) needsRealTime(f *step.Failure, feature string) *step.Failure {
	s.unsupported = feature
	if f.Where != "" {
		s.unsupported += " (" + f.Where + ")"
	}
	f.Kind, f.Text = step.Protocol, "uses "+feature+", which works only in real time"
	return f
}

// explainEnd determines why a process closed its output, and returns that as a failure.
func (s *steppedProcess) explainEnd() *step.Failure {
	status := s.child.status()
	s.errors.waitForEnd()
	s.output.flush()
	f := s.aborted.Load()
	switch {
	case s.program.processes.isClosed():
		return &step.Failure{Kind: step.Exited, Text: errClosed.Error()}
	case s.output.overflowed():
		return s.program.limits.exceeded(step.Output)
	case f == nil:
		return exitFailure(status, s.output.tail(), s.program.limits)
	case f.Kind == unsupportedKind:
		return s.needsRealTime(f, f.Text)
	case s.shim != nil && s.program.command.language == nodeJS:
		addNodeStack(f, s.output.take().Prints) // the stack that --trace-sigint printed
	default:
		f.Detail = strings.Join(s.output.tail(), "\n")
	}
	return f
}

func (s *steppedProcess) Close() {
	if s.done != nil {
		close(s.done)
		s.child.close()
		s.workers.Wait()
		s.done = nil
	}
	if s.dir != "" {
		_ = os.RemoveAll(s.dir)
	}
}
