package etcdrunner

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
	"time"

	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
)

// versionTimeout limits how long 'etcd --version' may take.
const versionTimeout = 10 * time.Second

var etcdVersion = regexp.MustCompile(`etcd Version: ((\d+)\.(\d+)\.\S+)`)

// findEtcd returns the path and version of the etcd binary. If program is empty, it searches the
// PATH.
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

	ctx, cancel := context.WithTimeout(context.Background(), versionTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, path, "--version").CombinedOutput()
	found := etcdVersion.FindSubmatch(out)
	if found == nil {
		return "", "", fmt.Errorf("%s --version does not answer as an etcd does (%v): name an "+
			"etcd with --etcd FILE", path, err)
	}

	version = string(found[1])
	major, _ := strconv.Atoi(string(found[2]))
	minor, _ := strconv.Atoi(string(found[3]))
	if major < 3 || (major == 3 && minor < 4) {
		return "", "", fmt.Errorf("%s is version %s, which is too old: use etcd 3.4 or later", path,
			version)
	}
	return path, version, nil
}

// command returns the command that runs a member.
func (c *Cluster) command(p *member) *exec.Cmd {
	i := int(p.id) - 1
	var all []string
	for k, at := range c.dir.Peers {
		all = append(all, fmt.Sprintf("S%d=http://%s", k+1, at))
	}
	client := "http://" + c.dir.Clients[i]
	return exec.Command(c.cfg.Program, "--name", p.id.String(), "--data-dir",
		c.dir.path(p.id.String()), "--listen-client-urls", client,
		"--advertise-client-urls", client, "--listen-peer-urls", "http://"+c.peers[i],
		"--initial-advertise-peer-urls", "http://"+c.dir.Peers[i],
		"--initial-cluster", strings.Join(all, ","), "--initial-cluster-token", c.dir.Token,
		"--logger", "zap", "--log-level", "error")
}

func (c *Cluster) launch(p *member) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopping || p.Cmd != nil {
		return nil
	}
	return c.start(p)
}

// start starts a member's process. The caller must hold c.mu.
func (c *Cluster) start(p *member) error {
	// The log is private, because it may quote requests.
	log, err := inuse.OpenFile(c.dir.path(p.id.String()+".log"),
		os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("making the log of %v: %w", p.id, err)
	}
	defer log.Close() // the child has its own copy of the descriptor
	cmd := c.command(p)
	cmd.Stdout, cmd.Stderr = log, log
	pipe, err := c.starter.Start(cmd)
	if err != nil {
		return fmt.Errorf("starting the process of %v: %w", p.id, err)
	}
	p.SetStarted(cmd, nil) // etcd ignores its standard input
	if p.HasRun {
		c.report(attach.Life{Member: p.id.String(), What: trace.CommandRestart})
	}
	c.wait.Go(func() { c.watch(p, cmd, pipe) })
	return nil
}

// watch waits for a member's process to exit and reports the exit. If the process crashed and
// Config.Restart is set, watch restarts it after a backoff.
func (c *Cluster) watch(p *member, cmd *exec.Cmd, pipe io.Closer) {
	err := cmd.Wait()
	_ = pipe.Close()

	c.mu.Lock()
	l := attach.Life{Member: p.id.String(), What: trace.CommandKill, Why: downcause.Died}
	if p.Killed {
		l.Why = downcause.Killed
	}
	l.Stays = p.Killed || !c.cfg.Restart
	exited := p.Exited
	expected := c.stopping || p.Killed
	ready := c.attached != nil
	p.SetExited()
	backoff := p.Backoff()
	c.mu.Unlock()

	c.report(l)
	close(exited)
	if expected {
		return
	}

	why := fmt.Errorf("%v has ended by itself (%v): %s", p.id, err, c.lastLogLine(p))
	if !ready {
		c.cancel(why) // a crash during startup makes Start fail
		return
	}
	c.cfg.Log.Warn(why.Error())
	if l.Stays {
		return
	}

	select {
	case <-time.After(backoff):
	case <-c.ctx.Done():
		return
	}
	if err := c.launch(p); err != nil {
		c.cfg.Log.Error("could not restart a member", "member", p.id.String(), "err", err)
	}
}

// maxLogTail limits how many bytes of a member's log are quoted in an error.
const maxLogTail = 2000

// lastLogLine returns a phrase that quotes the last line of a member's log file.
func (c *Cluster) lastLogLine(p *member) string {
	path := c.dir.path(p.id.String() + ".log")
	text, err := os.ReadFile(path)
	text = bytes.TrimSpace(text[max(len(text)-maxLogTail, 0):])
	if err != nil || len(text) == 0 {
		return "it has logged nothing"
	}
	return fmt.Sprintf("%s ends with %s", path, text[bytes.LastIndexByte(text, '\n')+1:])
}
