package host_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// manualRunner runs the machine only when the test says so.
type manualRunner struct {
	*outside
	bodies map[raft.Index][]byte
}

func (manualRunner) RunsMachine() bool { return true }
func (manualRunner) RunMachine()       {}

func (r manualRunner) LoadBody(e raft.Entry) ([]byte, error) { return r.bodies[e.Index], nil }

func (r manualRunner) Save(w raft.Write) {
	for _, e := range w.Entries {
		r.bodies[e.Index] = e.Data
	}
	r.outside.Save(w)
}

func (g *group) addStalled(cfg raft.Config) *outside {
	o := &outside{}
	h, err := host.New(cfg, host.Options{}, raft.Image{}, nil, machine.NewKV(),
		manualRunner{o, map[raft.Index][]byte{}})
	if err != nil {
		g.t.Fatal(err)
	}
	o.h, g.out = h, append(g.out, o)
	h.Start(0, &raft.Image{})
	return o
}

func (g *group) runJobs(h *host.Host) {
	for h.Job() != nil {
		g.runOneJob(h)
	}
}

func (g *group) runOneJob(h *host.Host) {
	h.Job().Run(func() bool { return false })
	h.JobDone(0)
	g.settle()
}

func TestANewLeaderRefusesAReadThatItsPredecessorConfirmed(t *testing.T) {
	g := &group{t: t}
	g.add(config(1, 2), host.Options{})
	o, old := g.addStalled(config(2, 2)), g.elect()
	g.put(old, "a", "1")
	o.h.Read(0, trace.EventID{}, "get", "a", nil)
	o.h.Do(0)
	g.settle()
	old.h.Transfer(0, trace.EventID{}, 2)
	old.h.Do(0)
	g.settle()
	g.runJobs(o.h)
	if len(o.answers) != 1 || o.answers[0].body.Why != raft.WhyHigherTerm {
		t.Errorf("answers: %+v", o.answers)
	}
}

func TestTheBacklogOfAStalledMachineIsBounded(t *testing.T) {
	cfg, g := config(1, 1), &group{t: t}
	cfg.MaxPending, cfg.MaxReads, cfg.KeepBytes = 5, 2, 1
	h, o := g.addStalled(cfg).h, g.elect()
	for _, value := range "abcdefg" {
		g.put(o, string(value), "1")
	}
	for _, key := range "aef" {
		get := machine.Command{Op: machine.OpGet, Key: string(key)}
		h.Read(0, trace.EventID{}, "get", get.Key, get.Encode())
		g.settle()
	}
	if len(o.answers) != 3 {
		t.Fatalf("want refusals of two writes and one read, got %+v", o.answers)
	}
	for _, a := range o.answers {
		if a.body.Outcome != raft.OutcomeRefused || a.body.Why != raft.WhyTooMany {
			t.Errorf("answer: %+v", a.body)
		}
	}
	if e, _ := h.Node().Entry(2); e.Away == 0 {
		t.Error("the body of an unapplied entry is kept in memory beyond KeepBytes")
	}

	o.answers = nil
	g.runJobs(h)
	if a := o.answers; len(a) != 7 || a[5].result.Value != "1" || a[6].result.Value != "1" {
		t.Errorf("want five writes and then two reads that see them, got %+v", a)
	}
}
