package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

func swarmed(t *testing.T, args ...string) (out string, err error) {
	t.Helper()
	var b bytes.Buffer
	cmd := command()
	cmd.SetOut(&b)
	cmd.SetErr(&b)
	cmd.SetArgs(append([]string{"swarm", "--out", t.TempDir()}, args...))
	err = cmd.Execute()
	return b.String(), err
}

func TestSwarmOptionsRefused(t *testing.T) {
	for _, c := range []struct{ args, why string }{
		{"", "--seeds or --seconds is missing"},
		{"--seeds 1 --shard 3/3", "from 0 to n-1"},
		{"--seeds 1 --shard 1", "must be i/n"},
		{"--seeds 1 --shard -1/3", "must be i/n"},
		{"--seeds 1 --jobs 0", "between 1 and 1024"},
		{"--seeds 1 --shrink -1", "must not be negative"},
		{"--seconds 99999999999", "must be at most"},
		{"--seeds 1 more", "takes no arguments"},
	} {
		_, err := swarmed(t, strings.Fields(c.args)...)
		var e exit.Error
		if err == nil || !strings.Contains(err.Error(), c.why) || !errors.As(err, &e) ||
			e.Status != exit.Usage {
			t.Errorf("swarm %s: %v", c.args, err)
		}
	}
}

// Shards share the seeds without a rest: together they come to what one comes to.
func TestShards(t *testing.T) {
	testenv.SkipIfShort(t)
	total := func(args ...string) (sum swarmTotal) {
		out, err := swarmed(t, append(args, "--seeds", "10", "--from", "40", "--json")...)
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if err := json.Unmarshal([]byte(out), &sum); err != nil {
			t.Fatal(err)
		}
		return sum
	}
	whole := total("--jobs", "2")
	var parts swarmTotal
	for _, shard := range []string{"0/3", "1/3", "2/3"} {
		s := total("--shard", shard)
		parts.Seeds, parts.Events = parts.Seeds+s.Seeds, parts.Events+s.Events
	}
	if whole.Seeds != 10 || whole.Failed != 0 || parts.Seeds != 10 || parts.Events != whole.Events {
		t.Errorf("the whole: %+v; the parts: %+v", whole, parts)
	}
}
