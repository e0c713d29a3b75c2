package server_test

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// The server restarts every 25 minutes on a fake clock, and retains entries for one hour.
func TestAgesOfLedgerEntriesSurviveRestarts(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for name, damaged := range map[string]bool{"intact": false, "damaged": true} {
		t.Run(name, func(t *testing.T) {
			var ahead atomic.Int64
			var dir string
			c := newCluster(t, 1, func(cfg *server.Config) {
				cfg.Machine, cfg.RetainAge, dir = "ledger", time.Hour, cfg.Dir
				start := time.Now()
				cfg.Clock = func() raft.Time {
					return raft.Time(start.Add(time.Since(start)).UnixMicro() + ahead.Load())
				}
			})
			restart := func(meanwhile func()) {
				c.shutdown(1)
				meanwhile()
				c.start(1)
				c.must(1, "POST", "/v1/ledger", "new")
			}
			later := func() { ahead.Add((25 * time.Minute).Microseconds()) }
			c.must(1, "POST", "/v1/ledger", "old")
			restart(later) // the age of the entry "old" has now been persisted
			restart(later)
			if damaged {
				restart(func() {
					if err := os.WriteFile(filepath.Join(dir, "ages"), []byte("[{"), 0o600); err != nil {
						t.Fatal(err)
					}
				})
				restart(later)
			}
			restart(later)
			if a := c.must(1, "GET", "/v1/ledger/at/0/3", ""); a.body != "old" {
				t.Fatalf("a body whose recorded age is 50 minutes reads %q", a.body)
			}
			restart(later)
			c.until("the old body is gone", func() bool { return c.servers[1].Status().Base.Pos >= 3 })
		})
	}
}

// ageRecord is an element of the file "ages". Its numbers are json.Numbers.
type ageRecord map[string]any

func (a ageRecord) micros(field string) int64 {
	n, _ := a[field].(json.Number)
	micros, _ := n.Int64()
	return micros
}

func (a ageRecord) shift(field string, d time.Duration) {
	a[field] = a.micros(field) + d.Microseconds()
}

// readAges returns the records in the file, or none if it does not exist yet.
func readAges(path string) (records []ageRecord) {
	if f, err := os.Open(path); err == nil {
		defer f.Close()
		d := json.NewDecoder(f)
		d.UseNumber()
		_ = d.Decode(&records)
	}
	return records
}

// A test cannot step the system's clock or reboot, so it changes the file to what the previous run
// would have written.
func TestStepsOfTheSystemClockDoNotChangeAges(t *testing.T) {
	testenv.SkipIfShort(t)
	if runtime.GOOS != "linux" {
		t.Skip("needs the uptime")
	}
	t.Parallel()
	const limit, step = time.Hour, 72 * time.Hour
	for name, tc := range map[string]struct {
		edit    func(ageRecord)
		removed bool
	}{
		"the clock was behind": {edit: func(a ageRecord) { a.shift("at", -step) }},
		"the clock was behind before a reboot": {edit: func(a ageRecord) {
			a.shift("at", -step)
			a.shift("uptime", -step)
			a["boot"] = "another"
		}},
		"the clock was behind in release 0.6": {edit: func(a ageRecord) {
			a.shift("at", -step)
			delete(a, "age")
			delete(a, "uptime")
			delete(a, "boot")
		}},
		"the clock was ahead, and the downtime is long": {removed: true, edit: func(a ageRecord) {
			a.shift("at", step)
			a.shift("uptime", -limit)
		}},
		"the entry was old before a reboot": {removed: true, edit: func(a ageRecord) {
			a.shift("age", limit)
			a["boot"] = "another"
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var path string
			c := newCluster(t, 1, func(cfg *server.Config) {
				cfg.Machine, cfg.RetainAge, path = "ledger", limit, filepath.Join(cfg.Dir, "ages")
			})
			c.must(1, "POST", "/v1/ledger", "old")
			c.shutdown(1)
			// The first record has only the leader's empty entry. Age it, so that the next run adds one.
			editAges(t, path, func(a ageRecord) {
				a.shift("age", limit/2)
				a.shift("at", -limit/2)
			})
			c.start(1)
			c.must(1, "POST", "/v1/ledger", "new")
			c.shutdown(1)
			editAges(t, path, tc.edit)
			c.start(1)
			if tc.removed {
				c.until("the old body is gone", func() bool { return c.servers[1].Status().Base.Pos >= 3 })
				return
			}
			c.must(1, "POST", "/v1/ledger", "new")
			c.shutdown(1) // waits for a trim that has begun
			c.start(1)
			if a := c.must(1, "GET", "/v1/ledger/at/0/3", ""); a.body != "old" {
				t.Errorf("a new body reads %q", a.body)
			}
		})
	}
}

func editAges(t *testing.T, path string, edit func(ageRecord)) {
	t.Helper()
	records := readAges(path)
	for _, a := range records {
		edit(a)
	}
	text, err := json.Marshal(records)
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil || len(records) == 0 {
		t.Fatalf("editing %d ages: %v", len(records), err)
	}
}

// Otherwise a machine that reboots regularly would never remove the entries of an idle ledger.
func TestAnIdleLedgerSavesTheGrowingAges(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var path string
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Machine, cfg.RetainAge, path = "ledger", 8*time.Second, filepath.Join(cfg.Dir, "ages")
	})
	c.until("the saved age has grown", func() bool {
		ages := readAges(path)
		return len(ages) == 1 && ages[0].micros("age") >= time.Second.Microseconds()
	})
}

// The entries that are trimmed at a start are the server's own, so it lacks nothing.
func TestTrimmingAtAStartCausesNoWarning(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	logged, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer logged.Close()
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Machine, cfg.RetainAge = "ledger", time.Hour
		cfg.Log = slog.New(slog.NewTextHandler(logged, nil))
		start := time.Now()
		cfg.Clock = func() raft.Time {
			return raft.Time(start.Add(time.Since(start)).UnixMicro() + ahead.Load())
		}
	})
	for n := range uint64(3) {
		c.must(1, "POST", "/v1/ledger", "x")
		ahead.Add((10 * time.Minute).Microseconds())
		c.must(1, "POST", "/v1/ledger", "x") // dates the first entry
		c.shutdown(1)
		ahead.Add((2 * time.Hour).Microseconds())
		c.start(1)
		c.until("the ledger is trimmed", func() bool { return c.servers[1].Status().Base.Pos > 2*n })
	}
	if text, _ := os.ReadFile(logged.Name()); bytes.Contains(text, []byte("lacked entries")) {
		t.Errorf("the log has a false warning:\n%s", text)
	}
}
