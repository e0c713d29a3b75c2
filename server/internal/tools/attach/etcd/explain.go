package etcd

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// explain rewrites err as a one-sentence message with the member's URL, the cause and a suggested
// fix.
func (c *Client) explain(at string, err error) error {
	if err == nil {
		return nil
	}

	var apiErr *apiError
	var unexpected *probe.ResponseError
	why := ""
	switch {
	case errors.As(err, &apiErr):
		why = c.explainAPIError(apiErr)
	case errors.As(err, &unexpected) && refusesCommonName(unexpected):
		why = "does not serve gRPC, and etcd's JSON gateway refuses client certificates with a " +
			"common name: name the port that etcdctl uses"
	case errors.As(err, &unexpected):
		why = unexpected.Explain(at, "an etcd")
	default:
		why = probe.TLSProblem(err)
		if why == "" {
			why = probe.NetworkProblem(at, err, "is the program running, and does "+
				"it serve its clients there?")
		}
	}

	if why == "" {
		return fmt.Errorf("asking %s: %w", at, err)
	}
	return &probe.ExplainedError{Text: at + " " + why, Err: err}
}

func refusesCommonName(res *probe.ResponseError) bool {
	return bytes.HasPrefix(res.Body, []byte("CommonName of client"))
}

// OtherProgram reports whether err is a response of a program other than etcd, and has no more
// specific cause, such as TLS, a proxy or a redirect. Of joined errors, it examines the last.
func OtherProgram(err error) bool {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		all := joined.Unwrap()
		err = all[len(all)-1]
	}
	var res *probe.ResponseError
	return errors.As(err, &res) && !refusesCommonName(res) && !res.WantsTLS() &&
		res.ContentType != "text/html" && res.Code/100 != 3
}

// explainPeer is like explain, but for a peer URL (--listen-peer-urls) instead of a client URL.
func (c *Client) explainPeer(at string, err error) error {
	var unexpected *probe.ResponseError
	why := ""
	switch {
	case errors.As(err, &unexpected) && unexpected.WantsTLS():
		why = "speaks TLS: messages between members that use it cannot be read"
	case errors.As(err, &unexpected):
		why = "does not answer as an etcd does where it listens for the other members: name the " +
			"address of --listen-peer-urls"
	case hints.Refused(err):
		why = "does not answer: nothing listens there; is the member running, and does it listen " +
			"there for the others (--listen-peer-urls)?"
	default:
		return c.explain(at, err)
	}
	return &probe.ExplainedError{Text: at + " " + why, Err: err}
}

// explainAPIError returns the user-facing explanation of an error response, to be printed after the
// URL.
func (c *Client) explainAPIError(apiErr *apiError) string {
	switch text := etcdText(apiErr); {
	case text == textNoUser && c.opt.User == "":
		return "wants a login: name a user of etcd with --user and --password-file"
	case text == textWrongLogin:
		return fmt.Sprintf("refuses the user %q: the name or the password is wrong", c.opt.User)
	case text == textNoLeader:
		return "has no leader, and etcd needs one for a login"
	case text == textDenied && c.opt.User == "":
		return "does not allow this to the user in the client certificate: " + text
	case text == textDenied:
		return fmt.Sprintf("does not allow this to the user %q: %s", c.opt.User, text)
	case text == "" && (apiErr.Code == codeNotFound || apiErr.Code == codeUnimplemented):
		return "does not have what etcd has from version 3.4 on: it is older, or no etcd"
	default:
		return "refuses: " + cmp.Or(text, apiErr.Message)
	}
}

// Denied reports whether the user lacks the permission for a call.
func Denied(err error) bool { return etcdText(err) == textDenied }

// Reason returns a short phrase for why a member did not respond as expected.
func Reason(err error) string {
	var apiErr *apiError
	switch {
	case Denied(err):
		return "this user may not read its status"
	case NoLeader(err), errors.Is(err, ErrLoginPending):
		return "a login is not possible without a leader"
	case BadLogin(err), needsLogin(err, ""):
		return "it refuses the login"
	case errors.As(err, &apiErr):
		return "it refuses the request"
	}
	return probe.Reason(err)
}

// MetricsReason returns a short phrase for why a member's metrics could not be read.
func MetricsReason(err error) string {
	var unexpected *probe.ResponseError
	switch {
	case hints.Refused(err):
		return "nothing is listening there"
	case errors.As(err, &unexpected) && unexpected.WantsTLS():
		return "the port uses TLS, so its URL must begin with https://"
	case errors.As(err, &unexpected):
		return fmt.Sprintf("GET /metrics returns the status %d", unexpected.Code)
	case errors.Is(err, ErrNoMetrics):
		return ErrNoMetrics.Error()
	}
	return probe.Reason(err)
}
