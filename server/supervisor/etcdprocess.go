package supervisor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/attach"
)

// versionTime bounds how long an etcd may take to tell its version.
const versionTime = 10 * time.Second

var etcdVersion = regexp.MustCompile(`etcd Version: ((\d+)\.(\d+)\.\S+)`)

// findEtcd returns the path of an etcd, and its version.
func findEtcd(program string) (path, version string, err error) {
	if path, err = exec.LookPath(program); program == "" {
		path, err = exec.LookPath("etcd")
	}
	switch {
	case err != nil && program == "":
		return "", "", errors.New("there is no etcd on the PATH: install one, for example with " +
			"'apt install etcd-server' or from https://github.com/etcd-io/etcd/releases, or name " +
			"it with --etcd FILE")
	case err != nil:
		return "", "", fmt.Errorf("--etcd %s: %w", program, err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), versionTime)
	defer cancel()
	said, err := exec.CommandContext(ctx, path, "--version").CombinedOutput()
	found := etcdVersion.FindSubmatch(said)
	if found == nil {
		return "", "", fmt.Errorf("%s --version does not answer as an etcd does (%v): name an "+
			"etcd with --etcd FILE", path, err)
	}
	version = string(found[1])
	major, _ := strconv.Atoi(string(found[2]))
	minor, _ := strconv.Atoi(string(found[3]))
	if major < 3 || major == 3 && minor < 4 {
		return "", "", fmt.Errorf("%s is version %s, which is too old: use etcd 3.4 or later", path,
			version)
	}
	return path, version, nil
}

// command returns the command line of a member, which writes its errors to a file.
func (e *Etcd) command(p *process) *exec.Cmd {
	i := int(p.id) - 1
	var all []string
	for k, at := range e.dir.Peers {
		all = append(all, fmt.Sprintf("S%d=http://%s", k+1, at))
	}
	client := "http://" + e.dir.Clients[i]
	return exec.Command(e.cfg.Program, "--name", p.id.String(), "--data-dir",
		e.dir.path(p.id.String()), "--listen-client-urls", client,
		"--advertise-client-urls", client, "--listen-peer-urls", "http://"+e.peers[i],
		"--initial-advertise-peer-urls", "http://"+e.dir.Peers[i],
		"--initial-cluster", strings.Join(all, ","), "--initial-cluster-token", e.dir.Token,
		"--logger", "zap", "--log-level", "error")
}

func (e *Etcd) launch(p *process) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.stopping || p.cmd != nil {
		return nil
	}
	return e.start(p)
}

// start starts the process of a member. The caller holds the lock.
func (e *Etcd) start(p *process) error {
	log, err := os.Create(e.dir.path(p.id.String() + ".log"))
	if err != nil {
		return fmt.Errorf("making the log of %v: %w", p.id, err)
	}
	defer log.Close() // the process keeps it
	cmd := e.command(p)
	cmd.Stdout, cmd.Stderr = log, log
	pipe, err := e.starter.start(cmd)
	if err != nil {
		return fmt.Errorf("starting the process of %v: %w", p.id, err)
	}
	p.begin(cmd)
	if p.ended {
		e.tell(attach.Life{Member: p.id.String(), What: trace.CommandRestart})
	}
	e.wait.Go(func() { e.watch(p, cmd, pipe) })
	return nil
}

// kill ends a process as a crash does, and waits until it has ended. It is called under the lock,
// and has it again when it returns.
func (e *Etcd) kill(ctx context.Context, p *process) error {
	p.killed = true
	if err := p.signal(syscall.SIGKILL); err != nil {
		return err
	}
	gone := p.gone
	e.mu.Unlock()
	defer e.mu.Lock()
	select {
	case <-gone:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%v was killed and has not exited yet; try again", p.id)
	}
}

// watch waits for the end of a process, says how it came, and starts the member again if it died by
// itself.
func (e *Etcd) watch(p *process, cmd *exec.Cmd, pipe io.Closer) {
	err := cmd.Wait()
	_ = pipe.Close()
	e.mu.Lock()
	l := attach.Life{Member: p.id.String(), What: trace.CommandKill, Why: "died"}
	if p.killed {
		l.Why = "killed"
	}
	l.Stays = p.killed || !e.cfg.Restart
	gone, over, runs := p.gone, e.stopping || p.killed, e.cluster != nil
	p.end()
	rest := p.rest()
	e.mu.Unlock()
	e.tell(l)
	close(gone)
	if over {
		return
	}
	why := fmt.Errorf("%v has ended by itself (%v): %s", p.id, err, e.lastWords(p))
	if !runs {
		e.cancel(why) // it cannot run at all
		return
	}
	e.cfg.Log.Warn(why.Error())
	if l.Stays {
		return
	}
	select {
	case <-time.After(rest):
	case <-e.ctx.Done():
		return
	}
	if err := e.launch(p); err != nil {
		e.cfg.Log.Error("could not restart a member", "member", p.id.String(), "err", err)
	}
}

// mostWords bounds how much of a member's log is shown, in bytes.
const mostWords = 2000

// lastWords returns what a member has logged last.
func (e *Etcd) lastWords(p *process) string {
	path := e.dir.path(p.id.String() + ".log")
	text, err := os.ReadFile(path)
	text = bytes.TrimSpace(text[max(len(text)-mostWords, 0):])
	if err != nil || len(text) == 0 {
		return "it has logged nothing"
	}
	return fmt.Sprintf("%s ends with %s", path, text[bytes.LastIndexByte(text, '\n')+1:])
}
