package main

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
)

// manual is the command-line documentation. Everything after the reference heading is generated
// from the commands.
const (
	manual    = "../../../docs/command-line.md"
	reference = "\n## Commands\n"
)

// TestTheManualSaysWhatTheProgramDoes checks that docs/command-line.md matches the commands, flags
// and exit statuses. Run it with -rewrite to regenerate the reference section.
func TestTheManualSaysWhatTheProgramDoes(t *testing.T) {
	b, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	byHand, written, ok := strings.Cut(string(b), reference)
	if !ok {
		t.Fatalf("%s has no part %q", manual, strings.TrimSpace(reference))
	}
	for status := range exit.Undecided + 1 {
		if !strings.Contains(byHand, fmt.Sprintf("\n| %d | ", status)) {
			t.Errorf("%s does not explain exit status %d", manual, status)
		}
	}
	now := describeProgram(t)
	if now == written {
		return
	}
	if !*rewrite {
		t.Fatalf("%s differs from what the program says of itself; write it anew with\n"+
			"  go test ./server/cmd/raftarium -run %s -args -rewrite", manual, t.Name())
	}
	if err := os.WriteFile(manual, []byte(byHand+reference+now), 0o644); err != nil {
		t.Fatal(err)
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

// describeProgram returns the generated part of the manual: the commands, then the shared flags.
func describeProgram(t *testing.T) string {
	root := command()
	shared := sharedFlagSets(t, root)
	var out strings.Builder
	for _, g := range root.Groups() {
		fmt.Fprintf(&out, "\n### %s\n", strings.TrimSuffix(g.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID == g.ID {
				describeCommand(&out, c, shared)
			}
		}
	}
	out.WriteString("\n## Shared flags\n\n" +
		"If a command lists one of these flags itself, see its help for the meaning.\n")
	for _, set := range shared {
		fmt.Fprintf(&out, "\n### %s flags\n%s", set.title, set.rows.table())
	}
	return out.String()
}

// describeCommand writes the arguments, summary and flags of a command and its subcommands as
// Markdown. Long descriptions and examples are only in the program's help.
func describeCommand(out *strings.Builder, c *cobra.Command, shared []sharedFlags) {
	if c.HasSubCommands() && c.Name() != "completion" {
		for _, sub := range c.Commands() {
			describeCommand(out, sub, shared)
		}
		return
	}
	fmt.Fprintf(out, "\n#### %s\n\n", strings.TrimPrefix(c.CommandPath(), "raftarium "))
	if _, arguments, ok := strings.Cut(c.Use, " "); ok {
		fmt.Fprintf(out, "`%s %s`\n\n", c.CommandPath(), arguments)
	}
	fmt.Fprintf(out, "%s.\n%s", c.Short, describeFlags(flagRowsOf(c), shared))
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
