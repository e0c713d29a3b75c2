package api

import (
	"context"
	"io"
	"net/http"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// orMember wraps a handler that reports on this server. With the query parameter member=ID, the
// request is forwarded to that member instead. A client that can reach only one member, for example
// through a tunnel, can then still inspect the whole cluster.
func (s *Service) orMember(own http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("member") || r.Header.Get(wire.HeaderForwarded) != "" {
			own(w, r)
			return
		}
		text := r.URL.Query().Get("member")
		n, err := strconv.ParseUint(text, 10, 32)
		st := s.Node.Status()
		conf, _ := st.Config.Unpack() // cannot fail: the core has validated the configuration
		switch id := raft.NodeID(n); {
		case err == nil && id == s.Node.Raft.ID:
			own(w, r)
		case err != nil || !conf.Member(id):
			s.Meter.WriteError(w, respond.BadRequest("member="+respond.Quote(text)+
				" is not the ID of a member of this cluster, such as 2"))
		default:
			s.relay(w, r, id)
		}
	}
}

// relay forwards a read to a member, and copies its response. If the member cannot be reached, the
// status is 503.
func (s *Service) relay(w http.ResponseWriter, r *http.Request, id raft.NodeID) {
	ctx, cancel := context.WithTimeout(r.Context(), s.Timeout)
	defer cancel()
	var body []byte
	resp, err := s.sendToMember(ctx, r, id, nil)
	if err == nil {
		defer func() { _ = resp.Body.Close() }()
		body, err = io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	}
	if err != nil {
		s.Meter.WriteError(w, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Why: raft.WhyUnreachable, Text: peers.DescribeError(err)})
		return
	}
	(&leaderResponse{resp, body}).write(w)
}
