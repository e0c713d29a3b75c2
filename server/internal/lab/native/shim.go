package native

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/server/internal/lab/step"
)

//go:embed shims/node/*.cjs shims/python/boot.py shims/python/raftarium_shim/*.py
var shimFiles embed.FS

// shimDirPrefix starts the name of the unpacked shims, by which their stack frames are recognized.
const shimDirPrefix = "raftarium-shims-"

// wallStart is the wall clock of a shimmed program at time 0, in microseconds: 1 January 2026.
const wallStart = 1_767_225_600_000_000

// shim starts processes that load a shim and then the user's program.
type shim struct {
	dir    string
	server *forkServer // nil unless it is Python on Unix
}

// shimSettings are part of the first request to a shim.
type shimSettings struct {
	Dir       string `json:"dir"` // the working directory; empty to stay in the lab's
	WallStart int64  `json:"wallStart"`
	PID       int    `json:"pid"`
	Preempt   bool   `json:"preempt"`

	MaxBusyMillis int64 `json:"maxBusyMillis"`
	MaxMemory     int64 `json:"maxMemory"`
	MaxOutput     int   `json:"maxOutput"`
}

// loaded is what a Python program has imported.
type loaded struct {
	Modules []string `json:"modules"` // of the standard library
	Files   []string `json:"files"`   // the user's
}

// unpackShims writes the shims to a directory in cache that is named for their content.
func unpackShims(cache string) (string, error) {
	hash := sha256.New()
	err := fs.WalkDir(shimFiles, ".", func(path string, _ fs.DirEntry, err error) error {
		content, _ := shimFiles.ReadFile(path) // none for a directory
		fmt.Fprintf(hash, "%s %d %s", path, len(content), content)
		return err
	})
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("%s%.8x", shimDirPrefix, hash.Sum(nil))
	dir, err := filepath.Abs(filepath.Join(cache, name))
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	if err := os.MkdirAll(cache, 0o700); err != nil {
		return "", err
	}
	draft, err := os.MkdirTemp(cache, "draft-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(draft)
	if err := os.CopyFS(draft, shimFiles); err != nil {
		return "", err
	}
	if err := os.Rename(draft, dir); err != nil {
		if _, missing := os.Stat(dir); missing != nil { // otherwise another lab was faster
			return "", err
		}
	}
	return dir, nil
}

// shimCommand returns the interpreter's command line. It starts in the lab's directory, against
// which its flags and search paths are resolved; the shim changes the directory afterwards.
func (p *program) shimCommand(fork bool) *exec.Cmd {
	c := &p.command
	var args, env []string
	if c.language == python {
		boot := []string{filepath.Join(p.shim.dir, "shims", "python", "boot.py"), "once"}
		if fork {
			boot[1] = "fork"
		}
		args = slices.Concat(c.flags, boot, c.target)
		env = []string{"PYTHONHASHSEED=0"}
	} else {
		// With --trace-sigint, Node.js prints the stack of a busy loop when it is interrupted.
		// --single-threaded saves processor time, because the processes are short-lived.
		args = slices.Concat([]string{"--trace-sigint", "--single-threaded",
			fmt.Sprintf("--max-old-space-size=%d", 2*p.limits.memory>>20),
			"--require", filepath.Join(p.shim.dir, "shims", "node", "boot.cjs")}, c.flags, c.target)
		// With one thread in the pool, file operations finish in the order of their calls. A
		// shimmed program opens no connections, and extra certificates would slow its start.
		env = []string{"RAFTARIUM_SHIM=1", "UV_THREADPOOL_SIZE=1", "NODE_EXTRA_CA_CERTS="}
	}
	return c.with(args, env...)
}

// startShimmed starts the interpreter at once, so that the servers of a run load in parallel. The
// shim waits for the first step before it loads the user's code.
func startShimmed(p *program, m mode, dir string, boot step.Boot) (step.Process, error) {
	var c *child
	var err error
	if p.shim.server != nil {
		c, err = p.shim.server.fork()
	} else {
		c, err = p.family.start(p.shimCommand(false))
	}
	if err != nil {
		return nil, err
	}
	s := &steppedProcess{program: p, dir: dir, boot: boot, shim: &shimSettings{
		Dir: dir, Preempt: m.preempt,
		// Programs seed their random numbers with the time or the process ID. If these were the
		// same on all servers, the election timeouts would be too. No real process has such an ID.
		WallStart:     wallStart + int64(boot.Node)*1000 + int64(boot.Seed%1000),
		PID:           1<<23 + int(boot.Seed%(1<<16))<<8 + boot.Node,
		MaxBusyMillis: p.limits.busy.Milliseconds(),
		MaxMemory:     p.limits.memory,
		MaxOutput:     p.limits.output,
	}}
	s.attach(c)
	return s, nil
}
