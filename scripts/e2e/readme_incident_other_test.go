//go:build !linux

package e2e

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func pictureIncident(t *testing.T) { testenv.Missing(t, "Linux") }
