package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// subject is a test program in the JSON list printed by the write-reference command.
type subject struct {
	Name     string
	Excluded string
}

// result is the report of 'raftarium lab --json', plus the command's wall-clock and CPU time.
type result struct {
	Runs             int
	SimulatedSeconds float64
	SearchSeconds    float64
	Hash             string
	Unsure           []string
	Verdict          *struct {
		Seed, Kind, Check, Title string
	}

	wall, cpu time.Duration
}

// exitViolation is the exit status of 'raftarium lab' when it finds a violation.
const exitViolation = 3

// prepare builds the write-reference command and loads its list of test programs.
func (b *bench) prepare() error {
	if _, err := exec.LookPath(b.program); err != nil {
		return fmt.Errorf("%w: run 'make build', or name the program with -program", err)
	}
	cache, err := b.output("go", "env", "GOCACHE")
	if err != nil {
		return err
	}
	b.goCache = strings.TrimSpace(string(cache))
	if _, err := b.output("go", "build", "-trimpath", "-o", b.dir,
		"./internal/lab/reference/write-reference"); err != nil {
		return err
	}
	list, err := b.output(b.writer())
	if err != nil {
		return err
	}
	return json.Unmarshal(list, &b.subjects)
}

// writer returns the path of the write-reference command. On Windows, both go build and os/exec add
// the suffix .exe.
func (b *bench) writer() string { return filepath.Join(b.dir, "write-reference") }

func (b *bench) output(name string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(b.ctx, name, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("running %s: %w: %s", cmd, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}

// write generates the source of the named test program and returns its directory. year selects the
// layout of the MIT lab, and is ignored for other interfaces.
func (b *bench) write(name string, year int) (string, error) {
	dir := filepath.Join(b.dir, "subjects", strconv.Itoa(year), name)
	_, err := b.output(b.writer(), "-year", strconv.Itoa(year), name, dir)
	return dir, err
}

// caches holds the directories of Go's build cache and of the lab's cache of compiled modules.
type caches struct{ build, lab string }

// usualCaches returns the user's Go build cache and a lab cache private to this benchmark run.
func (b *bench) usualCaches() caches { return caches{b.goCache, filepath.Join(b.dir, "cache")} }

// lab runs 'raftarium lab' on the program at path. Finding a violation is not an error.
func (b *bench) lab(c caches, path string, flags ...string) (*result, error) {
	cmd := exec.CommandContext(b.ctx, b.program,
		slices.Concat([]string{"lab", "--json"}, flags, []string{path})...)
	cmd.Env = append(os.Environ(), "GOCACHE="+c.build, "XDG_CACHE_HOME="+c.lab)

	// Interrupt the lab instead of killing it, so that it can stop its child processes.
	// Windows cannot send the signal, but stops the children of a killed lab by itself.
	cmd.Cancel = func() error {
		if cmd.Process.Signal(os.Interrupt) != nil {
			return cmd.Process.Kill()
		}
		return nil
	}
	cmd.WaitDelay = 10 * time.Second

	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	start := time.Now()
	if err := cmd.Run(); err != nil && cmd.ProcessState.ExitCode() != exitViolation {
		return nil, fmt.Errorf("testing %s: %w: %s", path, err, bytes.TrimSpace(stderr.Bytes()))
	}

	r := &result{wall: time.Since(start),
		cpu: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}
	if err := json.Unmarshal(stdout.Bytes(), r); err != nil {
		return nil, fmt.Errorf("reading the report on %s: %w", path, err)
	}

	fmt.Fprintf(b.log, "%s: %d runs, %s, %s\n", strings.TrimPrefix(path, b.dir+"/subjects/"),
		r.Runs, seconds(r.wall), r.finding())
	return r, nil
}

// labOn generates the named test program and runs 'raftarium lab' on it.
func (b *bench) labOn(name string, year int, flags ...string) (*result, error) {
	dir, err := b.write(name, year)
	if err != nil {
		return nil, err
	}
	return b.lab(b.usualCaches(), dir, flags...)
}

func (r *result) finding() string {
	if r.Verdict == nil {
		return "nothing found"
	}
	return fmt.Sprintf("seed %s, `%s`: %s", r.Verdict.Seed, r.Verdict.Check, r.Verdict.Title)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
