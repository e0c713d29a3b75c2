package main

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/wire"
)

func printJSON(out io.Writer, v any) error {
	enc := json.NewEncoder(out)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

func jsonFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "json", false, "print the result as JSON")
}

// printJSONLine prints v as a single line of JSON, for commands that stream.
func printJSONLine(out io.Writer, v any) error {
	enc := json.NewEncoder(out)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}

// entryJSON converts a ledger entry to the HTTP API's JSON form.
func entryJSON(e client.Entry) wire.LedgerEntry {
	j := wire.LedgerEntry{Index: e.Index, Term: e.Term, Pos: e.Pos}
	j.Body, j.BodyBase64 = wire.Text(string(e.Body))
	return j
}

// printCommit prints the log position of a committed write. If err is not nil, it returns err and
// prints nothing.
func printCommit(cmd *cobra.Command, asJSON bool, at client.Place, err error) error {
	if err != nil {
		return err
	}
	return printCommitted(cmd, asJSON, struct {
		Index raft.Index `json:"index"`
		Term  raft.Term  `json:"term"`
	}{at.Index, at.Term}, fmt.Sprintf("committed at index %d", at.Index))
}

// quote quotes a key or value for an error message, and truncates it if it is long.
func quote(key string) string {
	const maxLength = 60
	if len(key) > maxLength {
		return fmt.Sprintf("%q...", key[:maxLength])
	}
	return fmt.Sprintf("%q", key)
}

// printBytes writes a value verbatim to a pipe or file. On a terminal it escapes control
// characters, and adds a final newline if there is none, so that the shell prompt starts on its own
// line.
func printBytes(out io.Writer, value []byte) error {
	if console.IsTerminal(out) && (len(value) == 0 || value[len(value)-1] != '\n') {
		value = append(value, '\n')
	}
	_, err := console.Data(out).Write(value)
	return err
}

// capital returns name with its first letter in upper case.
func capital(name string) string { return strings.ToUpper(name[:1]) + name[1:] }

// chapter prints a heading followed by an indented, wrapped paragraph.
func chapter(out io.Writer, title, format string, a ...any) {
	fmt.Fprintf(out, "\n%s\n%s\n", title, console.Wrap(fmt.Sprintf(format, a...), "  ", 90))
}
