package machinetest_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/machinetest"
)

// wantFailure checks that the machine fails with a message that matches the pattern.
func wantFailure(t *testing.T, cfg machinetest.Config, pattern string) string {
	t.Helper()
	_, err := machinetest.Check(t, cfg, time.Minute)
	if err == nil || !regexp.MustCompile("(?s)"+pattern).MatchString(err.Error()) {
		t.Fatalf("got %v\nwant a failure that matches %q", err, pattern)
	}
	t.Log(err)
	return err.Error()
}

func TestBugsAreFoundAndExplained(t *testing.T) {
	testenv.SkipIfShort(t)
	for bug, pattern := range map[string]string{
		"parses no-ops":         `entry 1: Apply panicked.*bank_test.go.*EntryNoop.*check e.Kind`,
		"parses configurations": `Apply panicked: unknown command.*EntryConfig.*check e.Kind`,
		"map order":             `Apply returned different results.*map iteration`,
		"seconds":               `the clock`,
		"future deadline":       `differently at a different time`,
		"elapsed time":          `differently at a different time`,
		"shared counter":        `Apply returned different results.*shared between machines`,
		"read inserts":          `Read changed the state`,
		"read counts":           `Read returned different answers with no entry between`,
		"missing field":         `different results.*restored the snapshot.*saves every field`,
		"narrow field":          `entry 1\d\d\d: Apply returned different results`,
		"snapshot order":        `Snapshot returned different bytes for the same state`,
		"unread field":          `agree on results and reads, but their snapshot bytes differ`,
		"restore merges":        `over its state at entry.*not merge`,
		"restore clears first":  `returned an error, but changed the state`,
		"nil map":               `Apply panicked: assignment to entry in nil map.*restored`,
		"shallow clone":         `a clone shares state`,
		"nil clone":             `Clone returned nil`,
		"partial clone":         `Clone returned a machine with a different state`,
		"late view":             `from View did not produce the snapshot`,
		"late stream":           `from Stream did not produce the snapshot`,
		"single read":           `rejected a valid snapshot.*io.ReadFull`,
		"early prepare":         `Prepare changed the state`,
		"frees":                 `Frees\("close .*in every state`,
		"describe":              `Describe\(.*in every state`,
	} {
		t.Run(bug, func(t *testing.T) { wantFailure(t, bankConfig(bug), `^seed \d: .*`+pattern) })
	}
}

func TestCorrectMachineSurvivesRestartsAndInstalls(t *testing.T) {
	got, err := machinetest.Check(t, bankConfig(""), time.Minute)
	if err != nil || got.Restarts < 10 || got.Installs < 10 || got.Note != "" {
		t.Fatalf("got %+v, %v; want many restarts and installs, and no complaint", got, err)
	}
}

func TestBuiltInMachinesPass(t *testing.T) {
	testenv.SkipIfShort(t)
	generator := func(ops ...machine.Op) func(*rand.Rand) []byte {
		return func(r *rand.Rand) []byte {
			c := machine.Command{Op: ops[r.IntN(len(ops))], Key: fmt.Sprint(r.IntN(20)),
				Value: fmt.Sprint(r.Int())}
			return c.Encode()
		}
	}
	cfg := machinetest.Config{Runs: 4, Query: generator(machine.OpGet),
		Command: generator(machine.OpPut, machine.OpDelete)}
	cfg.New = func() machine.StateMachine { return machine.NewKV() }
	machinetest.Run(t, cfg)
	cfg.New, cfg.Query = func() machine.StateMachine { return machine.NewLedger() }, nil
	machinetest.Run(t, cfg)
}

func TestSeedRepeatsAFailure(t *testing.T) {
	cfg := bankConfig("narrow field")
	first := wantFailure(t, cfg, `set Seed: 4 `)
	cfg.Seed, cfg.Runs = 4, 1
	wantFailure(t, cfg, "^"+regexp.QuoteMeta(first)+"$")
}

// hooked calls a function before each entry.
type hooked struct {
	*bank
	hook func(*bank, raft.Entry)
}

func (h hooked) Clone() machine.StateMachine { return hooked{h.copy(true), h.hook} }

