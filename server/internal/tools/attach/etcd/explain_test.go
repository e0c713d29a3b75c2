package etcd

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// TestErrorsNameTheCause queries servers that are not a healthy etcd, and checks that each error
// message names the cause.
func TestErrorsNameTheCause(t *testing.T) {
	plain := serve(t, map[string]string{"/v3/maintenance/status": statusAnswer})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write([]byte("<!doctype html><title>Sign in</title>"))
	}))
	defer web.Close()
	away := httptest.NewServer(http.RedirectHandler(plain.URL+"/v3/maintenance/status",
		http.StatusFound))
	defer away.Close()
	good, trust := secure(t, time.Now().Add(time.Hour), nil)
	old, trustOld := secure(t, time.Now().Add(-time.Hour), nil)
	strict, trustStrict := secure(t, time.Now().Add(time.Hour), func(c *tls.Config) {
		c.ClientAuth = tls.RequireAnyClientCert
	})
	for _, test := range []struct {
		name, at string
		opt      Options
		want     string
	}{
		{"nobody listens", silentPort(t), Options{}, "nothing listens there"},
		{"a web page", web.URL, Options{}, "answers with a web page (200 OK)"},
		{"a redirection", away.URL, Options{}, "sends this program elsewhere (302 Found)"},
		{"another program", serve(t, map[string]string{"/v3/maintenance/status": "{}"}).URL,
			Options{},
			"not as an etcd does"},
		{"an old etcd", serve(t, nil).URL, Options{}, "from version 3.4 on"},
		{"no login", serve(t, map[string]string{"/v3/maintenance/status": noUser}).URL, Options{},
			"--user and --password-file"},
		{"a wrong login", serve(t, map[string]string{"/v3/auth/authenticate": wrongLogin,
			"/v3/maintenance/status": noUser}).URL,
			Options{User: "ann"}, `refuses the user "ann": the name or the password is wrong`},
		{"HTTPS to HTTP", "https" + strings.TrimPrefix(plain.URL, "http"), Options{},
			"speaks HTTP, not HTTPS"},
		{"HTTP to HTTPS", "http" + strings.TrimPrefix(good.URL, "https"), Options{TLS: trust},
			"speaks HTTPS, not HTTP: write https://"},
		{"an unknown authority", good.URL, Options{}, "--tls-ca"},
		{"an expired certificate", old.URL, Options{TLS: trustOld}, "expired on " +
			time.Now().Add(-time.Hour).UTC().Format(time.DateOnly)},
		{"no client certificate", strict.URL, Options{TLS: trustStrict},
			"--tls-cert and --tls-key"},
		{"a good one", good.URL, Options{TLS: trust}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.opt.Trusted = []string{test.at}
			_, err := newClient(t, test.opt).Status(t.Context(), test.at)
			switch {
			case test.want == "" && err != nil:
				t.Errorf("got %v", err)
			case test.want == "":
			case err == nil || !strings.Contains(err.Error(), test.want):
				t.Errorf("got %v; want %s", err, test.want)
			case !strings.HasPrefix(err.Error(), test.at+" ") || strings.Contains(err.Error(),
				"\n"):
				t.Errorf("got %v; want one sentence that begins with the address", err)
			}
		})
	}
}

// silentPort returns the URL of a port that refuses connections. The port is the local end of an
// open connection, so no other test can start listening on it.
func silentPort(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = conn.Close()
		_ = l.Close()
	})
	return "http://" + conn.LocalAddr().String()
}

func TestAMemberThatHangsIsLeftInTime(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0") // accepts connections but never responds
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = newClient(t, Options{}).Raft(ctx, "http://"+l.Addr().String())
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "in time") {
		t.Errorf("got %v", err)
	}
}

// secure starts an HTTPS server that serves a status, with a certificate that expires at until. It
// also returns the client configuration that trusts the server.
func secure(t *testing.T, until time.Time, change func(*tls.Config)) (*httptest.Server,
	*tls.Config) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	made := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "etcd"},
		NotBefore: until.Add(-24 * time.Hour), NotAfter: until, IPAddresses: []net.IP{{127, 0, 0,
			1}},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	der, err := x509.CreateCertificate(rand.Reader, made, made, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte(statusAnswer))
	}))
	s.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der},
		PrivateKey: key}}}
	if change != nil {
		change(s.TLS)
	}
	s.Config.ErrorLog = quiet
	s.StartTLS()
	t.Cleanup(s.Close)
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AddCert(cert)
	return s, &tls.Config{RootCAs: pool}
}
