package sim

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// shifted gives the events of a later life as one who has watched since the first one sees them:
// time goes on, and no outsider's event has the id of an earlier one.
func shifted(evs []trace.Event, life uint32, by raft.Time) []trace.Event {
	id := func(e trace.EventID) trace.EventID {
		if e.Node >= raft.FirstOutsider {
			e.Boot += 2 * life
		}
		return e
	}
	for i := range evs {
		ev := &evs[i]
		ev.ID, ev.Cause, ev.At = id(ev.ID), id(ev.Cause), ev.At+by
		switch b := ev.Body.(type) {
		case trace.Requested:
			b.Request = id(b.Request)
			ev.Body = b
		case trace.Answered:
			b.Request = id(b.Request)
			ev.Body = b
		case trace.Returned:
			b.Request = id(b.Request)
			ev.Body = b
		}
	}
	return evs
}

// mended says, behind the starts of a life, that nothing is wrong with the disks any more: what was
// damaged was found then.
func mended(evs []trace.Event, life uint32) []trace.Event {
	k := slices.IndexFunc(evs, func(ev trace.Event) bool { return ev.At > evs[0].At })
	if k < 0 { // with long timeouts, a short life may consist of the starts alone
		k = len(evs)
	}
	var told []trace.Event
	for id := range raft.NodeID(mostServers) {
		told = append(told, trace.Event{At: evs[0].At, Body: trace.DiskSet{Node: id + 1},
			ID: trace.EventID{Node: trace.Network, Boot: 1000 + life, N: uint64(id + 1)}})
	}
	return slices.Insert(evs, k, told...)
}

// repairs tells that servers have their own disk again, and can write to it.
func repairs(c *Cluster, life uint32, at raft.Time) (told []trace.Event) {
	for i := range c.servers {
		if k := c.servers[i].disk.set.Damage; k == trace.DamageReadOnly || k == trace.DamageForeign {
			told = append(told, trace.Event{At: at, Body: trace.DiskSet{Node: c.servers[i].id},
				ID: trace.EventID{Node: trace.Network, Boot: 2000 + life, N: uint64(i + 1)}})
		}
	}
	return told
}

// TestPowerCutOfAll lets the power go for all servers at once, again and again, at any moment of runs
// with all accidents. One checker watches all lives: nothing that was acknowledged is lost, no vote
// is given twice, and the clusters elect again.
func TestPowerCutOfAll(t *testing.T) {
	elected, restarted := 0, 0
	for _, seed := range seeds(t, 40) {
		cfg := swarm(seed, 4*raft.Second)
		if cfg.Store == "memory" {
			continue
		}
		var disks []Disk
		var k *check.Checker
		var all []trace.Event
		began := raft.Time(0)
		var repaired []trace.Event
		for life := range uint32(5) {
			c, err := Revive(cfg, disks)
			if err != nil {
				t.Fatalf("seed %d, life %d: %v", seed, life, err)
			}
			if k == nil {
				k = check.New(c.Header())
			}
			span := 700*raft.Millisecond + raft.Time(seed*uint64(life+1)*7919%1_500_000)
			evs := mended(shifted(runTo(t, c, span), life, began), life)
			evs = append(repaired, evs...)
			all = append(all, evs...)
			for i := range evs {
				for _, v := range k.Observe(&evs[i]) {
					t.Errorf("seed %d, life %d, %d us: %s: %s", seed, life, evs[i].At, v.Check, v.Text)
				}
				switch b := evs[i].Body.(type) {
				case trace.Started:
					if life > 0 && b.Restart && b.Term > 0 {
						restarted++
					}
				case trace.Decided:
					if life > 0 && b.Note.Kind == raft.NoteBecameLeader {
						elected++
					}
				}
			}
			if t.Failed() {
				failing(t, seed, all)
				return
			}
			disks, began = c.Disks(), began+span
			repaired = repairs(c, life, began)
		}
	}
	if elected == 0 || restarted == 0 {
		t.Errorf("%d servers came back with a term, and %d elections were won then", restarted, elected)
	}
}

// TestRevivedKeepsAndIsAnother writes a value, cuts the power and reads it in the next life. That is
// a function of the disks, and its copy goes on to the same events.
func TestRevivedKeepsAndIsAnother(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Nodes, cfg.Clients = 3, 1
	first := start(t, cfg)
	runTo(t, first, raft.Second)
	do(t, first, trace.Command{Kind: trace.CommandPropose, Key: "kept", Value: "42"})
	runTo(t, first, 3*raft.Second)
	disks := first.Disks()
	var hashes [2]uint64
	for i := range hashes {
		c, err := Revive(cfg, disks)
		if err != nil {
			t.Fatal(err)
		}
		evs := runTo(t, c, raft.Second)
		do(t, c, trace.Command{Kind: trace.CommandRead, Key: "kept"})
		evs = append(evs, runTo(t, c, 2*raft.Second)...)
		found := false
		for j := range evs {
			r, ok := evs[j].Body.(trace.Returned)
			found = found || ok && r.Value == "42"
		}
		if !found {
			t.Error("the value that was written before the power cut is not read behind it")
		}
		if c.Header().Cluster != first.Header().Cluster {
			t.Error("the cluster has another name than before")
		}
		_, hashes[i] = c.Run()
	}
	if hashes[0] != hashes[1] {
		t.Error("the same disks gave two runs")
	}
	if _, h := first.Run(); h == hashes[0] {
		t.Error("the second life is the first one again")
	}
}
