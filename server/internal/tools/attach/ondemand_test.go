package attach

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// TestWhatStandsAtAnAddressIsKnown checks the diagnosis for various addresses that a user may enter
// in the UI.
func TestWhatStandsAtAnAddressIsKnown(t *testing.T) {
	m := newMock(t, leader(1, 2, 8, 8))
	answering := func(path, body string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != path {
				http.NotFound(w, r)
				return
			}
			if strings.HasPrefix(body, `{"code"`) {
				w.WriteHeader(http.StatusBadRequest)
			} else if strings.Contains(body, "missing token") {
				w.WriteHeader(http.StatusUnauthorized)
			}
			_, _ = w.Write([]byte(body))
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	a := NewAsked(Config{}, &authz.Guard{Bind: "127.0.0.1:0"})
	s := httptest.NewServer(a)
	defer s.Close()
	defer a.Close()
	otherPage := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/?attach="+r.Host, http.StatusFound) // as attachpage.Files does
	}))
	defer otherPage.Close()
	for _, test := range []struct{ at, kind, why string }{
		{otherPage.URL, "raftarium", "is the page of another 'raftarium attach'"},
		{m.servers[0].URL, "etcd", ""},
		{answering("/v1/status", `{"cluster":"5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11"}`), "raftarium",
			"hub.Mount"},
		{answering("/v1/status", `{"outcome":"refused","error":"missing token"}`), "raftarium",
			"--token-file token --listen 127.0.0.1:"},
		{answering("/v1/catalog/datacenters", `["dc1"]`), "", "not as Consul does"},
		{answering("/", "hello"), "", "not as an etcd does, nor as Consul"},
		{answering("/v3/maintenance/status", `{"code":3, "message":"etcdserver: user name is empty"}`), "",
			"--password-file. The flags are those of 'raftarium attach'."},
	} {
		r, err := http.NewRequest(http.MethodPost, s.URL+"?address="+url.QueryEscape(test.at), nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Origin", s.URL)
		res, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		var got diagnosis
		err = json.NewDecoder(res.Body).Decode(&got)
		res.Body.Close()
		if err != nil || got.Kind != test.kind || !strings.Contains(got.Why+got.Command, test.why) ||
			test.why == "" && got.Why != "" {
			t.Errorf("%s is %+v, %v; want %s, %s", test.at, got, err, test.kind, test.why)
		}
	}
	http.DefaultClient.CloseIdleConnections()
	at := "ws" + strings.TrimPrefix(s.URL, "http") + "?address=" + url.QueryEscape(m.servers[0].URL)
	conn, _, err := websocket.Dial(t.Context(), at, &websocket.DialOptions{
		HTTPHeader: http.Header{"Origin": {s.URL}}})
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.CloseNow()
	if _, res, err := websocket.Dial(t.Context(), at, nil); err == nil ||
		res.StatusCode != http.StatusForbidden {
		t.Errorf("somebody else may ask for addresses: %v", err)
	}
}
