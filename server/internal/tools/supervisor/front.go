package supervisor

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/http/httputil"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/web/qrcode"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/static"
)

// front serves the page, the viewers, and passes clients on to a node.
type front struct {
	super *Supervisor
	guard *server.Guard
	http  *http.Server
	proxy *httputil.ReverseProxy

	accepted *connlimit.Limiter
	scraping sync.Mutex // held while the nodes are asked for their metrics

	classes *classes
	asked   *attach.Asked // clusters of other programs
}

func newFront(s *Supervisor) (*front, error) {
	f := &front{super: s, guard: &server.Guard{Bind: s.Addr(), Hosts: s.cfg.AllowHosts,
		Origins: s.cfg.AllowOrigins, Token: s.cluster.token, Secret: s.cluster.secret,
		Credentials: s.credentials, Public: static.Serves}}
	// The supervisor creates the token itself, so only a read-only token comes from the user.
	f.guard.Keys = authz.NeedsKeys(f.guard, s.cfg.ReadTokenFile != "")
	f.guard.TokenOptional = !f.guard.Keys

	f.proxy = f.newProxy()
	f.limitConnections()
	f.classes = newClasses(f.guard, f.externalHost)
	mux := http.NewServeMux()
	mux.Handle("/", static.Handler())
	mux.HandleFunc("GET /v1/watch", func(w http.ResponseWriter, r *http.Request) {
		s.refreshGroups(r.Context())
		s.hub.ServeHTTP(w, r)
	})
	f.asked = attach.NewAsked(attach.Config{Build: s.cfg.Build, Log: s.cfg.Log}, f.guard)
	mux.Handle("GET /v1/attach", f.asked)
	mux.Handle("POST /v1/attach", f.asked)
	mux.Handle("GET /v1/class/{name}", f.classes)
	mux.HandleFunc("GET /v1/qr", qrcode.ServeSVG)
	mux.HandleFunc("POST /v1/qr", qrcode.ServeSVG)
	mux.Handle("GET /v1/status", api.RequireCluster(s.cluster.UUID,
		f.guard.Client(http.HandlerFunc(f.status))))
	mux.HandleFunc("GET /healthz", f.health)
	mux.HandleFunc("GET /readyz", f.ready)
	mux.Handle("POST /v1/admin/{what}", api.RequireCluster(s.cluster.UUID,
		f.guard.Admin(http.HandlerFunc(f.admin))))
	mux.HandleFunc(others, func(w http.ResponseWriter, r *http.Request) {
		respond.WriteProblem(w, api.NoRoute(mux, r, others))
	})
	pass := f.guard.Client(http.HandlerFunc(f.pass))
	for _, path := range []string{"/v1/kv", "/v1/ledger", "/v1/ledger/", "/v1/call/", backupPath,
		"/v1/groups"} {
		mux.Handle(path, pass)
	}
	mux.Handle("GET /metrics", f.guard.Client(http.HandlerFunc(f.metrics)))
	routes := api.KeyWatches(pass, f.routeGroups(pass, api.Keys(pass, mux)))
	f.http = &http.Server{Handler: f.guard.Wrap(routes),
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: readTime, IdleTimeout: 2 * time.Minute,
		MaxHeaderBytes: 64 << 10, ConnContext: connlimit.ConnContext}
	f.http.Handler = f.accepted.Handler(f.http.Handler)
	return f, nil
}

// serve answers until the listener is closed.
func (f *front) serve(l net.Listener) {
	l = f.accepted.Listener(l)
	if identity := f.super.identity; identity != nil {
		l = tls.NewListener(l, identity.Server())
	}
	if err := f.http.Serve(l); !errors.Is(err, http.ErrServerClosed) && !f.super.isStopping() {
		f.super.cfg.Log.Error("the page and the API are no longer served", "err", err)
	}
}

// may returns why a viewer may only watch, or "" if it may act.
func (f *front) may(v hub.Visitor) string {
	viewer := authz.NewViewer(f.guard, v.Request, v.Token)
	if viewer.MayControl() {
		return ""
	}
	return cmp.Or(viewer.ReadOnlyReason(),
		"you can only watch; to act, enter the token from the file "+f.super.TokenFile())
}

// others is the pattern of what no other one takes of the API.
const others = "/v1/"

// status tells how all nodes stand, as the hub knows it, and who takes part, as the leader has it.
func (f *front) status(w http.ResponseWriter, _ *http.Request) {
	s, st := f.super, f.super.hub.State()
	m := wire.Metadata{Cluster: s.cluster.UUID.String(), Machine: s.cfg.Machine, Store: s.cfg.Store}
	var newest *trace.NodeState
	for _, id := range s.roster.ids() {
		n := st.Node(id)
		if n == nil {
			n = &trace.NodeState{ID: id} // it has not said a word yet
		}
		m.Nodes = append(m.Nodes, nodeStatus(n, s.cfg.Store))
		m.Members = append(m.Members, wire.MemberStatus{ID: n.ID, Name: n.ID.String(),
			Address: s.roster.addr(n.ID)})
		m.Term = max(m.Term, n.Term)
		if n.Known && (newest == nil || n.ConfigIndex > newest.ConfigIndex) {
			newest = n
		}
	}
	if leader := leaderOf(st); leader != nil {
		m.Leader, newest = &leader.ID, leader
		if leader.HandsTo != 0 {
			m.Transfer = &leader.HandsTo
		}
	}
	var c raft.Configuration
	if newest != nil {
		c = newest.Configuration()
	}
	m.Known = s.roster.knownIDs()
	m.Configuration, m.Cuts = wire.ConfigurationOf(&c), s.activeCuts()
	respond.WriteJSON(w, http.StatusOK, m)
}

func nodeStatus(n *trace.NodeState, store string) wire.NodeStatus {
	ns := wire.NodeStatus{ID: n.ID, Name: n.ID.String(), Role: n.Role.String(), Term: n.Term,
		CommitIndex: n.Commit, LastApplied: n.Applied, LastIndex: n.Log.Last().Index,
		SnapshotIndex: n.Snapshot.Index, FirstIndex: n.Log.Base.Index + 1, FirstPos: n.Log.Base.Pos,
		Alive: n.Alive && !n.Silent, Paused: n.Paused, Doubtful: n.Doubtful, DiskFull: n.Disk.Full,
		Store: store}
	if n.Vote != 0 {
		ns.VotedFor = &n.Vote
	}
	if report := observation.Parse(n.Fact(observation.FactName)); report != nil {
		ns.LogDeleted = report.LogDeleted && n.Alive
	}
	if ns.Alive && !ns.Paused {
		ns.Observations = n.Fact(observation.FactName)
	}
	return ns
}

// close ends the front; requests under way get a moment.
func (f *front) close() {
	f.classes.close()
	f.asked.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if f.http.Shutdown(ctx) != nil {
		_ = f.http.Close()
	}
}
