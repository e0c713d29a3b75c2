package api

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// CheckParameters wraps the handler of a write route, so that a request with a parameter that the
// route does not take is refused instead of being executed without it.
func CheckParameters(route writeparams.Route, writeError func(http.ResponseWriter, error),
	next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := route.Check(r); err != nil {
			writeError(w, err)
			return
		}
		next(w, r)
	}
}

// serveConditional handles a PUT or DELETE that has a condition or a TTL. It forwards the write as
// an encoded command.
func (s *Service) serveConditional(w http.ResponseWriter, r *http.Request, cmd *machine.Command,
	is machine.Condition) {
	write := machine.Write{Key: cmd.Key, If: is, Expect: cmd.Expect}
	a := &loop.Request{}
	switch {
	case cmd.Op == machine.OpDelete:
		write.Delete = true
		a.Command = machine.Batch{Writes: []machine.Write{write}, Session: cmd.Session,
			Seq: cmd.Seq}.Encode()
	case is == machine.IfAbsent:
		cmd.Op = machine.OpCreate
	case is == machine.IfEquals:
		cmd.Op = machine.OpCAS
	}
	if a.Command == nil {
		a.Command = cmd.Encode()
	}
	s.serveWrite(w, r, a, []machine.Write{write})
}

// serveWrite commits an encoded command and writes the response. The command's writes take effect
// atomically. If a condition fails, the response has status 412 and includes that key's current
// value.
func (s *Service) serveWrite(w http.ResponseWriter, r *http.Request, a *loop.Request,
	writes []machine.Write) {
	ctx, cancel := context.WithTimeout(r.Context(), s.Timeout)
	defer cancel()
	place, out, err := s.commit(ctx, r, a)
	var res machine.Result
	if err == nil {
		res, err = resultOf(a.Command, out)
	}
	if err == nil && !res.Done {
		err = conditionFailed(place, &writes[max(res.Failed, 1)-1], &res)
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	respond.SetIndexHeaders(w, place.Index, place.Term)
	respond.WriteJSON(w, http.StatusOK, wire.Written{Index: place.Index, Term: place.Term})
}

// commit validates an encoded command and proposes it, forwarding it to the leader if necessary. It
// returns the state machine's encoded result.
func (s *Service) commit(ctx context.Context, r *http.Request, a *loop.Request) (place Place,
	out []byte, err error) {
	if err := s.parseCommand(a, string(a.Command)); err != nil {
		return place, nil, err
	}
	if a.Command, err = withGuard(r.Header, a.Command); err != nil {
		return place, nil, err
	}
	pass := newProposeRequest(r.Header)
	body := setSession(pass.Header, a.Command)
	remote, err := s.doOrForward(ctx, pass, body, func(ctx context.Context) (err error) {
		place, out, err = s.propose(ctx, a)
		return err
	})
	if remote != nil {
		return s.proposeResult(remote)
	}
	return place, out, err
}

// whyValueOmitted is the reason in a status 412 response that lacks the key's value; see
// machine.Result.ValueOmitted.
const whyValueOmitted = "valueOmitted"

// conditionFailed returns the status 412 error for a write whose condition did not hold.
func conditionFailed(at Place, w *machine.Write, res *machine.Result) error {
	p := &respond.Problem{Status: http.StatusPreconditionFailed, Outcome: raft.OutcomeRefused,
		Index: at.Index, Term: at.Term, Present: &wire.KeyValue{}}
	p.Present.Key, p.Present.KeyBase64 = wire.Text(w.Key)
	p.Text = "nothing was written, because the key " + respond.Quote(w.Key)
	switch {
	case !res.Found:
		p.Text += " has no value"
	case w.If == machine.IfAbsent:
		p.Text += " already has a value"
	default:
		p.Text += " has another value"
	}
	switch {
	case res.ValueOmitted: // a Present without a value would mean that the key does not exist
		p.Present, p.Code = nil, whyValueOmitted
		p.Text += "; this request was a retry, and the value that its first attempt found was " +
			"too long to be kept"
	case res.Found:
		p.Present.Value, p.Present.ValueBase64 = wire.Text(res.Value)
	}
	return p
}
