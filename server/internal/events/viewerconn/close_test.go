package viewerconn

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
)

// A close frame holds 123 bytes of UTF-8 (RFC 6455, section 5.5.1). All callers of Conn.Close rely
// on the websocket library to truncate a longer reason.
func TestALongReasonArrivesTruncatedBetweenCharacters(t *testing.T) {
	for reason, want := range map[string]string{
		strings.Repeat("服", 60):        strings.Repeat("服", 41),
		"x" + strings.Repeat("服", 60):  "x" + strings.Repeat("服", 40),
		"xx" + strings.Repeat("服", 60): "xx" + strings.Repeat("服", 40),
		"bad \xff byte":                "bad \ufffd byte",
	} {
		refuse := func(w http.ResponseWriter, r *http.Request) {
			conn, err := websocket.Accept(w, r, nil)
			if err != nil {
				t.Error(err)
				return
			}
			Refuse(conn, 1, time.Minute, errors.New(reason))
		}
		server := httptest.NewServer(http.HandlerFunc(refuse))
		defer server.Close()

		conn, _, err := websocket.Dial(t.Context(), server.URL, nil)
		if err != nil {
			t.Fatal(err)
		}
		for err == nil {
			_, _, err = conn.Read(t.Context())
		}

		got, _ := errors.AsType[websocket.CloseError](err)
		if got.Code != websocket.StatusPolicyViolation || got.Reason != want {
			t.Errorf("got %v, want the reason %q", err, want)
		}
	}
}
