package status

// A wording is a template. Its placeholders stand for the arguments of a Statement:
//
//	{server} {peer}     S1
//	{servers} {peers}   S1 and S2, or a count if they are many
//	{others}            as {servers}, but a count reads "6 other servers"
//	{list}              S1 S2
//	{term} {otherTerm} {index} {number} {text} {remark}
//	{span}              168 ms
//	{took} {window} {age}   400 ms, 4.2 s, 14 s or 3 min
//	{bytes}             2.4 MB
//	{roundTrip} {electionMin} {electionMax} {electionRange}   Timeouts, in milliseconds
//	{entry}             entry 3, or the EntryName
//	{entries}           entries 2–4: the Number entries that end with Entry
//	{one|many}          the first word if Number is 1, or Servers has one server
//	{request}           x = 5, or: read x
//	{Request}           x = 5, The read of x, or: The membership change
//	{Yours}             Your write x = 5, Your read of x, or: Your request “S6 as voter”
//	{key} {value} {missed}   data of a request; the last is Text
//	{count}             2 of 5, or: old 2 of 3, new 1 of 3
//	{share}             2 of 5, or: 2 of 3 old and 1 of 3 new voters
//	{shareOf} {votes}   2 of 5 servers, 2 of 5 votes, or as {share}
//	{least} {leastVotes}   the same for a majority
//	{majority}          3
//	{needed} {enough}   3 are needed, 3 are enough; or: majorities of both are needed
//	{connected}         connected, or: connected and can save entries
//	{clock}             stays in the text: the page replaces it with At in the viewer's time zone
//
// Each wording needs a translation in static/features/languages.

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
)

// Wording holds the texts of a statement. Those that its kind lacks are empty.
type Wording struct{ Long, Short, Title, Detail string }

// Excerpter shortens keys and values for a surface, and marks them as data.
type Excerpter interface {
	Key(key string) string
	Value(value string) string
}

// Templates returns the wording of a kind with its placeholders.
func (k *Kind) Templates() Wording { return Wording{k.long, k.short, k.title, k.detail} }

// Wording returns the texts of a statement. data may be nil.
func (s *Statement) Wording(data Excerpter) Wording {
	if s.Kind == nil {
		return Wording{}
	}
	k := s.Kind
	return Wording{s.expand(k.long, data), s.expand(k.short, data), s.expand(k.title, data),
		s.expand(k.detail, data)}
}

// Long returns the long wording.
func (s *Statement) Long() string { return s.Wording(nil).Long }

// Short returns the short wording, or else the long one.
func (s *Statement) Short() string {
	w := s.Wording(nil)
	return cmp.Or(w.Short, w.Long)
}

// Title returns the wording for a heading, which has no full stop.
func (s *Statement) Title() string {
	w := s.Wording(nil)
	return cmp.Or(w.Title, strings.TrimSuffix(w.Long, "."))
}

// Sentence returns the long wording, or else the title, with a full stop.
func (s *Statement) Sentence() string {
	if w := s.Wording(nil); s.Kind != nil {
		return strings.TrimSuffix(cmp.Or(w.Long, w.Title), ".") + "."
	}
	return ""
}

func (s *Statement) expand(template string, data Excerpter) string {
	text, rest, found := strings.Cut(template, "{")
	for found {
		var name, literal string
		name, rest, _ = strings.Cut(rest, "}")
		literal, rest, found = strings.Cut(rest, "{")
		text += cmp.Or(s.argument(name), s.requestArgument(name, data),
			s.countArgument(name), s.Timeouts.argument(name), s.measurement(name)) + literal
	}
	return text
}

func (s *Statement) argument(name string) string {
	switch name {
	case "server":
		return s.Server.String()
	case "peer":
		return s.Peer.String()
	case "servers":
		return names(&s.Servers)
	case "others":
		return strings.Replace(names(&s.Servers), "servers", "other servers", 1)
	case "peers":
		return names(&s.Peers)
	case "list":
		var names []string
		for _, id := range s.Servers.IDs() {
			names = append(names, id.String())
		}
		return strings.Join(names, " ")
	case "term":
		return fmt.Sprintf("%d", s.Term)
	case "otherTerm":
		return fmt.Sprintf("%d", s.OtherTerm)
	case "index":
		return fmt.Sprintf("%d", s.Entry.Index)
	case "entry":
		return cmp.Or(s.EntryName, fmt.Sprintf("entry %d", s.Entry.Index))
	case "entries":
		if s.Number == 1 {
			return s.argument("entry")
		}
		return fmt.Sprintf("entries %d–%d", s.Entry.Index-raft.Index(s.Number)+1, s.Entry.Index)
	case "number":
		return strconv.FormatInt(s.Number, 10)
	case "span":
		return Span(s.Span)
	case "text":
		return s.Text
	case "remark":
		return s.Remark
	case "clock":
		return "{clock}"
	}

	if one, many, ok := strings.Cut(name, "|"); ok {
		if s.Number == 1 || (s.Number == 0 && s.Servers.Len == 1) {
			return one
		}
		return many
	}
	return ""
}

// names returns the names of some servers, or their number if they are many.
func names(list *assessment.List) string {
	if list.Len > maxNames {
		return fmt.Sprintf("%d servers", list.Len)
	}
	return wordlist.Servers(list.IDs())
}

