package server

import (
	"time"

	"github.com/raftarium/raftarium/server/internal/testhook"
)

// SetShutdownTimeout replaces the limit for a Shutdown whose context has no deadline.
func (s *Server) SetShutdownTimeout(d time.Duration) { s.shutdownTimeout = d }

// Observer returns the field that holds the function which is called at the beginning of each step
// of Start and Shutdown.
func (c *Config) Observer() *func(testhook.Step) { return &c.observe }
