package tlscheck

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/raftarium/raftarium/internal/testenv/wiretap"
)

// token consists of characters that HTTP/2 does not compress, so that it is visible on the wire.
const token = "~~{}~~{}~~{}~~{}"

func healthz(*url.URL) string { return "/healthz" }

func newTransport(t *testing.T) *Transport {
	transport := Wrap(&http.Transport{DialContext: (&net.Dialer{}).DialContext}, healthz)
	t.Cleanup(transport.CloseIdleConnections)
	return transport
}

// send sends the token, and returns the status of the response, or 0 if there is none.
func send(t *testing.T, transport http.RoundTripper, url string) int {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", token)
	resp, err := transport.RoundTrip(req)
	if err != nil {
		t.Log(err)
		return 0
	}
	defer resp.Body.Close()
	_, _ = io.Copy(io.Discard, resp.Body)
	return resp.StatusCode
}

// plainServer returns the address of a server that responds to the check with health, and to all
// other requests with status 200. It speaks HTTP/1 and HTTP/2.
func plainServer(t *testing.T, health http.HandlerFunc) string {
	mux := http.NewServeMux()
	mux.Handle("/healthz", health)
	mux.HandleFunc("/", func(http.ResponseWriter, *http.Request) {})
	s := httptest.NewUnstartedServer(mux)
	s.Config.Protocols = &http.Protocols{}
	s.Config.Protocols.SetHTTP1(true)
	s.Config.Protocols.SetUnencryptedHTTP2(true)
	s.Start()
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func tlsServer(t *testing.T) *httptest.Server {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.EnableHTTP2 = true
	s.StartTLS()
	t.Cleanup(s.Close)
	return s
}

func respond(status int, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if header != nil {
			w.Header().Set(header[0], header[1])
		}
		w.WriteHeader(status)
	}
}

// hangUp writes raw bytes instead of a response, and closes the connection.
func hangUp(raw string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			_, _ = io.WriteString(conn, raw)
			_ = conn.Close()
		}
	}
}

func TestOnlyAServerThatSpeaksPlainHTTPGetsTheToken(t *testing.T) {
	longPage := func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, strings.Repeat("x", 2*maxResponseBytes))
	}
	for name, c := range map[string]struct {
		health http.HandlerFunc
		want   int
	}{
		"healthy":               {respond(200), 200},
		"unhealthy":             {respond(503), 200},
		"a hidden path":         {respond(404), 200},
		"a proxy with a login":  {respond(401), 200},
		"a plain redirect":      {respond(302, "Location", "/login"), 200},
		"no keep-alive":         {respond(200, "Connection", "close"), 200},
		"HTTP/1.0":              {hangUp("HTTP/1.0 200 OK\r\n\r\nok"), 200},
		"a long page":           {longPage, 200},
		"a proxy with TLS":      {respond(400), 400},
		"an upgrade is needed":  {respond(426), 426},
		"a redirect to TLS":     {respond(308, "Location", "HTTPS://db.example/healthz"), 308},
		"a TLS alert":           {hangUp("\x15\x03\x01\x00\x02\x02\x46"), 0},
		"a silent TLS listener": {hangUp(""), 0},
	} {
		t.Run(name, func(t *testing.T) {
			tap := wiretap.New(t, plainServer(t, c.health))
			got := send(t, newTransport(t), "http://"+tap.Address+"/v1/kv/x")
			if got != c.want || bytes.Contains(tap.Sent(), []byte(token)) != (c.want == 200) {
				t.Errorf("got status %d, want %d, after sending\n%s", got, c.want, tap.Sent())
			}
		})
	}
}

func TestAConnectionIsCheckedOnce(t *testing.T) {
	tap, transport := wiretap.New(t, plainServer(t, respond(200))), newTransport(t)
	for range 3 {
		send(t, transport, "http://"+tap.Address+"/v1/kv/x")
	}
	if n := bytes.Count(tap.Sent(), []byte("GET /healthz ")); n != 1 {
		t.Errorf("%d checks were sent", n)
	}
}

// transports returns a checked transport for each version of HTTP. They trust the TLS server s.
func transports(t *testing.T, s *httptest.Server) map[string]RoundTripper {
	base := func() *http.Transport {
		config := s.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
		config.NextProtos = nil
		transport := &http.Transport{DialContext: (&net.Dialer{}).DialContext,
			TLSClientConfig: config, Protocols: &http.Protocols{}}
		t.Cleanup(transport.CloseIdleConnections)
		return transport
	}
	http1, http2 := base(), base()
	http1.Protocols.SetHTTP1(true)
	http2.Protocols.SetHTTP2(true)
	http2.Protocols.SetUnencryptedHTTP2(true)
	return map[string]RoundTripper{"HTTP1": Wrap(http1, healthz), "HTTP2": WrapHTTP2(http2)}
}

func TestAServerThatIsRestartedWithTLSDoesNotGetTheTokenInPlainText(t *testing.T) {
	encrypted := tlsServer(t)
	for name, transport := range transports(t, encrypted) {
		t.Run(name, func(t *testing.T) {
			tap := wiretap.New(t, plainServer(t, respond(200)))
			status := send(t, transport, "http://"+tap.Address)
			if status != 200 || !bytes.Contains(tap.Sent(), []byte(token)) {
				t.Fatalf("without TLS, got status %d after sending %q", status, tap.Sent())
			}

			tap.Switch(encrypted.Listener.Addr().String())
			for range 20 { // unchecked HTTP/2 would race with the end of the connection
				if send(t, transport, "http://"+tap.Address) == 200 {
					t.Error("a plain request succeeded")
				}
			}
			if status := send(t, transport, "https://"+tap.Address); status != 200 {
				t.Errorf("with TLS, got status %d", status)
			}
			if bytes.Contains(tap.Sent(), []byte(token)) {
				t.Error("the token was sent in plain text")
			}
		})
	}
}

func TestACheckWithoutAResponseTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dial := func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go io.Copy(io.Discard, server) // ends when the check closes its connection
			return client, nil
		}
		client := http.Client{Transport: Wrap(&http.Transport{DialContext: dial}, healthz)}
		if _, err := client.Get("http://db1/"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got the error %v", err)
		}
	})
}
