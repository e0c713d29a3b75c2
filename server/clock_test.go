package server_test

import (
	"time"

	"github.com/raftarium/raftarium/raft"
)

// wallClock is the default clock of a server, for tests that shift it.
type wallClock struct{}

func serverClock() wallClock { return wallClock{} }

func (wallClock) now() raft.Time { return raft.Time(time.Now().UnixMicro()) }
