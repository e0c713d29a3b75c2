//go:build !unix

package e2e

import (
	"os/exec"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func startGroup(t *testing.T, _ *exec.Cmd) { testenv.Missing(t, "Unix process groups") }
