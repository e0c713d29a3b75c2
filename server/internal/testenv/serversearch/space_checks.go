package serversearch

// This file checks the promises that docs/disk-space.md makes. It computes the limit
// from what the clients have written, and not from the servers' own accounting.

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// settleTime is how long a cluster may take to accept a write, and a server to catch up.
const settleTime = 45 * time.Second

// diskRecord is what has happened to a server since it was last seen within the limit, up to date
// and not full.
type diskRecord struct {
	peaks          [3]int // each group's largest size, which the server may still replay
	wasSqueezed    bool   // another program has taken its space
	wasUnreachable bool   // it was stopped or cut off
	loggedFull     bool
}

func (s *spaceRun) updateRecord(n *node, update func(*diskRecord)) {
	s.dataMu.Lock()
	defer s.dataMu.Unlock()
	update(&s.records[n.id])
}

func (s *spaceRun) record(n *node) diskRecord {
	s.dataMu.Lock()
	defer s.dataMu.Unlock()
	return s.records[n.id]
}

// dataBytes returns the size with which a group counts towards the limit.
func (s *spaceRun) dataBytes(g *dataGroup) (bytes int) {
	const keyOverhead = 16
	if g.machine == ledgerMachine {
		return s.retainBytes*5/4 + 6*mib
	}
	for _, k := range g.keys {
		if k.takesSpace {
			bytes += s.valueBytes + keyOverhead
		}
	}
	return bytes
}

// recordPeaks updates diskRecord.peaks. The caller must hold dataMu.
func (s *spaceRun) recordPeaks() {
	for i, g := range s.data {
		bytes := s.dataBytes(g)
		for id := range s.records {
			s.records[id].peaks[i] = max(s.records[id].peaks[i], bytes)
		}
	}
}

// need returns the disk space that the documented limit requires for groups of the given sizes.
func (s *spaceRun) need(sizes []int) int {
	const unscaledFiles = 8 << 10 // a group's small files, such as its event history
	bytes := 10*mib + (s.plan.groups+s.emptyGroups)*(mib/2+unscaledFiles)
	for _, size := range sizes {
		bytes += size
	}
	if s.plan.machine != ledgerMachine {
		bytes += slices.Max(sizes)
	}
	return bytes
}

func (s *spaceRun) currentNeed() int {
	s.dataMu.Lock()
	defer s.dataMu.Unlock()
	var sizes []int
	for _, g := range s.data {
		sizes = append(sizes, s.dataBytes(g))
	}
	return s.need(sizes)
}

func (s *spaceRun) isWithinLimit(n *node) bool { return s.currentNeed() <= n.capacity }

// mayBeFull reports whether a server has a reason to call its disk full.
func (s *spaceRun) mayBeFull(n *node) bool {
	r := s.record(n)
	return r.wasSqueezed || s.need(r.peaks[:]) > n.capacity
}

func (s *spaceRun) isMajority(counts func(*node) bool) bool {
	voters := s.nodesWhere(func(n *node) bool { return int(n.id) <= s.plan.founders && counts(n) })
	return 2*len(voters) > s.plan.founders
}

func (s *spaceRun) mustAcceptWrites() bool {
	return len(s.nodesWhere(s.mayBeFull)) == 0 ||
		s.isMajority(func(n *node) bool { return !s.mayBeFull(n) && !s.record(n).wasUnreachable })
}

func (s *spaceRun) checkRefusal(by *node, r response) {
	s.count(spacePrefix+"refusals", 1)
	// A full leader cannot transfer its leadership while it is cut off.
	if s.mustAcceptWrites() && !(s.mayBeFull(by) && s.record(by).wasUnreachable) {
		s.failf(writesGoOn, "a request is refused within the limit: %s; %s", r.body, s.describe())
	}
	s.checkRemedy(r.body)
}

func (s *spaceRun) checkLogLine(n *node, line string) {
	if !strings.Contains(line, "disk is full") && !strings.Contains(line, "no room") {
		return
	}
	s.updateRecord(n, func(r *diskRecord) { r.loggedFull = true })
	if !s.mayBeFull(n) {
		s.failf(honest, "%v is within the limit, but logs: %s; %s", n.id, line, s.describe())
	}
	if strings.Contains(line, `msg="the disk is full`) {
		s.checkRemedy(line)
	}
}

func (s *spaceRun) checkRemedy(message string) {
	if !strings.Contains(message, "enlarge") {
		s.failf(honest, "a message about a full disk names no remedy: %s", message)
	}
}

// writeWithoutFaults runs writes while a client holds a lock, and checks that only servers with a
// full disk stop leading.
func (s *spaceRun) writeWithoutFaults(startWrites func() (wait func())) {
	release := s.holdLock()
	defer release()
	var before []raft.NodeID
	for _, g := range s.data {
		before = append(before, s.leaderOf(g))
	}
	startWrites()()
	for i, g := range s.data {
		if was := before[i]; was != 0 && was != s.leaderOf(g) && !s.mayBeFull(s.nodes[was]) {
			s.failf(writesGoOn, "%v no longer leads %s; %s", was, g.name, s.describe())
		}
	}
}

