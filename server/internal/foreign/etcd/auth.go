package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	// loginTimeout is longer than the timeout of a poll, because etcd checks passwords with bcrypt.
	loginTimeout = 10 * time.Second
	// loginWait is how long a call waits for a login. A member that has just lost the majority, and
	// does not know it yet, lets a login hang. The login continues in the background.
	loginWait = 2 * time.Second
	// wrongLoginBackoff is how long a password that was refused is not sent again.
	wrongLoginBackoff = 10 * time.Second
	// minTokenAge is how old a token must be before an untrusted URL can have it replaced.
	minTokenAge = time.Minute
)

// ErrLoginPending means that a call was not sent, because the login for it is still in progress.
var ErrLoginPending = errors.New("has not completed the login yet, which needs a majority")

// auth holds the token that a client and its forks use. Each login is an entry in the cluster's
// log, so one token is used for as long as it is valid, and only one login runs at a time.
type auth struct {
	ctx     context.Context // of logins; it ends when the client is closed
	cancel  context.CancelFunc
	running sync.WaitGroup
	trusted sync.Map // the set of URLs that may receive the password

	mu    sync.Mutex
	token string
	last  *login // the latest attempt; nil before the first
}

// login is one attempt to log in. Its results are set before done is closed.
type login struct {
	done  chan struct{}
	err   error
	ended time.Time // zero while it runs
}

func (a *auth) current() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.token
}

// Trust allows the client to send the password to a URL. A URL that a member announces may lead to
// another cluster from here, so callers trust it only after it has responded as that member.
func (c *Client) Trust(at string) { c.auth.trusted.Store(at, true) }

// Login logs in unless there is no user or already a token. Other calls log in when etcd requires
// it; this one finds a wrong password early. The URL must have responded as an etcd before.
func (c *Client) Login(ctx context.Context, at string) error {
	if _, recognised := c.routes.Load(at); !recognised || c.opt.User == "" {
		return nil
	}
	_, err := c.renew(ctx, at, "")
	return err
}

// needsLogin reports whether a new token may help after a request with the given token has failed.
func needsLogin(err error, token string) bool {
	switch etcdText(err) {
	case textNoUser, textInvalidToken, textOldRevision:
		return true
	case textDenied:
		return token == "" // etcd has used the common name of the client certificate as the user
	}
	return false
}

// renew returns a token to replace one that was refused. It returns the refused token if it may not
// log in at the URL, and "" if authentication is disabled.
func (c *Client) renew(ctx context.Context, at, refused string) (string, error) {
	attempt := c.startLogin(at, refused)
	if attempt == nil {
		return c.auth.current(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, loginWait)
	defer cancel()
	select {
	case <-attempt.done:
		return c.auth.current(), attempt.err
	case <-ctx.Done():
		return "", fmt.Errorf("%s %w", at, ErrLoginPending)
	}
}

// startLogin returns the attempt to wait for, and starts one if necessary. It returns nil if there
// is nothing to wait for.
func (c *Client) startLogin(at, refused string) *login {
	a := &c.auth
	_, trusted := a.trusted.Load(at)
	a.mu.Lock()
	defer a.mu.Unlock()
	switch last := a.last; {
	case a.token != refused:
		return nil // another call has renewed it
	case last != nil && last.ended.IsZero():
		return last
	case last != nil && BadLogin(last.err) && time.Since(last.ended) < wrongLoginBackoff:
		return last
	case !trusted:
		// This is either another cluster or a member that has lost the token in a restart. For the
		// second case the token is dropped, so that the next call to a trusted URL logs in.
		if last != nil && time.Since(last.ended) > minTokenAge {
			a.token = ""
		}
		return nil
	}
	attempt := &login{done: make(chan struct{})}
	a.last = attempt
	a.running.Go(func() {
		token, err := c.authenticate(at)
		a.mu.Lock()
		defer a.mu.Unlock()
		if err == nil {
			a.token = token
		}
		attempt.err, attempt.ended = err, time.Now()
		close(attempt.done)
	})
	return attempt
}

// authenticate sends the password. It uses a connection of its own, because it may outlast the fork
// that needed the token.
func (c *Client) authenticate(at string) (string, error) {
	ctx, cancel := context.WithTimeout(c.auth.ctx, loginTimeout)
	defer cancel()
	fork := c.Fork()
	defer fork.Close()
	var res authResponse
	err := fork.send(ctx, at, "", &request{method: "Auth/Authenticate", path: "auth/authenticate",
		proto:    appendString(appendString(nil, 1, c.opt.User), 2, c.opt.Password),
		json:     map[string]string{"name": c.opt.User, "password": c.opt.Password},
		response: &res, needsLeader: true})
	if etcdText(err) == textAuthDisabled {
		return "", nil
	}
	return res.Token, c.explain(at, err)
}

type authResponse struct {
	Token string `json:"token"`
}

func (r *authResponse) decode(m message) error {
	r.Token = string(m.last(2))
	return nil
}

func (r *authResponse) valid() bool { return r.Token != "" }
