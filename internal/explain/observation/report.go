package observation

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// FactName is the name of the trace.Fact that holds a server's Report. One fact holds the whole
// report, so that a viewer never combines parts of different ages.
const FactName = "Observations"

// The values of Link.Why for the failures that a peer which is not running can cause.
const (
	NoAnswer   = "no answer"
	Refused    = "connection refused"
	Closed     = "connection closed"   // for example by a proxy in front of the peer
	Unresolved = "host name not found" // for example because the peer's container has stopped
)

// IsMessage reports whether a value of Link.Why is an error message, and none of these constants.
func IsMessage(why string) bool {
	return why != "" && why != NoAnswer && why != Refused && why != Closed && why != Unresolved
}

// Report is what one server has observed. A zero field means that there is nothing to report. It
// has durations instead of timestamps, so the servers' clocks need not agree.
type Report struct {
	// Settling is set just after the process has started, or has not run for a second or more.
	// Connections from and to it may then be down although the network works.
	Settling bool
	Stalls   Stalls
	// Fsync and Write describe slow writes to disk, each including its fsync. At most one is set:
	// Fsync if nearly all of that time is spent in fsync, and otherwise Write.
	Fsync, Write Slow
	// StuckFor is how long the current write to disk has been pending, if that is far too long.
	StuckFor raft.Time
	FullFor  raft.Time // how long the disk has been full
	// LogDeleted is set if the log files of any of the server's groups were deleted.
	LogDeleted bool
	Writes     Writes
	Links      []Link // by peer
}

// Stalls describes the recent times at which the process did not run.
type Stalls struct {
	Count  int64
	Total  raft.Time // their combined length
	Window raft.Time // they all lie within this time before the report
	For    raft.Time // how long ago the stalls began, which can be before the window
}

// Slow describes an operation that has been slow for some time.
type Slow struct {
	Took, For raft.Time
	// FastPercent is the percentage of fast samples among the slow ones, rounded down to a multiple
	// of 10. It is 90 after a long streak of fast samples.
	FastPercent int64
}

// Writes describes the writes that a leader has committed in the last few seconds.
type Writes struct {
	PerSecond int64
	// Within is a time that 99 % of them did not exceed, from their arrival at the leader to its
	// response. It is 0 if they took longer than can be measured.
	Within raft.Time
}

// Link is what a server has observed of one peer.
type Link struct {
	Peer raft.NodeID
	// Why says why the server cannot connect to the peer, and DownFor for how long it has failed.
	Why     string
	DownFor raft.Time

	RoundTrip      Slow
	BytesPerSecond int64 // sent to the peer; reported only while round trips are slow

	Restarts       int64
	RestartsWithin raft.Time // they all lie within this time before the report

	BehindFor raft.Time // how long the peer has lacked entries that this leader has committed
}

// slowDisk returns how long a write to disk takes with its fsync, or 0 if that is not slow.
func (r *Report) slowDisk() raft.Time { return max(r.Fsync.Took, r.Write.Took) }

// Link returns what a report, which may be nil, says about a peer. It returns nil if the server
// has no link to that peer.
func (r *Report) Link(peer raft.NodeID) *Link {
	for i := 0; r != nil && i < len(r.Links); i++ {
		if r.Links[i].Peer == peer {
			return &r.Links[i]
		}
	}
	return nil
}

// A report is encoded as one clause for the server and one for each link:
//
//	self fsync=400000 fsyncFor=25000000; 2; 3 downFor=7000000 why=connection refused
//
// Times are in microseconds, and zero values are left out. The text after "why=" runs to the end of
// its clause. Parse ignores unknown names, so later versions can add some.
const (
	clauseSeparator = "; "
	whyPrefix       = " why="
	settlingWord    = "settling"
	logDeletedWord  = "logDeleted"
)

// field is a named number of a clause.
type field struct {
	name  string
	value *int64
}

func timeField(name string, t *raft.Time) field { return field{name, (*int64)(t)} }

