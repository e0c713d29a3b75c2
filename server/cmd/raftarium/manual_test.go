package main

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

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
	root := command()
	var now strings.Builder
	for _, g := range root.Groups() {
		fmt.Fprintf(&now, "\n### %s\n", strings.TrimSuffix(g.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID == g.ID {
				describeCommand(&now, c)
			}
		}
	}
	if now.String() == written {
		return
	}
	if !*rewrite {
		t.Fatalf("%s differs from what the program says of itself; write it anew with\n"+
			"  go test ./server/cmd/raftarium -run %s -args -rewrite", manual, t.Name())
	}
	if err := os.WriteFile(manual, []byte(byHand+reference+now.String()), 0o644); err != nil {
		t.Fatal(err)
	}
}

// describeCommand writes the help of a command and its subcommands as Markdown.
func describeCommand(out *strings.Builder, c *cobra.Command) {
	if c.HasSubCommands() && c.Name() != "completion" {
		for _, sub := range c.Commands() {
			describeCommand(out, sub)
		}
		return
	}
	text := c.Long
	if text == "" || c.Name() == "help" {
		text = c.Short + "."
	}
	fmt.Fprintf(out, "\n#### %s\n", strings.TrimPrefix(c.CommandPath(), "raftarium "))
	for part := range strings.SplitSeq(text, "\n\n") {
		if strings.HasPrefix(part, "  ") { // an indented list keeps its line breaks
			part = "```text\n" + part + "\n```"
		}
		fmt.Fprintf(out, "\n%s\n", part)
	}
	if c.Example != "" {
		fmt.Fprintf(out, "\n```sh skip\n%s\n```\n", strings.ReplaceAll(c.Example[2:], "\n  ", "\n"))
	}
	var rows strings.Builder
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" {
			return
		}
		name, usage := pflag.UnquoteUsage(f)
		flag := strings.TrimSpace("--" + f.Name + " " + name)
		if f.Shorthand != "" {
			flag = "-" + f.Shorthand + ", " + flag
		}
		if value := f.DefValue; strings.Trim(value, "0") != "" && value != "false" && value != "[]" {
			usage += " (default `" + value + "`)"
		}
		fmt.Fprintf(&rows, "| `%s` | %s |\n", strings.ReplaceAll(flag, "|", `\|`), usage)
	})
	if rows.Len() > 0 {
		fmt.Fprintf(out, "\n| flag | |\n|---|---|\n%s", rows.String())
	}
}

// TestExamplesCanBeTyped parses each example of the help texts.
func TestExamplesCanBeTyped(t *testing.T) {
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
