package tlsconfig_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

func TestAHandshakeWithoutAResponseTimesOut(t *testing.T) {
	for set, want := range map[time.Duration]time.Duration{time.Second: time.Second, 0: 5 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			defer far.Close()
			transport := &http.Transport{TLSHandshakeTimeout: set,
				DialContext: func(context.Context, string, string) (net.Conn, error) { return near, nil }}
			tlsconfig.Config(func() *tls.Config { return &tls.Config{} }).Apply(transport)
			begun := time.Now()
			_, err := (&http.Client{Transport: transport, Timeout: time.Minute}).Get("https://127.0.0.1")
			if took := time.Since(begun); took != want || !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("with the timeout %v, the dial took %v, want %v: %v", set, took, want, err)
			}
		})
	}
}
