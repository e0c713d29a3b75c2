package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/protocol/watch"
)

const watchPath = "/v1/watch"

// KeyWatches returns a handler that passes requests to watch keys, in any Raft group, to the
// handler watches, and all other requests to next. The web UI's websocket uses the same URL path as
// key watches, so the two are distinguished by their query parameters.
func KeyWatches(watches, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if watchesKeys(r) {
			watches.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func watchesKeys(r *http.Request) bool {
	if _, inner := SplitGroup(r); inner.URL.Path != watchPath {
		return false
	}
	// Parse by hand, because URL.Query drops a malformed parameter that should cause an error.
	for parameter := range strings.SplitSeq(r.URL.RawQuery, "&") {
		switch name, _, _ := strings.Cut(parameter, "="); name {
		case "key", "prefix", "from":
			return true
		}
	}
	return false
}

// serveWatch handles GET /v1/watch, which streams key changes. Followers can serve it too.
func (s *Service) serveWatch(w http.ResponseWriter, r *http.Request) {
	watcher, from, err := s.openWatch(r)
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	defer watcher.Close()
	control := http.NewResponseController(w)
	// The server's read timeout would otherwise cancel the request.
	if err := control.SetReadDeadline(time.Time{}); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	respond.SetStreamType(w, "application/x-ndjson")
	if r.Method == http.MethodHead {
		return
	}
	stream := &watchStream{service: s, to: w, control: control, watcher: watcher, sent: from - 1}
	stream.run(r.Context())
}

// openWatch validates a watch request, and returns a new watcher and its start index.
func (s *Service) openWatch(r *http.Request) (*watch.Watcher, raft.Index, error) {
	if !authz.IsRead(r) {
		return nil, 0, respond.NotAllowed(r, "this path", "GET, HEAD")
	}
	filter, from, err := parseWatch(r.URL.RawQuery)
	if err != nil {
		return nil, 0, respond.BadRequest(err.Error())
	}
	feed := s.Node.Changes()
	if feed == nil {
		return nil, 0, s.noKeysToWatch()
	}

	if from == 0 {
		committed, err := s.awaitCommitted(r.Context())
		if err != nil {
			return nil, 0, err
		}
		from = max(committed+1, feed.First()) // a newer snapshot may have been installed since
	} else if err := s.checkResume(r.Context(), from); err != nil {
		return nil, 0, err
	}
	if first := feed.First(); from < first {
		return nil, 0, compacted(from, first)
	}

	watcher, err := feed.Watch(filter, from)
	if err != nil {
		return nil, 0, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Why: raft.WhyTooMany, Text: fmt.Sprintf("this server already has %d watchers; use "+
				"another server, or watch a prefix instead of many keys", loop.MaxWatchers)}
	}
	return watcher, from, nil
}

// awaitCommitted waits until this server has applied all entries that the leader has committed,
// and returns the index of the last one.
func (s *Service) awaitCommitted(ctx context.Context) (raft.Index, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	at, _, err := s.List(ctx, machine.List{Keys: 1, NoValues: true}) // a linearizable read
	return at.Index, err
}

// checkResume returns nil if this server has applied all entries before the index from. The first
// line of a watch reports from-1 as its position, so the watch must not start earlier.
//
// If from is further ahead, either this server lags behind the one that the client used before, or
// the index comes from another log, such as that of a cluster before it was restored. The watch
// would then skip all changes up to from. Only the leader's commit index distinguishes the two.
func (s *Service) checkResume(ctx context.Context, from raft.Index) error {
	if p := s.checkWatchable(); p != nil {
		return p
	}
	if from-1 <= s.Node.Changes().Last() {
		return nil
	}
	committed, err := s.awaitCommitted(ctx)
	if err != nil || from-1 <= committed {
		return err
	}
	return &respond.Problem{Status: http.StatusConflict, Code: errcode.FutureIndex,
		Index: committed,
		Text: fmt.Sprintf("a watch cannot start at index %d, because the log is committed only up "+
			"to index %d; the index may be from another cluster or group, or from before a "+
			"restore. Read the keys again, and watch from the index after that read", from,
			committed)}
}

// parseWatch parses the query parameters of a watch. from is 0 if it was not specified.
func parseWatch(rawQuery string) (filter watch.Filter, from raft.Index, err error) {
	query, err := url.ParseQuery(rawQuery)
	if err != nil {
		return filter, 0, err
	}

	for name, values := range query {
		switch {
		case len(values) > 1:
			return filter, 0, fmt.Errorf("the parameter %s is given more than once",
				respond.Quote(name))
		case name == "key" || name == "prefix":
			filter = watch.Filter{Key: values[0], Prefix: name == "prefix"}
		case name == "from":
			n, err := strconv.ParseUint(values[0], 10, 64)
			from = raft.Index(n)
			if err != nil || n == 0 {
				return filter, 0, fmt.Errorf("from=%s is not an index of at least 1; leave it out "+
					"to start with the next change", respond.Quote(values[0]))
			}
		default:
			return filter, 0, fmt.Errorf("the parameter %s is not known; there are key, prefix "+
				"and from", respond.Quote(name))
		}
	}

	switch {
	case query.Has("key") == query.Has("prefix"):
		err = errors.New("give either key=KEY or prefix=PREFIX; an empty prefix selects all keys")
	case filter.Key == "" && !filter.Prefix:
		err = errors.New("the key is empty; to watch all keys, use an empty prefix")
	case len(filter.Key) > machine.MaxKey:
		err = fmt.Errorf("the key or prefix has %d bytes; at most %d are allowed", len(filter.Key),
			machine.MaxKey)
	}
	return filter, from, err
}

// noKeysToWatch returns the error for a group that does not run the key-value machine.
func (s *Service) noKeysToWatch() error {
	name := s.Node.MachineType.Name
	text := "this cluster runs --machine " + name + ", which has no keys to watch"
	if name == "ledger" {
		text += "; follow it with 'raftarium read 0 --follow' or GET " +
			s.path("/v1/ledger/from/{index}")
	}
	return &respond.Problem{Status: http.StatusConflict, Text: text}
}

// checkWatchable returns an error if this server might not receive new changes, for example because
// it is partitioned from the leader.
func (s *Service) checkWatchable() *respond.Problem {
	if p := s.checkHealth(); p != nil {
		return p
	}
	if p := s.checkReady(); p != nil || !s.Node.Isolated() {
		return p
	}
	return &respond.Problem{Status: http.StatusServiceUnavailable, Why: raft.WhyNoLeader,
		Retry: true, Text: "this server no longer receives messages from a leader: it is cut " +
			"off, or was removed from the cluster"}
}

// compacted returns the error for a watch from an index that is no longer retained.
func compacted(from, first raft.Index) *respond.Problem {
	return &respond.Problem{Status: http.StatusGone, Index: first, Text: fmt.Sprintf("the changes "+
		"at index %d are no longer retained; this server has those from index %d on. Read the "+
		"keys again, and watch from the index after that read", from, first)}
}
