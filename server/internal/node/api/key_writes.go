package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
	"github.com/raftarium/raftarium/server/wire"
)

// encodedType is the Content-Type of a body in the key-value machine's binary encoding.
const encodedType = "application/octet-stream"

// serveWrites handles POST /v1/kv. The body is a batch of writes in JSON, or one request in the
// binary encoding.
func (s *Service) serveWrites(w http.ResponseWriter, r *http.Request) {
	body, release, err := s.readCommand(r)
	defer release()

	route, encoded := writeparams.Batch, r.Header.Get("Content-Type") == encodedType
	if encoded && len(body) > 0 && isRead(machine.Op(body[0])) {
		route = writeparams.EncodedRead
	}
	if err == nil {
		err = route.Check(r)
	}
	if err == nil && encoded {
		s.serveEncoded(w, r, body)
		return
	}
	var b machine.Batch
	if err == nil {
		b, err = parseBatch(body)
	}
	if err == nil {
		b.Session, b.Seq, err = parseSession(r)
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	s.serveWrite(w, r, &loop.Request{Command: b.Encode()}, b.Writes)
}

// serveEncoded runs an encoded machine.Command, Batch or List, and responds with the state
// machine's encoded result.
func (s *Service) serveEncoded(w http.ResponseWriter, r *http.Request, body []byte) {
	ctx, cancel := context.WithTimeout(r.Context(), s.Timeout)
	defer cancel()
	var place Place
	var out []byte
	var err error
	a := &loop.Request{Command: body}
	if len(body) > 0 && isRead(machine.Op(body[0])) {
		if err = s.parseQuery(a, string(body)); err == nil && r.URL.Query().Has(stale) {
			place, out, err = s.Stale(ctx, body)
		} else if err == nil {
			place, out, err = s.read(ctx, a)
		}
	} else if place, out, err = s.commit(ctx, r, a); err == nil {
		_, err = resultOf(body, out)
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	respond.SetIndexHeaders(w, place.Index, place.Term)
	respond.WriteBody(w, out)
}

func isRead(op machine.Op) bool { return op == machine.OpGet || op == machine.OpList }

// parseBatch parses a JSON batch of writes.
func parseBatch(body []byte) (b machine.Batch, err error) {
	if !utf8.Valid(body) {
		return b, respond.BadRequest("the JSON is not valid UTF-8; send other bytes as keyBase64 " +
			"and valueBase64")
	}

	var all wire.KeyWrites
	err = writeparams.DecodeJSON(body, &all)
	if _, unknown := errors.AsType[*writeparams.UnknownFieldError](err); unknown {
		err = fmt.Errorf(`%w; a batch has "writes" and "ttl", and a write has "key", "value" or `+
			`"delete", and "ifAbsent" or "ifValue"`, err)
	}
	if err != nil {
		return b, respond.BadRequest("the batch is malformed: " + err.Error())
	}

	if all.TTL != nil {
		if b.TTL, err = ttl.Parse(*all.TTL); err != nil {
			return b, respond.BadRequest(err.Error())
		}
	}

	b.Writes = make([]machine.Write, len(all.Writes))
	for i := range all.Writes {
		if b.Writes[i], err = parseWrite(&all.Writes[i]); err != nil {
			return b, respond.BadRequest(fmt.Sprintf("write %d: %v", i+1, err))
		}
	}
	return b, nil
}

// parseWrite validates and converts one write of a JSON batch.
func parseWrite(j *wire.KeyWrite) (w machine.Write, err error) {
	var hasKey, hasValue, hasExpect bool
	if w.Key, hasKey, err = textOrBase64("key", j.Key, j.KeyBase64); err != nil {
		return w, err
	}
	if w.Value, hasValue, err = textOrBase64("value", j.Value, j.ValueBase64); err != nil {
		return w, err
	}
	if w.Expect, hasExpect, err = textOrBase64("ifValue", j.IfValue, j.IfValueBase64); err != nil {
		return w, err
	}
	w.Delete = j.Delete
	switch {
	case !hasKey:
		return w, errors.New("it has no key")
	case hasValue == j.Delete:
		return w, errors.New("it needs either a value or delete")
	case hasExpect && j.IfAbsent:
		return w, errors.New("it can have one condition, not ifAbsent and ifValue")
	case j.IfAbsent:
		w.If = machine.IfAbsent
	case hasExpect:
		w.If = machine.IfEquals
	}
	return w, nil
}

// textOrBase64 returns the value of a JSON field that has a text and a base64 variant. has is false
// if neither is set.
func textOrBase64(name string, text *string, encoded wire.Base64) (b string, has bool, err error) {
	switch {
	case text != nil && encoded != nil:
		return "", false, fmt.Errorf("it has both %s and %sBase64", name, name)
	case text != nil:
		return *text, true, nil
	}
	return string(encoded), encoded != nil, nil
}
