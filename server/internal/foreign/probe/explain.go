package probe

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/hints"
)

// Explained is a sentence for an error.
type Explained struct {
	Text string
	Err  error
}

// Error returns the sentence.
func (e *Explained) Error() string { return e.Text }

// Unwrap returns the error that is explained.
func (e *Explained) Unwrap() error { return e.Err }

// Refused reports whether a server does not allow what it was asked for.
func Refused(err error) bool {
	var odd *Strange
	return errors.As(err, &odd) && (odd.Code == http.StatusUnauthorized ||
		odd.Code == http.StatusForbidden)
}

// explain makes an error one sentence that names the server, the cause and what to do.
func (c *Client) explain(at string, err error) error {
	if err == nil {
		return nil
	}
	var odd *Strange
	why := ""
	switch {
	case errors.As(err, &odd) && Refused(err) && odd.Kind != "text/html":
		why = c.refused()
	case errors.As(err, &odd):
		why = odd.Explain(at, c.Program)
	default:
		if why = Unsafe(err); why == "" {
			why = Unreached(at, err, "is "+c.Program+" running, and is this its HTTP address?")
		}
	}
	if why == "" {
		return fmt.Errorf("asking %s: %w", at, err)
	}
	return &Explained{at + " " + why, err}
}

func (c *Client) refused() string {
	if c.Sign == nil {
		return "wants a login: " + c.Login
	}
	return "refuses the login: it is wrong or has ended, or " + c.Right
}

// Strange is an answer that a program does not give.
type Strange struct {
	Status string
	Code   int
	Kind   string // of its content, as text/html
	Body   []byte
	Header http.Header
}

// Error returns the status and the kind of the answer.
func (s *Strange) Error() string { return fmt.Sprintf("it answers %q (%s)", s.Status, s.Kind) }

// plainToTLS is how a server of Go answers HTTP where it expects HTTPS.
const plainToTLS = "Client sent an HTTP request to an HTTPS server"

// WantsTLS reports whether a server has answered HTTP where it expects HTTPS.
func (s *Strange) WantsTLS() bool { return bytes.Contains(s.Body, []byte(plainToTLS)) }

// Explain says what is strange in an answer. The program is named as in "not as an etcd does".
func (s *Strange) Explain(at, program string) string {
	switch {
	case s.WantsTLS():
		return "speaks HTTPS, not HTTP: write https://" + strings.TrimPrefix(at, "http://")
	case s.Kind == "text/html":
		return fmt.Sprintf("answers with a web page (%s), not as %s does: perhaps a proxy "+
			"stands there", s.Status, program)
	case s.Code >= 300 && s.Code < 400:
		return fmt.Sprintf("sends this program elsewhere (%s), which it does not follow: name the "+
			"address where %s itself answers", s.Status, program)
	case s.Code == http.StatusOK:
		return "answers, but not as " + program + " does"
	}
	return fmt.Sprintf("answers %q, and not as %s does", s.Status, program)
}

// Unsafe says what is wrong with the certificates; empty for nothing.
func Unsafe(err error) string {
	var (
		invalid x509.CertificateInvalidError
		name    x509.HostnameError
		unknown x509.UnknownAuthorityError
		remote  *net.OpError
		plain   tls.RecordHeaderError
	)
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		until, since := invalid.Cert.NotAfter, invalid.Cert.NotBefore
		if time.Now().Before(since) {
			return fmt.Sprintf("has a certificate that is valid only from %s on",
				since.Format(time.DateTime))
		}
		return fmt.Sprintf("has a certificate that expired on %s: renew it",
			until.Format(time.DateOnly))
	case errors.As(err, &name):
		return fmt.Sprintf("has a certificate for other names (%v): give one of its names with "+
			"--tls-server-name", name)
	case errors.As(err, &unknown):
		return "has a certificate of an authority that is not trusted here: name its certificate " +
			"with --tls-ca"
	case errors.As(err, &remote) && remote.Op == "remote error": // an alert of TLS
		return fmt.Sprintf("does not accept this client's certificate (%v): name one that it "+
			"trusts with --tls-cert and --tls-key", remote.Err)
	case errors.As(err, &plain), errors.Is(err, http.ErrSchemeMismatch):
		return "speaks HTTP, not HTTPS: write http:// before it"
	}
	return ""
}

// Away reports whether nothing answers, so that it may help to ask again later.
func Away(err error) bool {
	return hints.Refused(err) || errors.Is(err, context.DeadlineExceeded) ||
		isTimeout(err)
}

// Unreached says why there was no answer; empty if that is not known. Where nothing listens it adds
// a question, which names the program.
func Unreached(at string, err error, question string) string {
	var dns *net.DNSError
	u, _ := url.Parse(at) // it was read before
	switch {
	case errors.As(err, &dns) && dns.IsNotFound:
		return fmt.Sprintf("cannot be found: there is no host named %s", u.Hostname())
	case hints.Refused(err):
		return "does not answer: nothing listens there; " + question
	case errors.Is(err, context.DeadlineExceeded), isTimeout(err):
		return "does not answer in time"
	case u.Scheme == "https" && errors.Is(err, io.EOF):
		return "closes the connection: it may speak HTTP, not HTTPS"
	case u.Scheme == "http" && errors.Is(err, io.EOF):
		return "closes the connection: it may speak HTTPS, not HTTP; then write https://" + u.Host
	}
	return ""
}

func isTimeout(err error) bool {
	var e net.Error
	return errors.As(err, &e) && e.Timeout()
}
