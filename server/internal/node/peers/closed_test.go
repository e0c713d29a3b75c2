package peers

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/coder/websocket"
)

// TestAClosedConnectionIsDescribed checks the error description when a connection is closed
// abruptly, as happens when the peer's process dies.
func TestAClosedConnectionIsDescribed(t *testing.T) {
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn, err := websocket.Accept(w, r, nil); err == nil {
			_ = conn.CloseNow()
		}
	}))
	defer peer.Close()
	conn, _, err := websocket.Dial(t.Context(), peer.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	_, _, err = conn.Read(t.Context())
	if got := DescribeError(err); got != "the other end closed the connection" {
		t.Errorf("%q for %v", got, err)
	}
}
