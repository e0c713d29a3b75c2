package inference

// The tests of package attach replay real incidents. These cover what is hard to cause on demand.

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

const roundTime = 2 * raft.Second

// healthyRound returns round n of three idle members of etcd 3.7, of which the first leads.
func healthyRound(n int64, keepAliveSize int64) *Round {
	at := 1000*raft.Second + raft.Time(n)*roundTime
	keepAliveBytes := keepAliveSize * streamsPerPeer * int64(at/keepAlivePeriod)
	round := &Round{At: at}
	for id := etcd.ID(1); id <= 3; id++ {
		m := &Metrics{ID: id, At: at, Version: "3.7.4", StartedAt: raft.Second, CPU: at / 100,
			Leads: id == 1, KeepAliveBytes: 2 * keepAliveBytes, Peers: map[etcd.ID]Peer{}}
		for peer := etcd.ID(1); peer <= 3; peer++ {
			p := Peer{Active: true, SentBytes: keepAliveBytes}
			if id == 1 || peer == 1 {
				p.SentBytes, p.ReceivedBytes = p.SentBytes+901*n, 901*n
			}
			if peer != id {
				m.Peers[peer] = p
			}
		}
		round.Members = append(round.Members, Sample{ID: id, Node: raft.NodeID(id), Metrics: m,
			Raft: &etcd.Raft{ID: id}, RespondedAt: at, Latencies: []raft.Time{raft.Millisecond}})
	}
	return round
}

// observe passes 60 rounds to an observer, after change has modified each. It returns the kinds of
// condition that were found, and the last results.
func observe(keepAliveSize int64, change func(n int64, r *Round)) (map[condition.Kind]bool, []Result) {
	var o Observer
	var results []Result
	found := map[condition.Kind]bool{}
	for n := range int64(60) {
		round := healthyRound(n, keepAliveSize)
		change(n, round)
		results = o.Observe(round)
		for _, r := range results {
			for _, f := range r.Findings {
				found[f.Kind] = true
			}
			if r.RestartedAt != 0 {
				found[condition.Restarted] = true
			}
		}
	}
	return found, results
}

// setRoundTrips records an RTT sample on each link every 30 s. took returns the nth sample.
func setRoundTrips(n int64, r *Round, took func(sample int64) raft.Time) {
	var all Timer
	for ; all.Count <= n/15; all.Count++ {
		all.Total += took(all.Count)
	}
	for _, m := range r.Members {
		for id, p := range m.Metrics.Peers {
			p.RoundTrips = all
			m.Metrics.Peers[id] = p
		}
	}
}

func TestHarmlessThingsAreNoConditions(t *testing.T) {
	for name, change := range map[string]func(n int64, r *Round){
		"nothing": func(int64, *Round) {},
		"metrics without those of the network": func(_ int64, r *Round) {
			for _, m := range r.Members {
				m.Metrics.Peers, m.Metrics.KeepAliveBytes = nil, 0
			}
		},
		"a step of the member's clock": func(n int64, r *Round) {
			r.Members[1].Metrics.StartedAt += raft.Time(n/30) * 3 * raft.Second
		},
		"an observer that is slow itself": func(n int64, r *Round) {
			for i := range r.Members {
				r.Members[i].Latencies = append(r.Members[i].Latencies, 900*raft.Millisecond)
			}
		},
		"a member that only the observer cannot reach": func(n int64, r *Round) {
			if n > 5 {
				r.Members[2] = Sample{ID: 3, Node: 3, Failure: "connection refused", RespondedAt: 1}
			}
		},
		"round trips that decay after an outage before the first round": func(n int64, r *Round) {
			setRoundTrips(n, r, func(sample int64) raft.Time {
				took := 20 * raft.Second
				for range sample {
					took = took * 39 / 100
				}
				return took
			})
		},
		"one long fsync among fast ones": func(n int64, r *Round) {
			m := r.Members[0].Metrics
			m.Fsyncs, m.SlowFsyncs = 40*n, Timer{n, raft.Time(n) * raft.Second}
		},
	} {
		if found, _ := observe(2, change); len(found) > 0 {
			t.Errorf("%s is reported as %v", name, found)
		}
	}
}

func TestAnUnknownSizeOfKeepAlivesIsNotTakenForLostMessages(t *testing.T) {
	if found, _ := observe(24, func(int64, *Round) {}); len(found) > 0 {
		t.Errorf("found %v", found)
	}
}

