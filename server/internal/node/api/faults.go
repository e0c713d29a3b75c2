package api

// This file has the routes that need --allow-faults.

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// requireFaults wraps a fault injection handler. It responds with status 403 unless the server was
// started with --allow-faults.
func (s *Service) requireFaults(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.AllowFaults {
			s.Meter.WriteError(w, &respond.Problem{Status: http.StatusForbidden,
				Text: "faults are disabled on this server; start it with --allow-faults to " +
					"inject them"})
			return
		}
		next(w, r)
	})
}

// serveCut handles POST /v1/admin/cut, which replaces the permanent cuts of this server.
func (s *Service) serveCut(w http.ResponseWriter, r *http.Request) {
	var c wire.Cut
	if _, err := ReadJSON(r, "the cut", &c); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	if err := s.checkPeers(&c); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	if !s.Node.SetCut(r.Context().Done(), &c) {
		s.Meter.WriteError(w, respond.Stopping())
		return
	}
	s.cut.Store(&c)
	respond.WriteJSON(w, http.StatusOK, c)
}

// serveExpiringCut handles POST /v1/admin/expiring-cut. It responds with the server's status, which
// lists the cuts that are now active.
func (s *Service) serveExpiringCut(w http.ResponseWriter, r *http.Request) {
	var c wire.ExpiringCutRequest
	if _, err := ReadJSON(r, "the cut", &c); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	for _, d := range c.Cut {
		if err := s.checkLink(d); err != nil {
			s.Meter.WriteError(w, err)
			return
		}
	}
	if c.Lease != nil { // a link to a removed member must not prevent the renewal of the others
		c.Lease.Cuts = slices.DeleteFunc(c.Lease.Cuts, func(cut wire.LinkChange) bool {
			return s.checkLink(cut.Direction) != nil
		})
	}
	switch ran, err := s.Node.UpdateExpiringCuts(r.Context().Done(), &c); {
	case !ran:
		s.Meter.WriteError(w, respond.Stopping())
	case err != nil:
		s.Meter.WriteError(w, respond.BadRequest(err.Error()))
	default:
		s.serveStatus(w, r)
	}
}

// checkLink returns an error if one end of d is this server, and the other is not a known peer.
func (s *Service) checkLink(d wire.Direction) error {
	switch s.Node.Raft.ID {
	case d.From:
		return s.checkPeers(&wire.Cut{To: []raft.NodeID{d.To}})
	case d.To:
		return s.checkPeers(&wire.Cut{From: []raft.NodeID{d.From}})
	}
	return nil
}

// checkPeers returns an error for the first ID in c that is not a known peer of this server.
func (s *Service) checkPeers(c *wire.Cut) error {
	st := s.Node.Status()
	conf, _ := st.Config.Unpack() // cannot fail: the core has validated the configuration
	for _, id := range slices.Concat(c.From, c.To) {
		if id == s.Node.Raft.ID || (s.Book.Address(id) == "" && !conf.Member(id)) {
			return respond.BadRequest(fmt.Sprintf(
				"%d is not the ID of another server in this cluster", id))
		}
	}
	return nil
}

// serveCampaign handles POST /v1/admin/campaign, which makes the node start an election
// immediately.
func (s *Service) serveCampaign(w http.ResponseWriter, r *http.Request) {
	if err := checkNoBody(r, "a campaign"); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	if !s.Node.Campaign(r.Context().Done()) {
		s.Meter.WriteError(w, respond.Stopping())
		return
	}
	respond.WriteJSON(w, http.StatusAccepted, map[string]bool{"accepted": true})
}

// serveSnapshot handles POST /v1/admin/snapshot, which makes the node take a snapshot and discard
// the entries that it covers. It does not wait until the snapshot is durable.
func (s *Service) serveSnapshot(w http.ResponseWriter, r *http.Request) {
	if err := checkNoBody(r, "a snapshot"); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	switch ran, err := s.Node.Compact(r.Context().Done()); {
	case !ran:
		s.Meter.WriteError(w, respond.Stopping())
	case err != nil:
		s.Meter.WriteError(w, &respond.Problem{Status: http.StatusConflict, Text: err.Error()})
	default:
		respond.WriteJSON(w, http.StatusAccepted, map[string]bool{"accepted": true})
	}
}
