package endpoint

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv/wiretap"
)

// One proxy publishes two clusters in plain text, and redirects everything else to HTTPS.
func TestTheCheckForTLSUsesThePrefixOfEachAddress(t *testing.T) {
	const token = "the-token-of-the-cluster"
	mux := http.NewServeMux()
	mux.Handle("/", http.RedirectHandler("https://db.example/", http.StatusMovedPermanently))
	for _, prefix := range []string{"/plain/", "/old/v1/nested/"} {
		mux.HandleFunc(prefix, func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte(`{"cluster": "c"}`))
		})
	}
	proxy := httptest.NewServer(mux)
	defer proxy.Close()

	for prefix, isPlain := range map[string]bool{"": false, "/old": false, "/plain": true, "/old/v1/nested": true} {
		tap := wiretap.New(t, proxy.Listener.Addr().String())
		seeds := []string{tap.Address, tap.Address + "/old", tap.Address + "/plain", tap.Address + "/old/v1/nested"}
		pool := New(seeds, Options{Token: token})
		defer pool.HTTP.CloseIdleConnections()

		err := pool.Peek(t.Context(), tap.Address+prefix).Err
		rejected, _ := errors.AsType[*StatusError](err)
		if (isPlain && err != nil) || (!isPlain && (rejected == nil || !rejected.WantsTLS)) {
			t.Errorf("prefix %q: got the error %v", prefix, err)
		}
		if bytes.Contains(tap.Sent(), []byte(token)) != isPlain {
			t.Errorf("prefix %q: the client sent\n%s", prefix, tap.Sent())
		}
	}
}

func TestAPoolWithAClusterReportsThatAnAddressUsesTLS(t *testing.T) {
	proxy := httptest.NewServer(http.RedirectHandler("https://db.example/", http.StatusFound))
	defer proxy.Close()
	addr := proxy.Listener.Addr().String()
	pool := New([]string{addr}, Options{Token: "the-token-of-the-cluster", Cluster: uuid.New()})

	err := pool.Probe(t.Context(), addr).Err
	if rejected, ok := errors.AsType[*StatusError](err); !ok || !rejected.WantsTLS {
		t.Errorf("got the error %v", err)
	}
}
