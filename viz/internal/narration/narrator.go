package narration

import (
	"math"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Cluster sizes above which fewer texts are shown.
const (
	FewServers  = 3  // a larger cluster shows the same words only once
	MaxDetailed = 9  // the largest cluster whose messages are put into words
	maxRecalled = 25 // the largest cluster whose recent events are explained
)

// Limits of the searches that run in every frame.
const (
	maxScannedFlights = 700
	maxScannedEntries = 64
)

// How long an event is explained, in the time of the run. A simulation usually plays in slow
// motion, and a live cluster in real time.
const (
	recentSimulated = assessment.RecentTime
	recentLive      = 2200 * raft.Millisecond
)

// Moment is a run at a playback position, and what a story selects from it. The fields other than
// State are described at scene.View.
type Moment struct {
	State      *trace.State
	Now        raft.Time
	Bodies     *trace.Bodies
	Past       *Past
	Receipts   []receipts.Receipt
	Assessment *assessment.Assessment // its Requests correspond to Receipts
	Spotlight  Spotlight
	Hidden     Hidden
	// TermsOnly leaves out the commands of entries, and the details of all subjects.
	TermsOnly bool
}

// Detail describes how much the picture can show. It selects among true statements, and never
// changes what one of them claims.
type Detail struct {
	Unhurried bool // playback is paused or slow enough for texts to be read
	Slow      bool // in addition, the cluster is small enough for messages in words
	// Readable is the time of the run that passes while a caption is read. It is 0 while paused.
	Readable raft.Time
	Still    bool // there is no next frame, so no work may be postponed

	Disks       bool // disk and memory are shown separately
	Brackets    bool // the counts of Electorates are shown
	LongSerials bool // a receipt has space for the word "serial"
}

// Narrator chooses the texts of the stage. For each frame, call Observe and then Explain before any
// other method. It keeps caches between frames, so that it does not allocate in the steady state.
// The zero Narrator is ready to use.
//
// A server's place is its position among the servers that are Shown, in the order of their IDs.
type Narrator struct {
	Moment
	Detail
	Words

	Subjects  Subject
	Live      bool   // some server reports its process, port or name
	Annotated bool   // entries show their index and their owner, which lessons hide
	Harms     []Harm // by place
	Harmed    bool   // a committed entry was erased or is disputed, so other texts are left out
	// Rate is the number of entries per second that the leader commits under load, and otherwise 0.
	// The caller measures it.
	Rate uint64
	// OnStatement, unless it is nil, is called for each statement that is put into words. Tests
	// use it.
	OnStatement func(status.Statement, status.Wording)

	nodes    []*trace.NodeState // by place
	everyone []raft.NodeID      // by place
	counted  []raft.NodeID      // reused by SideOf
	picked   []int
	met      need
	wordings map[status.Statement]status.Wording
	labels   map[labelKey]*EntryLabel
	sessions [][16]byte // in the order of their letters; see serial.go
	replay   replay
	hosts    hostList

	explainsSnapshot raft.NodeID // the first server that got the caption of Compacted in this frame
}

// Observe sets the moment to describe, and determines the members and the subjects, which the
// layout depends on. keep holds subjects that stay shown unless a story selects its own.
func (t *Narrator) Observe(m Moment, keep Subject) {
	if t.Bodies != m.Bodies { // another run
		t.labels, t.sessions, t.replay = nil, nil, replay{}
	}
	t.Moment = m
	t.nodes, t.everyone, t.Live = t.nodes[:0], t.everyone[:0], false
	for i := range m.State.Nodes {
		n := &m.State.Nodes[i]
		t.Live = t.Live || HasFacts(n)
		if t.Shown(n) {
			t.nodes, t.everyone = append(t.nodes, n), append(t.everyone, n.ID)
		}
	}
	t.hosts.update(t.nodes)
	t.Annotated = t.Live || !t.hides(HideCaptions)
	t.Subjects = t.subjectsOf(keep)
}

// Explain reads the recent events that the given detail needs, and finds the harm at each server.
// Afterwards t.Past is not nil.
func (t *Narrator) Explain(d Detail) {
	t.Detail, t.explainsSnapshot = d, 0
	t.met = t.needsMet()
	t.replay.behind, t.replay.budget = false, replayPerFrame
	if d.Still {
		t.replay.budget = math.MaxInt
	}
	switch {
	case t.Past != nil && len(t.Spotlight.Said) > 0:
		t.Past.catchUp(pastEventsKept)
	case t.Past != nil && d.Unhurried && len(t.nodes) <= maxRecalled:
		t.Past.catchUp(pastEvents)
	default:
		t.Past = &noPast
	}
	t.findHarm()
}

// Pending reports whether applied values are still being computed, so that the next frame will say
// more about the same moment.
func (t *Narrator) Pending() bool { return t.replay.behind }

// recent reports whether an event at the given time is still explained.
func (t *Narrator) recent(at raft.Time) bool {
	return t.Now-at <= recentSimulated || (t.Live && t.Now-at <= recentLive)
}

// hides reports whether any of the given parts is hidden.
func (t *Narrator) hides(parts Hidden) bool { return t.Hidden&parts != 0 }
