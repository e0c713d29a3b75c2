package main

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// The pages of the manual about the command line. The reference is generated from the commands.
const (
	conventionsPage = "../../../docs/command-line.md"
	referencePage   = "../../../docs/commands.md"
	regenerate      = "go test ./server/cmd/raftarium -run TheManualSays -args -rewrite"
)

func TestTheManualExplainsEveryExitStatus(t *testing.T) {
	page, err := os.ReadFile(conventionsPage)
	if err != nil {
		t.Fatal(err)
	}
	for status := range exit.Undecided + 1 {
		if !strings.Contains(string(page), fmt.Sprintf("\n| %d | ", status)) {
			t.Errorf("%s does not explain exit status %d", conventionsPage, status)
		}
	}
}

// TestTheManualSaysWhatTheProgramDoes checks that docs/commands.md matches the commands and their
// flags. Run it with -rewrite to regenerate the page.
func TestTheManualSaysWhatTheProgramDoes(t *testing.T) {
	want := describeProgram(t)
	if *rewrite {
		if err := os.WriteFile(referencePage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s differs from the program's help; regenerate it with\n  %s",
			referencePage, regenerate)
	}
}

func TestNoHelpCallsAServerANode(t *testing.T) {
	allowed := regexp.MustCompile(`--nodes|--from-node|\?nodes=|control plane node`)
	node := regexp.MustCompile(`(?i).*\bnodes?\b.*`)
	eachCommand(command(), func(cmd *cobra.Command) {
		help := allowed.ReplaceAllString(cmd.Short+"\n"+cmd.Long+"\n"+cmd.UsageString(), "")
		for _, line := range node.FindAllString(help, -1) {
			t.Errorf(`%s: write "server" in %q`, cmd.CommandPath(), line)
		}
	})
}

func TestNoHelpCallsTheWebUIThePage(t *testing.T) {
	thePage := regexp.MustCompile(`(?i)\b(the|this|its)\s+page\b`)
	eachCommand(command(), func(cmd *cobra.Command) {
		if found := thePage.FindString(cmd.Short + "\n" + cmd.Long + "\n" + cmd.UsageString()); found != "" {
			t.Errorf(`%s: write "the web UI" instead of %q`, cmd.CommandPath(), found)
		}
	})
}

// TestExamplesCanBeTyped parses each example of the help texts.
func TestExamplesCanBeTyped(t *testing.T) {
	testenv.SkipIfShort(t)
	n := 0
	var each func(c *cobra.Command)
	each = func(c *cobra.Command) {
		text := strings.ReplaceAll(c.Example, "\\\n", " ")
		for line := range strings.Lines(text) {
			words := strings.Fields(strings.ReplaceAll(line, "'", ""))
			if len(words) == 0 || words[0] != "raftarium" {
				continue
			}
			for i, w := range words {
				if strings.ContainsAny(w[:1], "|&<>") || i > 1 && words[i-1] == "run" && c.Name() == "raftarium" {
					words = words[:i] // the remainder is shell syntax or a comment
					break
				}
			}
			n++
			found, rest, err := command().Find(words[1:])
			if err == nil {
				err = found.ParseFlags(rest)
			}
			if err == nil {
				err = found.ValidateArgs(found.Flags().Args())
			}
			if err != nil {
				t.Errorf("%s: %v", strings.TrimSpace(line), err)
			}
		}
		for _, sub := range c.Commands() {
			each(sub)
		}
	}
	each(command())
	if n < 20 {
		t.Errorf("there are only %d examples", n)
	}
	var b bytes.Buffer
	root := command()
	root.SetOut(&b)
	root.SetArgs([]string{"help", "wal", "dump"})
	if err := root.Execute(); err != nil || !strings.Contains(b.String(), "--bodies") {
		t.Errorf("help wal dump: %v\n%s", err, b.String())
	}
}
