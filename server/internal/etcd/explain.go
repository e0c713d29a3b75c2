package etcd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/server/internal/advice"
	"github.com/raftarium/raftarium/server/internal/look"
)

// explain makes an error one sentence that names the member, the cause and what to do.
func (c *Client) explain(at string, err error) error {
	if err == nil {
		return nil
	}
	var no *refusal
	var odd *look.Strange
	why := ""
	switch {
	case errors.As(err, &no):
		why = c.refused(no)
	case errors.As(err, &odd):
		why = odd.Explain(at, "an etcd")
	default:
		if why = look.Unsafe(err); why == "" {
			why = look.Unreached(at, err, "is the program running, and does "+
				"it serve its clients there?")
		}
	}
	if why == "" {
		return fmt.Errorf("asking %s: %w", at, err)
	}
	return &look.Explained{Text: at + " " + why, Err: err}
}

// explainPeer is explain for a URL where a member listens for the others.
func (c *Client) explainPeer(at string, err error) error {
	var odd *look.Strange
	why := ""
	switch {
	case errors.As(err, &odd) && odd.WantsTLS():
		why = "speaks TLS: messages between members that use it cannot be read"
	case errors.As(err, &odd):
		why = "does not answer as an etcd does where it listens for the other members: name the " +
			"address of --listen-peer-urls"
	case advice.Refused(err):
		why = "does not answer: nothing listens there; is the member running, and does it listen " +
			"there for the others (--listen-peer-urls)?"
	default:
		return c.explain(at, err)
	}
	return &look.Explained{Text: at + " " + why, Err: err}
}

// refused says why a member does not do what it was asked for.
func (c *Client) refused(no *refusal) string {
	text := strings.TrimPrefix(no.Message, "etcdserver: ")
	switch {
	case text == "user name is empty", no.expired() && c.opt.User == "":
		return "wants a login: name a user of etcd with --user and --password-file"
	case strings.HasPrefix(text, "authentication failed"):
		return fmt.Sprintf("refuses the user %q: the name or the password is wrong", c.opt.User)
	case no.Code == codeDenied:
		return fmt.Sprintf("does not allow this to the user %q: %s", c.opt.User, text)
	case no.Code == codeNotFound, no.Code == codeUnimplemented:
		return "does not have what etcd has from version 3.4 on: it is older, or no etcd"
	}
	return "refuses: " + text
}

// Reason says in a few words why a member did not answer as it should.
func Reason(err error) string {
	var no *refusal
	if errors.As(err, &no) {
		return "it refuses the login"
	}
	return look.Reason(err)
}
