package endpoint

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestTheDialTimeoutLimitsTheHandshake(t *testing.T) {
	frozen := httptest.NewUnstartedServer(nil)
	defer frozen.Close()
	addr := frozen.Listener.Addr().String()
	p := New([]string{addr}, Options{TLS: &tls.Config{}, DialTimeout: 50 * time.Millisecond})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	_, err := p.Open(ctx, addr, &Request{Method: http.MethodPost, Path: "/"})
	if ctx.Err() != nil || !errors.As(err, new(*UnsentError)) {
		t.Errorf("the request failed with %v, and its context with %v", err, ctx.Err())
	}
}

func TestAConfiguredServerNameIsKept(t *testing.T) {
	s := httptest.NewTLSServer(http.NotFoundHandler())
	defer s.Close()
	config := s.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	config.ServerName = "example.com" // one of the names in httptest's certificate
	resp, err := New(nil, Options{TLS: config}).HTTP.Get(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.TLS.ServerName != config.ServerName {
		t.Errorf("the server name is %q", resp.TLS.ServerName)
	}
}
