package serversearch

// This file has the moves of a run with full disks. Each ends with all servers running.

import (
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// newKeys adds keys for the given number of bytes to a group, and returns them.
func (s *spaceRun) newKeys(g *dataGroup, bytes int) (keys []int) {
	if g.machine == customMachine {
		return s.existingKeys(g, bytes)
	}
	s.dataMu.Lock()
	defer s.dataMu.Unlock()
	for range bytes / s.valueBytes {
		keys = append(keys, len(g.keys))
		g.keys = append(g.keys, &keyState{})
	}
	return keys
}

// existingKeys returns random keys to overwrite with the given number of bytes.
func (s *spaceRun) existingKeys(g *dataGroup, bytes int) (keys []int) {
	var existing []int
	for key, k := range g.keys {
		if k.acknowledged != 0 {
			existing = append(existing, key)
		}
	}
	for len(existing) > 0 && len(keys) < bytes/s.valueBytes {
		keys = append(keys, pick(s.random, existing...))
	}
	return keys
}

// startWrites writes the given number of bytes to one group or to all, and returns a function that
// waits for the end.
func (s *spaceRun) startWrites(what string, bytes int,
	choose func(*dataGroup, int) []int) (wait func()) {
	groups := pick(s.random, s.data, []*dataGroup{pick(s.random, s.data...)})
	rate := pick(s.random, 4, 16, 64, 1000) * mib
	var clients sync.WaitGroup
	for _, g := range groups {
		keys := choose(g, bytes/len(groups))
		s.actionf("%s: %d writes in %s at %d MiB/s", what, len(keys), g.name, rate/mib)
		clients.Go(func() { s.writeKeys(g, keys, rate, func() bool { return true }) })
	}
	return clients.Wait
}

func (s *spaceRun) startGrowth() (wait func()) {
	// Half of the spare space is the most that the largest group can grow within the limit.
	spare := max(s.capacity-s.currentNeed(), s.capacity/10)
	return s.startWrites("grow", spare*pick(s.random, 15, 30, 42, 49, 49, 65, 90)/100, s.newKeys)
}

func (s *spaceRun) startOverwrites() (wait func()) {
	// Close to the limit, a few writes already cause many snapshots.
	bytes := min(s.capacity*pick(s.random, 20, 40, 80)/100,
		2*max(s.capacity-s.currentNeed(), 4*mib))
	return s.startWrites("overwrite", bytes, s.existingKeys)
}

func (s *spaceRun) grow() { s.writeWithoutFaults(s.startGrowth) }

func (s *spaceRun) overwrite() { s.writeWithoutFaults(s.startOverwrites) }

func (s *spaceRun) deleteSome() { s.deleteKeys(pick(s.random, 20, 40, 60, 100)) }

// deleteKeys deletes in all groups at once, because one group may have to free space for another.
func (s *spaceRun) deleteKeys(percent int) {
	s.actionf("delete %d%% of the keys", percent)
	var clients sync.WaitGroup
	for _, g := range s.data {
		random := split(s.random)
		clients.Go(func() {
			for key, k := range g.keys {
				if g.machine != kvMachine || !k.takesSpace || random.IntN(100) >= percent {
					continue
				}
				deleted := func() bool { return s.delete(g, key).reachedMachine() }
				if !eventually(settleTime, deleted) {
					s.failf(deletesRecover, "deletes in %s fail; %s", g.name, s.describe())
					return
				}
			}
		})
	}
	clients.Wait()
}

// lag stops or partitions a server while the data changes, and then reconnects it over a slow link.
func (s *spaceRun) lag() {
	if s.plan.founders == 1 {
		s.grow()
		return
	}

	n := s.nodes[pick(s.random, 1, 2, 3, 3)]
	if s.nodes[3].capacity < s.capacity && oneIn(s.random, 2) {
		n = s.nodes[3]
	}

	s.updateRecord(n, func(r *diskRecord) { r.wasUnreachable = true })
	if oneIn(s.random, 4) {
		s.actionf("cut off %v", n.id)
		for _, other := range s.inService() {
			s.network.Cut(hostName(n.id), hostName(other.id))
			s.network.Cut(hostName(other.id), hostName(n.id))
		}
	} else {
		s.kill(n, oneIn(s.random, 2))
	}
	time.Sleep(2 * time.Second)

	switch {
	case 3*n.capacity < s.capacity && oneIn(s.random, 2): // not even one copy will fit
		s.startWrites("grow", n.capacity, s.newKeys)()
	case s.currentNeed() < s.capacity/3 || oneIn(s.random, 2):
		s.startGrowth()()
	}
	s.startOverwrites()()
	if oneIn(s.random, 2) {
		s.compactLogs()
	}

	link := pick(s.random, 3, 3, 9) * mib
	s.network.LimitTo(hostName(n.id), link)
	defer s.network.LimitTo(hostName(n.id), 0)
	s.network.Heal()
	s.start(n)
	if len(s.nodesWhere(s.mayBeFull)) == 0 {
		s.catchUpUnderLoad(n, link)
	}
}

// compactLogs asks the leaders for a snapshot, so that a follower that is behind needs it.
func (s *spaceRun) compactLogs() {
	s.actionf("compact the leaders' logs")
	for _, g := range s.data {
		s.request(g, http.MethodPost, "/v1/admin/snapshot", "")
	}
	time.Sleep(3 * time.Second)
}

// catchUpUnderLoad overwrites keys while a server catches up over a link with the given bytes per
// second. The server must succeed if the log that is written during the transfer fits on all disks.
func (s *spaceRun) catchUpUnderLoad(n *node, link int) {
	g, rate := pick(s.random, s.data...), link*pick(s.random, 20, 40)/100
	s.actionf("%v receives %d MiB/s, while %s is overwritten at %.1f", n.id, link/mib, g.name,
		inMiB(rate))
	need := s.currentNeed()
	logBytes := 0
	for _, other := range s.data { // all groups share the link
		logBytes += s.dataBytes(other) * rate / (link - rate)
	}
	limit := 10 * time.Second
	logFits := len(s.nodesWhere(func(n *node) bool { return n.capacity < need+2*logBytes })) == 0
	if logFits {
		limit = settleTime + time.Duration(2*s.capacity/(link-rate))*time.Second
	}
	goal, keys := s.commits(), s.existingKeys(g, rate*int(limit.Seconds()))
	clients := newTasks()
	more := func() bool { return clients.ctx.Err() == nil }
	clients.Go(func() { s.writeKeys(g, keys, rate, more) })
	if eventually(limit, func() bool { return s.hasApplied(n, goal) }) {
		s.count(spacePrefix+"catch-ups under load", 1)
	} else if logFits {
		s.failf(catchesUp, "%v stays behind under load; %s", n.id, s.describe())
	}
	clients.stop()
}

func (s *spaceRun) addLearner() {
	if s.lastID != raft.NodeID(s.plan.founders) || len(s.nodesWhere(s.mayBeFull)) > 0 {
		return
	}
	n := s.newNode()
	s.start(n)
	output, status := s.command("members add %d=%s --learner --timeout 40s", n.id, address(n.id))
	if status != 0 && !s.mayBeFull(n) {
		s.failf(catchesUp, "%v cannot be added: %s; %s", n.id, output, s.describe())
	}
	time.Sleep(3 * time.Second)
}

// powerLoss restarts one server or all during writes.
func (s *spaceRun) powerLoss() {
	wait := s.startOverwrites()
	time.Sleep(upTo(s.random, time.Second))
	for _, n := range pick(s.random, s.running(), s.running()[:1]) {
		s.updateRecord(n, func(r *diskRecord) { r.wasUnreachable = true })
		s.kill(n, true)
	}
	s.startAll()
	wait()
}

// squeeze lets another program take the free space of one disk or of all during writes.
func (s *spaceRun) squeeze() {
	victims := pick(s.random, s.running(), s.running()[:1])
	wait := s.startOverwrites()
	time.Sleep(upTo(s.random, 300*time.Millisecond))
	for _, n := range victims {
		// A negative amount means that the program also takes what the server frees.
		left := pick(s.random, 0, 0, 5, -20) * mib
		s.actionf("another program leaves %d MiB on the disk of %v", left/mib, n.id)
		s.updateRecord(n, func(r *diskRecord) { r.wasSqueezed = true })
		n.disk.Room(min(max(n.disk.Used()+left, 1), n.capacity))
	}
	wait()
	time.Sleep(upTo(s.random, 3*time.Second))
	s.actionf("the other program removes its files")
	for _, n := range victims {
		n.disk.Room(n.capacity)
	}
}
