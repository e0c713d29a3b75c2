package remote

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestAddingAGroupStatesAnUnknownOutcomeOnce(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var attempts atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, `{"id":1,"cluster":"fake","leader":1,"members":[{"id":1}]}`)
			return
		}
		if attempts.Add(1) == 2 {
			cancel()
		}
		w.WriteHeader(http.StatusGatewayTimeout)
		fmt.Fprint(w, `{"error":"the outcome is unknown: late","outcome":"unknown"}`)
	}))
	defer s.Close()
	c := New()
	c.Endpoints = s.Listener.Addr().String()
	text := fmt.Sprint(c.Groups(ctx, http.MethodPost, nil, nil))
	if strings.Count(text, "the outcome is unknown") != 1 || !strings.Contains(text, "late") {
		t.Errorf("got %q", text)
	}
}
