package panel

// The panels make no claim of their own. This file chooses statements of package status for the
// view, and encodes them.

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/servernames"
)

// Why is the headline.
type Why struct {
	status.Answer
	Questions []string // those of "Ask why" that make sense now, the most specific last
	// Event is the event at which a step has stopped. The page shows it instead of the answer.
	Event Told
}

// Service says whether the cluster accepts writes. This is shown separately from the safety checks,
// because an unavailable cluster violates no safety property.
type Service struct {
	Writes status.Statement
	Harm   status.Statement // to a request of the visitor, which no check need have noticed
	// Problem is set if a live cluster has any problem, even one that does not stop writes.
	Problem status.Statement
}

// Bears says how many more failures the cluster can survive.
type Bears struct {
	assessment.Tolerance
	Statement status.Statement
}

// Story is what the first screen says.
type Story struct {
	// Answer describes the result so far of the last fault, repair or write.
	status.Answer
	Example bool // it is about a write that the page has made as an example
	Urgent  bool // it warns of data loss, so no other text may replace it
	// Leadership says which server leads, or that none does.
	Leadership status.Statement
	// Failover says how long a live cluster needed to get its current leader.
	Failover status.Statement
	// Election describes the winner of the election that is being replayed.
	Election status.Statement
	// Refusal says why an action that needs a leader is impossible. It has no facts if one may
	// come.
	Refusal status.Answer
	// DeadEnd says why no restart or replacement of a server can end the outage.
	DeadEnd status.Statement
	// OffersSnapshot is true if a snapshot would change how a server that is down catches up.
	OffersSnapshot bool
}

// maxClients is how many waiting requests screen readers are told of.
const maxClients = 8

// buildClaims chooses the statements about the whole cluster.
func (v *View) buildClaims(in *Input, a *assessment.Assessment) {
	v.Why = Why{in.Headline, status.Questions(a, in.Clock.Playing), in.Stepped}
	v.Service = Service{status.Service(a), status.Safety(a),
		status.HasProblem.About(a, status.Subject{})}
	v.Bears = Bears{a.Tolerance(), status.Tolerance(a)}
	v.Summary, v.Clients = status.Summary(a), status.Asking(a, maxClients)
	v.Story = Story{Failover: status.TookOver.About(a, status.Subject{}),
		Leadership: status.Leadership(a), Refusal: status.Refusal(a),
		OffersSnapshot: status.OffersSnapshot(a)}
	v.Story.DeadEnd = status.MajorityLostData.About(a, status.Subject{})
	v.Story.Answer, v.Story.Example = status.Story(a)
	v.Story.Urgent = a.DeletedLogs() != nil
	if in.Clock.Election.Replaying {
		v.Story.Election = status.ElectionStory(a, in.Clock.Election.Winner)
	}
	v.Incident = (status.Incident{})
	if a.Source.RealTime {
		v.Incident = status.IncidentOf(a)
	}
	v.Requests = v.Requests[:0]
	for i := range a.Requests {
		r := &a.Requests[i]
		v.Requests = append(v.Requests, requestOf(a, r))
	}
}

// summaryText says how the cluster is in one sentence. steady is the same without the number of
// messages in flight, if the sentence has that number.
func (v *View) summaryText() (text, steady string) {
	var parts []string
	for i := range v.Summary {
		parts = append(parts, v.Summary[i].Short())
	}
	steady = strings.Join(parts, ", ")
	switch {
	case v.Notice != "":
		return v.Notice, ""
	case len(parts) == 0:
		return "waiting for the cluster", ""
	case v.Source.Sampled:
		return steady + ", only a sample of the events is shown", ""
	}
	return steady + ", " + count(v.InFlight, "message") + " in flight", steady
}

// AppendAnswer appends an answer as JSON, with the given names for the servers.
func AppendAnswer(b []byte, answer *status.Answer, names servernames.Names) []byte {
	w := &writer{b: b, names: names}
	w.open('{')
	writeAnswer(w, answer)
	w.close('}')
	return w.b
}

// writeAnswer writes the fields of an answer into an open object.
func writeAnswer(w *writer, a *status.Answer) {
	writeStrings(w, "kind", kindName(&a.Title), "title", a.Title.Title(), "setting", a.Setting())
	writeObjects(w, "facts", a.Sentences(), func(s status.Sentence) {
		writeStrings(w, "kind", kindName(s.Of), "text", s.Text, "section", s.Section)
		if s.Of.Blamed {
			w.boolAt("blamed", true)
		}
		if s.Of.Kind.Vital() {
			w.boolAt("vital", true)
		}
	})
}

