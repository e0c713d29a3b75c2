package tlsconfig

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const valid = 24 * time.Hour

// issueFiles creates a CA and a certificate for 127.0.0.1.
func issueFiles(t *testing.T) (dir string, files Files) {
	t.Helper()
	dir = t.TempDir()
	a, fresh, err := OpenAuthority(dir)
	if err == nil && !fresh {
		t.Error("the authority was there before")
	}
	if err == nil {
		_, err = a.Issue(dir, []string{"one", "db.example"}, valid)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir, Files{Cert: filepath.Join(dir, "one.crt"), Key: filepath.Join(dir, "one.key"),
		CA: filepath.Join(dir, "ca.crt")}
}

// handshake connects a client to a TLS server, and returns the names in the server's certificate.
func handshake(t *testing.T, server *Identity, client Config) (names []string, err error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &http.Server{ErrorLog: slog.NewLogLogger(slog.DiscardHandler, 0),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if len(r.TLS.PeerCertificates) == 0 {
				w.WriteHeader(http.StatusForbidden)
			}
		})}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(tls.NewListener(l, server.Server())) }()
	defer func() { _ = s.Close(); <-ended }()
	transport := &http.Transport{DisableKeepAlives: true}
	client.Apply(transport)
	resp, err := (&http.Client{Transport: transport}).Get(client.URL(l.Addr().String(), "/"))
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close() //nolint:errcheck // it has no body
	if resp.StatusCode != http.StatusOK {
		return nil, errors.New(resp.Status)
	}
	return resp.TLS.PeerCertificates[0].DNSNames, nil
}

// TestCertificatesAreReadAgain replaces a running server's certificate files, first with valid
// files and then with invalid ones.
func TestCertificatesAreReadAgain(t *testing.T) {
	dir, files := issueFiles(t)
	var said bytes.Buffer
	i, err := Load(files, false, slog.New(slog.NewTextHandler(&said, nil)))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(i.RequireHost("db.example"), i.RequireHost("127.0.0.1")); err != nil {
		t.Error(err)
	}
	if err := i.RequireHost("10.0.0.1"); err == nil || !strings.Contains(err.Error(),
		"not for 10.0.0.1") {
		t.Errorf("another host: %v", err)
	}
	has := func(want string) {
		t.Helper()
		i.lastCheck = time.Time{} // force a check for changed files
		if names, err := handshake(t, i, i.Client); err != nil || !slices.Contains(names, want) {
			t.Errorf("it shows %v, not %s: %v", names, want, err)
		}
	}
	has("db.example")
	if err := os.WriteFile(files.Key, []byte("nothing"), 0o600); err != nil {
		t.Fatal(err)
	}
	has("db.example")
	if !strings.Contains(said.String(), "cannot be used") {
		t.Errorf("it says %q", said.String())
	}
	a, _, err := OpenAuthority(dir)
	if err == nil {
		_, err = a.Issue(dir, []string{"one", "new.example"}, valid)
	}
	if err != nil {
		t.Fatal(err)
	}
	has("new.example")
}

// TestUntrustedCertificatesAreRejected covers clients and servers that have a certificate from another CA, or no
// certificate.
func TestUntrustedCertificatesAreRejected(t *testing.T) {
	_, files := issueFiles(t)
	_, others := issueFiles(t)
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	i, err := Load(files, false, log)
	if err != nil {
		t.Fatal(err)
	}
	strict, err := Load(files, true, log)
	if err != nil {
		t.Fatal(err)
	}
	stranger, err := Load(others, false, log)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := handshake(t, i, stranger.Client); err == nil {
		t.Error("it trusts another authority")
	}
	bare, err := Files{CA: files.CA}.Client()
	if err != nil {
		t.Fatal(err)
	}
	none := func() *tls.Config { return bare }
	if _, err := handshake(t, i, none); err == nil || !strings.HasPrefix(err.Error(), "403") {
		t.Errorf("without a certificate: %v", err)
	}
	if _, err := handshake(t, strict, none); err == nil || strings.HasPrefix(err.Error(), "403") {
		t.Errorf("without a certificate where one is required: %v", err)
	}
	mixed := Files{Cert: others.Cert, Key: others.Key, CA: files.CA}
	for part, f := range map[string]Files{
		"cert": mixed,
		"key":  {Cert: files.Cert, Key: others.Key, CA: files.CA},
		"ca":   {Cert: files.Cert, Key: files.Key, CA: files.Key},
	} {
		_, err := Load(f, false, log)
		var file *FileError
		if !errors.As(err, &file) || file.Part != part {
			t.Errorf("a wrong %s: %v", part, err)
		}
	}
}
