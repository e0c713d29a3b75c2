package session

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// progressInterval is the time between two lines of progress in a file or a pipe. Progress is
// promised every ten seconds, and the margin is for a busy machine.
const progressInterval = 8 * time.Second

// progress reports what the lab is doing, even while a single build or run takes long. A terminal
// has a status line, and any other output gets a line every progressInterval. Its methods may be
// called from several goroutines at once.
type progress struct {
	mu       sync.Mutex
	line     console.Progress
	terminal bool
	status   string // empty while the lab is idle or writes a result
	// busy is the time for which the lab has worked in this round, and silent is the part of it
	// since the last line.
	busy, silent time.Duration
	counted      time.Time // up to when these durations are counted
}

func newProgress(out io.Writer) *progress {
	return &progress{line: console.Progress{Out: out}, terminal: console.EnableANSI(out)}
}

// start reports the status periodically, until the returned function is called.
func (p *progress) start() (stop func()) {
	ticker, done := time.NewTicker(time.Second/2), make(chan struct{})
	var reporter sync.WaitGroup
	reporter.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-ticker.C:
				p.tick(time.Now())
			}
		}
	})
	return func() {
		ticker.Stop()
		close(done)
		reporter.Wait()
	}
}

func (p *progress) tick(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status == "" {
		return
	}
	elapsed := max(now.Sub(p.counted), 0)
	p.busy += elapsed
	p.silent += elapsed
	p.counted = now
	p.draw()
	if !p.terminal && p.silent >= progressInterval {
		p.silent = 0
		p.line.Step("%s", p.text())
	}
}

func (p *progress) text() string { return fmt.Sprintf("%s (%d s)", p.status, p.busy/time.Second) }

func (p *progress) draw() {
	if p.terminal {
		p.line.Update("%s", p.text())
	}
}

// Restart sets the reported time back to 0.
func (p *progress) Restart() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy = 0
}

// Update replaces the status.
func (p *progress) Update(format string, a ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status == "" {
		p.counted = time.Now()
	}
	p.status = fmt.Sprintf(format, a...)
	p.draw()
}

// Step prints a permanent line, and keeps the status.
func (p *progress) Step(format string, a ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.Step(format, a...)
}

// Clear removes the status. Nothing is reported until the next Update, so the caller can write to
// the terminal.
func (p *progress) Clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status = ""
	p.line.Clear()
}