func kindName(s *status.Statement) string {
	if s.Kind == nil {
		return ""
	}
	return s.Kind.Name()
}

func (v *Why) write(w *writer) {
	w.object("why")
	writeAnswer(w, &v.Answer)
	writeStrings(w, "text", v.Text(), "section", v.Sections())
	w.texts("questions", v.Questions)
	if e := &v.Event; e.Text != "" {
		w.object("event")
		writeStrings(w, "title", e.Name, "text", e.Text, "section", e.Section)
		w.close('}')
	}
	w.close('}')
}

func (v *Service) write(w *writer) {
	w.object("service")
	writeStrings(w, "kind", kindName(&v.Writes), "text", v.Writes.Short(), "harm", v.Harm.Short())
	if v.Problem.Kind != nil {
		w.textAt("problem", v.Problem.Short())
	}
	if v.Writes.Kind == status.BlindSince {
		numberAt(w, "unknownSince", v.Writes.At)
	}
	w.close('}')
}

func (v *Bears) write(w *writer) {
	w.object("bears")
	numberAt(w, "more", int64(v.More))
	w.boolAt("least", v.Least)
	w.boolAt("unknown", v.Unknown || v.Statement.Kind == status.Connected)
	w.textAt("text", v.Statement.Sentence())
	w.close('}')
}

func (v *Story) write(w *writer) {
	w.object("story")
	writeStrings(w, "text", v.Text(), "failover", v.Failover.Sentence(), "election",
		v.Election.Sentence(), "refusal", v.Refusal.Text(), "leadership", v.Leadership.Sentence())
	if v.DeadEnd.Kind != nil {
		w.textAt("deadEnd", v.DeadEnd.Sentence())
	}
	if v.Urgent {
		w.boolAt("urgent", true)
	}
	w.boolAt("example", v.Example)
	w.boolAt("offersSnapshot", v.OffersSnapshot)
	w.close('}')
}

// writeIncident writes the operator's view. The page formats its times.
func writeIncident(w *writer, v *status.Incident) {
	if v.Title.Kind == nil {
		return
	}
	w.object("incident")
	writeStrings(w, "title", v.Title.Title(), "text", v.Text(), "began", v.Began.Sentence(),
		"summary", v.Summary.Sentence())
	numberAt(w, "beganAt", v.Began.At)
	numberAt(w, "since", v.Summary.At)
	w.boolAt("earlier", v.Began.Kind == status.OutageBeganEarlier)
	w.boolAt("trouble", v.Trouble)
	w.textAt("health", v.Health.String())
	w.close('}')
}

// Request is one of the visitor's requests.
type Request struct {
	assessment.Request
	Statement     status.Statement // what became of it
	Note, Refused status.Statement // see status.Notes
}

func requestOf(a *assessment.Assessment, r *assessment.Request) Request {
	note, refusal := status.Notes(a, r)
	return Request{*r, status.Outcome(a, r), note, refusal}
}

// text returns the receipt in full sentences.
func (r *Request) text() string {
	text := strings.TrimSpace(r.Statement.Sentence() + " " + r.Note.Sentence())
	return strings.TrimSpace(text + " " + r.Refused.Sentence())
}

// outcomeNames maps the outcome of a request to its status in the page's API.
var outcomeNames = [...]string{assessment.OutcomeUnknown: "unknown", assessment.Waiting: "waiting",
	assessment.Confirmed: "confirmed", assessment.Refused: "refused",
	assessment.Overwritten: "unknown", assessment.Endangered: "confirmed", assessment.Lost: "lost",
	assessment.Repeated: "confirmed", assessment.Stale: "stale"}

func writeRequests(w *writer, all []Request) {
	writeObjects(w, "receipts", all, func(r Request) {
		writeStrings(w, "op", r.Op, "key", clipText(r.Key), "value", clipText(r.Value), "status",
			outcomeNames[r.Outcome], "text", r.text())
		numberAt(w, "index", r.Entry.Index)
		numberAt(w, "term", r.Entry.Term)
		numberAt(w, "node", r.Server)
		numberAt(w, "client", r.Client)
		numberAt(w, "attempts", r.Attempts)
		numberAt(w, "at", r.At)
	})
}

// maxText is how many bytes of a key or a value the view has.
const maxText = 120

func clipText(s string) string {
	for i := range s {
		if i > maxText {
			return s[:i] + "…"
		}
	}
	return s
}
