package docs

import (
	_ "embed"
	"go/format"
	"regexp"
	"slices"
	"strings"
	"testing"
)

//go:embed module.sh
var modulePrelude string

// usesClone reports whether the block has commands that use the reader's clone.
func (b block) usesClone() bool { return b.is("sh") && strings.Contains(b.text, "$clone") }

// isFile reports whether the reader saves the block as a file. Its info string is then "go NAME".
func (b block) isFile() bool {
	return strings.HasPrefix(b.info, "go ") && strings.HasSuffix(b.info, ".go")
}

// saveCommand returns the shell command that writes a block for which isFile is true.
func (b block) saveCommand() string {
	return "cat >" + strings.TrimPrefix(b.info, "go ") + " <<'EOF'\n" + b.text + "EOF\n"
}

func TestTheGoFilesOfThePagesAreFormatted(t *testing.T) {
	for _, path := range pages(t) {
		for _, b := range blocks(t, path) {
			if !b.isFile() {
				continue
			}
			if want, err := format.Source([]byte(b.text)); string(want) != b.text {
				t.Errorf("%s: gofmt returns %v and\n%s", place(path, b), err, want)
			}
		}
	}
}

// A command that needs the unpublished module must really run, or nothing would show that it fails.
func TestCommandsThatFetchTheModuleAreExecuted(t *testing.T) {
	fetches := regexp.MustCompile(`\bgo (get|mod) |\bgo .*github\.com/raftarium/`)
	for _, path := range pages(t) {
		all := blocks(t, path)
		runsGo := slices.ContainsFunc(all, block.usesClone)
		for _, b := range all {
			if fetches.MatchString(b.text) && !(runsGo && b.is("sh")) {
				t.Errorf("%s: use a sh block that takes the module from $clone:\n%s",
					place(path, b), b.text)
			}
		}
	}
}
