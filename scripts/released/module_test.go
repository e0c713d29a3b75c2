package released

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// modulePath is the path of Raftarium's main module.
const modulePath = "github.com/raftarium/raftarium"

// userModule is a Go module outside the checkout, such as a user has. It takes Raftarium's packages
// from the checkout.
type userModule struct {
	t   *testing.T
	dir string
}

// newUserModule creates an empty module.
func newUserModule(t *testing.T) *userModule {
	m := &userModule{t: t, dir: t.TempDir()}
	m.goCommand("mod", "init", "example.com/mine")
	m.useCheckout()
	return m
}

// copyOfExampleModule returns a module with the go.mod and go.sum of a nested module of the last
// release. requires lists the directories of the other nested modules that it imports.
func copyOfExampleModule(t *testing.T, dir string, requires ...string) *userModule {
	m := &userModule{t: t, dir: t.TempDir()}
	m.copyReleased(".", dir+"/go.mod", dir+"/go.sum")
	m.useCheckout(requires...)
	return m
}

// useCheckout makes the module use the checkout's main module, and the nested modules in the given
// directories. The workspace lets Go reuse the packages that it has compiled for the checkout.
func (m *userModule) useCheckout(nested ...string) {
	root, err := filepath.Abs(checkout)
	if err != nil {
		m.t.Fatal(err)
	}

	m.goCommand("mod", "edit", "-replace", modulePath+"="+root)
	for _, dir := range nested {
		m.goCommand("mod", "edit", "-replace", modulePath+"/"+dir+"="+filepath.Join(root, dir))
	}
	m.goCommand("work", "init", ".", root)
}

// write creates a file of the module.
func (m *userModule) write(name, text string) {
	m.t.Helper()
	file := filepath.Join(m.dir, name)
	err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o750), os.WriteFile(file, []byte(text), 0o600))
	if err != nil {
		m.t.Fatal(err)
	}
}

// testenvLine matches the lines with which an example skips itself in the project's short tests.
// Other modules cannot import that internal package.
var testenvLine = regexp.MustCompile(`(?m)^.*(/internal/testenv"|testenv\.SkipIfShort\(t\))\n`)

// copyReleased copies files of the last release into a directory of the module. It changes nothing
// in them, except that it removes the lines that testenvLine matches.
func (m *userModule) copyReleased(dir string, files ...string) {
	m.t.Helper()
	for _, file := range files {
		text := testenvLine.ReplaceAllString(releasedFile(m.t, file), "")
		m.write(path.Join(dir, path.Base(file)), text)
	}
}

// copyTestdata copies a directory of testdata/programs into the module.
func (m *userModule) copyTestdata(dir string) {
	m.t.Helper()
	err := os.CopyFS(filepath.Join(m.dir, dir), os.DirFS(filepath.Join("testdata", "programs", dir)))
	if err != nil {
		m.t.Fatal(err)
	}
}

// reassignPorts replaces fixed addresses in a file of the module by free ones, which it returns.
func (m *userModule) reassignPorts(name string, fixed ...string) []string {
	m.t.Helper()
	text, free := readFile(m.t, filepath.Join(m.dir, name)), ports.MustReserve(m.t, len(fixed))
	for i, address := range fixed {
		if !strings.Contains(text, address+`"`) {
			m.t.Fatalf("%s does not use the address %s", name, address)
		}
		text = strings.ReplaceAll(text, address+`"`, free[i]+`"`)
	}
	m.write(name, text)
	return free
}

// goCommand runs the go command in the module, and returns its output. It uses the settings of
// harness.Build, so that they share the build cache.
func (m *userModule) goCommand(args ...string) string {
	m.t.Helper()
	return m.output([]string{"CGO_ENABLED=0", "GOWORK=",
		"GOFLAGS=" + os.Getenv("GOFLAGS") + " -trimpath -buildvcs=false"}, "go", args...)
}

// build builds a main package of the module, and returns the path of the binary.
func (m *userModule) build(dir string) string {
	m.t.Helper()
	binary := filepath.Join(m.t.TempDir(), "program")
	m.goCommand("build", "-o", binary, "./"+dir)
	return binary
}

// output runs a program in the module's directory with further environment variables, and returns
// its standard output. It fails the test if the exit status is not 0.
func (m *userModule) output(env []string, program string, args ...string) string {
	m.t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(m.t.Context(), program, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = m.dir, append(os.Environ(), env...), &stderr
	out, err := cmd.Output()
	if err != nil {
		m.t.Fatalf("%s %q: %v\n%s%s", program, args, err, out, &stderr)
	}
	return string(out)
}

// start starts a program in the module's directory with further environment variables. The program
// is killed when the test ends.
func (m *userModule) start(env []string, command ...string) *harness.Process {
	m.t.Helper()
	p := &harness.Process{Dir: m.dir, Env: append(os.Environ(), env...),
		Log: filepath.Join(m.t.TempDir(), "log")}
	if err := p.Start(command); err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() {
		p.Kill()
		if m.t.Failed() {
			m.t.Logf("the log of %q:\n%s", command, p.Output())
		}
	})
	return p
}
