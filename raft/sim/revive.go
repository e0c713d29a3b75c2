package sim

import (
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Disk is what outlives a run of one server: what its disk would hold if the power went now.
type Disk struct {
	Boot     uint32 // incarnations so far
	Image    raft.Image
	Snapshot []byte      // the bytes of the image's snapshot
	Gone     string      // why the server cannot come back under its id; empty if it can
	Heir     raft.NodeID // who takes its place then
	Owed     bool        // that is not done yet
}

// Disks gives all disks, in the order of the servers' ids, as a power cut would leave them. Entries
// and bytes are shared; nobody changes them.
func (c *Cluster) Disks() []Disk {
	disks := make([]Disk, len(c.servers))
	for i := range c.servers {
		s := &c.servers[i]
		d := &s.disk
		if k := d.set.Damage; d.half != nil || k == trace.DamageTail || k == trace.DamageEmpty ||
			k == trace.DamageCopy {
			read := d.clone()
			if read.recover(); k == trace.DamageEmpty || k == trace.DamageCopy {
				read.replace(k, c.cfg.DetectCopies)
			}
			d = &read
		}
		disks[i] = Disk{Boot: s.boot, Image: d.image, Snapshot: d.snapshot(d.image.Snapshot),
			Gone: s.gone, Heir: s.heir, Owed: s.heir != 0 && c.takesPart(s.id)}
		if d.set.Damage == trace.DamageLog && s.gone == "" {
			disks[i].Gone = damagedLog
		}
	}
	return disks
}

// earlier is what a run goes on with, as functions: a program that never does is spared them.
type earlier struct {
	servers int
	lives   uint64                       // incarnations: runs that follow each other differ in it
	revive  func(*Cluster, *server) bool // gives a server its disk; false if it cannot start
	goOn    func(*Cluster)               // with what was not done yet
}

// Revive starts a cluster at time 0 as it comes back after a power cut, with the disks that an
// earlier run of this configuration left. What is drawn is drawn anew, so that the clients are
// others: the run is a function of its disks too. Without disks it is New.
func Revive(cfg Config, disks []Disk) (*Cluster, error) {
	was := earlier{servers: len(disks)}
	for i := range disks {
		was.lives += uint64(disks[i].Boot)
	}
	was.revive = func(c *Cluster, s *server) bool { return c.revive(s, &disks[s.id-1]) }
	was.goOn = func(c *Cluster) {
		for i := range disks {
			if d := &disks[i]; d.Owed {
				c.replace(raft.NodeID(i+1), d.Heir)
			}
		}
	}
	return begin(cfg, was)
}

// revive gives a server the disk that it had. It reports whether it can start.
func (c *Cluster) revive(s *server, d *Disk) bool {
	s.boot, s.gone, s.heir = d.Boot, d.Gone, d.Heir
	s.disk.image = d.Image
	if d.Image.Term > 0 { // the last batch can still be damaged; of what it held nobody knows
		s.disk.before, s.disk.batch = d.Image, 1
	}
	if ref := d.Image.Snapshot; ref.Index > 0 {
		s.disk.store(ref, d.Snapshot)
	}
	if s.gone == "" {
		return true
	}
	why := downcause.Wiped
	if s.gone == damagedLog {
		why = downcause.DamagedLog
	}
	c.tell(trace.Supervisor, trace.EventID{}, trace.Crashed{Node: s.id, Why: why, Stays: true})
	return false
}
