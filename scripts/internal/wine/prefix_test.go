//go:build unix

package wine

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/text/humanize"
)

const checkout = "../../.."

// prefix is a Wine installation of its own, in a temporary directory.
type prefix struct {
	dir string // the working directory of all programs
	env []string
}

func newPrefix(t *testing.T) *prefix {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		testenv.Missing(t, "Linux on amd64")
	}
	for _, program := range []string{"wine", "x86_64-w64-mingw32-ld", "script"} {
		testenv.Program(t, program)
	}
	p := &prefix{dir: t.TempDir()}
	p.env = append(slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "RAFTARIUM_")
	}), "WINEPREFIX="+p.path("wine"), "WINEDEBUG=-all", "DISPLAY=", "WAYLAND_DISPLAY=",
		"WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=")
	t.Cleanup(func() {
		// These affect only the processes of this prefix, and fail if there are none.
		_ = p.command(context.Background(), "wineserver", "--kill").Run()
		_ = p.command(context.Background(), "wineserver", "--wait").Run()
	})
	p.run(t, "wine", "winecfg", "-v", "win10")
	p.addProcessPrng(t)
	return p
}

// addProcessPrng provides the function from which Go's runtime reads random bytes. Wine 8 lacks it,
// but has an equivalent to which a DLL can forward the calls.
func (p *prefix) addProcessPrng(t *testing.T) {
	dll := p.path("wine/drive_c/windows/system32/bcryptprimitives.dll")
	if _, err := os.Stat(dll); err == nil {
		return
	}
	p.write(t, "prng.def", "LIBRARY bcryptprimitives\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n")
	p.run(t, "x86_64-w64-mingw32-as", "-o", "empty.o", os.DevNull)
	p.run(t, "x86_64-w64-mingw32-ld", "--shared", "-e", "0", "-o", dll, "empty.o", "prng.def")
}

func (p *prefix) path(name string) string { return filepath.Join(p.dir, name) }

func (p *prefix) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(p.path(name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (p *prefix) command(ctx context.Context, words ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir, cmd.Env = p.dir, p.env
	return cmd
}

// run runs a command that must succeed, and returns its output. The output goes to a file, because
// Wine's background processes would inherit a pipe and keep it open.
func (p *prefix) run(t *testing.T, words ...string) string {
	t.Helper()
	file, err := os.CreateTemp(p.dir, "output-")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	cmd := p.command(t.Context(), words...)
	cmd.Stdout, cmd.Stderr = file, file
	err = cmd.Run()
	out, _ := os.ReadFile(file.Name()) // the caller notices missing output
	if err != nil {
		t.Fatalf("%s: %v\n%s", words, err, out)
	}
	return string(out)
}

// runInConsole runs a Windows program in a pseudo-terminal, which Wine presents as a console.
func (p *prefix) runInConsole(t *testing.T, words ...string) string {
	t.Helper()
	return p.run(t, "script", "-qec", "stty cols 200 rows 50; wine "+humanize.Shell(words...), os.DevNull)
}

// compile runs the go command for Windows.
func compile(t *testing.T, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Env = checkout, append(os.Environ(), "GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go %s: %v\n%s", args, err, out)
	}
}
