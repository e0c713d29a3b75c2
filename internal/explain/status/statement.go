package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// Kind is a row of the table: one kind of claim, with its condition and its wording.
type Kind struct {
	name  string
	about Scope
	holds func(c on) bool
	// args returns the arguments of a statement that holds. It may be nil. The subject's server,
	// term, request and entry are filled in where it leaves them zero.
	args func(c on) Statement

	// long is a sentence, or the text of a caption. short replaces it where space is tight, title
	// as a heading, and detail follows it if there is room. See wording.go for the placeholders.
	long, short, title, detail string
	section                    string // of the paper
	setting                    string // the control of the Settings tab that the claim is about

	// predicts is set if the claim relies on Raft's rules. It is made only while they hold.
	predicts bool
	// fleeting is set if the claim usually changes before it can be read during playback.
	fleeting bool
	// vital is set if the claim says whether a live cluster commits. It is never cut to fit.
	vital bool
}

// Name returns the name of the kind, such as "leader.leads". Names do not change.
func (k *Kind) Name() string { return k.name }

// Scope returns what the statements of the kind are about.
func (k *Kind) Scope() Scope { return k.about }

// Section returns the section of the paper that the kind rests on, or "".
func (k *Kind) Section() string { return k.section }

// Setting returns the name of the control that changes what the kind describes, or "".
func (k *Kind) Setting() string { return k.setting }

// Vital reports whether a surface must keep the statements of the kind when it lacks room.
func (k *Kind) Vital() bool { return k != nil && k.vital }

// Scope says which fields of a Subject a kind needs.
type Scope uint8

// The scopes.
const (
	OfCluster Scope = iota
	OfServer
	OfEntry     // Server, and an Entry of its log
	OfRequest   // Request
	OfSide      // Side
	OfVoters    // Server, and as Side one list of voters of its configuration
	OfFault     // Fault, and as Server the one that it was found for, or nil
	OfCondition // Condition
)

// Subject is what a statement is about. The zero Subject is the whole cluster.
type Subject struct {
	Server  *assessment.Server
	Entry   assessment.Entry
	Request *assessment.Request
	Side    []raft.NodeID // the servers on one side of a partition, sorted
	Fault   *assessment.Fault

	Condition *assessment.Condition
}

// on is the argument of a condition.
type on struct {
	a    *assessment.Assessment
	s    *assessment.Server // of a request, the server of its last attempt; that may be nil
	r    *assessment.Request
	e    assessment.Entry
	side []raft.NodeID
	f    *assessment.Fault

	condition *assessment.Condition
}

// Statement is a claim about one moment. The zero Statement claims nothing. Statements can be
// compared.
type Statement struct {
	Kind            *Kind
	Server, Peer    raft.NodeID
	Servers, Peers  assessment.List
	Term, OtherTerm raft.Term
	Entry           assessment.Entry
	Count           assessment.Tally
	Number          int64
	// At is when the occurrence happened, or the request was made. Span is a duration.
	At, Span     raft.Time
	Text, Remark string
	Timeouts     Timeouts

	// Condition is the kind of the condition that the statement is about, if any. Age is how long
	// that has lasted. Took, Window and Bytes are measurements.
	Condition         condition.Kind
	Age, Took, Window raft.Time
	Bytes             int64

	Op, Key, Value string // of a request
	Client         uint32

	// EntryName replaces "entry 3" in the wording, for a surface that knows the entry's command.
	EntryName string

	// Blamed is set if the statement is one of several that are a sufficient reason only together.
	// A surface shows either all of them or none.
	Blamed bool

	// CountsSavers is set if Count leaves out voters that are connected but cannot save entries.
	CountsSavers bool

	nonVoters bool // the cluster has servers that Count leaves out
}

// Timeouts holds the round trip and the range of the election timeout.
type Timeouts struct{ RoundTrip, ElectionMin, ElectionMax raft.Time }

// Holds reports whether the kind is true of a subject.
func (k *Kind) Holds(a *assessment.Assessment, subject Subject) bool {
	var c on
	c.set(a, &subject)
	return k.holdsOn(&c)
}

func (k *Kind) holdsOn(c *on) bool {
	switch {
	case k.predicts && !c.a.Guarantees.Hold(), k.about == OfRequest && c.r == nil,
		k.about == OfFault && c.f == nil, k.about == OfCondition && c.condition == nil,
		c.s == nil && (k.about == OfServer || k.about == OfEntry || k.about == OfVoters):
		return false
	}
	return k.holds(*c)
}

// set fills in c in place, because the stage evaluates many conditions in every frame.
func (c *on) set(a *assessment.Assessment, subject *Subject) {
	c.a, c.s, c.r, c.e, c.side = a, subject.Server, subject.Request, subject.Entry, subject.Side
	c.f, c.condition = subject.Fault, subject.Condition
	if c.r != nil && c.s == nil {
		c.s = a.Server(c.r.Server)
	}
}

// About returns the statement of the kind about a subject, or the zero Statement if it is not true.
func (k *Kind) About(a *assessment.Assessment, subject Subject) Statement {
	return First(a, subject, k)
}

// statement returns the statement of a kind that holds.
func (k *Kind) statement(c *on) (s Statement) {
	a := c.a
	if k.args != nil {
		s = k.args(*c)
	}
	s.Kind = k

	if s.Server == 0 && c.s != nil && k.about != OfCluster {
		s.Server = c.s.ID
		if s.Term == 0 {
			s.Term = c.s.Term
		}
	}

	switch k.about {
	case OfEntry:
		s.Entry = c.e
	case OfRequest:
		s.setRequest(c.r)
	case OfSide, OfVoters:
		s.Servers = assessment.ListOf(c.side)
	case OfFault:
		s.Servers, s.Peers = c.f.Servers, c.f.Peers
	case OfCondition:
		s.setCondition(c.condition)
	}

	s.nonVoters = s.Count.New.Of > 0 && a.Find(func(server *assessment.Server) bool {
		return server.Suffrage == assessment.Learner || (!server.Member() && !server.IsDown())
	}) != nil
	return s
}

func (s *Statement) setRequest(r *assessment.Request) {
	s.Op, s.Key, s.Value, s.Client, s.At = r.Op, r.Key, r.Value, r.Client, r.At
	if s.Entry.Index == 0 {
		s.Entry = r.Entry
	}
}

// First returns the statement of the first kind that is true of a subject, or the zero Statement.
func First(a *assessment.Assessment, subject Subject, kinds ...*Kind) Statement {
	var c on
	c.set(a, &subject)
	for _, k := range kinds {
		if k.holdsOn(&c) {
			return k.statement(&c)
		}
	}
	return Statement{}
}

// Again returns the statement of the same kind about the same subject at another moment, or the
// zero Statement if that is no longer true.
func (s *Statement) Again(a *assessment.Assessment) Statement {
	if s.Kind.about == OfFault {
		return s.faultAgain(a)
	}
	if s.Kind.about == OfCondition {
		return s.conditionAgain(a)
	}
	subject := Subject{Entry: s.Entry, Side: s.Servers.IDs()}
	if s.Kind.about == OfRequest {
		subject.Request = a.Newest(func(r *assessment.Request) bool {
			return r.At == s.At && r.Client == s.Client && r.Key == s.Key && r.Op == s.Op
		})
	} else if s.Kind.about != OfCluster {
		subject.Server = a.Server(s.Server)
	}
	return s.Kind.About(a, subject)
}
