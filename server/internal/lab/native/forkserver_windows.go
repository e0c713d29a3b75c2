package native

import (
	"errors"
	"os/exec"
	"time"
)

// canFork is false, so each server starts an interpreter, and no forkServer is ever created.
const canFork = false

type forkServer struct{}

func startForkServer(*family, *exec.Cmd, time.Duration) (*forkServer, error) {
	return nil, errors.ErrUnsupported
}

func (*forkServer) fork() (*child, error) { return nil, errors.ErrUnsupported }
func (*forkServer) preload(loaded) error  { return errors.ErrUnsupported }
func (*forkServer) close()                {}
