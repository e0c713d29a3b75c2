package loop

// This file measures how long the server was down before it started. A viewer needs that to find
// the times in which no server ran.

import (
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/server/internal/node/historyfile"
	"github.com/raftarium/raftarium/server/internal/node/sysclock"
)

// aliveRecord returns the current content of the file "alive".
func (n *Node) aliveRecord() historyfile.AliveRecord {
	record := historyfile.AliveRecord{Process: n.Raft.Boot, At: n.Clock()}
	if n.SystemClock { // the uptime is unrelated to any other clock
		record.Uptime = sysclock.ReadUptime()
	}
	return record
}

// measureDowntime returns how long the node was down. It must be called before the node records its
// start. ok is false if the previous process has left no record, for example because it had an
// older version.
func (n *Node) measureDowntime() (down observation.Downtime, ok bool) {
	if n.History == nil {
		return down, false
	}

	o := &n.observer
	if n.First == nil {
		o.lastAlive = n.History.ReadAlive()
	}
	if o.lastAlive.Process == 0 || o.lastAlive.Process != n.History.Ring.LastBoot(n.id) {
		return down, false
	}
	return o.lastAlive.DowntimeUntil(new(n.aliveRecord()))
}

// recordDowntime adds the result of measureDowntime to the observations and to the event history.
func (n *Node) recordDowntime(down observation.Downtime) {
	n.witness.Restarted(n.Raft.Boot, down)

	o := &n.observer
	o.mu.Lock()
	defer o.mu.Unlock()
	o.group.Restarted(o.now(), down)
}

// keepAlive updates the record of this process until the node stops. It has its own goroutine, so
// that a slow fsync of another file does not delay it.
func (n *Node) keepAlive() {
	alive, ticker := n.History.Alive(), time.NewTicker(historyfile.AliveInterval)
	defer ticker.Stop()
	defer alive.Close() // the file is not synced, so an error would reveal nothing

	for stopped := false; ; {
		record := n.aliveRecord()
		record.Stopped = stopped
		if err := alive.Update(record); err != nil {
			n.reporter.log.Debug("could not record that the server is running; it is tried again",
				"err", err.Error())
		}
		if stopped {
			return
		}

		select {
		case <-ticker.C:
		case <-n.quit:
			stopped = true
		case <-n.failed:
			stopped = true
		}
	}
}
