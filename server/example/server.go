package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

// serve runs a server until it fails or the process receives a signal.
func serve(cfg server.Config, database string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s, err := server.New(cfg)
	if err != nil {
		return err
	}
	m, err := boltkv.Open(database)
	if err != nil {
		return err
	}
	failure := run(ctx, s, m)
	if err := s.Shutdown(context.Background()); err != nil {
		return errors.Join(failure, err) // the machine may still be in use, so it stays open
	}
	return errors.Join(failure, m.Close())
}

// run starts the server, and waits until it fails or ctx ends.
func run(ctx context.Context, s *server.Server, m *boltkv.Machine) error {
	write := func(ctx context.Context, command []byte) ([]byte, error) {
		_, result, err := s.Propose(ctx, command)
		return result, err
	}
	get := func(ctx context.Context, key []byte) ([]byte, error) {
		if _, err := s.Barrier(ctx); err != nil {
			return nil, err
		}
		return m.Get(key)
	}
	err := errors.Join(s.RegisterStateMachine(m), s.Handle("write", write), s.Handle("get", get))
	if err != nil {
		return err
	}
	if err := s.Start(ctx); errors.Is(err, context.Canceled) {
		return nil // a signal has interrupted the start
	} else if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-s.Failed():
	}
	return s.Err()
}
