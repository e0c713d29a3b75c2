package api

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	kvPath     = "/v1/kv/"
	ledgerPath = "/v1/ledger"
)

// serveKV handles PUT, GET, PATCH and DELETE on /v1/kv/KEY.
func (s *Service) serveKV(w http.ResponseWriter, r *http.Request) {
	cmd, is, err := kvCommand(r)
	var body []byte
	if err == nil && cmd.Op != machine.OpGet {
		var release func()
		body, release, err = s.readBody(r)
		defer release()
	}
	if err == nil && cmd.Op == machine.OpDelete {
		body, err = nil, writeparams.CheckDeleteBody(body)
	}
	cmd.Value = string(body)
	switch {
	case err != nil:
		s.Meter.WriteError(w, err)
	case cmd.Op == machine.OpRenew:
		s.serveRenew(w, r, &cmd)
	case cmd.TTL != 0 || is != machine.IfAny:
		s.serveConditional(w, r, &cmd, is)
	default:
		s.servePlain(w, r, cmd, body)
	}
}

// servePlain handles a GET, or a PUT or DELETE without a condition and a TTL.
func (s *Service) servePlain(w http.ResponseWriter, r *http.Request, cmd machine.Command,
	body []byte) {
	do := func(ctx context.Context, cmd machine.Command) (Place, machine.Result, error) {
		return s.do(ctx, cmd, r.Header)
	}
	if cmd.Op == machine.OpGet && r.URL.Query().Has(stale) {
		do = s.getStale
	}

	s.serveOrForward(w, r, body, func(ctx context.Context) error {
		place, res, err := do(ctx, cmd)
		if err != nil {
			return err
		}
		if !res.Found && cmd.Op != machine.OpPut {
			return noKey(place, cmd.Key)
		}

		respond.SetIndexHeaders(w, place.Index, place.Term)
		if res.TTL != 0 {
			w.Header().Set(respond.HeaderTTL, ttl.Format(res.TTL))
		}
		if cmd.Op == machine.OpGet {
			respond.WriteBody(w, []byte(res.Value))
		} else {
			respond.WriteJSON(w, http.StatusOK, wire.Written{Index: place.Index, Term: place.Term})
		}
		return nil
	})
}

// noKey returns the status 404 error for a key that does not exist.
func noKey(at Place, key string) error {
	return &respond.Problem{Status: http.StatusNotFound, Index: at.Index, Term: at.Term,
		Text: "there is no key " + respond.Quote(key)}
}

// Do executes a key-value command. Reads are linearizable: this server obtains a read index from
// the leader, and responds after it has applied that index.
func (s *Service) Do(ctx context.Context, cmd machine.Command) (Place, machine.Result, error) {
	return s.do(ctx, cmd, nil)
}

// do implements Do. If the command is a write and h contains wire.HeaderSince, do prefixes the
// write with a retry guard for that index (see retries.go).
func (s *Service) do(ctx context.Context, cmd machine.Command, h http.Header) (Place,
	machine.Result, error) {
	var res machine.Result
	if err := s.requireMachine("kv"); err != nil {
		return Place{}, res, err
	}
	if err := checkCommand(&cmd); err != nil {
		return Place{}, res, err
	}
	a := &loop.Request{Kind: raft.InputPropose, Op: cmd.Op.String(), Key: cmd.Key, Value: cmd.Value,
		Command: cmd.Encode()}
	ask := s.propose
	var err error
	if cmd.Op == machine.OpGet {
		a.Kind, ask = raft.InputRead, s.read
	} else if a.Command, err = withGuard(h, a.Command); err != nil {
		return Place{}, res, err
	}
	place, b, err := ask(ctx, a)
	if err != nil {
		return place, res, err
	}
	res, err = resultOf(a.Command, b)
	return place, res, err
}

// checkCommand validates the key, value size and TTL of a command.
func checkCommand(cmd *machine.Command) error {
	switch {
	case cmd.Key == "":
		return respond.BadRequest("the key is empty")
	case len(cmd.Key) > machine.MaxKey:
		return respond.TooLarge("the key", len(cmd.Key), machine.MaxKey)
	case len(cmd.Value) > machine.MaxValue:
		return respond.TooLarge("the value", len(cmd.Value), machine.MaxValue)
	case cmd.TTL < 0 || cmd.TTL > machine.MaxTTL:
		return respond.BadRequest("the TTL is negative or longer than ten years")
	case cmd.TTL != 0 && (cmd.Op == machine.OpGet || cmd.Op == machine.OpDelete):
		return respond.BadRequest("a " + cmd.Op.String() + " cannot have a TTL")
	case cmd.Op != machine.OpGet:
		return checkWritableKey(cmd.Key)
	}
	return nil
}

// conflict returns the error for a command that the state machine rejected. seq is the command's
// sequence number, or 0 if it has no session. A command with a session is rejected if the session
// has already applied a later command. The rejected command may then be a retry of one that
// succeeded, so its outcome is reported as unknown.
func conflict(seq uint64, why string) *respond.Problem {
	p := &respond.Problem{Status: http.StatusConflict, Text: why}
	if seq != 0 {
		p.Outcome = raft.OutcomeUnknown
		p.Text = fmt.Sprintf("request %d was not applied now, because its session has already "+
			"made a later one; whether it was applied before is unknown", seq)
	}
	return p
}

// kvCommand converts a request for /v1/kv/KEY into a command without its value, and the condition
// of that command.
func kvCommand(r *http.Request) (c machine.Command, is machine.Condition, err error) {
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		c.Op = machine.OpGet
	case http.MethodPut:
		c.Op = machine.OpPut
	case http.MethodPatch:
		c.Op = machine.OpRenew
	case http.MethodDelete:
		c.Op = machine.OpDelete
	default:
		return c, is, respond.NotAllowed(r, "keys", "GET, HEAD, PUT, PATCH, DELETE")
	}

	key, err := url.PathUnescape(strings.TrimPrefix(r.URL.EscapedPath(), kvPath))
	if err != nil {
		return c, is, respond.BadRequest("the key is malformed: " + err.Error())
	}
	c.Key = key
	if len(key) > machine.MaxKey {
		return c, is, respond.TooLarge("the key", len(key), machine.MaxKey)
	}

	if c.Op != machine.OpGet {
		p, err := writeparams.Parse(r)
		if err != nil {
			return c, is, err
		}
		is, c.Expect, c.TTL = p.If, p.Expect, p.TTL
	}

	c.Session, c.Seq, err = parseSession(r)
	return c, is, err
}

// parseSession parses the session ID and sequence number that deduplicate retries. seq is 0 if the
// request has neither header.
func parseSession(r *http.Request) (id uuid.UUID, seq uint64, err error) {
	inSession, inSeq := r.Header.Get(wire.HeaderSession), r.Header.Get(wire.HeaderSeq)
	if inSession == "" && inSeq == "" {
		return id, 0, nil
	}
	id, err = uuid.Parse(inSession)
	if err != nil || id == uuid.Nil {
		return id, 0, respond.BadRequest(wire.HeaderSession + " is not a UUID")
	}
	seq, err = strconv.ParseUint(inSeq, 10, 64)
	if err != nil || seq == 0 {
		return id, 0, respond.BadRequest(wire.HeaderSeq + " is not a number of at least 1")
	}
	return id, seq, nil
}