func TestALinkThatWasAlwaysLongIsADistance(t *testing.T) {
	found, results := observe(2, func(n int64, r *Round) {
		setRoundTrips(n, r, func(int64) raft.Time { return 140 * raft.Millisecond })
	})
	l := results[0].Report.Link(2)
	if len(found) > 0 || !l.Harmless || l.RoundTrip.Took != 140*raft.Millisecond {
		t.Errorf("found %v, and the link is %+v", found, l)
	}
}

// The observer often runs on the machine of the first member, so its polls use that member's links.
func TestSlowPollsHideASlowLinkOnlyIfAllLinksOfTheMemberAreSlow(t *testing.T) {
	for slowPeers, wantLink := range map[etcd.ID]bool{1: true, 2: false} {
		found, _ := observe(2, func(n int64, r *Round) {
			setRoundTrips(n, r, func(int64) raft.Time { return raft.Millisecond })
			if n < 5 {
				return
			}
			third := &r.Members[2]
			third.Latencies = []raft.Time{400 * raft.Millisecond, 400 * raft.Millisecond}
			for id := etcd.ID(1); id <= slowPeers; id++ {
				for m, peer := range map[*Metrics]etcd.ID{third.Metrics: id, r.Members[id-1].Metrics: 3} {
					p := m.Peers[peer]
					p.RoundTrips.Total += raft.Time(n/15) * 400 * raft.Millisecond
					m.Peers[peer] = p
				}
			}
		})
		if found[condition.LinkSlow] != wantLink || !found[condition.PollsSlow] {
			t.Errorf("with %d slow links, found %v", slowPeers, found)
		}
	}
}

func TestAMemberThatStartsSlowlyIsReportedAsRestarted(t *testing.T) {
	_, results := observe(2, func(n int64, r *Round) {
		if m := &r.Members[2]; n == 59 {
			m.Metrics.StartedAt, m.Metrics.CPU = r.At-30*raft.Second, raft.Second
		} else if n > 40 {
			m.Metrics = nil
		}
	})
	if r := results[2].Report; r.Restarts != 1 || r.RestartsWithin < 30*raft.Second {
		t.Errorf("the report is %+v", r)
	}
}

func TestAlarmsWithoutAMemberAreFound(t *testing.T) {
	r := healthyRound(0, 2)
	r.Members[0].Errors = []string{"etcdserver: no leader", "memberID:2 alarm:OTHER ", "alarm:CORRUPT "}
	r.Members[1].Errors = []string{"alarm:CORRUPT ", "memberID:77  alarm:NOSPACE"}
	if got := r.UnattributedAlarms(); !slices.Equal(got, []string{"CORRUPT", "NOSPACE"}) {
		t.Errorf("got %q", got)
	}
}

// After a reset by a firewall, S2 goes on writing keep-alives to a half-open connection. In the
// first round, the leader's extra keep-alives make up for them.
func TestADeadLinkIsNotSaidToWorkInOneDirection(t *testing.T) {
	var o Observer
	var frozen *Round
	for n := range int64(12) {
		r := healthyRound(n, 2)
		if n == 5 {
			frozen = r
		}
		if n >= 5 {
			second, third := r.Members[1].Metrics, r.Members[2].Metrics
			second.Peers[3] = Peer{SentBytes: second.Peers[3].SentBytes}
			third.Peers[2] = Peer{SentBytes: frozen.Members[2].Metrics.Peers[2].SentBytes}
			third.KeepAliveBytes -= 4 * max(n-6, 0)
		}
		for _, f := range o.Observe(r)[1].Findings {
			if f.Why == observation.OnlyInbound {
				t.Fatalf("round %d has %+v", n, f)
			}
		}
	}
}

func TestMissingMetricsAreReportedForAllMembersInTheSameRound(t *testing.T) {
	var o Observer
	for n := range int64(2) {
		r := healthyRound(n, 2)
		for i := range r.Members {
			r.Members[i].Metrics = nil
		}
		if n == 0 {
			r.Members[2] = Sample{ID: 3, Node: 3} // it has not responded yet
		}
		for _, result := range o.Observe(r) {
			if result.Report.NoMetrics != (n == 1) {
				t.Errorf("round %d: %+v", n, result)
			}
		}
	}
}
