package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagRow is a flag as the manual shows it. defaultNote is empty if the default is the zero value.
type flagRow struct{ syntax, usage, defaultNote string }

// flagRows maps the name of a flag to its row.
type flagRows map[string]flagRow

// sharedFlags is a set of flags that several commands take. The manual lists it once.
type sharedFlags struct {
	title string
	rows  flagRows
}

// sharedFlagSets returns the shared flags. Each set takes its descriptions from one command.
func sharedFlagSets(t *testing.T, root *cobra.Command) []sharedFlags {
	set := func(title, commandName, flagNames string) sharedFlags {
		c, _, err := root.Find([]string{commandName})
		if err != nil {
			t.Fatal(err)
		}
		all, rows := flagRowsOf(c.LocalFlags()), flagRows{}
		for name := range strings.FieldsSeq(flagNames) {
			rows[name] = all[name]
			if rows[name].syntax == "" {
				t.Fatalf("%s has no flag --%s", commandName, name)
			}
		}
		return sharedFlags{title, rows}
	}
	return []sharedFlags{
		set("Client", "get", "cluster endpoints group timeout tls-ca tls-cert tls-key token-file"),
		set("Output", "get", "json"),
		set("Listener", "run", "allow-host allow-origin listen log-level"),
		set("Server", "run", "election-timeout groups heartbeat-interval lazy-replication "+
			"lease-reads machine preferred read-token-file retain-age retain-bytes "+
			"rotation-grace store tls-key"),
		set("Attach", "attach", "allow-admin member password-file tls-ca tls-cert tls-key "+
			"tls-server-name user"),
	}
}

// flagRowsOf returns a row for each flag that the help shows.
func flagRowsOf(flags *pflag.FlagSet) flagRows {
	rows := flagRows{}
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" {
			return
		}
		name, usage := pflag.UnquoteUsage(f)
		flag := strings.TrimSpace("--" + f.Name + " " + name)
		if f.Shorthand != "" {
			flag = "-" + f.Shorthand + ", " + flag
		}
		row := flagRow{syntax: "`" + flag + "`", usage: escapeMarkdown(usage)}
		value := f.DefValue
		if strings.Trim(value, "0") != "" && value != "false" && value != "[]" {
			row.defaultNote = " (default `" + value + "`)"
		}
		rows[f.Name] = row
	})
	return rows
}

// table returns the rows as a table that is sorted by name, or "" if there are none.
func (r flagRows) table() string {
	if len(r) == 0 {
		return ""
	}
	table := "\n| flag | meaning |\n|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(r)) {
		row := r[name]
		table += fmt.Sprintf("| %s | %s%s |\n", strings.ReplaceAll(row.syntax, "|", `\|`),
			row.usage, row.defaultNote)
	}
	return table
}

// describeFlags returns the Markdown for the flags of a command. If the command has at least half
// of the rows of a shared set, a link replaces those rows, and names the flags that the command
// lacks. A flag with a different description or default keeps its own row.
func describeFlags(rows flagRows, sets []sharedFlags) string {
	own := maps.Clone(rows)
	var links []string
	for _, set := range sets {
		var same, missing []string
		for _, name := range slices.Sorted(maps.Keys(set.rows)) {
			switch rows[name] {
			case set.rows[name]:
				same = append(same, name)
			case flagRow{}:
				missing = append(missing, "`--"+name+"`")
			}
		}
		if 2*len(same) < len(set.rows) {
			continue
		}
		for _, name := range same {
			delete(own, name)
		}
		link := fmt.Sprintf("[%s](#%[1]s-flags)", strings.ToLower(set.title))
		if len(missing) > 0 {
			link += " (without " + strings.Join(missing, ", ") + ")"
		}
		links = append(links, link)
	}
	if len(links) == 0 {
		return own.table()
	}
	return own.table() + "\nShared flags: " + strings.Join(links, ", ") + ".\n"
}
