package main

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// readCertificates adds a warning if a server's metrics show that its certificate, or its
// authority, is about to expire. In a local cluster only 'raftarium run' has a certificate.
func (s *survey) readCertificates(r *surveyedServer, metrics string) {
	owner := r.ID.String()
	if s.local {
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

// printWarnings prints the warnings of a survey, if there are any.
func (s *survey) printWarnings(out io.Writer) {
	if len(s.Warnings) > 0 {
		fmt.Fprintln(out)
	}
	for _, warning := range s.Warnings {
		fmt.Fprintf(out, "Warning: %s; renew it.\n", warning)
	}
}
