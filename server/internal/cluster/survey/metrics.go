package survey

import (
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

// durationIn returns a metric that is measured in seconds, or 0 if the server lacks it.
func durationIn(metrics, name string, labels ...string) raft.Time {
	seconds, _ := sampleValue(metrics, name, labels...)
	return raft.Time(math.Round(seconds * float64(raft.Second)))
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
