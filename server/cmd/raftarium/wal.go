package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

func walCommand() *cobra.Command {
	cmd := group(&cobra.Command{
		Use:   "wal",
		Short: "Print or verify the log in a server's data directory",
	})
	cmd.AddCommand(walDumpCommand(), walVerifyCommand())
	return cmd
}

func walDumpCommand() *cobra.Command {
	var asJSON, bodies bool
	cmd := &cobra.Command{
		Use:   "dump DIR",
		Short: "Print each record of the log, including those that are no longer valid",
		Long: paragraphs("Print each record of the log in a server's data directory, in the " +
			"order of its files. This changes nothing, and the server may be running."),
		Example: `  raftarium wal dump data/S1
  raftarium wal dump data/S1 --json --bodies`,
		Args: oneArg("a data directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			in, err := inspect(args[0])
			if err != nil {
				return err
			}
			d := dump{out: cmd.OutOrStdout(), json: asJSON, bodies: bodies}
			if err := store.Walk(args[0], store.ReadOnly(), d.item); err != nil {
				return err
			}
			if in.InUse {
				fmt.Fprintf(cmd.ErrOrStderr(), "%v is running: records that it is writing may be "+
					"shown as dead\n",
					in.Identity.Node)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per line")
	cmd.Flags().BoolVar(&bodies, "bodies", false, "also print the bodies of entries")
	return cmd
}

// dump writes the pieces of a log.
type dump struct {
	out    io.Writer
	json   bool
	bodies bool
	file   string
}

func (d *dump) item(it *store.Item) error {
	if !d.bodies {
		it.Data = nil
	}
	if d.json {
		return json.NewEncoder(d.out).Encode(it)
	}
	if it.File != d.file {
		d.file = it.File
		fmt.Fprintln(d.out, it.File)
	}
	_, err := fmt.Fprintf(d.out, "%10d  %-9s%s\n", it.Offset, it.What, describe(it))
	return err
}

// describe gives what a piece says.
func describe(it *store.Item) string {
	switch it.What {
	case "segment":
		return fmt.Sprintf("from index %d, term %d, vote for %v", it.Index, it.Term, it.Vote)
	case "entry":
		kind := [...]string{"command", "no-op", "configuration"}[min(it.Kind, 2)]
		text := fmt.Sprintf("%d, term %d, %s of %d bytes", it.Index, it.Term, kind, it.Size)
		if len(it.Data) > 0 {
			text += fmt.Sprintf(" %q", it.Data)
		}
		return text
	case "state":
		return fmt.Sprintf("term %d, vote for %v", it.Term, it.Vote)
	case "end":
		return fmt.Sprintf("of batch %d, the log ends at %d", it.Batch, it.Index)
	case "dead", "damage":
		return fmt.Sprintf("%d bytes: %s", it.Size, it.Problem)
	}
	return fmt.Sprintf("%d, term %d", it.Index, it.Term)
}

func walVerifyCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "verify DIR",
		Short: "Check whether a server can start on its data directory, and what is damaged",
		Long: paragraphs("Read everything in a server's data directory, as the server does when " +
			"it starts. This changes nothing, and the server may be running. The exit status is " +
			"0 when all is well, 3 when the server would refuse to start, and 4 when it would " +
			"start in doubt, or one of two copies of a file is damaged."),
		Example: `  raftarium wal verify data/S1 --json`,
		Args:    oneArg("a data directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			v, err := verify(args[0])
			if err != nil {
				return err
			}
			if asJSON {
				err = json.NewEncoder(cmd.OutOrStdout()).Encode(v)
			} else {
				v.write(cmd.OutOrStdout())
			}
			if err != nil {
				return err
			}
			if err = v.err(); v.Verdict == damaged {
				return exitError{exitViolation, fmt.Errorf("%w; run 'raftarium doctor %s' to see "+
					"what you can do", err, v.Directory)}
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object")
	return cmd
}

// The verdicts on a directory.
const (
	whole    = "whole"
	spoilt   = "spoilt"
	doubtful = "doubtful"
	damaged  = "damaged"
)

// verdict is what wal verify says, also as JSON.
type verdict struct {
	Directory string      `json:"directory"`
	Verdict   string      `json:"verdict"`
	Node      raft.NodeID `json:"node"`
	Cluster   string      `json:"cluster"`
	InUse     bool        `json:"inUse"`
	Copied    bool        `json:"copied"` // since the node ran on it, as far as that can be seen
	Term      raft.Term   `json:"term"`
	Vote      raft.NodeID `json:"vote"`
	First     raft.Index  `json:"first"` // of the log; one more than last when it is empty
	Last      raft.Index  `json:"last"`
	LastTerm  raft.Term   `json:"lastTerm"` // of the last entry
	Segments  int         `json:"segments"`
	Snapshots int         `json:"snapshots"`
	Notes     []string    `json:"notes"`
	Damage    []damage    `json:"damage"`

	known raft.Configuration // without voters when no file says it
	boot  uint32
}

type damage struct {
	File   string `json:"file"`
	Offset int64  `json:"offset"`
	Found  string `json:"found"`
}

// verify reads a directory and finds all that is damaged in it.
func verify(dir string) (*verdict, error) {
	in, err := inspect(dir)
	if err != nil {
		return nil, err
	}
	v := &verdict{Directory: dir, Verdict: whole, Node: in.Identity.Node,
		Cluster: uuid.UUID(in.Identity.Cluster).String(), InUse: in.InUse, Term: in.Term,
		Copied: in.Report.Copied,
		Vote:   in.Vote, First: in.Base.Index + 1, Last: in.Last.Index, LastTerm: in.Last.Term,
		boot:     in.Boot,
		Segments: in.Report.Segments, Snapshots: len(in.Snapshots), Damage: []damage{},
		Notes: append([]string{}, in.Report.Notes...)}
	if in.Report.Spoilt {
		v.Verdict = spoilt
	}
	if in.Report.Doubtful {
		v.Verdict = doubtful
	}
	config := in.Config
	if d := in.Damage; d != nil {
		v.Verdict = damaged
		v.Damage = append(v.Damage, damage{d.File, d.Offset, d.Found})
		err = store.Walk(dir, store.ReadOnly(), func(it *store.Item) error {
			if it.Kind == raft.EntryConfig {
				config = raft.Packed(it.Data)
			}
			if it.What == "damage" && (it.File != d.File || it.Offset != d.Offset) {
				v.Damage = append(v.Damage, damage{it.File, it.Offset, it.Problem})
			}
			return nil
		})
	}
	if v.known, _ = config.Unpack(); len(v.known.Voters) == 0 { // it was never changed
		if f, err := readFounders(dir); err == nil {
			v.known.Voters = f.voters
		}
	}
	return v, err
}

// write says it to people.
func (v *verdict) write(out io.Writer) {
	whose := fmt.Sprintf("%v of cluster %s", v.Node, v.Cluster)
	if v.Node == 0 {
		whose = "of an unknown server"
	}
	fmt.Fprintf(out, "%s, %s: %s\n", v.Directory, whose, v.Verdict)
	if v.Verdict != damaged {
		fmt.Fprintf(out, "term %d, vote for %v, log from %d to %d (term %d), segments: %d, "+
			"snapshots: %d\n", v.Term, v.Vote, v.First, v.Last, v.LastTerm, v.Segments, v.Snapshots)
	}
	if v.InUse {
		fmt.Fprintln(out, "the server is running; this is its state a moment ago")
	}
	if v.Copied {
		fmt.Fprintln(out, "a copy: a server that starts on it is in doubt until it has caught up")
	}
	for _, d := range v.Damage {
		fmt.Fprintf(out, "damage: %s, byte %d: %s\n", d.File, d.Offset, d.Found)
	}
	for _, n := range v.Notes {
		fmt.Fprintf(out, "note: %s\n", n)
	}
}

// name says whose the directory is.
func (v *verdict) name() string {
	if v.Node == 0 {
		return "the server"
	}
	return v.Node.String()
}

// err gives the verdict as an exit status.
func (v *verdict) err() error {
	switch v.Verdict {
	case damaged:
		return exitError{exitViolation, fmt.Errorf("%s is damaged: %s cannot start on it",
			v.Directory, v.name())}
	case spoilt:
		return exitError{exitUndecided, fmt.Errorf("%s: one of two copies of a file is damaged; "+
			"%v can start with the other one", v.Directory, v.Node)}
	case doubtful:
		return exitError{exitUndecided, fmt.Errorf("%s is doubtful: %v can start on it, but must "+
			"catch up with a leader before its vote counts fully", v.Directory, v.Node)}
	}
	return nil
}

// inspect looks at a data directory, and says what else was given in the place of one.
func inspect(dir string) (*store.Inspection, error) {
	info, err := os.Stat(dir)
	if err != nil {
		return nil, fmt.Errorf("opening the data directory: %w", err)
	}
	if err := refuseBackup(dir); err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return nil, fmt.Errorf("%s is a file, not a data directory", dir)
	}
	in, err := store.Inspect(dir, store.ReadOnly())
	if !errors.Is(err, store.ErrNoStore) {
		return in, err
	}
	below, _ := filepath.Glob(filepath.Join(dir, "*", "meta.a")) // the pattern is good
	if len(below) == 0 {
		return nil, fmt.Errorf("%s %w", dir, store.ErrNoStore)
	}
	for i := range below {
		below[i] = filepath.Dir(below[i])
	}
	return nil, fmt.Errorf("%s holds no store itself, but there is one in %s", dir,
		strings.Join(below, ", "))
}
