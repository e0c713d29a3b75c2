package native

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// awaitState waits until each process is in one of the given ps states. "-" means that it has
// exited.
func awaitState(t *testing.T, states string, pids ...string) {
	t.Helper()
	for _, pid := range pids {
		for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
			state := processState(pid)
			if strings.Contains(states, state) {
				break
			}
			if time.Now().After(end) {
				t.Fatalf("process %s is in state %s, want one of %s", pid, state, states)
			}
		}
	}
}

func processState(pid string) string {
	stat, _ := os.ReadFile("/proc/" + pid + "/stat")
	if _, after, ok := strings.Cut(string(stat), ") "); ok {
		return after[:1]
	}
	// fallback for systems without /proc
	out, _ := exec.Command("ps", "-o", "stat=", "-p", pid).Output()
	return (strings.TrimSpace(string(out)) + "-")[:1]
}

const ended = "Z-"

// withChild starts server.sh, and returns the IDs of its process and of a child.
func withChild(t *testing.T, p step.Program) (*server, []string) {
	s := boot(t, p, step.Boot{}).send("child").await(1)
	pids := strings.Fields(s.sent[0])[1:]
	awaitState(t, "SRT", pids...)
	return s, pids
}

func TestAllProcessesEndWithTheirServerOrProgram(t *testing.T) {
	for _, how := range []string{"server closed", "server exits", "program closed", "cancelled"} {
		t.Run(how, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			p, err := open(ctx, script(t, "server.sh"), Options{}, defaultLimits)
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			s, pids := withChild(t, p)
			map[string]func(){
				"server closed":  s.process.Close,
				"server exits":   func() { s.send("exit").await(2) },
				"program closed": func() { _ = p.Close() },
				"cancelled":      cancel,
			}[how]()
			awaitState(t, ended, pids...)
		})
	}
}

func TestClosingAProgramEndsAStepThatIsWaiting(t *testing.T) {
	testenv.Slow(t)
	p := openShimmed(t, script(t, "cases.py", "iterate"), defaultLimits)
	s := boot(t, p, step.Boot{})
	go p.Close()
	s.send("busy").wantFailure(step.Exited, "the lab has stopped", "", "")
	if _, err := p.Start(step.Boot{}); err == nil {
		t.Error("a closed program started a process")
	}
}

func TestAServerInRealTimeIsSuspendedWhileItIsNotStepped(t *testing.T) {
	s, pids := withChild(t, mustOpen(t, script(t, "server.sh"), Options{}, defaultLimits))
	awaitState(t, "T", pids...)
	s.now += 10 * raft.Millisecond
	if s.send("ping").await(2); s.failure != nil {
		t.Errorf("%+v", s.failure)
	}
}

// labRole is set in the environment of a test binary that is to call playLab.
const labRole = "RAFTARIUM_TEST_LAB"

// playLab starts a server with a child, prints their IDs, and waits to be killed.
func playLab() {
	p, err := Open(context.Background(), []string{"sh", "testdata/server.sh"}, Options{})
	if err != nil {
		panic(err)
	}
	process, _ := p.Start(step.Boot{})
	r := process.Step(0, [][]byte{message(`"type":"child"`)})
	fmt.Println(strings.Split(string(r.Messages[0]), `"`)[13])
	for now := r.Wake; now < 60*raft.Second; {
		now = process.Step(now, nil).Wake
	}
	os.Exit(1)
}

func TestAllProcessesEndWhenTheLabIsKilled(t *testing.T) {
	lab := exec.CommandContext(t.Context(), os.Args[0])
	lab.Env, lab.Stderr = append(os.Environ(), labRole+"=1"), os.Stderr
	out, err := lab.StdoutPipe()
	if err == nil {
		err = lab.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(out).ReadString('\n')
	words := strings.Fields(line)
	if len(words) != 2 {
		t.Fatalf("the lab printed %q", line)
	}
	awaitState(t, "SRT", words...)
	_ = lab.Process.Kill()
	_ = lab.Wait()
	awaitState(t, ended, words...)
}