// checkIdle runs after each move, while the clients are idle.
func (s *spaceRun) checkIdle() {
	s.actionf("%s", s.describe())
	for _, n := range s.running() {
		if err := n.process.Load().server.Err(); err != nil {
			s.failf(safe, "%v has stopped: %v; %s", n.id, err, s.describe())
		}
	}

	if !eventually(settleTime/2, s.hasQuorumWithoutDoubt) &&
		len(s.nodesWhere(s.isWithinLimit)) < len(s.inService()) {
		s.exclude("a server in doubt needs another one that is beyond the limit")
	}
	if s.isOver() || !s.isMajority(s.isWithinLimit) {
		time.Sleep(5 * time.Second)
		return
	}

	for _, g := range s.data {
		if !eventually(settleTime, func() bool { return s.put(g, "probe", "x").reachedMachine() }) {
			s.excludeIfOverfilled(s.inService()...)
			s.failf(deletesRecover, "writes in %s do not resume; %s", g.name, s.describe())
			return
		}
	}

	goal := s.commits()
	for _, n := range s.inService() {
		s.checkCaughtUp(n, goal)
	}
}

// hasQuorumWithoutDoubt returns false if a power loss has left a server in doubt, and the other
// servers cannot commit without it because they are full.
func (s *spaceRun) hasQuorumWithoutDoubt() bool {
	for _, g := range s.data {
		replicas := &s.monitor.group(g.name).replicas
		inDoubt := func(n *node) bool { return replicas[n.id].status.Doubtful }
		commits := func(n *node) bool { return !inDoubt(n) && !replicas[n.id].status.Full }
		if len(s.nodesWhere(inDoubt)) > 0 && !s.isMajority(commits) {
			return false
		}
	}
	return true
}

func (s *spaceRun) checkCaughtUp(n *node, goal map[string]raft.Index) {
	if !s.isWithinLimit(n) {
		if !eventually(settleTime, func() bool {
			return s.hasApplied(n, goal) || s.record(n).loggedFull
		}) {
			s.failf(honest, "%v stays behind, but does not log why; %s", n.id, s.describe())
		}
		return
	}
	if !eventually(settleTime, func() bool { return s.hasApplied(n, goal) }) {
		s.excludeIfOverfilled(n)
		s.failf(catchesUp, "%v stays behind or full; %s", n.id, s.describe())
		return
	}
	if s.mayBeFull(n) {
		time.Sleep(2 * time.Second) // the leaders learn that it has space again
		s.count(spacePrefix+"recoveries", 1)
	}
	s.updateRecord(n, func(r *diskRecord) {
		*r = diskRecord{}
		s.recordPeaks()
	})
}

// excludeIfOverfilled excludes the run if the exception in docs/disk-space.md for uncommitted
// writes applies: a server was beyond the limit, leaders of several groups had more space than it,
// and its files now leave no space for a snapshot.
func (s *spaceRun) excludeIfOverfilled(nodes ...*node) {
	largest := 0
	for _, g := range s.data {
		largest = max(largest, s.dataBytes(g))
	}
	for _, n := range nodes {
		r, files := s.record(n), fileSizes(n)
		larger := s.nodesWhere(func(other *node) bool { return other.capacity > n.capacity })
		if len(s.data) > 1 && len(larger) > 0 && s.isWithinLimit(n) &&
			s.need(r.peaks[:]) > n.capacity &&
			files["seg"]+files["snap"]+files["other"]+largest+2*mib > n.capacity {
			s.count(spacePrefix+"overfilled servers", 1)
			s.exclude(fmt.Sprintf("%v needs more deletes than the limit requires", n.id))
		}
	}
}

// commits returns the commit index of each group.
func (s *spaceRun) commits() map[string]raft.Index {
	commits := map[string]raft.Index{}
	for _, g := range s.data {
		for _, r := range &s.monitor.group(g.name).replicas {
			commits[g.name] = max(commits[g.name], r.status.Commit)
		}
	}
	return commits
}

// hasApplied reports whether a server has reached an index in each group, and is not full.
func (s *spaceRun) hasApplied(n *node, goal map[string]raft.Index) bool {
	for name, index := range goal {
		g := s.monitor.group(name)
		st := &g.replicas[n.id].status
		if g.members.Member(n.id) && (st.Applied < index || st.Full) {
			return false
		}
	}
	return true
}

// eventually polls done, and reports whether it returned true within the limit.
func eventually(limit time.Duration, done func() bool) bool {
	for start := time.Now(); !done(); time.Sleep(500 * time.Millisecond) {
		if time.Since(start) > limit {
			return false
		}
	}
	return true
}

// describe lists each server's files in MiB. For each group, it adds the indexes of the log's base,
// the snapshot, the last applied entry and the last entry.
func (s *spaceRun) describe() string {
	text := fmt.Sprintf("the limit requires %.1f", inMiB(s.currentNeed()))
	for _, n := range s.running() {
		text += fmt.Sprintf("; %v has %.1f", n.id, inMiB(n.capacity))
		files := fileSizes(n)
		for _, kind := range slices.Sorted(maps.Keys(files)) {
			text += fmt.Sprintf(", %s %.1f", kind, inMiB(files[kind]))
		}
		for _, g := range s.data {
			st := s.monitor.group(g.name).replicas[n.id].status
			text += fmt.Sprintf(" (%v %d/%d/%d/%d full=%v)", st.Role, st.Base.Index,
				st.Snapshot.Index, st.Applied, st.Last.Index, st.Full)
		}
	}
	return text
}

// fileSizes returns the total size of each kind of file on a server's disk.
func fileSizes(n *node) map[string]int {
	sizes, p := map[string]int{}, n.process.Load()
	if p == nil {
		return nil
	}
	for _, path := range p.disk.Names() {
		kind := strings.TrimPrefix(filepath.Ext(path), ".")
		if filepath.Base(path) == "reserve" {
			kind = "reserve"
		} else if kind != "seg" && kind != "snap" && kind != "tmp" {
			kind = "other"
		}
		sizes[kind] += len(p.disk.Bytes(path))
	}
	return sizes
}

func inMiB(bytes int) float64 { return float64(bytes) / mib }
