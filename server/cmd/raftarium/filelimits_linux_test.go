package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

func TestAHugeOrEndlessFileIsRefusedWithItsLimit(t *testing.T) {
	dir := t.TempDir()
	if _, _, err := tlsconfig.OpenAuthority(dir); err != nil {
		t.Fatal(err)
	}
	huge := filepath.Join(dir, "huge")
	if err := os.WriteFile(huge, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(huge, 17<<20); err != nil {
		t.Fatal(err)
	}

	endpoint := frozenEndpoint(t).Addr().String()
	for line, limit := range map[string]string{
		"status --endpoints ADDRESS --tls-ca FILE":                        "16 MiB",
		"status --endpoints ADDRESS --tls-cert FILE --tls-key DIR/ca.key": "16 MiB",
		"status --endpoints ADDRESS --tls-cert DIR/ca.crt --tls-key FILE": "16 MiB",
		"status --endpoints ADDRESS --token-file FILE":                    "4096 bytes",
		"status --endpoints ADDRESS --config FILE":                        "1048576 bytes",
		"attach https://ADDRESS --cacert FILE":                            "16 MiB",
		"attach ADDRESS --token-file FILE":                                "4096 bytes",
		"attach ADDRESS --user root --password-file FILE":                 "4096 bytes",
		"lab --mapping FILE /bin/true":                                    "1 MiB",
	} {
		for _, file := range []string{huge, "/dev/zero"} {
			args := strings.NewReplacer("FILE", file, "DIR", dir, "ADDRESS", endpoint).Replace(line)
			_, _, err := call(strings.Fields(args)...)
			text := fmt.Sprint(err)
			if !strings.Contains(text, file) || !strings.Contains(text, limit) {
				t.Fatalf("%s: got %q, want the file and the limit %s", args, text, limit)
			}
		}
	}
}

func TestACertificateMayComeFromAPipe(t *testing.T) {
	dir := t.TempDir()
	if _, _, err := tlsconfig.OpenAuthority(dir); err != nil {
		t.Fatal(err)
	}
	certificate, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if _, err := w.Write(certificate); err != nil {
		t.Fatal(err)
	}
	_ = w.Close()

	if _, err := tlsconfig.Authorities(fmt.Sprintf("/dev/fd/%d", r.Fd())); err != nil {
		t.Error(err)
	}
}
