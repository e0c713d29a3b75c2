package etcdengine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// played is the result of running a scenario with one engine.
type played struct {
	checkpoints []checkpoint // the cluster's state at each caption of the scenario
	broken      string       // the first violated safety or linearizability check
	failed      string       // the first scenario step that failed
}

// checkpoint is the cluster's state at one caption (a line of narration) in a scenario.
type checkpoint struct {
	caption string
	servers []string
	// The mixed flag is set if running members are in different terms. The outcome then depends on
	// the order of messages.
	mixed bool
}

// play runs a scenario with etcd's library if useEtcd is set, and otherwise with Raftarium's core
// and the given rules.
func play(t testing.TB, text string, useEtcd bool, rules *raft.Rules) (out played) {
	t.Helper()
	s, err := scenario.Parse("scenario", text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if s.Config.Raft.Rules = rules; useEtcd {
		s.Config.Engine = withFault(noFault)
	}
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	w := watcher{state: &trace.State{}, checker: check.New(p.Header()),
		clients: livelinear.NewJudge(false), applied: map[raft.NodeID]raft.Index{}}
	var evs []trace.Event
	for until := raft.Time(0); !p.Over(); until += raft.Second {
		for reached := raft.Time(-1); reached < until; {
			if evs, reached, err = p.Next(until, evs[:0]); err != nil {
				t.Fatal(err)
			}
			for i := range evs {
				w.take(&evs[i])
			}
		}
	}
	if r := w.clients.Rule(); w.broken == "" && r.Verdict == livelinear.Broken {
		w.broken = r.Text
	}
	for _, v := range p.Verdicts() {
		if v.Why != "" && w.failed == "" {
			w.failed = fmt.Sprintf("line %d: %s: %s", v.Step.Line, v.Step.Text, v.Why)
		}
	}
	return w.played
}

// watcher tracks the cluster's state during a run.
type watcher struct {
	played
	state   *trace.State
	checker *check.Checker
	clients *livelinear.Judge
	place   int64
	conf    raft.Configuration
	// applied is the highest index that each node has applied, across restarts. etcd reapplies
	// entries after a restart.
	applied map[raft.NodeID]raft.Index
}

func (w *watcher) take(ev *trace.Event) {
	w.place++
	w.clients.Observe(w.place, ev)
	switch b := ev.Body.(type) {
	case trace.Caption:
		w.checkpoints = append(w.checkpoints, w.checkpoint(b.Text))
	case trace.Violation:
		w.broken = b.Text
	}
	world.Apply(w.state, nil, ev)
	if n := w.state.Node(ev.ID.Node); n != nil {
		w.applied[n.ID] = max(w.applied[n.ID], n.Applied)
	}
	for _, v := range w.checker.Observe(ev) {
		if w.broken == "" {
			w.broken = v.Text
		}
	}
}

// checkpoint describes the state of each server in one line. It records which logs are equal but
// not their content, because client retries can arrive in a different order with each engine.
func (w *watcher) checkpoint(caption string) checkpoint {
	r := checkpoint{caption: caption}
	conf, led, term := w.members()
	// Without a leader, keep the previous configuration, because the engines may disagree: after a
	// restart, etcd restores the committed configuration at once, while Raftarium's core learns
	// from the leader that the configuration is committed.
	if led || len(w.conf.Voters) == 0 {
		w.conf = conf
	}
	conf = w.conf
	var logs []raft.Mark
	for i := range w.state.Nodes {
		n := &w.state.Nodes[i]
		role, vote, last := "follows", n.Vote, n.Log.Last()
		switch {
		case !conf.Member(n.ID):
			logs = append(logs, raft.Mark{})
			r.servers = append(r.servers, n.ID.String()+" takes no part")
			continue
		case !n.Alive:
			logs = append(logs, last)
			r.servers = append(r.servers, fmt.Sprintf("%v is down, term %d, vote %v", n.ID,
				n.SavedTerm, n.SavedVote))
			continue
		case !conf.Voter(n.ID):
			role, vote = "learns", 0
		case n.Role == raft.Leader:
			role = "leads"
		}
		r.mixed = r.mixed || n.Term != term
		like := i
		if k := slices.Index(logs, last); k >= 0 {
			like = k
		}
		logs = append(logs, last)
		line := fmt.Sprintf("%v %s, term %d, vote %v, log to %d of term %d like that of S%d", n.ID,
			role, n.Term, vote, last.Index, last.Term, like+1)
		// Compare applied indexes only under a leader. Without a leader, etcd's followers may have
		// learned of a commit that Raftarium's followers have not.
		if led && n.Term == term {
			line += fmt.Sprintf(", applied %d", w.applied[n.ID])
		}
		r.servers = append(r.servers, line)
	}
	return r
}

// members returns the latest configuration that any node knows to be committed, the highest term
// among its running members, and whether that term has a leader.
func (w *watcher) members() (conf raft.Configuration, led bool, term raft.Term) {
	conf = raft.Configuration{Voters: w.state.Nodes[0].Members}
	at := raft.Index(0)
	for i := range w.state.Nodes {
		if n := &w.state.Nodes[i]; n.ConfigIndex > at && n.ConfigIndex <= n.Commit {
			if c, err := n.Config.Unpack(); err == nil {
				conf, at = c, n.ConfigIndex
			}
		}
	}
	for i := range w.state.Nodes {
		if n := &w.state.Nodes[i]; n.Alive && conf.Member(n.ID) && n.Term >= term {
			led = n.Role == raft.Leader || led && n.Term == term
			term = n.Term
		}
	}
	return conf, led, term
}

// differs describes the first checkpoint at which the two runs differ, or returns "" if they agree.
// raced is true if members were in different terms at that checkpoint or the previous one. The
// difference may then be due to message order and not to a bug.
func (p *played) differs(etcd *played) (how string, raced bool) {
	for i := range min(len(p.checkpoints), len(etcd.checkpoints)) {
		a, b := &p.checkpoints[i], &etcd.checkpoints[i]
		if !slices.Equal(a.servers, b.servers) {
			return fmt.Sprintf("%q:\nours:\n  %s\netcd:\n  %s", a.caption,
					strings.Join(a.servers, "\n  "), strings.Join(b.servers, "\n  ")),
				p.checkpoints[max(i-1, 0)].mixed || a.mixed || b.mixed
		}
	}
	return "", false
}
