package probe

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/hints"
)

// ExplainedError wraps an error with a one-sentence message for the user.
type ExplainedError struct {
	Text string
	Err  error
}

// Error returns the message for the user.
func (e *ExplainedError) Error() string { return e.Text }

// Unwrap returns the underlying error.
func (e *ExplainedError) Unwrap() error { return e.Err }

// Unauthorized reports whether err is a response with status 401 or 403.
func Unauthorized(err error) bool {
	var unexpected *ResponseError
	return errors.As(err, &unexpected) && (unexpected.Code == http.StatusUnauthorized ||
		unexpected.Code == http.StatusForbidden)
}

// explain rewrites err as a one-sentence message with the server's URL, the cause and a suggested
// fix.
func (c *Client) explain(at string, err error) error {
	if err == nil {
		return nil
	}
	var unexpected *ResponseError
	why := ""
	switch {
	case errors.As(err, &unexpected) && Unauthorized(err) && unexpected.ContentType != "text/html":
		why = c.explainUnauthorized()
	case errors.As(err, &unexpected):
		why = unexpected.Explain(at, c.Program)
	default:
		why = TLSProblem(err)
		if why == "" {
			why = NetworkProblem(at, err, "is "+c.Program+" running, and is this its HTTP address?")
		}
	}
	if why == "" {
		return fmt.Errorf("asking %s: %w", at, err)
	}
	return &ExplainedError{at + " " + why, err}
}

func (c *Client) explainUnauthorized() string {
	if c.Authorize == nil {
		return "wants a login: " + c.LoginHint
	}
	return "refuses the login: it is wrong or has ended, or " + c.PermissionHint
}

// ResponseError is the error for an HTTP response that the expected product would not send.
type ResponseError struct {
	Status      string
	Code        int
	ContentType string // without parameters, e.g. text/html
	Body        []byte
	Header      http.Header
}

// Unexpected returns a *ResponseError for res, whose body has already been read.
func Unexpected(res *http.Response, body []byte) error {
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type")) // empty if there is none
	return &ResponseError{Status: res.Status, Code: res.StatusCode, ContentType: kind, Body: body,
		Header: res.Header}
}

// Error returns the status and the content type of the response.
func (s *ResponseError) Error() string {
	return fmt.Sprintf("it answers %q (%s)", s.Status, s.ContentType)
}

// plainToTLS is the response of a Go HTTPS server to a plain HTTP request.
const plainToTLS = "Client sent an HTTP request to an HTTPS server"

// WantsTLS reports whether the response comes from an HTTPS server that received a plain HTTP
// request.
func (s *ResponseError) WantsTLS() bool { return bytes.Contains(s.Body, []byte(plainToTLS)) }

// Explain describes the unexpected response, in words that follow the URL in an error message.
// program is the expected product, with an article if it needs one, such as "an etcd".
func (s *ResponseError) Explain(at, program string) string {
	switch {
	case s.WantsTLS():
		return "speaks HTTPS, not HTTP: write https://" + strings.TrimPrefix(at, "http://")
	case s.ContentType == "text/html":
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

// TLSProblem returns a user-facing explanation if err is a certificate or TLS handshake error, and
// "" otherwise.
func TLSProblem(err error) string {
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
	case errors.As(err, &remote) && remote.Op == "remote error": // the server sent a TLS alert
		return fmt.Sprintf("does not accept this client's certificate (%v): name one that it "+
			"trusts with --tls-cert and --tls-key", remote.Err)
	case errors.As(err, &plain), errors.Is(err, http.ErrSchemeMismatch):
		return "speaks HTTP, not HTTPS: write http:// before it"
	}
	return ""
}

// Unreachable reports whether err is a refused connection or a timeout, so that a later retry may
// succeed.
func Unreachable(err error) bool {
	return hints.Refused(err) || hints.TimedOut(err)
}

// NetworkProblem returns a user-facing explanation of why a request to a URL got no response, or ""
// if the cause is unknown. If the connection was refused, it appends the given question, such as
// "is Consul running?".
func NetworkProblem(at string, err error, question string) string {
	var dns *net.DNSError
	u, _ := url.Parse(at) // the URL has already been validated
	switch {
	case errors.As(err, &dns) && dns.IsNotFound:
		return fmt.Sprintf("cannot be found: there is no host named %s", u.Hostname())
	case hints.Refused(err):
		return "does not answer: nothing listens there; " + question
	case hints.TimedOut(err):
		return "does not answer in time"
	case u.Scheme == "https" && errors.Is(err, io.EOF):
		return "closes the connection: it may speak HTTP, not HTTPS"
	case u.Scheme == "http" && errors.Is(err, io.EOF):
		return "closes the connection: it may speak HTTPS, not HTTP; then write https://" + u.Host
	}
	return ""
}
