package native

import (
	"errors"
	"os/exec"
	"time"
)

// canFork is false on Windows, so each server starts its own interpreter and forkServer is unused.
const canFork = false

type forkServer struct{}

func startForkServer(*processSet, *exec.Cmd, time.Duration) (*forkServer, error) {
	return nil, errors.ErrUnsupported
}

func (*forkServer) fork() (*child, error) { return nil, errors.ErrUnsupported }
func (*forkServer) preload(loaded) error  { return errors.ErrUnsupported }
func (*forkServer) close()                {}
