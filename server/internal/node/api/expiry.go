package api

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/ttl"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// ttlName is the query parameter that sets a key's time to live (TTL).
const ttlName = "ttl"

// ttlParameter parses the TTL in a request's query. It accepts the parameter's name in any case,
// and returns an error for a malformed TTL. If such a parameter were ignored, the key would
// silently never expire.
func ttlParameter(r *http.Request) (t raft.Time, given bool, err error) {
	if r.URL.RawQuery == "" {
		return 0, false, nil
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil && strings.Contains(strings.ToLower(r.URL.RawQuery), ttlName) {
		return 0, true, respond.BadRequest("the query of the request is malformed: " + err.Error())
	}
	var texts []string
	for name, values := range query {
		if strings.EqualFold(strings.TrimSpace(name), ttlName) {
			texts = append(texts, values...)
		}
	}
	switch {
	case len(texts) == 0:
		return 0, false, nil
	case len(texts) > 1:
		return 0, true, respond.BadRequest("a write can have one TTL, not several")
	}
	if t, err = ttl.Parse(texts[0]); err != nil {
		return 0, true, respond.BadRequest(err.Error())
	}
	return t, true, nil
}

// checkExpiring validates an encoded write that uses a TTL feature. It returns an error if the
// write is malformed, if it is an expiry command (only the leader may create those), or if the
// state machine does not support TTLs.
func (s *Service) checkExpiring(write []byte) error {
	switch op := machine.OpOf(write); {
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
	body, release, err := s.readBody(r)
	defer release()
	if err == nil && len(body) > 0 {
		err = respond.BadRequest(
			"PATCH renews a key and takes no body: give the TTL as ?ttl=10s, " +
				"or use PUT to change the value")
	}
	if err == nil {
		cmd.Expect, err = renewalCondition(r)
	}
	var place Place
	if err == nil {
		place, err = s.renew(r, cmd)
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	respond.SetIndexHeaders(w, place.Index, place.Term)
	respond.WriteJSON(w, http.StatusOK, Written{Index: place.Index, Term: place.Term})
}

// renewalCondition returns the value that the key must have for a renewal to succeed, or "" if the
// renewal is unconditional.
func renewalCondition(r *http.Request) (string, error) {
	is, expect, err := parseCondition(r)
	if err == nil && is != machine.IfAny && expect == "" {
		err = respond.BadRequest("the only condition of a renewal is " + ifValue + "=VALUE, with " +
			"a value that is not empty")
	}
	return expect, err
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
	case cmd.Expect != "" && res.Value != cmd.Expect:
		write := machine.Write{Key: cmd.Key, If: machine.IfEquals}
		return place, conditionFailed(place, &write, &res)
	case !res.Found:
		return place, noKey(place, cmd.Key)
	}
	return place, &respond.Problem{Status: http.StatusConflict, Text: "the key " +
		respond.Quote(cmd.Key) + " has no TTL to renew; give it one with ?ttl=10s"}
}
