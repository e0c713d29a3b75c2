package machinetest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/machinetest"
)

// bank implements every optional interface. It is correct unless bug names a mistake. It reuses
// its output buffer and overwrites its inputs, which a server allows.
type bank struct {
	accounts
	bug     string
	buffer  []byte
	reads   int
	shared  *int
	created time.Time
}

type accounts struct {
	Balances map[string]int
	Serial   int
	Unread   int // visible only in snapshots
}

func bankConfig(bug string) machinetest.Config {
	shared := new(int)
	return machinetest.Config{
		Runs: 4,
		New: func() machine.StateMachine {
			return &bank{Balances: map[string]int{}, bug: bug, shared: shared,
				created: time.Now()}
		},
		Command: func(r *rand.Rand) []byte {
			verb := []string{"add", "add", "close"}[r.IntN(3)]
			return fmt.Appendf(nil, "%s %c", verb, 'a'+r.IntN(6))
		},
		Query: func(r *rand.Rand) []byte { return []byte{byte('a' + r.IntN(6))} },
	}
}

func (b *bank) reply(value any) []byte {
	b.buffer = fmt.Append(b.buffer[:0], value)
	return b.buffer
}

func (b *bank) Name() string { return "bank" }

func (b *bank) Apply(e raft.Entry) []byte {
	defer clear(e.Data)
	switch {
	case e.Kind == raft.EntryNoop && b.bug == "parses no-ops":
		return b.reply(e.Data[0])
	case e.Kind == raft.EntryConfig && b.bug == "parses configurations":
		panic("unknown command")
	case e.Kind != raft.EntryCommand:
		return nil
	}
	b.Serial++
	b.Unread++
	if verb, name, _ := strings.Cut(string(e.Data), " "); verb == "add" {
		b.Balances[name]++
	} else {
		delete(b.Balances, name)
	}
	switch b.bug {
	case "map order":
		return b.reply(slices.Collect(maps.Keys(b.Balances)))
	case "seconds":
		return b.reply(time.Now().Unix())
	case "future deadline":
		return b.reply(time.Now().Year() > 2090)
	case "elapsed time":
		return b.reply(time.Since(b.created) > 24*time.Hour)
	case "shared counter":
		*b.shared++
		return b.reply(*b.shared)
	}
	return b.reply(b.Serial)
}

func (b *bank) Read(query []byte) []byte {
	defer clear(query)
	b.reads++
	switch b.bug {
	case "read inserts":
		b.Balances[string(query)] += 0
	case "read counts":
		return b.reply(b.reads)
	}
	return b.reply(b.Balances[string(query)])
}

func (b *bank) Snapshot() []byte {
	a := b.accounts
	switch b.bug {
	case "missing field":
		a.Serial = 0
	case "narrow field":
		a.Serial %= 1024
	}
	data, _ := json.Marshal(a)
	if b.bug == "snapshot order" {
		data = fmt.Appendf(data[:len(data)-1], `,"Names":"%s"}`,
			slices.Collect(maps.Keys(a.Balances)))
	}
	return b.reply(string(data))
}

func (b *bank) Restore(data []byte) error {
	defer clear(data)
	var a accounts
	switch b.bug {
	case "restore merges":
		a = b.accounts
	case "restore clears first":
		clear(b.Balances)
	}
	if err := json.Unmarshal(data, &a); err != nil {
		return err
	}
	if b.bug == "unread field" {
		a.Unread = 0
	}
	if b.bug == "nil map" && len(a.Balances) == 0 {
		a.Balances = nil
	}
	b.accounts = a
	return nil
}

func (b *bank) copy(deep bool) *bank {
	c := *b
	c.buffer = nil
	if deep {
		c.Balances = maps.Clone(b.Balances)
	}
	return &c
}

func (b *bank) Clone() machine.StateMachine {
	c := b.copy(b.bug != "shallow clone")
	switch b.bug {
	case "nil clone":
		return nil
	case "partial clone":
		c.Serial = 0
	}
	return c
}

func (b *bank) View() func() []byte { return b.copy(b.bug != "late view").Snapshot }

func (b *bank) Stream() func(io.Writer) error {
	c := b.copy(b.bug != "late stream")
	return func(to io.Writer) error {
		_, err := to.Write(c.Snapshot())
		return err
	}
}

func (b *bank) RestoreFrom(from io.Reader) error {
	if b.bug == "single read" {
		data := make([]byte, 4096)
		n, _ := from.Read(data)
		return b.Restore(data[:n])
	}
	data, err := io.ReadAll(from)
	if err != nil {
		return err
	}
	return b.Restore(data)
}

func (b *bank) Prepare(from io.Reader) (func(), error) {
	c := b.copy(true)
	if b.bug == "early prepare" {
		c = b
	}
	if err := c.RestoreFrom(from); err != nil {
		return nil, err
	}
	return func() { b.accounts = c.accounts }, nil
}

func (b *bank) Frees(command []byte) bool {
	return bytes.HasPrefix(command, []byte("close")) && (b.bug != "frees" || b.Serial > 0)
}

func (b *bank) Describe(command []byte) string {
	if b.bug == "describe" {
		return fmt.Sprint(b.Serial)
	}
	return string(command)
}
