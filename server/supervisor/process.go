package supervisor

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// process is one node: a process while it is up. The supervisor's lock guards it.
type process struct {
	id     raft.NodeID
	fresh  bool          // it never ran, so its empty store is in order
	cmd    *exec.Cmd     // nil while it is down
	gone   chan struct{} // closed when the process has ended and that was told
	paused bool
	killed bool        // by somebody who asked for it
	ended  bool        // it has run and is down, or was
	wiped  string      // who lets its data go; empty for nobody
	heir   raft.NodeID // who takes its place, as it never comes back; 0 for nobody
	began  time.Time   // when its process did
	short  int         // how often it died at once, one time after the other

	works context.Context // ends, and says why, when it is paused or down
	halt  context.CancelCauseFunc

	cuts cutter
}

// begin takes note of a process that was started.
func (p *process) begin(cmd *exec.Cmd) {
	p.cmd, p.gone, p.killed, p.began = cmd, make(chan struct{}), false, time.Now()
	p.fresh = false
	p.setPaused(false)
}

// end takes note that it is down.
func (p *process) end() {
	p.halt(errGone)
	p.cmd, p.paused, p.ended = nil, false, true
	if p.short++; time.Since(p.began) > atOnce {
		p.short = 0
	}
}

// rest is how long it stays down before it is started again: longer each time that it dies at once,
// as it does on damaged data. The caller holds the lock.
func (p *process) rest() time.Duration {
	return min(restartAfter<<min(max(p.short-1, 0), 8), longestRest)
}

func (p *process) setPaused(paused bool) {
	p.paused = paused
	if paused {
		p.halt(errPaused)
		return
	}
	p.works, p.halt = context.WithCancelCause(context.Background())
}

// signal sends a signal; nothing happens when the process has just ended.
func (p *process) signal(sig syscall.Signal) error {
	if err := p.cmd.Process.Signal(sig); err != nil {
		return fmt.Errorf("sending %v to %v: %w", sig, p.id, err)
	}
	return nil
}

// gracefully is how long a process has to end after SIGTERM.
const gracefully = 5 * time.Second

// terminate asks a process to end, and makes it when it does not.
func terminate(proc *os.Process) {
	_ = suspend(proc, false) // a stopped process takes no SIGTERM
	_ = proc.Signal(syscall.SIGTERM)
	time.AfterFunc(gracefully, func() { _ = proc.Kill() })
}

// command gives the command line of a node. The caller holds the lock.
func (s *Supervisor) command(id raft.NodeID) *exec.Cmd {
	c := &s.cluster
	began, joined := s.roster.peers()
	args := []string{"serve", "--id", fmt.Sprintf("%d", id), "--peers", began, "--joined", joined,
		"--cluster", c.UUID.String(), "--secret-file", c.path("secret"),
		"--token-file", c.path("token"), "--store", s.cfg.Store, "--machine", s.cfg.Machine,
		"--allow-faults", "--with-parent", "--log-level", s.logLevel()}
	if s.cfg.Store == "file" {
		args = append(args, "--data", c.path(id.String()))
	}
	if s.nodes[id].fresh {
		args = append(args, "--new")
	}
	// The defaults are left out, so that Program may be a release that does not have these flags.
	if r, usual := &s.cfg.Raft, raft.DefaultConfig(); r.ElectionMin != 0 &&
		(r.ElectionMin != usual.ElectionMin || r.Heartbeat != usual.Heartbeat) {
		args = append(args, "--election-timeout", fmt.Sprintf("%dus", r.ElectionMin),
			"--heartbeat-interval", fmt.Sprintf("%dus", r.Heartbeat))
	}
	if s.cfg.ReadTokenFile != "" {
		args = append(args, "--read-token-file", s.cfg.ReadTokenFile)
	}
	if grace := s.cfg.RotationGrace; grace != 0 && grace != credential.DefaultGrace {
		args = append(args, "--rotation-grace", grace.String())
	}
	if s.cfg.LazyReplication {
		args = append(args, "--lazy-replication")
	}
	if s.cfg.LeaseReads {
		args = append(args, "--lease-reads")
	}
	if s.cfg.Machine == "ledger" {
		args = append(args, "--retain-bytes", fmt.Sprint(s.cfg.RetainBytes), "--retain-age",
			s.cfg.RetainAge.String())
	}
	if len(s.cfg.Groups) > 0 {
		args = append(args, "--groups", strings.Join(s.cfg.Groups, ","))
	}
	for _, id := range s.cfg.Preferred {
		args = append(args, "--preferred", fmt.Sprintf("%d", id))
	}
	for _, to := range s.cutFrom(id) { // so that not even its first message comes through
		args = append(args, "--cut", fmt.Sprintf("%d", to))
	}
	cmd := exec.Command(s.cfg.Program, args...)
	cmd.Stdout, cmd.Stderr = s.output(), s.output()
	return cmd
}

// logLevel returns the level of the supervisor's own log, which the nodes share.
func (s *Supervisor) logLevel() string {
	for _, l := range []slog.Level{slog.LevelDebug, slog.LevelInfo, slog.LevelWarn} {
		if s.cfg.Log.Enabled(context.Background(), l) {
			return l.String()
		}
	}
	return slog.LevelError.String()
}

func (s *Supervisor) output() *os.File {
	if s.cfg.Output != nil {
		return s.cfg.Output
	}
	return os.Stderr
}

// starter starts processes that the kernel kills when the supervisor dies, however it dies, stopped
// ones included. The kernel ties that to the thread that started them, so one thread starts them
// all and lives as long as the supervisor. Each process also ends when its standard input does.
type starter struct {
	work chan func()
	done chan struct{}
}

func newStarter() *starter {
	s := &starter{work: make(chan func()), done: make(chan struct{})}
	go func() {
		runtime.LockOSThread()
		defer close(s.done)
		for f := range s.work {
			f()
		}
	}()
	return s
}

// start starts a process and gives the pipe that holds it.
func (s *starter) start(cmd *exec.Cmd) (io.Closer, error) {
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	cmd.SysProcAttr = childAttributes()
	result := make(chan error)
	s.work <- func() { result <- cmd.Start() }
	if err := <-result; err != nil {
		_ = pipe.Close()
		return nil, err
	}
	return pipe, nil
}

func (s *starter) close() {
	close(s.work)
	<-s.done
}
