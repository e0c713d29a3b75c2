package survey

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/wire"
)

// groupMetrics filters a /metrics response. It returns the lines for the given Raft group, followed
// by the lines without a group label, which belong to the first group or the whole server.
func groupMetrics(metrics, group string) string {
	if group == wire.FirstGroup {
		group = ""
	}
	var own, others strings.Builder
	for line := range strings.Lines(metrics) {
		switch {
		case group != "" && strings.Contains(line, `group="`+group+`"`):
			own.WriteString(line)
		case !strings.Contains(line, `group="`):
			others.WriteString(line)
		}
	}
	return own.String() + others.String()
}

// groupsIn returns the names of the additional Raft groups in a /metrics response.
func groupsIn(metrics string) (names []string) {
	for _, rest := range strings.Split(metrics, `group="`)[1:] {
		name, _, _ := strings.Cut(rest, `"`)
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// sample is like sampleValue for integer metrics. It returns nil if the metric is missing.
func sample(metrics, name, label string) *uint64 {
	n, ok := sampleValue(metrics, name, label)
	if !ok {
		return nil
	}
	return new(uint64(n))
}

// sampleValue returns the first sample of a metric that has all the given labels, from text in the
// Prometheus exposition format.
func sampleValue(metrics, name string, labels ...string) (float64, bool) {
	for line := range strings.Lines(metrics) {
		rest, ok := strings.CutPrefix(line, name)
		lacks := func(label string) bool { return !strings.Contains(rest, label) }
		if !ok || (!strings.HasPrefix(rest, "{") && !strings.HasPrefix(rest, " ")) ||
			slices.ContainsFunc(labels, lacks) {
			continue
		}
		n, err := strconv.ParseFloat(strings.TrimSpace(rest[strings.LastIndex(rest, " "):]), 64)
		return n, err == nil && n >= 0
	}
	return 0, false
}

// readLatency reads a server's election timeout from its metrics, and records any slow disk,
// stall or slow link that they report. label selects the server within the combined metrics of
// 'raftarium run'; otherwise it is empty.
func (s *Survey) readLatency(r *Server, metrics, label string) {
	millis := func(name string, labels ...string) int64 {
		seconds, _ := sampleValue(metrics, name, labels...) // 0 if an older server lacks the metric
		return int64(math.Round(seconds * 1000))
	}
	r.ElectionTimeoutMillis = millis("raftarium_election_timeout_seconds", label)
	if took := millis("raftarium_slow_fsync_seconds", label); took > 0 {
		what := "fsync"
		if millis("raftarium_slow_write_seconds", label) > 0 {
			what = "write plus fsync"
		}
		s.Slow = append(s.Slow, fmt.Sprintf("%s on %v takes %d ms", what, r.ID, took))
		r.slowDisk = true
	}
	if took := millis("raftarium_stalled_seconds", label); took > 0 {
		s.Slow = append(s.Slow, fmt.Sprintf("the process of %v recently did not run for %d ms",
			r.ID, took))
		s.stalled = append(s.stalled, r.ID)
	}
	for _, peer := range s.ids {
		took := millis("raftarium_slow_round_trip_seconds", label, fmt.Sprintf(`peer="%v"`, peer))
		if took > 0 {
			s.slowLinks = append(s.slowLinks, slowLink{r.ID, peer, took})
		}
	}
}

// slowLink is a server's report of slow round trips.
type slowLink struct {
	from, to raft.NodeID
	millis   int64
}

// addSlowLinks adds the slow round trips to Slow, except those that a stalled process explains. If
// both ends report a link, it uses the report of the leader, or else of the lower ID.
func (s *Survey) addSlowLinks() {
	for _, l := range s.slowLinks {
		repeated := l.from != s.Leader && (l.to == s.Leader || l.to < l.from) &&
			slices.ContainsFunc(s.slowLinks, func(other slowLink) bool {
				return other.from == l.to && other.to == l.from
			})
		if !repeated && !slices.Contains(s.stalled, l.from) && !slices.Contains(s.stalled, l.to) {
			s.Slow = append(s.Slow, fmt.Sprintf("a round trip from %v to %v takes %d ms", l.from,
				l.to, l.millis))
		}
	}
}

// HasStalls reports whether Slow names a process that did not run.
func (s *Survey) HasStalls() bool { return len(s.stalled) > 0 }

// SlowLeaderAdvice returns what an operator should know if the leader has a slow disk and another
// voter does not. Otherwise it returns "".
func (s *Survey) SlowLeaderAdvice() string {
	slowLeader, fastVoter := false, false
	for i := range s.Servers {
		r := &s.Servers[i]
		slowLeader = slowLeader || (r.slowDisk && r.ID == s.Leader)
		fastVoter = fastVoter || (!r.slowDisk && r.Role != "" && r.Member == "voter")
	}
	if !slowLeader || !fastVoter {
		return ""
	}
	return fmt.Sprintf("Every write waits for the disk of the leader %v. If a majority without %v "+
		"is much faster, %v transfers leadership after a few seconds of writes. To do that now, "+
		"run 'raftarium transfer'.", s.Leader, s.Leader, s.Leader)
}

// readCertificates adds a warning if a server's metrics show that its certificate or the CA
// certificate is about to expire. In a local cluster, only the 'raftarium run' process has a
// certificate.
func (s *Survey) readCertificates(r *Server, metrics string) {
	owner := r.ID.String()
	if s.Local {
		owner = "'raftarium run'"
	}
	for _, c := range []struct{ metric, subject string }{
		{"raftarium_certificate_expiry_timestamp_seconds", "the certificate of " + owner},
		{"raftarium_authority_expiry_timestamp_seconds", "the certificate of the authority"},
	} {
		seconds, ok := sampleValue(metrics, c.metric)
		if !ok {
			continue
		}
		warning := tlsconfig.ExpiryWarning(c.subject, time.Unix(int64(seconds), 0), time.Now())
		if warning != "" && !slices.Contains(s.Warnings, warning) {
			s.Warnings = append(s.Warnings, warning)
		}
	}
}
