package probe

import (
	"bytes"
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/wiretap"
)

func TestAnIdentifiedServerThatIsRestartedWithTLSDoesNotGetTheToken(t *testing.T) {
	const token = "the-token-of-the-operator"
	respond := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "{}") })
	plain, encrypted := httptest.NewServer(respond), httptest.NewUnstartedServer(respond)
	defer plain.Close()
	encrypted.Config.ErrorLog = log.New(io.Discard, "", 0)
	encrypted.StartTLS()
	defer encrypted.Close()

	c := NewClient("Vault", nil)
	defer c.Close()
	c.Identify = func(context.Context, *Client, string) error { return nil }
	c.UseToken("X-Token", NewToken(func() string { return token }))
	tap := wiretap.New(t, plain.Listener.Addr().String())
	if err := c.Get(t.Context(), "http://"+tap.Address, "/", new(struct{})); err != nil {
		t.Fatal(err)
	}

	c.Close()
	tap.Switch(encrypted.Listener.Addr().String())
	err := c.Get(t.Context(), "http://"+tap.Address, "/", new(struct{}))
	if err == nil || !strings.Contains(err.Error(), "speaks HTTPS") {
		t.Errorf("got the error %v", err)
	}
	if bytes.Contains(tap.Sent(), []byte(token)) {
		t.Errorf("the client sent\n%s", tap.Sent())
	}
}
