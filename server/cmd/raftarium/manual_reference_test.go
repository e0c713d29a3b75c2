package main

// This file generates docs/commands.md from the help of the commands.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

const referenceHead = "<!-- Generated from the program's help. To update it, run: " + regenerate +
	` -->

# Commands and flags

[Command line](command-line.md) describes what all commands have in common: settings files, output and exit statuses.
` + "`raftarium help COMMAND` prints the same text as this page, with examples.\n"

// describeProgram returns the reference: a table of contents, the commands, and the shared flags.
func describeProgram(t *testing.T) string {
	root := command()
	shared := sharedFlagSets(t, root)

	var contents, commands strings.Builder
	contents.WriteString("\n| command | purpose |\n|---|---|\n")
	for _, group := range root.Groups() {
		fmt.Fprintf(&commands, "\n## %s\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range commandsIn(root, group) {
			name := strings.TrimPrefix(c.CommandPath(), "raftarium ")
			anchor := strings.ReplaceAll(name, " ", "-")
			fmt.Fprintf(&contents, "| [`%s`](#%s) | %s |\n", name, anchor, c.Short)
			fmt.Fprintf(&commands, "\n### %s\n\n%s", name, describeCommand(c, shared))
		}
	}

	commands.WriteString("\n## Shared flags\n\nEvery command takes these flags:\n")
	commands.WriteString(flagRowsOf(root.PersistentFlags()).table())
	commands.WriteString("\nIf a command lists one of the following flags itself, " +
		"that description applies instead.\n")
	for _, set := range shared {
		fmt.Fprintf(&commands, "\n### %s flags\n%s", set.title, set.rows.table())
	}
	return referenceHead + contents.String() + commands.String()
}

// commandsIn returns the commands in one section of the program's help, each followed by its
// subcommands. It omits those of 'completion', which are only the names of shells.
func commandsIn(root *cobra.Command, group *cobra.Group) (all []*cobra.Command) {
	for _, c := range root.Commands() {
		if c.GroupID != group.ID {
			continue
		}
		all = append(all, c)
		if c.Name() != "completion" {
			all = append(all, c.Commands()...)
		}
	}
	return all
}

// describeCommand returns the arguments, the description and the flags of a command as Markdown.
func describeCommand(c *cobra.Command, shared []sharedFlags) string {
	var out strings.Builder
	if _, arguments, ok := strings.Cut(c.Use, " "); ok {
		fmt.Fprintf(&out, "`%s %s`\n\n", c.CommandPath(), arguments)
	}

	if c.Long == "" {
		out.WriteString(c.Short + ".\n")
	} else {
		out.WriteString(helpAsMarkdown(c.Long) + "\n")
	}

	out.WriteString(describeFlags(flagRowsOf(c.LocalFlags()), shared))
	return out.String()
}

// helpAsMarkdown converts a help text. Its indented paragraphs become code blocks.
func helpAsMarkdown(help string) string {
	parts := strings.Split(strings.TrimSpace(help), "\n\n")
	for i, part := range parts {
		isIndented := strings.TrimLeft(part, " \t") != part
		if isIndented {
			parts[i] = "```text skip\n" + part + "\n```"
		} else {
			parts[i] = escapeMarkdown(part)
		}
	}
	return strings.Join(parts, "\n\n")
}

// escapeMarkdown escapes the characters of a help text that Markdown would take for markup.
var escapeMarkdown = strings.NewReplacer(`\`, `\\`, "*", `\*`, "<", `\<`, "|", `\|`).Replace
