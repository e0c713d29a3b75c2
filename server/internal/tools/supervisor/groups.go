package supervisor

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/wire"
)

// The supervisor collects events only for the first Raft group. Requests for additional groups,
// including those of the web UI, are forwarded to a node.

// routeGroups passes requests for the first group to the handler next. It passes requests for
// additional groups to the handler forward, which checks the client's token. The web UI's websocket
// sends its token in the first frame, so it goes straight to a node, which checks that token.
func (f *front) routeGroups(forward, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch name, inner := api.SplitGroup(r); {
		case name == "":
			next.ServeHTTP(w, r)
		case name == wire.FirstGroup:
			next.ServeHTTP(w, inner)
		case inner.URL.Path == watchPath:
			f.pass(w, r)
		default:
			forward.ServeHTTP(w, r)
		}
	})
}

// groupsTimeout limits how long a connecting browser waits for the list of groups.
const groupsTimeout = 500 * time.Millisecond

// refreshGroups fetches the list of Raft groups from a node. It is called when a browser connects.
func (s *Supervisor) refreshGroups(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, groupsTimeout)
	defer cancel()

	id, _ := s.entry()
	if id == 0 {
		return
	}

	s.learning.Lock() // serialize the requests, so that they share one connection
	defer s.learning.Unlock()
	resp, err := s.sender()(ctx, id, http.MethodGet, "/v1/groups", nil)
	if err != nil {
		return // the browser can still show the first group
	}
	defer func() { _ = resp.Body.Close() }() // a close error does not affect the result

	var all wire.Groups
	b, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err != nil || json.Unmarshal(b, &all) != nil {
		return
	}

	var names []string
	for i := range all.Groups {
		names = append(names, all.Groups[i].Name)
	}
	s.groups.Store(&names)
}

// knownGroups returns the names of the Raft groups, or nil if there is only one.
func (s *Supervisor) knownGroups() []string {
	if names := s.groups.Load(); names != nil && len(*names) > 1 {
		return *names
	}
	return nil
}
