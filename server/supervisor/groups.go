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

// The hub shows the first Raft group. The others are shown by the nodes, to which their requests
// are passed on.

// ofGroups passes on what is asked of other groups. As of the first one, everybody may watch.
func (f *front) ofGroups(pass, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch name, inner := api.OfGroup(r); {
		case name == "":
			next.ServeHTTP(w, r)
		case name == wire.FirstGroup:
			next.ServeHTTP(w, inner)
		case inner.URL.Path == watchPath:
			f.pass(w, r)
		default:
			pass.ServeHTTP(w, r)
		}
	})
}

// groupsTime bounds how long a new viewer waits for the list of groups.
const groupsTime = 500 * time.Millisecond

// learnGroups asks a node which groups there are, for a viewer that comes.
func (s *Supervisor) learnGroups(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, groupsTime)
	defer cancel()
	id, _ := s.entry()
	if id == 0 {
		return
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.roster.addr(id)+
		"/v1/groups", nil)
	if err != nil {
		return
	}
	s.learning.Lock() // so that many new viewers need only one connection
	defer s.learning.Unlock()
	resp, err := s.asker.Do(req)
	if err != nil {
		return // the viewer sees the first group
	}
	defer func() { _ = resp.Body.Close() }() // it has been read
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

// knownGroups returns the names of the groups, if there are several.
func (s *Supervisor) knownGroups() []string {
	if names := s.groups.Load(); names != nil && len(*names) > 1 {
		return *names
	}
	return nil
}
