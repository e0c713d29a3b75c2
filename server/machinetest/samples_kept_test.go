package machinetest_test

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/machinetest"
)

// stored is one committed state of a kept machine.
type stored struct {
	Sums map[string]int
	At   machine.Position
}

// kept is a machine.Resumer. Each transaction appends the whole state to a file, and every 32nd
// replaces the file. variant selects a mistake, or behaviour that is unusual but correct.
type kept struct {
	stored
	variant  string
	path     string // empty in a clone
	original *kept  // nil except in a clone
	commits  int
	onClose  func()
}

func keptConfig(variant string) machinetest.Config {
	return machinetest.Config{Runs: 1, Command: ops("add"), Query: ops("sum"),
		Open: func(dir string) (sm, error) { return openKept(dir, variant) }}
}

func openKept(dir, variant string) (*kept, error) {
	k := &kept{Sums: map[string]int{}, variant: variant,
		path: filepath.Join(dir, "state"), onClose: func() {}}
	f, err := os.Open(k.path)
	if errors.Is(err, fs.ErrNotExist) {
		return k, nil
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	for decoder := json.NewDecoder(f); ; {
		var next stored
		if decoder.Decode(&next) != nil {
			return k, nil // the first commit removes a torn record
		}
		k.stored = next
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (k *kept) commit(sums map[string]int, at machine.Position) {
	k.stored = stored{sums, at}
	k.commits++
	switch {
	case k.original != nil && k.variant == "clone writes":
		k.original.commit(k.original.Sums, at)
	case k.original != nil:
	case k.commits%32 == 1:
		must(os.WriteFile(k.path+".new", encode(k.stored), 0o600))
		must(os.Rename(k.path+".new", k.path))
	case k.variant != "buffers" || k.commits%3 == 0:
		f, err := os.OpenFile(k.path, os.O_WRONLY|os.O_APPEND, 0)
		must(err)
		_, err = f.Write(encode(k.stored))
		must(errors.Join(err, f.Close()))
	}
}

func (k *kept) ApplyBatch(entries []raft.Entry, last machine.Position) (results [][]byte) {
	sums := maps.Clone(k.Sums)
	for i, e := range entries {
		verb, key, n := command(e)
		switch {
		case verb == "" && k.variant == "omits results":
			continue
		case verb == "", i == 255 && k.variant == "full batch":
		case k.variant == "stale reads":
			sums[key] = k.Sums[key] + n
		default:
			sums[key] += n
		}
		results = append(results, encode(sums[key]))
	}
	switch kind := entries[len(entries)-1].Kind; {
	case k.variant == "position first":
		k.commit(k.Sums, last)
	case k.variant == "position last":
		k.commit(sums, k.At)
	case k.variant == "truncates":
		last = last[:len(last)/2]
	case k.variant == "no position":
		last = ""
	case k.variant == "skips no-ops" && kind == raft.EntryNoop,
		k.variant == "skips configurations" && kind == raft.EntryConfig:
		last = k.At
	}
	k.commit(sums, last)
	return results
}

func (k *kept) Name() string                        { return "kept" }
func (k *kept) Apply(e raft.Entry) []byte           { return k.ApplyBatch([]raft.Entry{e}, "")[0] }
func (k *kept) Read(query []byte) []byte            { return encode(k.Sums[keyOf(query)]) }
func (k *kept) Position() (machine.Position, error) { return k.At, nil }
func (k *kept) Close() error                        { k.onClose(); return nil }
func (k *kept) Stream() func(io.Writer) error       { return nil }
func (k *kept) Restore(b []byte) error              { return k.restore("Restore", b) }

func (k *kept) Clone() sm {
	c := &kept{stored: k.stored, variant: k.variant, original: k}
	if k.variant == "plain clone" {
		return struct{ sm }{c}
	}
	return c
}

func (k *kept) Snapshot() []byte {
	if k.variant == "snapshot without position" || k.variant == "clone writes" {
		return encode(stored{Sums: k.Sums})
	}
	return encode(k.stored)
}

func (k *kept) RestoreFrom(from io.Reader) error {
	b, _ := io.ReadAll(from)
	return k.restore("RestoreFrom", b)
}

func (k *kept) Prepare(from io.Reader) (func(), error) {
	b, _ := io.ReadAll(from)
	return func() { must(k.restore("Prepare", b)) }, json.Unmarshal(b, new(stored))
}

func (k *kept) restore(method string, b []byte) error {
	var s stored
	if err := json.Unmarshal(b, &s); err != nil {
		return err
	}
	switch k.variant {
	case method + " keeps position":
		s.At = k.At
	case "restores in two steps":
		k.commit(s.Sums, k.At)
	}
	k.commit(s.Sums, s.At)
	return nil
}

func (k *kept) Reset(reason machine.ResetReason) error {
	switch {
	case reason.MayLoseData() && (k.variant == "always refuses" || k.variant == "refuses" && k.At != ""):
		return errors.New("refused")
	case k.variant == "reset keeps data":
		k.commit(k.Sums, "")
	case k.variant == "reset keeps position":
		k.commit(map[string]int{}, k.At)
	case k.variant == "reset in memory":
		k.stored = stored{Sums: map[string]int{}}
	default:
		k.commit(map[string]int{}, "")
	}
	return nil
}
