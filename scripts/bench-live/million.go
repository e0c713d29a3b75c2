package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// million runs scripts/million, which measures Raftarium alone, and records its summary.
func (b *bench) million(ctx context.Context) error {
	dir, summary := filepath.Join(b.dir, "million"), filepath.Join(b.dir, "million.json")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, b.programs.million, "-program", b.programs.raftarium,
		"-keep", dir, "-summary", summary)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("running scripts/million: %w", err)
	}
	text, err := os.ReadFile(summary)
	if err != nil {
		return err
	}
	var s struct{ Memory, Rate, SnapshotP99, StartSeconds float64 }
	if err := json.Unmarshal(text, &s); err != nil {
		return fmt.Errorf("reading the summary of scripts/million: %w", err)
	}
	add := func(figure string, v float64) { b.results.add(string(million), figure, ourName, v) }
	add(memoryFigure, s.Memory)
	add(rateFigure, s.Rate)
	if s.SnapshotP99 > 0 {
		add(snapshotFigure, s.SnapshotP99)
	}
	add(startFigure, s.StartSeconds)
	return nil
}
