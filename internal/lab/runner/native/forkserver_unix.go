//go:build unix

package native

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const canFork = true

// forkServer is a Python interpreter that has loaded the shim and forks a process for each server.
// forkserver.py documents the protocol.
type forkServer struct {
	child      *child
	exitReason func() string // memoizes explainEnd

	mu        sync.Mutex
	conn      *net.UnixConn
	responses *bufio.Reader
}

// startForkServer starts the fork server and waits until it is ready. If the interpreter fails to
// start, the error is its last line of output.
func startForkServer(f *processSet, cmd *exec.Cmd, timeout time.Duration) (*forkServer, error) {
	conn, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	cmd.ExtraFiles = []*os.File{theirs}
	child, err := f.start(cmd)
	closeAll(theirs)
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	s := &forkServer{child: child, conn: conn, responses: bufio.NewReader(conn)}
	s.exitReason = sync.OnceValue(s.explainEnd)
	go func() {
		child.wait()
		_ = conn.Close()
	}()
	timer := time.AfterFunc(timeout, child.kill)
	defer timer.Stop()
	if _, err := s.readResponse(); err != nil {
		return nil, errors.New(s.exitReason())
	}
	return s, nil
}

// explainEnd returns the last line that the fork server printed before it exited, or its exit
// status.
func (s *forkServer) explainEnd() string {
	status := s.child.status().text
	text, _ := io.ReadAll(s.child.stderr)
	s.child.close()
	lines := strings.Split(strings.TrimSpace(status+"\n"+string(text)), "\n")
	return lines[len(lines)-1]
}

func socketPair() (*net.UnixConn, *os.File, error) {
	syscall.ForkLock.RLock() // so that no other child inherits the descriptors
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(fds[0])
		syscall.CloseOnExec(fds[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, err
	}
	ours, theirs := os.NewFile(uintptr(fds[0]), "lab"), os.NewFile(uintptr(fds[1]), "fork server")
	defer closeAll(ours)
	conn, err := net.FileConn(ours)
	if err != nil {
		closeAll(theirs)
		return nil, nil, err
	}
	return conn.(*net.UnixConn), theirs, nil
}

func (s *forkServer) fork() (*child, error) {
	return s.child.processes.create(func(stdio [3]*os.File) (*group, func() exitStatus, error) {
		rights := syscall.UnixRights(int(stdio[0].Fd()), int(stdio[1].Fd()), int(stdio[2].Fd()))
		pid, err := s.call(map[string]bool{"fork": true}, rights)
		if err != nil {
			return nil, nil, err
		}
		return &group{pid: pid}, func() exitStatus { return s.wait(pid) }, nil
	}, false)
}

func (s *forkServer) wait(pid int) exitStatus {
	answer, err := s.call(map[string]int{"wait": pid}, nil)
	switch status := syscall.WaitStatus(answer); {
	case err != nil:
		return exitStatus{text: "an unknown status"}
	case status.Signaled():
		return exitStatus{text: "signal: " + status.Signal().String()}
	default:
		code := status.ExitStatus()
		return exitStatus{"exit status " + strconv.Itoa(code), code == 0}
	}
}

// preload imports and compiles the program's modules in the fork server, so that later children
// start faster.
func (s *forkServer) preload(l loaded) error {
	_, err := s.call(l, nil)
	return err
}

func (s *forkServer) close() { s.child.close() }

func (s *forkServer) call(request any, rights []byte) (int, error) {
	line, err := json.Marshal(request)
	if err != nil {
		return 0, err
	}
	line = append(line, '\n')
	s.mu.Lock()
	defer s.mu.Unlock()
	n, _, err := s.conn.WriteMsgUnix(line, rights, nil)
	if err == nil && n < len(line) {
		_, err = s.conn.Write(line[n:])
	}
	answer := 0
	if err == nil {
		answer, err = s.readResponse()
	}
	switch {
	case err == nil:
		return answer, nil
	case s.child.processes.isClosed():
		return 0, errClosed
	}
	return 0, fmt.Errorf("the Python process that starts the servers has ended: %s", s.exitReason())
}

func (s *forkServer) readResponse() (int, error) {
	line, err := s.responses.ReadString('\n')
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(line))
}