func (h hooked) Apply(e raft.Entry) []byte {
	h.hook(h.bank, e)
	return h.bank.Apply(e)
}

func hookedConfig(hook func(*bank, raft.Entry)) machinetest.Config {
	cfg := bankConfig("")
	plain := cfg.New
	cfg.Runs, cfg.New = 1, func() machine.StateMachine { return hooked{plain().(*bank), hook} }
	return cfg
}

func TestFailureNamesTheFirstDifferentEntry(t *testing.T) {
	wantFailure(t, hookedConfig(func(b *bank, e raft.Entry) {
		if e.Index == 70 {
			b.Unread = rand.Int()
		} else if e.Index == 71 {
			b.Serial = b.Unread
		}
	}), `entry 71: Apply returned.*first difference was at entry 70`)
}

func TestCountingRaftsOwnEntriesIsOnlyANote(t *testing.T) {
	cfg := hookedConfig(func(b *bank, _ raft.Entry) { b.Balances["a"]++ })
	cfg.Query = func(*rand.Rand) []byte { return []byte("a") }
	got, err := machinetest.Check(t, cfg, time.Minute)
	if err != nil || !strings.Contains(got.Note, "entry 1 is not a command") {
		t.Fatalf("got %+v, %v; want a note about entry 1", got, err)
	}
}

func TestBlockedCallIsReported(t *testing.T) {
	cfg := hookedConfig(func(*bank, raft.Entry) { select {} })
	_, err := machinetest.Check(t, cfg, time.Second)
	if err == nil || !strings.Contains(err.Error(), "entry 1: Apply did not return within 1s") {
		t.Fatalf("got %v, want a timeout of Apply", err)
	}
}

func TestMachineMayLeaveATickerRunning(t *testing.T) {
	machinetest.Run(t, hookedConfig(func(_ *bank, e raft.Entry) {
		if e.Index == 1 {
			go func() {
				for range time.Tick(time.Hour) {
				}
			}()
		}
	}))
}

func TestRealClockOmitsTheFakeClock(t *testing.T) {
	cfg := bankConfig("future deadline")
	cfg.Runs, cfg.RealClock = 1, true
	machinetest.Run(t, cfg)
}

func TestInvalidConfig(t *testing.T) {
	type config = machinetest.Config
	none := func() machine.StateMachine { return nil }
	broken := func(*rand.Rand) []byte { panic("broken") }
	for pattern, change := range map[string]func(*config){
		"must be set":             func(c *config) { c.New = nil },
		"must not be negative":    func(c *config) { c.Runs = -1 },
		"Config.New returned nil": func(c *config) { c.New = none },
		"Config.Command panicked": func(c *config) { c.Command = broken },
		"Config.Query panicked":   func(c *config) { c.Query = broken },
	} {
		cfg := bankConfig("")
		change(&cfg)
		wantFailure(t, cfg, pattern)
	}
}

func TestSampleMachines(t *testing.T) {
	patterns := map[string]string{
		"scheduler": `map iteration`,
		"leases":    `the clock`,
		"tickets":   `restored the snapshot.*saves every field`,
		"settings":  `Read returned different answers.*not merge`,
		"cache":     `Read changed the state`,
		"stock":     `from View did not produce`,
		"tags":      `different bytes for the same state`,
		"histogram": `a clone shares state`,
	}
	for _, s := range samples {
		t.Run(s.Name, func(t *testing.T) {
			cfg := machinetest.Config{New: s.New, Command: s.Command, Query: s.Query, Runs: 2}
			if s.Bug == "" {
				machinetest.Run(t, cfg)
			} else {
				wantFailure(t, cfg, patterns[s.Name])
			}
		})
	}
}

func TestRarelyReadDifferenceIsNotBlamedOnTheEncoding(t *testing.T) {
	cfg := bankConfig("restore merges")
	cfg.Query = func(r *rand.Rand) []byte { return []byte{byte('a' + r.IntN(100))} }
	for cfg.Seed = 1; cfg.Seed < 4; cfg.Seed++ {
		wantFailure(t, cfg, `Read returned different answers.*not merge`)
	}
}
