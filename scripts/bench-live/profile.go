//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime/pprof"
	"time"
)

// profileRequest builds the request for a server's CPU profile. Both systems use the pprof path.
func profileRequest(base string, length time.Duration) (*http.Request, error) {
	return http.NewRequest(http.MethodGet,
		fmt.Sprintf("%s/debug/pprof/profile?seconds=%d", base, max(1, int(length.Seconds()))), nil)
}

// startProfile starts saving the leader's CPU profile to the -profile directory. It returns a
// function that waits until the profile is written.
func (b *bench) startProfile(ctx context.Context, bc benchCase, c *cluster,
	leader int) (wait func() error) {
	result := make(chan error, 1)
	path := filepath.Join(b.opt.profile, fmt.Sprintf("%v-%s.pprof", bc, c.name))
	go func() { result <- writeProfile(ctx, path, c, leader, b.opt.length) }()
	return func() error { return <-result }
}

func writeProfile(ctx context.Context, path string, s system, leader int,
	length time.Duration) error {
	req, err := s.profile(leader, length)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req.WithContext(ctx))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("asking for a profile: the leader answered %s", resp.Status)
	}
	f, err := createProfile(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, resp.Body)
	return errors.Join(err, f.Close())
}

// startOwnProfile starts saving this process's CPU profile to path, unless path is empty.
func startOwnProfile(path string) (stop func() error, err error) {
	if path == "" {
		return func() error { return nil }, nil
	}
	f, err := createProfile(path)
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return f.Close()
	}, nil
}

func createProfile(path string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	return os.Create(path)
}
