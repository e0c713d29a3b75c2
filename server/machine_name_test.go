package server_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/backup"
)

// tape is a custom machine with any name, which concatenates its commands.
type tape struct{ name, text string }

func (m *tape) Name() string                { return m.name }
func (m *tape) Read([]byte) []byte          { return []byte(m.text) }
func (m *tape) Snapshot() []byte            { return []byte(m.text) }
func (m *tape) Restore(b []byte) error      { m.text = string(b); return nil }
func (m *tape) Clone() machine.StateMachine { return &tape{m.name, m.text} }
func (m *tape) Apply(e raft.Entry) []byte {
	if e.Kind == raft.EntryCommand {
		m.text += string(e.Data)
	}
	return nil
}

// opaqueWrapper wraps a machine without an Unwrap method.
type opaqueWrapper struct{ machine.StateMachine }

// versionedWrapper also has its own snapshot format.
type versionedWrapper struct{ machine.StateMachine }

func (w versionedWrapper) Snapshot() []byte {
	return append([]byte("v2"), w.StateMachine.Snapshot()...)
}

func (w versionedWrapper) Restore(b []byte) error {
	return w.StateMachine.Restore(bytes.TrimPrefix(b, []byte("v2")))
}

// backupMachine verifies a backup of S1, and returns the name of its machine.
func (c *cluster) backupMachine() string {
	c.t.Helper()
	file := strings.NewReader(c.must(1, "GET", "/v1/backup", "").body)
	groups, err := backup.Check(func(to backup.Sink) error { return backup.Read(file, to) })
	if err != nil {
		c.t.Fatal(err)
	}
	return groups[0].Machine
}

func TestWrappersOfKVServeKeys(t *testing.T) {
	t.Parallel()
	for want, m := range map[string]machine.StateMachine{
		"kv":        opaqueWrapper{machine.NewKV()},
		"custom-kv": &versionedWrapper{opaqueWrapper{machine.NewKV()}},
	} {
		c := newCluster(t, 0, nil)
		c.listenFor(1)
		c.startWith(1, m)
		c.must(c.leader(), "PUT", "/v1/kv/a", "1")
		if got := c.backupMachine(); got != want {
			t.Errorf("the backup of a %T has the machine %s, want %s", m, got, want)
		}
	}
}

func TestWrapperOfLedgerKeepsItsRetention(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0, func(cfg *server.Config) { cfg.Machine, cfg.RetainBytes = "ledger", 1 })
	c.listenFor(1)
	c.startWith(1, versionedWrapper{machine.NewLedger()})
	c.until("the ledger is trimmed", func() bool {
		c.must(c.leader(), "POST", "/v1/ledger", "body")
		return c.servers[1].Status().Base.Index > 0
	})
}

func TestCustomMachineWithABuiltInName(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"kv", "ledger"} {
		t.Run(name, func(t *testing.T) {
			log, err := os.Create(filepath.Join(t.TempDir(), "log"))
			if err != nil {
				t.Fatal(err)
			}
			defer log.Close()
			c := newCluster(t, 0, func(cfg *server.Config) {
				cfg.Log, cfg.SnapshotEvery = slog.New(slog.NewTextHandler(log, nil)), 2
				cfg.Groups, cfg.Machine, cfg.RetainBytes = []string{"audit"}, "ledger", 1
			})
			c.listenFor(1)
			c.startWith(1, &tape{name: name})
			// The key-value store would interpret the prefix of this command.
			command := machine.Guard(1, machine.Command{Op: machine.OpPut, Key: "a"}.Encode())
			for range 5 {
				if _, _, err := c.servers[c.leader()].Propose(t.Context(), command); err != nil {
					t.Fatal(err)
				}
			}
			if a := c.ask(1, "PUT", "/v1/kv/a", "1"); a.status != http.StatusConflict {
				t.Errorf("a key-value write got %d %s", a.status, a.body)
			}
			if got := c.backupMachine(); got != "custom-"+name {
				t.Errorf("the backup has the machine %s", got)
			}
			c.until("only kv has a snapshot", func() bool {
				return (c.servers[1].Status().Snapshot.Index > 0) == (name == "kv")
			})
			c.stop()
			c.startWith(1, &tape{name: name})
			_, got, err := c.servers[c.leader()].Read(t.Context(), nil)
			if err != nil || !bytes.Equal(got, bytes.Repeat(command, 5)) {
				t.Errorf("the state after a restart is %q, %v", got, err)
			}
			text, err := os.ReadFile(log.Name())
			if err != nil || !bytes.Contains(text, []byte("runs only in the first group")) ||
				bytes.Contains(text, []byte("is named ledger")) != (name == "ledger") {
				t.Errorf("wrong warnings: %s, %v", text, err)
			}
		})
	}
}
