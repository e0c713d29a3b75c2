package tlsconfig

import (
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
)

var quiet = slog.New(slog.DiscardHandler)

func filesOf(c, ca *tlstest.Cert) Files { return Files{Cert: c.Cert, Key: c.Key, CA: ca.Cert} }

func edit(t *testing.T, path string, change func(string) string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(change(string(text))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestPEMFilesAreReadHoweverTheyWereSaved(t *testing.T) {
	const bom = "\ufeff"
	crlf := func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") }
	wide := func(order binary.AppendByteOrder) func(string) string {
		return func(s string) string {
			var b []byte
			for _, unit := range utf16.Encode([]rune(bom + crlf(s))) {
				b = order.AppendUint16(b, unit)
			}
			return string(b)
		}
	}
	for name, change := range map[string]func(string) string{
		"BOM and CRLF": func(s string) string { return bom + crlf(s) },
		"CR":           func(s string) string { return strings.ReplaceAll(s, "\n", "\r") },
		"UTF-16LE":     wide(binary.LittleEndian),
		"UTF-16BE":     wide(binary.BigEndian),
		"indented": func(s string) string {
			return "  " + strings.ReplaceAll(s, "\n",
				" \n\t")
		},
		"concatenated": func(s string) string {
			return bom + "-----BEGIN OTHER-----\nAAAA\n-----END OTHER-----" + bom + s
		},
	} {
		ca := tlstest.Authority(t)
		files := filesOf(ca.Issue(t), ca)
		for _, path := range []string{files.Cert, files.Key, files.CA} {
			edit(t, path, change)
		}
		server, err := Load(files, true, quiet)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		client, err := files.Client()
		if err == nil {
			_, err = handshake(t, server, func() *tls.Config { return client })
		}
		if err != nil {
			t.Errorf("%s: as a client: %v", name, err)
		}
	}
}

func TestDefectsAreCalledByTheirName(t *testing.T) {
	past, future := tlstest.Valid(-2*time.Hour, -time.Hour), tlstest.Valid(time.Hour, valid)
	ca, oldCA := tlstest.Authority(t), tlstest.Authority(t, past)
	withKey := func(from, to string) Files {
		files := filesOf(ca.Issue(t), ca)
		edit(t, files.Key, func(s string) string { return strings.ReplaceAll(s, from, to) })
		return files
	}
	expired := ca.Issue(t, past)
	for _, test := range []struct {
		files Files
		want  string
	}{
		{filesOf(expired, ca), "the certificate expired on "},
		{Files{Cert: expired.Cert, Key: expired.Key}, "the certificate expired on "},
		{filesOf(ca.Issue(t, future), ca), "is not yet valid"},
		{filesOf(oldCA.Issue(t), oldCA), `authority "Test authority" expired on `},
		{filesOf(ca.Issue(t, tlstest.Nameless), ca), "has no names"},
		{withKey(" PRIVATE", " ENCRYPTED PRIVATE"), "is encrypted"},
		{withKey("BEGIN PRIVATE KEY-----\n", "BEGIN PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n"+
			"DEK-Info: AES-128-CBC,00\n\n"), "is encrypted"},
		{withKey("-----END PRIVATE KEY-----", ""), "incomplete"},
		{withKey("-----BEGIN", "# Z\xfcrich\n-----BEGIN"), "line 1 has the byte 0xFC"},
		{withKey("PRIVATE", "PUBLIC"), "holds no private key"},
	} {
		i, err := Load(test.files, false, quiet)
		if err == nil {
			err = i.RequireHost("127.0.0.1")
		}
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want %q", err, test.want)
		}
	}
}

func TestAServerOnlyCertificateMustStillBeSignedByTheAuthority(t *testing.T) {
	ca := tlstest.Authority(t)
	server, err := Load(filesOf(ca.Issue(t, tlstest.ServerOnly), ca), true, quiet)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := handshake(t, server, server.Client); err != nil {
		t.Errorf("a member is refused: %v", err)
	}
	// The client's certificate is from a different CA with the same subject name as the trusted CA.
	// The names must match, or the client would not present its certificate at all.
	stranger, err := filesOf(tlstest.Authority(t).Issue(t), ca).Client()
	if err != nil {
		t.Fatal(err)
	}
	_, err = handshake(t, server, func() *tls.Config { return stranger })
	if Alert(err) != "bad certificate" {
		t.Errorf("a certificate of another authority: %v", err)
	}
}

func TestWithoutAnAuthorityAnUnknownServerIsRefused(t *testing.T) {
	ca := tlstest.Authority(t)
	var all [2]*Identity
	for i := range all {
		c := ca.Issue(t)
		var err error
		if all[i], err = Load(Files{Cert: c.Cert, Key: c.Key}, false, quiet); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := handshake(t, all[0], all[1].Client); err == nil ||
		!strings.Contains(err.Error(), "unknown authority") {
		t.Errorf("got %v", err)
	}
}

func TestExpiryIsLoggedDailyAndThenHourly(t *testing.T) {
	const days = 24 * time.Hour
	ca := tlstest.Authority(t, tlstest.Valid(-time.Hour, 100*days))
	var log bytes.Buffer
	i, err := Load(filesOf(ca.Issue(t, tlstest.Valid(-time.Hour, 20*days)), ca), false,
		slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		left time.Duration
		want string
	}{
		{15 * days, ""},
		{13 * days, "in 13 days"},
		{13*days - 23*time.Hour, ""},
		{12*days - time.Minute, "in 11 days"},
		{90 * time.Minute, "in less than 2 h"},
		{80 * time.Minute, ""},
		{20 * time.Minute, `level=WARN msg="the certificate expires on`},
		{-time.Second, `level=ERROR msg="the certificate expired on`},
		{-time.Minute, ""},
		{-70 * days, "the certificate of the authority expires on"},
	} {
		log.Reset()
		i.Poll(i.Expires().Add(-step.left))
		if got := log.String(); !strings.Contains(got, step.want) || step.want == "" && got != "" {
			t.Errorf("%v before the expiry the log has %q, want %q", step.left, got, step.want)
		}
	}
}