func (t *Timeouts) argument(name string) string {
	var span raft.Time
	switch name {
	case "roundTrip":
		span = t.RoundTrip
	case "electionMin":
		span = t.ElectionMin
	case "electionMax":
		span = t.ElectionMax
	case "electionRange":
		span = t.ElectionMax - t.ElectionMin
	default:
		return ""
	}
	return fmt.Sprintf("%d", int64(span/raft.Millisecond))
}

func (s *Statement) requestArgument(name string, data Excerpter) string {
	if data == nil {
		data = sentenceData{}
	}

	read := s.Op == "get"
	switch name {
	case "key":
		return data.Key(s.Key)
	case "value":
		return data.Value(s.Value)
	case "missed":
		return data.Value(s.Text)
	case "Request", "request":
		switch {
		case read && name == "Request":
			return "The read of " + data.Key(s.Key)
		case s.Op == "change" && name == "Request":
			return "The membership change"
		case s.Op == "transfer" && name == "Request":
			return "The leadership transfer"
		case s.Op == "put":
			return data.Key(s.Key) + " = " + data.Value(s.Value)
		}
		return Command(s.Op, s.Key, s.Value)
	case "Yours":
		if read {
			return "Your read of " + data.Key(s.Key)
		} else if s.Op == "change" || s.Op == "transfer" {
			return "Your request “" + Wish(s.Op, s.Key, s.Value) + "”"
		}
		return "Your write " + data.Key(s.Key) + " = " + data.Value(s.Value)
	}
	return ""
}

func (s *Statement) countArgument(name string) string {
	t, noun := s.Count, " servers"
	if s.nonVoters {
		noun = " voters"
	}
	least := assessment.Tally{New: assessment.Share{Yes: t.New.Needs(), Of: t.New.Of},
		Old: assessment.Share{Yes: t.Old.Needs(), Of: t.Old.Of}}

	switch name {
	case "count":
		if t.Joint() {
			return fmt.Sprintf("old %d of %d, new %d of %d",
				t.Old.Yes, t.Old.Of, t.New.Yes, t.New.Of)
		}
		return Share(t, "")
	case "share":
		return Share(t, "")
	case "shareOf":
		return Share(t, noun)
	case "votes":
		return Share(t, " votes")
	case "least":
		return Share(least, noun)
	case "leastVotes":
		return Share(least, " votes")
	case "connected":
		if s.CountsSavers {
			return "connected and can save entries"
		}
		return name
	case "majority":
		return strconv.Itoa(t.New.Needs())
	case "needed", "enough":
		if t.Joint() {
			return "majorities of both are " + name
		} else if t.New.Needs() == 1 {
			return "1 is " + name
		}
		return strconv.Itoa(t.New.Needs()) + " are " + name
	}
	return ""
}

// Share returns a text such as "2 of 5" and the suffix. For a joint configuration it returns one
// such as "2 of 3 old and 1 of 3 new voters".
func Share(t assessment.Tally, suffix string) string {
	if t.Joint() {
		return fmt.Sprintf("%d of %d old and %d of %d new voters", t.Old.Yes, t.Old.Of, t.New.Yes,
			t.New.Of)
	}
	return fmt.Sprintf("%d of %d%s", t.New.Yes, t.New.Of, suffix)
}

// maxNames is how many servers a sentence names. It counts more.
const maxNames = 5

// Span returns a duration with no more digits than matter: 850 us, 168 ms, 1.2 s.
func Span(t raft.Time) string {
	switch {
	case t < 0:
		return "0 ms"
	case t < raft.Millisecond && t > 0:
		return fmt.Sprintf("%d us", int64(t))
	case t < raft.Second:
		return fmt.Sprintf("%d ms", int64(t/raft.Millisecond))
	}
	return fmt.Sprintf("%d.%d s", int64(t/raft.Second), int64(t%raft.Second/(100*raft.Millisecond)))
}

// sentenceData is the Excerpter for sentences.
type sentenceData struct{}

func (sentenceData) Key(key string) string     { return Data(key) }
func (sentenceData) Value(value string) string { return Data(value) }

// How many characters a sentence shows of a key or a value, and of a command's description.
const (
	maxData        = 24
	maxDescription = 64
)

// Data shortens a text that somebody else wrote to what fits into a sentence, and marks it as data.
func Data(s string) string { return verbatim.Mark(truncate(s, maxData)) }

// truncate ends s after limit characters, or at its first control character.
func truncate(s string, limit int) string {
	n := 0
	for i, r := range s {
		if n == limit {
			return s[:i] + "..."
		}
		if r < ' ' {
			return strconv.QuoteToASCII(s[:i]) + "..."
		}
		n++
	}
	return s
}

// Command returns what a client wants, as a noun: x = 9, read x, delete x.
func Command(op, key, value string) string {
	if op == "propose" && key == "" && value != "" {
		return verbatim.Mark(truncate(value, maxDescription))
	}

	key, value = truncate(key, maxData), truncate(value, maxData)
	if op != "transfer" && op != "change" { // their arguments are servers
		key, value = verbatim.Mark(key), verbatim.Mark(value)
	}

	switch op {
	case "put":
		return key + " = " + value
	case "get":
		return "read " + key
	case "delete":
		return "delete " + key
	case "transfer":
		if key == raft.NodeID(0).String() {
			return "hand over to another server"
		}
		return "hand over to " + key
	case "change":
		return "change the members: " + value
	case "cas":
		return key + " = " + value + ", if the old value is as expected"
	}
	return strings.TrimSpace(strings.Join([]string{truncate(op, maxData), key, value}, " "))
}
