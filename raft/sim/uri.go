package sim

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// URI says a configuration in the words of the page: sim:?nodes=5&seed=7&store=file. What else
// ParseURI takes is named where it is not as usual. The fixes are named unless reach decides
// them.
func (c *Config) URI() string {
	uri := fmt.Sprintf("sim:?nodes=%d&seed=%d&store=%s&machine=%s&scenario=%s", c.Nodes, c.Seed,
		c.Store, c.Machine, c.Scenario)
	usual := DefaultConfig()
	if sc, ok := scenarioNamed(c.Scenario); ok {
		usual.Nodes, usual.Seed, usual.Reach = c.Nodes, c.Seed, c.Reach
		sc.adjust(&usual)
	}
	if c.EngineName != "" {
		uri += "&engine=" + c.EngineName
	}
	if c.Reach != 0 {
		uri += "&reach=" + strconv.Itoa(c.Reach)
	}
	l, u := &c.Link, &usual.Link
	for _, n := range [...]struct {
		key        string
		is, wonted uint64
	}{
		{"clients", uint64(c.Clients), uint64(usual.Clients)},
		{"delay", uint64(l.Delay / raft.Millisecond), uint64(u.Delay / raft.Millisecond)},
		{"jitter", uint64(l.Jitter / raft.Millisecond), uint64(u.Jitter / raft.Millisecond)},
		{"loss", uint64(l.Loss), uint64(u.Loss)},
		{"duplicate", uint64(l.Duplicate), uint64(u.Duplicate)},
		{"reorder", uint64(l.Reorder), uint64(u.Reorder)},
	} {
		if n.is != n.wonted {
			uri += "&" + n.key + "=" + strconv.FormatUint(n.is, 10)
		}
	}
	if !c.drawsFixes() {
		uri += "&fixes=" + c.fixes().text()
	}
	if n := c.Nemesis; n == RandomFaults(n.Until) && n != usual.Nemesis {
		uri += "&faultsUntil=" + strconv.FormatInt(int64(n.Until), 10)
	}
	return uri
}

// ParseURI reads a configuration. Keys that are not named keep their default: nodes, seed, store,
// machine, scenario, engine, clients, and delay, jitter (milliseconds), loss, duplicate, reorder
// (parts per million) of every link. reach says what the scenario swarm draws; without it, what it
// drew when links did not name that. fixes is all, none, or the names of those settings of
// raft.Config.WithFixes that are on, as in reelect-caution. faultsUntil (microseconds) adds
// RandomFaults.
func ParseURI(uri string) (Config, error) {
	c := DefaultConfig()
	query, ok := strings.CutPrefix(uri, "sim:")
	if !ok {
		return c, fmt.Errorf("sim: %q does not begin with sim:", clip(uri))
	}
	query = strings.TrimPrefix(query, "?")
	if query == "" {
		return c, nil
	}
	for pair := range strings.SplitSeq(query, "&") {
		key, value, ok := strings.Cut(pair, "=")
		if !ok {
			return c, fmt.Errorf("sim: %q in the address is no key=value", clip(pair))
		}
		if err := c.set(key, value); err != nil {
			return c, err
		}
	}
	return c, c.check()
}

// check says what is wrong with a configuration, its scenario and machine included.
func (c *Config) check() error {
	if _, ok := scenarioNamed(c.Scenario); !ok {
		return fmt.Errorf("sim: scenario=%q: there are %v", clip(c.Scenario), Scenarios())
	}
	if c.Machine != "kv" && c.Machine != "ledger" {
		return fmt.Errorf("sim: machine=%q: there are kv and ledger", clip(c.Machine))
	}
	return c.validate()
}

func (c *Config) set(key, value string) error {
	switch key {
	case "store":
		c.Store = value
		return nil
	case "machine":
		c.Machine = value
		return nil
	case "scenario":
		c.Scenario = value
		return nil
	case "engine":
		if c.EngineName = value; value == ours {
			c.EngineName = ""
		}
		return nil
	case "fixes":
		on, err := parseFixes(value)
		c.setFixes(on)
		return err
	case "faultsUntil":
		return c.setFaultsUntil(value)
	case "seed":
		base := 0 // allows 0x and underscores
		if strings.Trim(value, "0123456789") == "" {
			base = 10 // a leading zero does not mean octal
		}
		n, err := strconv.ParseUint(value, base, 64)
		if err != nil {
			return fmt.Errorf("sim: seed=%q is no number of 64 bits", clip(value))
		}
		c.Seed = n
		return nil
	}
	n, err := strconv.ParseUint(value, 10, 31)
	if err != nil && key == "nodes" {
		return fmt.Errorf("sim: nodes=%s: a cluster has 1 to %d", clip(value), MaxNodes)
	}
	if err != nil {
		return fmt.Errorf("sim: %s=%q is no whole number from 0 to 2147483647", clip(key),
			clip(value))
	}
	switch key {
	case "loss", "duplicate", "reorder":
		if n > million {
			return fmt.Errorf("sim: %s=%d: from 0 to %d, in parts per million", key, n, million)
		}
	}
	switch key {
	case "nodes":
		c.Nodes = int(n)
	case "clients":
		c.Clients = int(n)
	case "reach":
		c.Reach = int(n)
	case "delay":
		c.Link.Delay = raft.Time(n) * raft.Millisecond
	case "jitter":
		c.Link.Jitter = raft.Time(n) * raft.Millisecond
	case "loss":
		c.Link.Loss = uint32(n)
	case "duplicate":
		c.Link.Duplicate = uint32(n)
	case "reorder":
		c.Link.Reorder = uint32(n)
	default:
		return fmt.Errorf("sim: the address has %q, which is unknown", clip(key))
	}
	return nil
}

// million is the whole of what is counted in parts per million.
const million = 1_000_000

// clip keeps a wrong value short enough for a message.
func clip(s string) string {
	if len(s) > 40 {
		return s[:40] + "..."
	}
	return s
}
