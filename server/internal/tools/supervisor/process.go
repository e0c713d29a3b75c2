package supervisor

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"strings"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// process is one node: a process while it is up. The supervisor's lock guards it.
type process struct {
	childproc.Process

	id    raft.NodeID
	fresh bool        // it never ran, so its empty store is in order
	wiped string      // who lets its data go; empty for nobody
	heir  raft.NodeID // who takes its place, as it never comes back; 0 for nobody

	works context.Context // ends, and says why, when it is paused or down
	halt  context.CancelCauseFunc

	cuts cutter
}

// begin takes note of a process that was started.
func (p *process) begin(cmd *exec.Cmd, stdin io.Closer) {
	p.SetStarted(cmd, stdin)
	p.fresh = false
	p.setPaused(false)
}

// end takes note that it is down.
func (p *process) end() {
	p.halt(errGone)
	p.SetExited()
}

func (p *process) setPaused(paused bool) {
	p.Paused = paused
	if paused {
		p.halt(errPaused)
		return
	}
	p.works, p.halt = context.WithCancelCause(context.Background())
}

// command gives the command line of a node. The caller holds the lock.
func (s *Supervisor) command(id raft.NodeID) *exec.Cmd {
	c := &s.cluster
	began, joined := s.roster.peers()
	args := []string{"serve", "--id", fmt.Sprintf("%d", id), "--peers", began, "--joined", joined,
		"--cluster", c.UUID.String(), "--secret-file", c.path("secret"),
		"--token-file", c.path("token"), "--store", s.cfg.Store, "--machine", s.cfg.Machine,
		"--allow-faults", "--with-parent", "--log-level", s.logLevel(),
		fmt.Sprintf("--require-token=%t", s.front.guard.Keys)}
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
