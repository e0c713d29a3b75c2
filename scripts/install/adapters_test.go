package install

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// checkoutVersion is the version under which the test's module proxy serves this checkout's adapter
// modules.
const checkoutVersion = "v0.0.1"

// pseudoVersion matches the commit time and the commit hash at the end of a pseudo-version.
var pseudoVersion = regexp.MustCompile(`[-.](\d{14})-([0-9a-f]{12})$`)

// TestAProgramThatImportsAnAdapterBuilds does what a user does: import an adapter, run 'go mod
// tidy', and build. Go ignores the adapter's replace directive there, so the adapter is built
// against the version of the main module that it requires, which comes from the git history.
func TestAProgramThatImportsAnAdapterBuilds(t *testing.T) {
	t.Parallel()
	shallow, _ := exec.Command("git", "rev-parse", "--is-shallow-repository").Output()
	if strings.TrimSpace(string(shallow)) != "false" {
		t.Skip("this needs git and a clone with its whole history")
	}
	proxy := t.TempDir()
	cache := filepath.Join(output(t, exec.Command("go", "env", "GOMODCACHE")), "cache", "download")
	env := append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off",
		"GOFLAGS=-modcacherw -trimpath "+os.Getenv("GOFLAGS"),
		"GOMODCACHE="+t.TempDir(), "GOSUMDB=off", "GOPRIVATE=", "GONOPROXY=",
		"GOPROXY=file://"+proxy+",file://"+cache+","+output(t, exec.Command("go", "env",
			"GOPROXY")))
	for _, name := range []string{"etcdraft", "hashicorpraft"} {
		t.Run(name, func(t *testing.T) {
			dir, adapter := "../../server/adapter/"+name, module+"/server/adapter/"+name
			required := requiredVersion(t, dir)
			publishCommit(t, proxy, required)
			publishDirectory(t, proxy, adapter, dir)
			program := t.TempDir()
			writeFile(t, filepath.Join(program, "go.mod"), "module program\n")
			writeFile(t, filepath.Join(program, "main.go"), fmt.Sprintf(
				"package main\n\nimport %q\n\nfunc main() { %s.Handler() }\n", adapter, name))
			for _, args := range [][]string{{"mod", "tidy"}, {"build", "."}} {
				cmd := exec.Command("go", args...)
				cmd.Dir, cmd.Env = program, env
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%v: %v\n%s\nIf the adapter needs a newer main module than %s, "+
						"require "+
						"one in its go.mod: see scripts/release/README.md.", cmd.Args, err, out, required)
				}
			}
		})
	}
}

// requiredVersion returns the version of the main module that the module in dir requires.
func requiredVersion(t *testing.T, dir string) string {
	var mod struct {
		Require []struct{ Path, Version string }
	}
	text := output(t, exec.Command("go", "mod", "edit", "-json", filepath.Join(dir, "go.mod")))
	if err := json.Unmarshal([]byte(text), &mod); err != nil {
		t.Fatal(err)
	}
	for _, r := range mod.Require {
		if r.Path == module {
			return r.Version
		}
	}
	t.Fatalf("%s does not require %s", dir, module)
	return ""
}

// publishCommit adds a version of the main module to the proxy. Like a real proxy, it refuses a
// version that is not in the history, and a pseudo-version with the wrong time.
func publishCommit(t *testing.T, proxy, version string) {
	git := func(args ...string) *exec.Cmd {
		cmd := exec.Command("git", args...)
		cmd.Dir, cmd.Env = "../..", append(os.Environ(), "TZ=UTC")
		return cmd
	}
	commit, pseudo := version, pseudoVersion.FindStringSubmatch(version)
	if pseudo != nil {
		commit = pseudo[2]
	}
	if git("merge-base", "--is-ancestor", commit, "HEAD").Run() != nil {
		t.Fatalf("the adapter requires %s, which is not in the history of this branch", version)
	}
	date := output(t, git("log", "-1", "--format=%cd", "--date=format-local:%Y%m%d%H%M%S", commit))
	if pseudo != nil && pseudo[1] != date {
		t.Fatalf("the adapter requires %s, but the time of that commit is %s", version, date)
	}
	args := []string{"archive", "--format=zip", "-0", "--prefix=" + module + "@" + version + "/",
		commit, "."}
	for file := range strings.SplitSeq(output(t, git("ls-tree", "-r", "--name-only", commit)),
		"\n") {
		if strings.HasSuffix(file, "/go.mod") {
			args = append(args, ":(exclude)"+path.Dir(file)) // exclude nested modules
		}
	}
	archive, err := git(args...).Output()
	if err != nil {
		t.Fatalf("git archive %s: %v", commit, err)
	}
	publish(t, proxy, module, version, output(t, git("show", commit+":go.mod"))+"\n", archive)
}

// publishDirectory adds the module in dir to the proxy, including uncommitted changes.
func publishDirectory(t *testing.T, proxy, name, dir string) {
	var archive bytes.Buffer
	w, files := zip.NewWriter(&archive), os.DirFS(dir)
	err := fs.WalkDir(files, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := fs.ReadFile(files, file)
		if err != nil {
			return err
		}
		entry, err := w.Create(name + "@" + checkoutVersion + "/" + file)
		if err == nil {
			_, err = entry.Write(content)
		}
		return err
	})
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	mod, err := fs.ReadFile(files, "go.mod")
	if err != nil {
		t.Fatal(err)
	}
	publish(t, proxy, name, checkoutVersion, string(mod), archive.Bytes())
}

// publish writes the files that the GOPROXY protocol defines for one version of a module.
func publish(t *testing.T, proxy, name, version, mod string, archive []byte) {
	dir := filepath.Join(proxy, name, "@v")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "list"), version+"\n")
	writeFile(t, filepath.Join(dir, version+".info"), fmt.Sprintf(`{"Version":%q}`, version))
	writeFile(t, filepath.Join(dir, version+".mod"), mod)
	writeFile(t, filepath.Join(dir, version+".zip"), string(archive))
}

func writeFile(t *testing.T, file, content string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}
