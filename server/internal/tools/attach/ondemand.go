package attach

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/attach/upstream"
)

// Limits for clusters that are attached on demand, by entering their address in the UI.
const (
	maxSessions        = 8
	sessionIdleTimeout = time.Minute // starts when the last browser client disconnects
)

// Asked is an HTTP handler that attaches to clusters on demand, at an address that the user enters
// in the UI. It connects to any address that it receives, so it only accepts requests from the
// operator (the user who started the server).
type Asked struct {
	cfg   Config // the configuration for every cluster, except for its URLs
	guard *server.Guard

	mu       sync.Mutex
	sessions map[string]*session
	closed   bool
}

// session is a cluster that was attached on demand, with a count of its connected browser clients.
type session struct {
	ready   chan struct{} // closed when cluster, own or err has been set
	cluster *Cluster
	own     *upstream.Cluster // replaces cluster if the servers are Raftarium's
	err     error
	viewers int
	idle    *time.Timer // closes the session some time after its last client disconnects
}

// NewAsked returns a handler with no attached clusters, for the port that guard protects.
func NewAsked(cfg Config, guard *server.Guard) *Asked {
	return &Asked{cfg: cfg, guard: guard, sessions: map[string]*session{}}
}

// Close detaches from all clusters and rejects further requests.
func (a *Asked) Close() {
	a.mu.Lock()
	a.closed = true
	all := a.sessions
	a.sessions = map[string]*session{}
	a.mu.Unlock()
	for _, s := range all {
		s.close()
	}
}

func (s *session) close() {
	<-s.ready
	if s.cluster != nil {
		s.cluster.Close()
	}
	if s.own != nil {
		s.own.Close()
	}
}

// open attaches to the cluster at the only URL of cfg, without any credentials.
func (s *session) open(cfg *Config) {
	defer close(s.ready)
	ctx := context.Background()
	if s.cluster, s.err = Open(ctx, *cfg); s.err != nil && !isUnreachable(s.err) {
		s.own, s.err = openRaftarium(ctx, cfg.URLs[0], s.err)
	}
}

// Standing is the JSON response that describes which kind of server was found at an address.
type Standing struct {
	Kind string `json:"kind"` // "etcd", "raftarium", "program" (any other product) or ""
	Why  string `json:"why"`  // the reason that the server cannot be shown, if known
}

// ServeHTTP attaches to the cluster at the URL in the address query parameter. A POST returns a
// Standing that describes the result. A GET opens a websocket that streams the cluster's events;
// for Raftarium, the query parameter group selects the Raft group.
func (a *Asked) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// Even the operator must be on this machine, because servers on loopback trust their clients.
	if !authz.Local(r) || !a.guard.Own(r) {
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
			Text: "only a page that this server gave to a browser on the same machine " +
				"may ask for other addresses"})
		return
	}

	// A websocket presents its key only after it has opened. It can therefore not start a session,
	// but only join one that an authorized POST has started.
	isOperator := authz.MayControl(a.guard, r, "")
	if r.Method == http.MethodPost && !isOperator {
		respond.WriteProblem(w, errNotOperator)
		return
	}

	cfg := a.cfg
	// ReadURL may write to the map Fallbacks, so cfg must not share that map with a.cfg.
	cfg.Fallbacks = nil
	at, err := cfg.ReadURL(r.URL.Query().Get("address"), false)
	if err != nil {
		respond.WriteProblem(w, respond.BadRequest(err.Error()))
		return
	}
	cfg.URLs = []string{at}

	key := at + " " + cfg.Fallbacks[at]
	sess, err := a.acquire(key, &cfg, isOperator)
	if err == nil {
		defer a.release(key, sess)
		select {
		case <-sess.ready:
			err = sess.err
		case <-r.Context().Done():
			return
		}
	}

	switch {
	case r.Method == http.MethodPost:
		respond.WriteJSON(w, http.StatusOK, diagnose(at, sess, err))
	case err != nil && !isOperator:
		respond.WriteProblem(w, errNotOperator)
	case err != nil:
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusBadGateway, Text: err.Error()})
	default:
		authz.OwnerStream(a.guard, sess).ServeHTTP(w, r)
	}
}

// errNotOperator is the response to a client that lacks the owner key.
var errNotOperator = &respond.Problem{Status: http.StatusUnauthorized,
	Text: "to attach to other addresses, open the first URL that Raftarium printed when it was " +
		"started"}

// ServeHTTP streams the events of the session's cluster.
func (s *session) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.own != nil {
		s.own.Serve(w, r, r.URL.Query().Get("group"))
		return
	}
	s.cluster.ServeHTTP(w, r)
}

// acquire returns the session for an address and increments its client count. If there is no
// session yet and mayStart is true, it starts attaching in the background.
func (a *Asked) acquire(at string, cfg *Config, mayStart bool) (*session, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.sessions[at]
	switch {
	case a.closed:
		return nil, errors.New("the server is shutting down")
	case s != nil:
		if s.idle != nil {
			s.idle.Stop()
		}
	case !mayStart:
		return nil, errNotOperator
	case len(a.sessions) >= maxSessions:
		return nil, fmt.Errorf("%d other clusters are shown already; close one of their pages",
			maxSessions)
	default:
		s = &session{ready: make(chan struct{})}
		a.sessions[at] = s
		go s.open(cfg)
	}
	s.viewers++
	return s, nil
}

// release decrements a session's client count. An unused session is closed after
// sessionIdleTimeout. A session that failed to attach is removed immediately, so that the next
// request retries.
func (a *Asked) release(at string, s *session) {
	a.mu.Lock()
	defer a.mu.Unlock()

	s.viewers--
	if s.viewers > 0 || a.closed {
		return
	}

	forget := func() {
		a.mu.Lock()
		idle := s.viewers == 0 && a.sessions[at] == s
		if idle {
			delete(a.sessions, at)
		}
		a.mu.Unlock()
		if idle {
			s.close()
		}
	}
	s.idle = time.AfterFunc(sessionIdleTimeout, forget)

	select {
	case <-s.ready:
		if s.err != nil {
			s.idle.Stop()
			delete(a.sessions, at)
		}
	default:
	}
}