func (r *Report) fields() []field {
	return []field{
		{"stalls", &r.Stalls.Count},
		timeField("stalled", &r.Stalls.Total),
		timeField("stallWindow", &r.Stalls.Window),
		timeField("stallsFor", &r.Stalls.For),
		timeField("fsync", &r.Fsync.Took),
		timeField("fsyncFor", &r.Fsync.For),
		{"fastPercent", &r.Fsync.FastPercent},
		timeField("write", &r.Write.Took),
		timeField("writeFor", &r.Write.For),
		{"writeFastPercent", &r.Write.FastPercent},
		timeField("stuckFor", &r.StuckFor),
		timeField("fullFor", &r.FullFor),
		{"writesPerSecond", &r.Writes.PerSecond},
		timeField("writesWithin", &r.Writes.Within),
	}
}

func (l *Link) fields() []field {
	return []field{
		timeField("downFor", &l.DownFor),
		timeField("roundTrip", &l.RoundTrip.Took),
		timeField("roundTripFor", &l.RoundTrip.For),
		{"fastPercent", &l.RoundTrip.FastPercent},
		{"bytesPerSecond", &l.BytesPerSecond},
		{"restarts", &l.Restarts},
		timeField("restartsWithin", &l.RestartsWithin),
		timeField("behindFor", &l.BehindFor),
	}
}

// Encode returns the report as the value of a fact. The result is never empty.
func (r *Report) Encode() string {
	text := "self" + encodeFields(r.fields())
	if r.Settling {
		text += " " + settlingWord
	}
	if r.LogDeleted {
		text += " " + logDeletedWord
	}
	for i := range r.Links {
		l := &r.Links[i]
		text += clauseSeparator + strconv.Itoa(int(l.Peer)) + encodeFields(l.fields())
		if l.Why != "" {
			text += whyPrefix + strings.ReplaceAll(l.Why, clauseSeparator, ", ")
		}
	}
	return text
}

func encodeFields(fields []field) (text string) {
	for _, f := range fields {
		if *f.value != 0 {
			text += " " + f.name + "=" + strconv.FormatInt(*f.value, 10)
		}
	}
	return text
}

// Parse decodes the value of a fact. It returns nil if the text is not a report.
func Parse(text string) *Report {
	clauses := strings.Split(text, clauseSeparator)
	words := strings.Split(clauses[0], " ")
	if words[0] != "self" {
		return nil
	}
	r := &Report{Settling: strings.Contains(clauses[0], " "+settlingWord),
		LogDeleted: strings.Contains(clauses[0], " "+logDeletedWord)}
	parseFields(words, r.fields())
	for _, clause := range clauses[1:] {
		numbers, why, _ := strings.Cut(clause, whyPrefix)
		words := strings.Split(numbers, " ")
		peer, err := strconv.ParseUint(words[0], 10, 32)
		if err != nil {
			continue // a later version may add other kinds of clause
		}
		l := Link{Peer: raft.NodeID(peer), Why: why}
		parseFields(words, l.fields())
		r.Links = append(r.Links, l)
	}
	return r
}

func parseFields(words []string, fields []field) {
	for _, word := range words {
		name, digits, _ := strings.Cut(word, "=")
		value, err := strconv.ParseUint(digits, 10, 60)
		for _, f := range fields {
			if err == nil && f.name == name {
				*f.value = int64(value)
			}
		}
	}
}

// age returns the time since an event, rounded down to seconds and later to minutes, so that a
// report changes rarely. It is at least one second, because 0 would mean that there is no event.
func age(now, since raft.Time) raft.Time {
	elapsed := max(now-since, raft.Second)
	return elapsed - elapsed%ageUnit(elapsed)
}

// window is like age, but rounds up.
func window(now, since raft.Time) raft.Time { return age(now, since) + ageUnit(now-since) }

func ageUnit(elapsed raft.Time) raft.Time {
	const minute = 60 * raft.Second
	if elapsed >= 2*minute {
		return minute
	}
	return raft.Second
}

// steady returns the value to report for a measurement that fluctuates. That is the previously
// reported value if the two differ by at most a tenth, and otherwise the measurement rounded to two
// significant digits.
func steady[T ~int64](reported, measured T) T {
	if 10*max(measured-reported, reported-measured) <= measured {
		return reported
	}
	unit := T(1)
	for measured/unit >= 100 {
		unit *= 10
	}
	return (measured + unit/2) / unit * unit
}
