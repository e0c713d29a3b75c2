package api

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// These query parameters make a write conditional.
const (
	ifAbsent = "if-absent" // the key must not exist
	ifValue  = "if-value"  // the key must have this value
)

// hasCondition reports whether a write has a condition parameter, even a malformed one.
func hasCondition(r *http.Request) bool {
	if r.Method != http.MethodPut && r.Method != http.MethodDelete ||
		!strings.Contains(r.URL.RawQuery, "if-") {
		return false
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	for name := range query {
		if strings.HasPrefix(name, "if-") {
			return true
		}
	}
	return err != nil
}

// parseCondition parses the condition of a write. It rejects unknown conditions, because ignoring
// one would make the write unconditional.
func parseCondition(r *http.Request) (is machine.Condition, expect string, err error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return is, "", respond.BadRequest("the query of the request is malformed: " + err.Error())
	}
	found := 0
	for name, values := range query {
		switch {
		case name == ifAbsent && values[0] == "":
			is = machine.IfAbsent
		case name == ifValue:
			is, expect = machine.IfEquals, values[0]
		case strings.HasPrefix(name, "if-"):
			return is, "", respond.BadRequest("the condition " + respond.Quote(name) + " is not " +
				"known; there are " + ifAbsent + " and " + ifValue + "=VALUE")
		default:
			continue
		}
		found += len(values)
	}
	if found > 1 {
		return is, "", respond.BadRequest("a write can have one condition, not several")
	}
	return is, expect, nil
}

// serveConditional handles a PUT or DELETE that has a condition or a TTL. It forwards the write as
// an encoded command, because an older leader would ignore unknown query parameters.
func (s *Service) serveConditional(w http.ResponseWriter, r *http.Request, cmd *machine.Command) {
	body, release, err := s.readBody(r)
	defer release()
	is, expect, condErr := parseCondition(r)
	if err == nil {
		err = condErr
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	cmd.Value, cmd.Expect = string(body), expect
	write := machine.Write{Key: cmd.Key, If: is, Expect: expect}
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
	respond.WriteJSON(w, http.StatusOK, Written{Index: place.Index, Term: place.Term})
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
	if res.Found {
		p.Present.Value, p.Present.ValueBase64 = wire.Text(res.Value)
	}
	return p
}
