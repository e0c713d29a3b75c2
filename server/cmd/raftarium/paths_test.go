package main

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// The placeholders of text flags and of arguments that are not paths.
var (
	otherFlagPlaceholders = strings.Fields(`address addresses host:port i/n language level link name NAME
		names origin password servers URL URLs UUID value`)
	otherArgPlaceholders = strings.Fields(`ADVERTISED BODY COMMAND HOST ID INDEX KEY LISTEN NAME NEW
		OLD PORT PREFIX URL VALUE`)
)

func eachCommand(cmd *cobra.Command, visit func(*cobra.Command)) {
	visit(cmd)
	for _, sub := range cmd.Commands() {
		eachCommand(sub, visit)
	}
}

// inEmptyDirs makes the working directory and the home directory new and empty.
func inEmptyDirs(t *testing.T) (home string) {
	home = t.TempDir()
	t.Chdir(t.TempDir())
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	return home
}

// prepare parses a command line and applies the settings, but does not run the command.
func prepare(t *testing.T, stderr io.Writer, line ...string) (*cobra.Command, []string, error) {
	t.Helper()
	root := command()
	root.SetErr(stderr)
	cmd, rest, err := root.Find(line)
	if err == nil {
		err = cmd.ParseFlags(rest)
	}
	if err != nil {
		t.Fatalf("%v: %v", line, err)
	}
	args := cmd.Flags().Args()
	return cmd, args, root.PersistentPreRunE(cmd, args)
}

func TestEveryPathFlagExpandsTheHomeDirectory(t *testing.T) {
	testenv.SkipIfShort(t)
	home := inEmptyDirs(t)
	pathName := regexp.MustCompile(`file|dir|path|data|out$`)
	eachCommand(command(), func(c *cobra.Command) {
		for _, word := range argPlaceholders(c) {
			if !slices.Contains(slices.Concat(pathArgPlaceholders, otherArgPlaceholders), word) {
				t.Errorf("%s: add %s to pathArgPlaceholders or otherArgPlaceholders", c.Use, word)
			}
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			placeholder, _ := pflag.UnquoteUsage(f)
			if f.Hidden || f.Name == "config" ||
				!slices.Contains([]string{"string", "stringSlice", "stringArray"}, f.Value.Type()) ||
				slices.Contains(otherFlagPlaceholders, placeholder) && !pathName.MatchString(f.Name) {
				return
			}
			line := append(strings.Fields(c.CommandPath())[1:], "--"+f.Name+"=~/x")
			cmd, _, err := prepare(t, io.Discard, line...)
			if got := strings.Trim(cmd.Flag(f.Name).Value.String(), "[]"); got != home+"/x" {
				t.Errorf("%v is %s (%v); name `file` or `directory` in the flag's help, or add %q to "+
					"otherFlagPlaceholders", line, got, err, placeholder)
			}
		})
	})
}

func TestOnlyPathArgumentsExpandTheHomeDirectory(t *testing.T) {
	home := inEmptyDirs(t)
	for line, want := range map[string]string{
		"check -- ~/r": "HOME/r", "export ~/r": "HOME/r", "record ~/r": "HOME/r", "doctor ~": "HOME",
		"backup ~/b": "HOME/b", "wal dump ~/d/": "HOME/d/", "scenario ~/s": "HOME/s",
		"certs ~/tls localhost": "HOME/tls localhost", "restore ~/b --data d1 ~/d2": "HOME/b HOME/d2",
		"lab ~/raft": "HOME/raft", "lab -- ~/raft ~/x": "HOME/raft ~/x",
		"put ~/k ~/v": "~/k ~/v", "check ~bob/r": "~bob/r", "check ./~/r": "./~/r",
	} {
		_, args, err := prepare(t, io.Discard, strings.Fields(line)...)
		if got := strings.ReplaceAll(strings.Join(args, " "), home, "HOME"); got != want || err != nil {
			t.Errorf("%s: the arguments are %s, want %s (%v)", line, got, want, err)
		}
	}
}

func TestSettingsExpandTheHomeDirectory(t *testing.T) {
	home := inEmptyDirs(t)
	if err := os.WriteFile(filepath.Join(home, "c.yaml"), []byte("data: [~/a, ~/b]"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("RAFTARIUM_CONFIG", "~/c.yaml")
	t.Setenv("RAFTARIUM_FROM_NODE", "~/old")
	cmd, _, err := prepare(t, io.Discard, "restore")
	got := cmd.Flag("data").Value.String() + cmd.Flag("from-node").Value.String()
	if got = strings.ReplaceAll(got, home, "HOME"); got != "[HOME/a,HOME/b]HOME/old" || err != nil {
		t.Errorf("the settings are %s (%v)", got, err)
	}
	t.Setenv("ETCDCTL_CACERT", "~/ca.crt")
	if _, _, err := call("attach"); err == nil || !strings.Contains(err.Error(), home+"/ca.crt") {
		t.Errorf("attach with ETCDCTL_CACERT: %v", err)
	}
	t.Setenv("HOME", "")
	t.Setenv("USERPROFILE", "")
	if _, _, err := prepare(t, io.Discard, "restore"); exit.Status(err) != exit.Usage {
		t.Errorf("without a home directory: %v", err)
	}
}

func TestALiteralTildePathThatHoldsDataIsKept(t *testing.T) {
	home := inEmptyDirs(t)
	if err := errors.Join(os.MkdirAll("~/used/S1", 0o700), os.Mkdir("~/empty", 0o700)); err != nil {
		t.Fatal(err)
	}
	used, _ := filepath.Abs("~/used")
	for path, want := range map[string]string{"~/used": used, "~/empty": home + "/empty",
		"~/new": home + "/new"} {
		var stderr strings.Builder
		cmd, _, err := prepare(t, &stderr, "run", "--data="+path)
		if got := cmd.Flag("data").Value.String(); got != want || err != nil ||
			strings.Contains(stderr.String(), "warning") != (want == used) {
			t.Errorf("%s is %s, want %s (%v); printed %q", path, got, want, err, stderr.String())
		}
	}
}
