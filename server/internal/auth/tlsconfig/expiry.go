package tlsconfig

import (
	"context"
	"fmt"
	"log/slog"
	"time"
)

// WarnBefore is how long before a certificate expires the warnings start. ACME clients and similar
// tools normally renew a certificate earlier than that.
const WarnBefore = 14 * 24 * time.Hour

// Expires returns when the current certificate expires.
func (i *Identity) Expires() time.Time { return i.current().leaf.NotAfter }

// AuthorityExpires returns the earliest expiry of the CA certificates in the chain. It returns the
// zero time if Files.CA contains no CA for the certificate.
func (i *Identity) AuthorityExpires() time.Time { return i.current().authorityExpiry }

// Expired returns an error if the current certificate or its CA has expired.
func (i *Identity) Expired() error {
	c := i.current()
	if at := c.authorityExpiry; !at.IsZero() && time.Now().After(at) {
		return fmt.Errorf("the certificate of this server's authority expired on %s; renew it",
			formatTime(at))
	}
	return checkDates("the certificate of this server", c.leaf)
}

// ExpiryWarning returns a message if a certificate has expired or will expire within WarnBefore,
// and "" otherwise. The message starts with subject.
func ExpiryWarning(subject string, expiry, now time.Time) string {
	left := expiry.Sub(now)
	switch {
	case expiry.IsZero() || left > WarnBefore:
		return ""
	case left < 0:
		return fmt.Sprintf("%s expired on %s", subject, formatTime(expiry))
	case left < 48*time.Hour:
		return fmt.Sprintf("%s expires on %s, in less than %d h", subject, formatTime(expiry),
			left/time.Hour+1)
	}
	return fmt.Sprintf("%s expires on %s, in %d days", subject, formatTime(expiry),
		left/(24*time.Hour))
}

// reminder rate-limits the expiry warnings for one certificate.
type reminder struct {
	expiry time.Time // expiry time reported by the last warning
	next   time.Time
}

// Poll picks up changed files, and logs certificates that are about to expire: daily, then hourly
// during the last day and after the expiry. Only one goroutine may call it.
func (i *Identity) Poll(now time.Time) {
	c := i.current()
	i.remind(&i.reminders[0], "the certificate", i.files.Cert, c.leaf.NotAfter, now)
	i.remind(&i.reminders[1], "the certificate of the authority", i.files.CA, c.authorityExpiry,
		now)
}

func (i *Identity) remind(r *reminder, subject, path string, expiry, now time.Time) {
	const lastDay = 24 * time.Hour
	warning := ExpiryWarning(subject, expiry, now)
	if warning == "" || (r.expiry.Equal(expiry) && !now.After(r.next)) {
		return
	}
	level, left := slog.LevelWarn, expiry.Sub(now)
	pause := time.Hour
	switch {
	case left < 0:
		level = slog.LevelError
		warning += ", and new connections fail"
	case left > lastDay:
		pause = min(24*time.Hour, left-lastDay)
	default:
		pause = min(pause, left)
	}
	r.expiry, r.next = expiry, now.Add(pause)
	i.log.Log(context.Background(), level, warning+"; renew it", "file", path)
}
