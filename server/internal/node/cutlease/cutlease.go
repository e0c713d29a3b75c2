// Package cutlease records which clients own an expiring cut, and when each link was last healed.
//
// Cuts and heals have timestamps, and a cut counts only if it is newer than the last heal of its
// direction. Requests can therefore arrive late and in any order. A server also records the links
// of which it is neither end, so that a cut or a heal is still known while both ends are paused or
// restarting. Clients copy the heals between the servers.
package cutlease

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/wire"
)

const (
	// Lifetime is how long an expiring cut lasts after it was made or last renewed.
	Lifetime = 30 * time.Second

	maxOwners     = 32
	maxOwnerBytes = 64
	maxDirections = 512 // in a lease, and in the list of heals; enough for 23 servers
)

// Table holds the leases and heals of one server. It is not safe for concurrent use.
type Table struct {
	boot   string
	leases map[string]lease // by owner
	healed []wire.LinkChange
}

// lease is kept until its deadline even if it has no cuts, so that older requests are ignored.
type lease struct {
	sequence uint64
	cuts     []wire.LinkChange
	deadline time.Time
}

// Update records the heals and the lease of a request.
func (t *Table) Update(r *wire.ExpiringCutRequest, now time.Time) error {
	state, l := t.State(now), r.Lease
	if l == nil {
		t.healed = Merge(t.healed, Stamp(r.Heal, now, state))
		return nil
	}
	latest := Merge(l.Cuts, l.Healed) // a timestamp near the maximum would make Stamp overflow
	if len(l.Owner) > maxOwnerBytes ||
		(len(latest) > 0 && latest[0].AtMicros > now.AddDate(100, 0, 0).UnixMicro()) {
		return fmt.Errorf("a lease needs an owner of at most %d bytes, and timestamps in Unix "+
			"microseconds", maxOwnerBytes)
	}
	t.healed = Merge(t.healed, l.Healed)
	previous, known := t.leases[l.Owner]
	switch {
	case l.Boot != t.boot || l.Sequence < previous.sequence:
		// The request is outdated. Its cuts may have been healed before this server restarted.
	case known || len(t.leases) < maxOwners:
		t.leases[l.Owner] = lease{l.Sequence, Merge(l.Cuts, nil), now.Add(Lifetime)}
	case len(l.Cuts) > 0:
		return fmt.Errorf("the cuts of this server already have %d owners; stop one "+
			"'raftarium attach', and try again after %v", maxOwners, Lifetime)
	}
	return nil
}

// State removes the expired leases, and returns a copy of the table.
func (t *Table) State(now time.Time) *wire.CutState {
	if t.leases == nil {
		t.boot, t.leases = rand.Text(), map[string]lease{}
	}
	maps.DeleteFunc(t.leases, func(_ string, l lease) bool { return !now.Before(l.deadline) })
	state := &wire.CutState{Boot: t.boot, Healed: slices.Clone(t.healed),
		Owners: map[string][]wire.LinkChange{}}
	for owner, l := range t.leases {
		state.Owners[owner] = Unhealed(l.cuts, t.healed)
	}
	return state
}

// Deadlines returns, for each direction that is cut, the time at which its last lease expires.
func (t *Table) Deadlines() map[wire.Direction]time.Time {
	deadlines := map[wire.Direction]time.Time{}
	for _, l := range t.leases {
		for _, c := range Unhealed(l.cuts, t.healed) {
			if l.deadline.After(deadlines[c.Direction]) {
				deadlines[c.Direction] = l.deadline
			}
		}
	}
	return deadlines
}

// Stamp returns one change per direction. Their timestamp is now, or later if needed to sort them
// after all known changes, which may come from a machine whose clock is ahead.
func Stamp(directions []wire.Direction, now time.Time,
	known ...*wire.CutState) (changes []wire.LinkChange) {
	at := now.UnixMicro()
	for _, state := range known {
		cuts := slices.Concat(slices.Collect(maps.Values(state.Owners))...)
		for _, c := range append(cuts, state.Healed...) {
			at = max(at, c.AtMicros+1)
		}
	}
	for _, d := range directions {
		changes = append(changes, wire.LinkChange{Direction: d, AtMicros: at})
	}
	return changes
}

// Merge returns the latest change of each direction, newest first, up to maxDirections.
func Merge(a, b []wire.LinkChange) (merged []wire.LinkChange) {
	all, seen := slices.Concat(a, b), map[wire.Direction]bool{}
	slices.SortFunc(all, func(x, y wire.LinkChange) int {
		return cmp.Or(cmp.Compare(y.AtMicros, x.AtMicros), cmp.Compare(x.From, y.From),
			cmp.Compare(x.To, y.To))
	})
	for _, c := range all {
		if !seen[c.Direction] && len(merged) < maxDirections {
			seen[c.Direction] = true
			merged = append(merged, c)
		}
	}
	return merged
}

// Unhealed returns the cuts that are newer than the last heal of their direction.
func Unhealed(cuts, healed []wire.LinkChange) []wire.LinkChange {
	return slices.DeleteFunc(slices.Clone(cuts), func(c wire.LinkChange) bool {
		return slices.ContainsFunc(healed, func(h wire.LinkChange) bool {
			return h.Direction == c.Direction && h.AtMicros >= c.AtMicros
		})
	})
}
