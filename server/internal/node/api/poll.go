package api

// This file asks other servers for their status.

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/groupsync"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// Poller returns a groupsync.Poll that asks the servers concurrently. local returns this server's
// own status in a group, or nil. s must serve the first group.
func (s *Service) Poller(ctx context.Context,
	local func(group string) *wire.Metadata) groupsync.Poll {
	return func(group string, ids []raft.NodeID) []groupsync.Report {
		ctx, cancel := context.WithTimeout(ctx, s.Timeout)
		defer cancel()
		reports := make([]groupsync.Report, len(ids))
		var wg sync.WaitGroup
		for i, id := range ids {
			r := &reports[i]
			r.ID, r.Catalog = id, s.HoldsGroups()
			if id == s.Node.Raft.ID {
				r.Status = local(group)
				r.Lacks = r.Status == nil
			} else if s.Node.MemberStatus(id).Unreachable == "" {
				wg.Go(func() { r.Status, r.Lacks = s.statusOf(ctx, id, group) })
			}
		}
		wg.Wait()
		return reports
	}
}

// statusOf returns another server's status in a group, or nil. lacks is true if the server has
// responded that it does not run the group.
func (s *Service) statusOf(ctx context.Context, id raft.NodeID,
	group string) (status *wire.Metadata, lacks bool) {
	path := "/v1/status"
	if group != wire.FirstGroup {
		path = wire.GroupPath(group, path)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet,
		s.Node.Peers.TLS.URL(s.Book.Address(id), path), nil)
	if err != nil {
		return nil, false
	}

	resp, err := s.Node.Peers.Forward.Do(req)
	if err != nil {
		return nil, false
	}
	defer func() { _ = resp.Body.Close() }()
	switch resp.StatusCode {
	case http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable:
		return nil, true
	}

	var m wire.Metadata
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	if err != nil || json.Unmarshal(body, &m) != nil {
		return nil, false
	}

	isFromPeer := m.ID == id && m.Cluster == catalog.ID(s.Node.Peers.Self.Cluster, group).String()
	isComplete := len(m.Nodes) == 1 && m.Nodes[0].ConfigIndex != nil
	if !isFromPeer || !isComplete {
		return nil, false
	}
	return &m, false
}
