package api

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// keysPath is the route for range reads (GET) and batch writes (POST).
const keysPath = "/v1/kv"

// serveList handles GET /v1/kv, which returns a page of keys.
func (s *Service) serveList(w http.ResponseWriter, r *http.Request) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	var l machine.List
	if err == nil {
		l, err = parseList(query)
	}
	if err != nil {
		s.Meter.WriteError(w, respond.BadRequest(err.Error()))
		return
	}

	list := s.List
	if query.Has(stale) {
		list = s.ListStale
	}

	s.serveOrForward(w, r, nil, func(ctx context.Context) error {
		place, page, err := list(ctx, l)
		if err != nil {
			return err
		}

		body := wire.KeyPage{Keys: make([]wire.KeyValue, len(page.Entries))}
		for i, e := range page.Entries {
			k := &body.Keys[i]
			k.Key, k.KeyBase64 = wire.Text(e.Key)
			if !l.NoValues {
				k.Value, k.ValueBase64 = wire.Text(e.Value)
			}
		}
		if page.Next != "" {
			query.Set("from", page.Next)
			body.Next = s.path(keysPath) + "?" + query.Encode()
		}

		respond.SetIndexHeaders(w, place.Index, place.Term)
		respond.WriteJSON(w, http.StatusOK, body)
		return nil
	})
}

// parseList parses the query parameters of a range read.
func parseList(query url.Values) (l machine.List, err error) {
	for name, values := range query {
		value := values[0]
		switch name {
		case "prefix":
			l.Prefix = value
		case "from":
			l.From = value
		case "to":
			l.To = value
		case "limit":
			if l.Keys, err = strconv.Atoi(value); err != nil || l.Keys < 1 {
				return l, errors.New("the limit " + respond.Quote(value) + " is not a number of " +
					"at least 1")
			}
		case "keys-only", stale:
			if value != "" {
				return l, errors.New("the parameter " + name + " takes no value")
			}
			l.NoValues = l.NoValues || name != stale
		default:
			return l, errors.New("the parameter " + respond.Quote(name) + " is not known; there " +
				"are prefix, from, to, limit, keys-only and stale")
		}
	}
	return l, nil
}

// List returns a page of keys. The read is linearizable.
func (s *Service) List(ctx context.Context, l machine.List) (Place, machine.Page, error) {
	return s.list(l, func(query []byte) (Place, []byte, error) {
		a := &loop.Request{Command: query}
		if err := s.parseQuery(a, string(query)); err != nil {
			return Place{}, nil, err
		}
		return s.read(ctx, a)
	})
}

// ListStale returns a page of keys from this server's state machine without contacting the leader.
func (s *Service) ListStale(ctx context.Context, l machine.List) (Place, machine.Page, error) {
	return s.list(l, func(query []byte) (Place, []byte, error) {
		if err := s.requireMachine("kv"); err != nil {
			return Place{}, nil, err
		}
		return s.Stale(ctx, query)
	})
}

func (s *Service) list(l machine.List, read func(query []byte) (Place, []byte, error)) (Place,
	machine.Page, error) {
	place, b, err := read(hideGroups(l).Encode())
	if err != nil {
		return place, machine.Page{}, err
	}
	page, err := machine.DecodePage(b)
	if err == nil && page.Err != "" {
		err = errors.New(page.Err)
	}
	return place, page, err
}
