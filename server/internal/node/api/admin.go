package api

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/text/textfile"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// serveTransfer handles POST /v1/admin/transfer. It responds once the target has become the leader.
func (s *Service) serveTransfer(w http.ResponseWriter, r *http.Request) {
	var t wire.TransferRequest
	body, err := ReadJSON(r, "the transfer", &t)
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	s.serveOrForward(w, r, body, func(ctx context.Context) error {
		place, err := s.Transfer(ctx, t.Node)
		if err == nil {
			respond.WriteJSON(w, http.StatusOK, wire.Accepted{Accepted: true, Term: place.Term,
				Leader: s.Node.Status().Leader})
		}
		return err
	})
}

// maxAdminBody is the maximum size of the body of an administrative request, in bytes.
const maxAdminBody = 64 << 10

// ReadJSON decodes the request body into v, rejecting unknown fields, and returns the raw body. The
// parameter what names the request in error messages.
func ReadJSON(r *http.Request, what string, v any) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r.Body, maxAdminBody+1))
	switch {
	case err != nil:
		return nil, respond.BadRequest("reading " + what + ": " + err.Error())
	case len(b) > maxAdminBody:
		return nil, respond.TooLarge(what, len(b), maxAdminBody)
	}
	if err := unmarshalStrictly(b, v); err != nil {
		return nil, respond.BadRequest(what + " is malformed: " + err.Error())
	}
	return b, nil
}

// Transfer transfers leadership, and waits until the given server is the leader. If the ID is 0,
// the leader chooses the most suitable follower.
func (s *Service) Transfer(ctx context.Context, to raft.NodeID) (Place, error) {
	// The core accepts a transfer to the leader at once, even if that leader has been replaced
	// without knowing it. Wait until a read barrier confirms the leadership, or until it ends.
	for to == s.Node.Raft.ID && s.Node.Status().Role == raft.Leader {
		r, err := s.request(ctx, &loop.Request{Kind: raft.InputRead, Op: "read", Barrier: true})
		if err != nil {
			return Place{}, err
		}
		if r.Outcome == raft.OutcomeOK {
			break
		}
		timeutil.Sleep(ctx, pollInterval)
	}
	return s.administer(ctx, &loop.Request{Kind: raft.InputTransfer, Peer: to},
		"leadership was not transferred to "+targetName(to))
}

func targetName(to raft.NodeID) string {
	if to == 0 {
		return "anybody"
	}
	return to.String()
}

// administer submits a leadership transfer or a membership change, and waits for the result. If the
// core rejects it, the error message starts with prefix.
func (s *Service) administer(ctx context.Context, a *loop.Request, prefix string) (Place, error) {
	r, err := s.request(ctx, a)
	if err != nil {
		return Place{}, err
	}

	err = problemOf(&r)
	var p *respond.Problem
	if errors.As(err, &p) && p.Outcome == raft.OutcomeRefused {
		p.Text = prefix + ": " + p.Text
		if r.Why == raft.WhyTooSlow {
			// The server may have announced its version only after the change had begun.
			if err := s.checkNewVoters(a.Change.Vote); err != nil {
				return Place{}, err
			}
			p.Text = "the new server did not get a vote: " + r.Why.String() +
				"; it stays a learner until a change removes it"
		}

		switch r.Why {
		case raft.WhyCannotBe:
			p.Status, p.Retry = http.StatusBadRequest, false
			p.Text = prefix + ": it names no server, a server twice, or an invalid ID"
		case raft.WhyNotVoter, raft.WhyNoVoters, raft.WhyTooMany, raft.WhyTooSlow,
			raft.WhyUnreachable, raft.WhyInstalling, raft.WhyWouldStall, raft.WhyDiskFull,
			raft.WhyOldMember:
			p.Status, p.Retry = http.StatusConflict, false
		}
	}
	return placeOf(&r), err
}

// unmarshalStrictly decodes a single JSON value into v, and rejects unknown fields.
func unmarshalStrictly(b []byte, v any) error {
	text, err := textfile.Decode(b) // the body may be a file with a byte-order mark or in UTF-16
	if err != nil {
		return err
	}
	return writeparams.DecodeJSON(text, v)
}

// checkNoBody returns an error if a request that takes no body has one. The parameter what names
// the request.
func checkNoBody(r *http.Request, what string) error {
	b, err := io.ReadAll(io.LimitReader(r.Body, maxAdminBody))
	if err != nil {
		return bodyReadError(err)
	}
	if !writeparams.IsEmptyBody(b) {
		return respond.BadRequest(what + " takes no body; it applies to the server that " +
			"receives the request")
	}
	return nil
}
