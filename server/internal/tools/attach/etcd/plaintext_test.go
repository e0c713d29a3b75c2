package etcd

import (
	"bytes"
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/wiretap"
)

func TestAMemberWithTLSDoesNotGetTheTokenInPlainText(t *testing.T) {
	const token = "~~{}~~{}~~{}~~{}" // HTTP/2 does not compress these characters
	member := httptest.NewUnstartedServer(nil)
	member.Config.ErrorLog = log.New(io.Discard, "", 0)
	member.StartTLS()
	defer member.Close()
	tap := wiretap.New(t, member.Listener.Addr().String())

	c := newClient(t, Options{User: "root", Password: "password"})
	c.auth.token = token // as after a login at another member
	_, err := c.Status(t.Context(), "http://"+tap.Address)
	if err == nil || !strings.Contains(err.Error(), "speaks HTTPS") {
		t.Errorf("got the error %v", err)
	}
	if bytes.Contains(tap.Sent(), []byte(token)) {
		t.Errorf("the client sent %q", tap.Sent())
	}
}
