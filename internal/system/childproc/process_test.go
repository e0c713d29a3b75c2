package childproc

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"
)

// childVariable makes the test binary act as a server that runs until its standard input is closed.
const childVariable = "CHILDPROC_TEST_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) != "" {
		_, _ = io.Copy(io.Discard, os.Stdin)
		return
	}
	m.Run()
}

func TestTerminateDoesNotWaitWhereSIGTERMIsUnsupported(t *testing.T) {
	starter := NewStarter()
	defer starter.Close()
	for _, test := range []struct {
		name               string
		stopsAtEOF, paused bool
	}{{"a server", true, false}, {"a paused server", true, true}, {"etcd", false, false}} {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), childVariable+"=1", "GORACE=atexit_sleep_ms=0")
		stdin, err := starter.Start(cmd)
		if err != nil {
			t.Fatal(err)
		}
		if !test.stopsAtEOF {
			stdin = nil
		}
		var p Process
		p.SetStarted(cmd, stdin)
		if err := Suspend(cmd.Process, test.paused); err != nil {
			t.Error(err)
		}
		go func() {
			_ = cmd.Wait()
			close(p.Exited)
		}()
		start := time.Now()
		terminate([]Process{p}, func(*os.Process, os.Signal) error { return errors.ErrUnsupported })
		if took := time.Since(start); took >= gracePeriod {
			t.Errorf("%s was stopped only after %v", test.name, took)
		}
		if cmd.ProcessState.Success() != test.stopsAtEOF {
			t.Errorf("%s ended with %v", test.name, cmd.ProcessState)
		}
	}
}
