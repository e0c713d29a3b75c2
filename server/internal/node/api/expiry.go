package api

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// checkExpiring validates a request that uses a TTL feature, and accepts any other request. It
// returns an error if the write is malformed, if it is an expiry command (only the leader may
// create those), or if the state machine does not support TTLs.
func (s *Service) checkExpiring(a *loop.Request) error {
	if s.levelOf(a) != machine.LevelExpiry {
		return nil
	}

	switch op := machine.OpOf(a.Command); {
	case op == machine.OpExpire:
		return respond.BadRequest("only the leader can expire keys; delete them instead")
	case op == 0 || op == machine.OpGuard || op == machine.OpTTL:
		return respond.BadRequest("the command is malformed: its guard or its TTL is not valid")
	case !s.hostsKV:
		return &respond.Problem{Status: http.StatusConflict, Text: "keys cannot expire here, " +
			"because the state machine is not a *machine.KV"}
	}
	return nil
}

// serveRenew handles PATCH /v1/kv/KEY, which restarts the TTL of a key.
func (s *Service) serveRenew(w http.ResponseWriter, r *http.Request, cmd *machine.Command) {
	if cmd.Value != "" {
		s.Meter.WriteError(w, respond.BadRequest("PATCH renews a key and takes no body: give the "+
			"TTL as ?ttl=10s, or use PUT to change the value"))
		return
	}
	place, err := s.renew(r, cmd)
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	respond.SetIndexHeaders(w, place.Index, place.Term)
	respond.WriteJSON(w, http.StatusOK, wire.Written{Index: place.Index, Term: place.Term})
}

// renew commits a TTL renewal. It returns an error if the renewal had no effect.
func (s *Service) renew(r *http.Request, cmd *machine.Command) (Place, error) {
	ctx, cancel := context.WithTimeout(r.Context(), s.Timeout)
	defer cancel()
	a := &loop.Request{Command: cmd.Encode()}
	place, out, err := s.commit(ctx, r, a)
	if err != nil {
		return place, err
	}
	switch res, err := resultOf(a.Command, out); {
	case err != nil || res.Done:
		return place, err
	case cmd.Expect != "" && res.Value != cmd.Expect && !mayEqualOmitted(cmd, &res):
		write := machine.Write{Key: cmd.Key, If: machine.IfEquals}
		return place, conditionFailed(place, &write, &res)
	case !res.Found:
		return place, noKey(place, cmd.Key)
	case mayEqualOmitted(cmd, &res):
		return place, &respond.Problem{Status: http.StatusConflict, Code: whyValueOmitted,
			Text: "the key " + respond.Quote(cmd.Key) + " was not renewed, because it had " +
				"another value or no TTL; this request was a retry, and the value that its " +
				"first attempt found was too long to be kept"}
	}
	return place, &respond.Problem{Status: http.StatusConflict, Text: "the key " +
		respond.Quote(cmd.Key) + " has no TTL to renew; give it one with ?ttl=10s"}
}

// mayEqualOmitted reports whether a failed renewal may have found the value that it expected, which
// cannot be checked because the result omits that value. A renewal with a TTL of its own would have
// succeeded in that case.
func mayEqualOmitted(cmd *machine.Command, res *machine.Result) bool {
	return res.ValueOmitted && cmd.TTL == 0 && len(cmd.Expect) > machine.MaxCachedValue
}
