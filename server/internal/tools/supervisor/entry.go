package supervisor

import (
	"context"
	"errors"
	"math"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// The bounds of a client's request: how long it may take to come in, and how long a node may take
// to answer it. A connection to a node that nobody uses is closed after idleTime: the node does so
// after connlimit.IdleTime, and a write that met that end would have an unknown outcome.
const (
	readTime   = 30 * time.Second
	answerTime = 8 * time.Second
	idleTime   = connlimit.IdleTime / 2
)

// The paths of answers that take as long as they take: the ledger as it grows, and a backup.
const (
	followPath = "/v1/ledger/from/"
	backupPath = "/v1/backup"
	watchPath  = "/v1/watch" // of a group beside the first one
)

// errPaused and errGone say why a node that was asked gives no answer.
var (
	errPaused = errors.New("it was paused before it answered")
	errGone   = errors.New("it exited before it answered")
)

// leaderOf finds who leads, of all that say so the one of the highest term; nil for nobody.
func leaderOf(st *trace.State) (leader *trace.NodeState) {
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if n.Alive && n.Role == raft.Leader && (leader == nil || n.Term > leader.Term) {
			leader = n
		}
	}
	return leader
}

// entry gives the node that clients are passed on to: the leader if one is known and up, else any
// node that is up; 0 for none. The context ends when the node can answer no more.
func (s *Supervisor) entry() (raft.NodeID, context.Context) {
	leader := leaderOf(s.hub.State())
	s.mu.Lock()
	defer s.mu.Unlock()
	var best *process
	for _, id := range s.roster.ids() {
		p := s.nodes[id]
		if p.Cmd == nil || p.Paused {
			continue
		}
		if best == nil || leader != nil && leader.ID == id {
			best = p
		}
	}
	if best == nil {
		return 0, context.Background()
	}
	return best.id, best.works
}

// asked is the node to which a request is passed on; its key finds it in the request's context.
type (
	asked    struct{ id raft.NodeID }
	askedKey struct{}
)

// newProxy makes what passes requests on.
func (f *front) newProxy() *httputil.ReverseProxy {
	return &httputil.ReverseProxy{
		Rewrite:      f.rewrite,
		ErrorHandler: f.failed,
		Transport: &http.Transport{ResponseHeaderTimeout: answerTime,
			MaxIdleConnsPerHost: 256, DisableCompression: true, IdleConnTimeout: idleTime},
	}
}

// pass passes a request on to a node, and gives it up when that node can answer no more.
func (f *front) pass(w http.ResponseWriter, r *http.Request) {
	id, works := f.super.entry()
	limit := readTime + answerTime
	if _, inner := api.SplitGroup(r); strings.HasPrefix(inner.URL.Path, followPath) ||
		inner.URL.Path == backupPath || inner.URL.Path == watchPath {
		limit = math.MaxInt64 // the time for the request must not end the answer
		if err := http.NewResponseController(w).SetReadDeadline(time.Time{}); err != nil {
			respond.WriteProblem(w, respond.ProblemOf(err))
			return
		}
	}
	ctx, cancel := context.WithTimeout(r.Context(), limit)
	defer cancel()
	ctx, giveUp := context.WithCancelCause(context.WithValue(ctx, askedKey{}, asked{id}))
	defer giveUp(nil)
	stop := context.AfterFunc(works, func() { giveUp(context.Cause(works)) })
	defer stop()
	f.proxy.ServeHTTP(w, r.WithContext(ctx))
}

// rewrite sends a request to its node. The page's origin was judged here; the node knows only its
// own.
func (f *front) rewrite(r *httputil.ProxyRequest) {
	r.Out.URL.Scheme = "http"
	r.Out.URL.Host = "127.0.0.1:0" // nobody is there: failed says so
	if a, ok := r.In.Context().Value(askedKey{}).(asked); ok && a.id != 0 {
		r.Out.URL.Host = f.super.roster.addr(a.id)
	}
	r.Out.Host = r.Out.URL.Host
	// The proxy drops malformed parameters. One may be the condition of a write, and then the node
	// must refuse the write.
	r.Out.URL.RawQuery = r.In.URL.RawQuery
	r.Out.Header.Set("Sec-Fetch-Site", "same-origin")
	r.Out.Header.Del("Origin")
	r.Out.Header.Del("Referer")
	r.Out.Header.Del("X-Real-Ip")          // as ReverseProxy does with others of this kind
	r.Out.Header.Del(wire.HeaderForwarded) // for members among themselves
	if !authz.Local(r.In) {
		// The node authorizes the viewers of an additional group itself. It must not treat a
		// forwarded viewer as a local client.
		r.SetXForwarded()
	}
}

// failed answers for a node that did not.
func (f *front) failed(w http.ResponseWriter, r *http.Request, err error) {
	p := &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Text: "no node of the cluster can be reached"}
	why := context.Cause(r.Context())
	halted := errors.Is(why, errPaused) || errors.Is(why, errGone)
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		p = respond.ProblemOf(tooLarge)
	case r.Method != http.MethodGet && r.Method != http.MethodHead && !neverSent(err):
		p = &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
			Text: "the node stopped before it answered; whether the request took effect is unknown"}
		if halted {
			p.Text = "the node got the request, but " + why.Error() +
				"; whether the request took effect is unknown"
		}
	case halted:
		p.Text = "the node got the request, but " + why.Error()
	}
	respond.WriteProblem(w, p)
}

// neverSent reports whether a request surely did not reach a node.
func neverSent(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}
