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
	// loginWait is how long a poll waits for a login, which then continues in the background. A
	// login hangs on a member that has lost quorum and has not noticed yet.
	loginWait = 2 * time.Second
	// wrongLoginBackoff is the minimum time before a rejected password is sent again.
	wrongLoginBackoff = 10 * time.Second
	// minTokenAge limits how often an untrusted URL can force a new login: if such a URL rejects
	// the token, the token is discarded only if it is older than this.
	minTokenAge = time.Minute
)

// ErrLoginPending means that a call was not sent, because it needs a login that is still in
// progress.
var ErrLoginPending = errors.New("has not completed the login yet, which needs a majority")

// loginError indicates that a call failed because the client could not log in. etcd has not
// executed the call.
type loginError struct{ error }

func (e loginError) Unwrap() error { return e.error }

// auth holds the token that a client shares with its forks (see Client.Fork). Each login appends an
// entry to etcd's Raft log, so a token is reused for as long as it is valid, and only one login
// runs at a time.
type auth struct {
	ctx     context.Context // bounds all logins; cancelled when the client is closed
	cancel  context.CancelFunc
	running sync.WaitGroup
	trusted sync.Map // the set of URLs that may receive the password

	mu     sync.Mutex
	token  string
	issuer string // the URL at which the token was obtained
	last   *login // the latest attempt; nil before the first
}

// login is one attempt to log in. err and ended are set before done is closed.
type login struct {
	done  chan struct{}
	err   error
	ended time.Time // zero while the attempt is in progress
}

func (a *auth) current() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.token
}

func (a *auth) issuedAt(at string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.issuer == at
}

// Trust allows the client to send the password to a URL. A URL that a member advertises may resolve
// to a different cluster from this machine, so callers trust such a URL only after the expected
// member has responded there.
func (c *Client) Trust(at string) { c.auth.trusted.Store(at, true) }

// Login obtains a token, unless no user is configured or the client already has a token. Other
// calls log in on demand; Login exists to detect a wrong password early. It does nothing if etcd
// has not responded at the URL before.
func (c *Client) Login(ctx context.Context, at string) error {
	if _, recognised := c.routes.Load(at); !recognised || c.opt.User == "" {
		return nil
	}
	_, err := c.renew(ctx, at, "", loginWait)
	return err
}

// needsLogin reports whether a new token may help after a request with the given token has failed.
func needsLogin(err error, token string) bool {
	switch etcdText(err) {
	case textNoUser, textInvalidToken, textOldRevision:
		return true
	case textDenied:
		return token == "" // without a token, etcd uses the certificate's common name as user
	}
	return false
}

// renew logs in to replace a token that etcd rejected, and returns the new token. If the URL is not
// trusted, it returns the current token without logging in. It returns "" if authentication is
// disabled, and ErrLoginPending if the login takes longer than wait.
func (c *Client) renew(ctx context.Context, at, rejected string,
	wait time.Duration) (string, error) {
	attempt := c.startLogin(at, rejected)
	if attempt == nil {
		return c.auth.current(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	select {
	case <-attempt.done:
		return c.auth.current(), attempt.err
	case <-ctx.Done():
		return "", fmt.Errorf("%s %w", at, ErrLoginPending)
	}
}

// startLogin starts a login if one is needed, and returns the attempt that the caller should wait
// for. It returns nil if the token was already renewed or the URL is not trusted.
func (c *Client) startLogin(at, rejected string) *login {
	a := &c.auth
	_, trusted := a.trusted.Load(at)

	a.mu.Lock()
	defer a.mu.Unlock()
	switch last := a.last; {
	case a.token != rejected:
		return nil // a concurrent call has already renewed the token
	case last != nil && last.ended.IsZero():
		return last
	case last != nil && BadLogin(last.err) && time.Since(last.ended) < wrongLoginBackoff:
		return last
	case !trusted:
		// The URL that rejected the token belongs either to another cluster or to a member that
		// lost the token in a restart. To recover from a restart, drop the token, so that the next
		// call to a trusted URL logs in again.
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
			a.token, a.issuer = token, at
		}
		attempt.err, attempt.ended = err, time.Now()
		close(attempt.done)
	})
	return attempt
}

// authenticate sends the password and returns the new token. It uses a separate connection, because
// the login may outlive the client fork that requested it.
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
