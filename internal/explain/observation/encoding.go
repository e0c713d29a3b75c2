package observation

// A report is encoded as one clause for the server, one for each link and one for each problem:
//
//	self fsync=400000 settling; 2; 3 downFor=7000000 why=no answer; notReady for=4000000 why=...
//
// Times are in microseconds, and zero values are left out. The text after "why=" runs to the end of
// its clause. Parse ignores unknown names and clauses, so later versions can add some.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

const (
	clauseSeparator = "; "
	whyPrefix       = " why="
)

// field is a named number or a named flag of a clause.
type field struct {
	name  string
	value *int64
	flag  *bool
}

func number(name string, n *int64) field       { return field{name: name, value: n} }
func duration(name string, t *raft.Time) field { return number(name, (*int64)(t)) }
func flag(name string, b *bool) field          { return field{name: name, flag: b} }

func (r *Report) fields() []field {
	return []field{
		number("stalls", &r.Stalls.Count),
		duration("stalled", &r.Stalls.Total),
		duration("stallWindow", &r.Stalls.Window),
		duration("stallsFor", &r.Stalls.For),
		duration("fsync", &r.Fsync.Took),
		duration("fsyncFor", &r.Fsync.For),
		number("fastPercent", &r.Fsync.FastPercent),
		duration("write", &r.Write.Took),
		duration("writeFor", &r.Write.For),
		number("writeFastPercent", &r.Write.FastPercent),
		duration("stuckFor", &r.StuckFor),
		duration("fullFor", &r.FullFor),
		number("writesPerSecond", &r.Writes.PerSecond),
		duration("writesWithin", &r.Writes.Within),
		flag("settling", &r.Settling),
		flag("logDeleted", &r.LogDeleted),
		duration("knownSlowDisk", &r.KnownSlowDisk.Took),
		flag("outsideFsync", &r.KnownSlowDisk.OutsideFsync),
		flag("symptoms", &r.Symptoms),
		flag("ready", &r.Ready),
		duration("noCommitFor", &r.NoCommit.For),
		number("commit", &r.NoCommit.Commit),
		flag("asLeader", &r.NoCommit.AsLeader),
		duration("pendingFor", &r.NoCommit.PendingFor),
		number("restarts", &r.Restarts),
		duration("restartsWithin", &r.RestartsWithin),
		flag("noMetrics", &r.NoMetrics),
		flag("hidesCampaigns", &r.HidesCampaigns),
	}
}

func (l *Link) fields() []field {
	return []field{
		duration("downFor", &l.DownFor),
		duration("roundTrip", &l.RoundTrip.Took),
		duration("roundTripFor", &l.RoundTrip.For),
		number("fastPercent", &l.RoundTrip.FastPercent),
		number("bytesPerSecond", &l.BytesPerSecond),
		number("restarts", &l.Restarts),
		duration("restartsWithin", &l.RestartsWithin),
		duration("behindFor", &l.BehindFor),
		number("stoppedBoot", &l.StoppedBoot),
		flag("unconfirmed", &l.Unconfirmed),
		flag("harmless", &l.Harmless),
	}
}

func (p *Problem) fields() []field {
	return []field{duration("for", &p.For), number("percent", &p.Percent),
		duration("window", &p.Window), duration("took", &p.Took)}
}

// Encode returns the report as the value of a fact. The result is never empty.
func (r *Report) Encode() string {
	clauses := []string{encodeClause("self", r.fields(), "")}
	for i := range r.Links {
		l := &r.Links[i]
		clauses = append(clauses, encodeClause(strconv.Itoa(int(l.Peer)), l.fields(), l.Why))
	}
	for i := range r.Problems {
		p := &r.Problems[i]
		clauses = append(clauses, encodeClause(p.Kind.String(), p.fields(), p.Why))
	}
	return strings.Join(clauses, clauseSeparator)
}

func encodeClause(subject string, fields []field, why string) string {
	text := subject
	for _, f := range fields {
		switch {
		case f.flag != nil && *f.flag:
			text += " " + f.name
		case f.value != nil && *f.value != 0:
			text += " " + f.name + "=" + strconv.FormatInt(*f.value, 10)
		}
	}

	if why != "" {
		text += whyPrefix + strings.ReplaceAll(why, clauseSeparator, ", ")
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

	r := &Report{}
	parseFields(words, r.fields())
	for _, clause := range clauses[1:] {
		r.parseClause(clause)
	}
	return r
}

func (r *Report) parseClause(clause string) {
	numbers, why, _ := strings.Cut(clause, whyPrefix)
	words := strings.Split(numbers, " ")
	if peer, err := strconv.ParseUint(words[0], 10, 32); err == nil {
		l := Link{Peer: raft.NodeID(peer), Why: why}
		parseFields(words, l.fields())
		r.Links = append(r.Links, l)
	} else if kind := condition.Named(words[0]); kind != 0 && !kind.Info().OfLinks {
		p := Problem{Kind: kind, Why: why}
		parseFields(words, p.fields())
		r.Problems = append(r.Problems, p)
	}
}

func parseFields(words []string, fields []field) {
	for _, word := range words {
		name, digits, _ := strings.Cut(word, "=")
		i := slices.IndexFunc(fields, func(f field) bool { return f.name == name })
		if i < 0 {
			continue
		}

		if f := fields[i]; f.flag != nil {
			*f.flag = true
		} else if value, err := strconv.ParseUint(digits, 10, 60); err == nil {
			*f.value = int64(value)
		}
	}
}

// HasSymptoms reports whether an encoded report has Report.Symptoms set, without decoding it.
func HasSymptoms(text string) bool {
	self, _, _ := strings.Cut(text, clauseSeparator)
	return strings.Contains(self, " symptoms")
}
