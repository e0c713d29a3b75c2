package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// lockScript is a shell script in which $LOCK stands for 'raftarium lock' with the test's cluster.
type lockScript struct {
	*exec.Cmd
	t      *testing.T
	output lines
	input  io.Writer
	ended  chan struct{} // closed when no process has the output open any more
}

// startLockScript starts a script in a new session, on a pseudo-terminal or on pipes.
func startLockScript(t *testing.T, s *served, onTerminal bool, script string) *lockScript {
	t.Helper()
	p := &lockScript{Cmd: exec.Command("/bin/sh", "-c", script), t: t, ended: make(chan struct{})}
	p.Env = append(os.Environ(), asProgram+"=1", "GORACE=atexit_sleep_ms=0",
		"RAFTARIUM="+os.Args[0], "RAFTARIUM_ENDPOINTS="+strings.Join(s.addrs, ","),
		"LOCK="+os.Args[0]+" lock --endpoints "+strings.Join(s.addrs, ","))
	p.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: onTerminal}
	var ours, theirs *os.File
	if onTerminal {
		ours, theirs = openTerminal(t)
		p.input, p.Stdin = ours, theirs
	} else {
		ours, theirs, _ = os.Pipe() // on failure, Start or the test fails
		p.input, _ = p.StdinPipe()
	}
	p.Stdout, p.Stderr = theirs, theirs
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	_ = theirs.Close()
	go func() {
		defer close(p.ended)
		_, _ = io.Copy(&p.output, ours) // a terminal ends with an error
		_ = p.Wait()                    // the test inspects ProcessState
	}()
	t.Cleanup(func() {
		if _, _ = p.Process.Kill(), ours.Close(); t.Failed() {
			t.Logf("output of %s:\n%s", script, p.output.String())
		}
	})
	return p
}

func (p *lockScript) await(text string) {
	p.t.Helper()
	until(p.t, "it prints "+text, func() bool { return strings.Contains(p.output.String(), text) })
}

func (p *lockScript) send(text string) { _, _ = io.WriteString(p.input, text) }

// wantExit waits until the script and all of its processes have ended. The status -1 means that a
// signal ended it.
func (p *lockScript) wantExit(status int) {
	p.t.Helper()
	until(p.t, "all processes end", func() bool {
		select {
		case <-p.ended:
			return true
		default:
			return false
		}
	})
	if p.ProcessState.ExitCode() != status {
		p.t.Errorf("it ended with %v, want status %d", p.ProcessState, status)
	}
}

func TestLock(t *testing.T) {
	testenv.SkipIfShort(t)
	s := serveThree(t)
	s.put(1, "x", "1")
	for name, check := range map[string]func(*testing.T, *served){
		"holders take turns, with growing tokens": checkLockTurns,
		"an overwritten lock is left alone":       checkLockOverwritten,
		"the group ends if raftarium is killed":   checkLockKilled,
		"the command can use the terminal":        checkLockTerminal,
		"Ctrl-C also ends the calling script":     checkLockInterrupt,
		"a waiter names the holder":               checkLockHolder,
		"a nested lock is recognized":             checkLockNested,
		"ignored signals stay ignored":            checkLockIgnoredSignals,
		"a TTL from a setting is reported":        checkTTLSettings,
	} {
		t.Run(name, func(t *testing.T) {
			own := *s
			own.t = t
			check(t, &own)
		})
	}
}

func wantReleased(t *testing.T, s *served, key string) {
	t.Helper()
	if out, _, err := s.operate("", "get", key); err == nil {
		t.Errorf("the lock is still held by %s", out)
	}
}

func checkLockTurns(t *testing.T, s *served) {
	const holder = `exec $LOCK turns --ttl 1d -- sh -c 'echo token $RAFTARIUM_FENCING_TOKEN; read n; exit $n'`
	token := func(p *lockScript) int {
		p.await("token ")
		_, text, _ := strings.Cut(p.output.String(), "token ")
		n, _ := strconv.Atoi(strings.TrimSpace(text))
		return n
	}
	first := startLockScript(t, s, false, holder)
	firstToken := token(first)
	for _, wait := range []string{"0", "50ms"} {
		if _, status, err := s.operate("", "lock", "turns", "--wait", wait, "--",
			"true"); status != exit.LockBusy {
			t.Errorf("--wait %s: status %d, %v", wait, status, err)
		}
	}
	second, impatient := startLockScript(t, s, false, holder), startLockScript(t, s, false, holder)
	second.await("waiting for the lock")
	host, _ := os.Hostname()
	second.await(fmt.Sprintf(` host=%s pid=%d"`, host, first.Process.Pid))
	impatient.await("waiting for the lock")
	_ = impatient.Process.Signal(syscall.SIGTERM)
	impatient.wantExit(143)
	first.send("2\n")
	first.wantExit(2)
	if strings.Contains(first.output.String(), "raftarium") {
		t.Error("the command's status 2 was taken for a usage error")
	}
	if next := token(second); firstToken == 0 || next <= firstToken {
		t.Errorf("the token %d follows %d", next, firstToken)
	}
	_ = second.Process.Signal(syscall.SIGTERM)
	second.wantExit(143)
	wantReleased(t, s, "turns")
}

