package main

import (
	"encoding/json"
	"io"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// jsonFlag adds --json.
func jsonFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "json", false, "print the result as JSON")
}

// printJSONLine prints a value as one line of JSON, as streams do.
func printJSONLine(out io.Writer, v any) error {
	enc := json.NewEncoder(out)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}

// keyValueJSON returns a key, and optionally its value, in the form of the HTTP API: bytes that are
// not valid UTF-8 are in base64.
func keyValueJSON(kv machine.KeyValue, withValue bool) (j wire.KeyValue) {
	j.Key, j.KeyBase64 = wire.Text(kv.Key)
	if withValue {
		j.Value, j.ValueBase64 = wire.Text(kv.Value)
	}
	return j
}

// entryJSON returns an entry of the ledger in the form of the HTTP API.
func entryJSON(e client.Entry) wire.LedgerEntry {
	j := wire.LedgerEntry{Index: e.Index, Term: e.Term, Pos: e.Pos}
	j.Body, j.BodyBase64 = wire.Text(string(e.Body))
	return j
}
