package attach

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// The bounds of clusters that were asked for in a page.
const (
	mostAsked = 8
	askedLeft = time.Minute // so long one is looked at after its last viewer has left
)

// Asked shows clusters of other programs to viewers that ask for them by address. It connects to
// any address that it is given, so only the operator may come in, whose own addresses they are.
type Asked struct {
	cfg Config // of each of them, but for its URLs
	may func(*http.Request) bool

	mu     sync.Mutex
	open   map[string]*asked
	closed bool
}

// asked is one of them.
type asked struct {
	ready   chan struct{} // closed when cluster or err is there
	cluster *Cluster
	err     error
	viewers int
	left    *time.Timer // ends it some time after the last viewer
}

// NewAsked returns one that looks at nothing yet. may reports whether a request is the operator's.
func NewAsked(cfg Config, may func(*http.Request) bool) *Asked {
	return &Asked{cfg: cfg, may: may, open: map[string]*asked{}}
}

// FromOwnPage reports whether a request came from a page that this server gave to a browser on the
// same machine. Its user is the operator.
func FromOwnPage(g *server.Guard, r *http.Request) bool {
	return g.Near(r) && g.Own(r) && address.Loopback(r.Host)
}

// Close ends all of them.
func (a *Asked) Close() {
	a.mu.Lock()
	a.closed = true
	all := a.open
	a.open = map[string]*asked{}
	a.mu.Unlock()
	for _, one := range all {
		one.end()
	}
}

func (one *asked) end() {
	<-one.ready
	if one.cluster != nil {
		one.cluster.Close()
	}
}

// Standing says what stands at an address.
type Standing struct {
	Kind string `json:"kind"` // etcd, raftarium, or program for any other that is shown; else empty
	Why  string `json:"why"`  // why it cannot be shown, in sentences; empty if not known
}

// ServeHTTP answers a POST with what stands at ?address. A GET is the websocket of a viewer of the
// etcd there.
func (a *Asked) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !a.may(r) {
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
			Text: "only a page " +
				"that this server gave to a browser on the same machine may ask for other addresses"})
		return
	}
	cfg := a.cfg
	cfg.Fallbacks = nil
	at, err := cfg.ReadURL(r.URL.Query().Get("address"), false)
	if err != nil {
		respond.WriteProblem(w, respond.BadRequest(err.Error()))
		return
	}
	cfg.URLs = []string{at}
	key := at + " " + cfg.Fallbacks[at]
	one, err := a.enter(key, &cfg)
	if err == nil {
		defer a.leave(key, one)
		select {
		case <-one.ready:
			err = one.err
		case <-r.Context().Done():
			return
		}
	}
	switch {
	case r.Method == http.MethodPost:
		s := standing(r.Context(), at, err)
		if err == nil && one.cluster.etcd == nil {
			s.Kind = "program"
		}
		respond.WriteJSON(w, http.StatusOK, s)
	case err != nil:
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusBadGateway, Text: err.Error()})
	default:
		one.cluster.ServeHTTP(w, r)
	}
}

// enter finds the cluster at an address, or begins to look at it.
func (a *Asked) enter(at string, cfg *Config) (*asked, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	one := a.open[at]
	switch {
	case a.closed:
		return nil, errors.New("the server is shutting down")
	case one != nil:
		if one.left != nil {
			one.left.Stop()
		}
	case len(a.open) >= mostAsked:
		return nil, fmt.Errorf("%d other clusters are shown already; close one of their pages",
			mostAsked)
	default:
		one = &asked{ready: make(chan struct{})}
		a.open[at] = one
		go func() {
			defer close(one.ready)
			one.cluster, one.err = Open(context.Background(), *cfg)
		}()
	}
	one.viewers++
	return one, nil
}

// leave counts a viewer out. What could not be opened is forgotten at once: it may be tried again.
func (a *Asked) leave(at string, one *asked) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if one.viewers--; one.viewers > 0 || a.closed {
		return
	}
	forget := func() {
		a.mu.Lock()
		idle := one.viewers == 0 && a.open[at] == one
		if idle {
			delete(a.open, at)
		}
		a.mu.Unlock()
		if idle {
			one.end()
		}
	}
	one.left = time.AfterFunc(askedLeft, forget)
	select {
	case <-one.ready:
		if one.err != nil {
			one.left.Stop()
			delete(a.open, at)
		}
	default:
	}
}