func checkLockOverwritten(t *testing.T, s *served) {
	p := startLockScript(t, s, false, `exec $LOCK taken --ttl 1h -- sh -c 'echo ready; read line'`)
	p.await("ready")
	s.must("put", "taken", "other")
	p.send("\n")
	p.wantExit(exit.LockLost)
	if value := s.must("get", "taken"); value != "other" {
		t.Errorf("the key has the value %q", value)
	}
}

func checkLockKilled(t *testing.T, s *served) {
	p := startLockScript(t, s, false, `exec $LOCK killed -- sh -c 'trap "echo forwarded" WINCH
		sleep 600 & echo ready; while :; do wait; done'`)
	p.await("ready")
	_ = p.Process.Signal(syscall.SIGWINCH) // is forwarded only after the watchdog has been set up
	p.await("forwarded")
	_ = syscall.Kill(-p.Process.Pid, syscall.SIGKILL)
	p.wantExit(-1)
}

// The first command gets the terminal when it starts, and the second when it reads. Afterwards the
// script must have it again.
func checkLockTerminal(t *testing.T, s *served) {
	p := startLockScript(t, s, true, `ask='echo "$0?"; read line; echo "$0 got $line"'
		$LOCK tty -- sh -c "$ask" first; $LOCK tty -- sh -c "$ask" second | cat; sh -c "$ask" third`)
	p.await("first?")
	p.send("\x1a") // Ctrl-Z
	p.await("cannot be suspended")
	for _, name := range []string{"first", "second", "third"} {
		p.await(name + "?")
		p.send("text\n")
		p.await(name + " got text")
	}
	p.wantExit(0)
}

func checkLockInterrupt(t *testing.T, s *served) {
	p := startLockScript(t, s, true, `$LOCK loop -- sh -c 'echo ready; read line'; echo continued`)
	p.await("ready")
	p.send("\x03")
	p.wantExit(-1)
	wantReleased(t, s, "loop")
}

func checkLockHolder(t *testing.T, s *served) {
	s.must("put", "data", "a script", "--ttl", "1h")
	p := startLockScript(t, s, false, `exec $LOCK data -- true`)
	p.await(`is held by "a script"`)
	s.must("put", "data", "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11 host=a pid=1")
	_, status, err := s.operate("", "lock", "data", "--wait", "0", "--", "true")
	if status != exit.LockBusy || !strings.Contains(err.Error(), "no TTL") {
		t.Errorf("status %d, %v", status, err)
	}
	p.await("no TTL")
	s.must("del", "data")
	p.wantExit(0)
}

func checkLockNested(t *testing.T, s *served) {
	p := startLockScript(t, s, false, `$LOCK outer -- $LOCK inner -- $LOCK outer --wait 1ms -- true`)
	p.wantExit(exit.LockBusy)
	p.await("nested lock")
}

func checkLockIgnoredSignals(t *testing.T, s *served) {
	startLockScript(t, s, false, `trap "" INT HUP
		$LOCK ignored -- sh -c 'kill -s INT $PPID $$; kill -s HUP $PPID $$; exit 7'`).wantExit(7)
}

func checkTTLSettings(t *testing.T, s *served) {
	file := filepath.Join(t.TempDir(), "jobs.yaml")
	write(t, file, []byte("ttl: 41s\nlock-ttl: 42s\n"))
	const show = ` l -- $RAFTARIUM get l --json`
	for _, c := range []struct{ script, want string }{
		{`$RAFTARIUM put k v --config ` + file, "expire after 41s, because of a setting (" + file},
		{`RAFTARIUM_TTL=1h $RAFTARIUM cas k v w >/dev/null`, "expire after 1h"},
		{`RAFTARIUM_TTL=1h $RAFTARIUM renew k`, "expire after 1h0m0s, because of a setting (RAFT"},
		{`! RAFTARIUM_TTL=1h $RAFTARIUM cas k v w`, "nothing was changed"},
		{`RAFTARIUM_TTL=1h $RAFTARIUM put k v --ttl 2h`, "index"},
		{`RAFTARIUM_LOCK_TTL=1h $RAFTARIUM put k v`, "index"},
		{`RAFTARIUM_TTL=43s $LOCK` + show, `"43s"`},
		{`RAFTARIUM_TTL=1ms $LOCK --config ` + file + show, `"42s"`},
		{`$LOCK --ttl 44s --config ` + file + show, `"44s"`},
	} {
		p := startLockScript(t, s, false, c.script)
		p.wantExit(0)
		if got := p.output.String(); !strings.Contains(got, c.want) ||
			strings.Contains(got, "expire") != strings.Contains(c.want, "expire") {
			t.Errorf("%s prints %q, want %q", c.script, got, c.want)
		}
	}
}
