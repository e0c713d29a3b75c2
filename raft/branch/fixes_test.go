package branch_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

type fixes struct {
	strictRollback, reelect, limitCampaigns, skipStaleRejections bool
	caution                                                      raft.Time
}

var allFixes = fixes{true, true, true, true, raft.Second}

func fixesOf(r raft.Config) fixes {
	return fixes{r.StrictRollback, r.Reelect, r.LimitCampaigns, r.SkipStaleRejections, r.Caution}
}

func linkTo(t *testing.T, cfg sim.Config, actions ...sim.Action) string {
	t.Helper()
	link, err := branch.Say(cfg, "", trace.Position{}, sim.Redo{Actions: actions})
	if err != nil {
		t.Fatal(err)
	}
	return link
}

func TestALinkNamesEveryCombinationOfFixes(t *testing.T) {
	for bits := range 16 {
		for _, caution := range []raft.Time{0, raft.Second, 250 * ms} {
			cfg := sim.DefaultConfig()
			r := &cfg.Raft
			r.StrictRollback, r.Reelect = bits&1 != 0, bits&2 != 0
			r.LimitCampaigns, r.SkipStaleRejections = bits&4 != 0, bits&8 != 0
			r.Caution = caution

			link := linkTo(t, cfg)
			got := fixesOf(open(t, link).RaftConfig())
			if got != fixesOf(*r) || !strings.Contains(link, "&fixes=") {
				t.Errorf("%s opens with %+v, want %+v", link, got, fixesOf(*r))
			}
		}
	}
}

// Release 0.12 wrote the same links, without the parameter.
func TestAnOldLinkHasLimitCampaignsUnlessItChangesTheMembership(t *testing.T) {
	cfg, err := sim.ParseURI("sim:?fixes=none")
	if err != nil {
		t.Fatal(err)
	}
	change := sim.Action{Command: trace.Command{Kind: trace.CommandChange,
		Change: raft.Change{Remove: []raft.NodeID{3}}}}

	for link, want := range map[string]fixes{
		linkTo(t, cfg):         {limitCampaigns: true},
		linkTo(t, cfg, change): {},
	} {
		old := strings.Replace(link, "&fixes=none", "", 1)
		if got := fixesOf(open(t, old).RaftConfig()); got != want {
			t.Errorf("%s opens with %+v, want %+v", old, got, want)
		}
	}
}

func TestAnAddressHasTheFixesUnlessItSaysOtherwise(t *testing.T) {
	for address, want := range map[string]fixes{
		"sim:":                         allFixes,
		"sim:?nodes=3":                 allFixes,
		"sim:?scenario=swarm":          allFixes,
		"sim:?fixes=none":              {},
		"sim:fixes=reelect-caution":    {reelect: true, caution: raft.Second},
		"sim:?scenario=swarm&reach=13": fixesOf(sim.SwarmWithin(13, 1, sim.SwarmSpan).Raft),
	} {
		if got := fixesOf(open(t, address).RaftConfig()); got != want {
			t.Errorf("%s opens with %+v, want %+v", address, got, want)
		}
	}

	for _, value := range []string{"", "on", "reelect-", "all-caution"} {
		if _, err := branch.Open("sim:?fixes=" + value); err == nil ||
			!strings.Contains(err.Error(), "use all, none") {
			t.Errorf("fixes=%s: the error is %v", value, err)
		}
	}
}
