package credential

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
)

// tempFile writes text to a temporary file and returns its path.
func tempFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// powerShell encodes text as PowerShell's > operator does: in UTF-16 with a byte-order mark.
func powerShell(text string) string {
	var b []byte
	for _, u := range utf16.Encode([]rune("\ufeff" + text + "\r\n")) {
		b = append(b, byte(u), byte(u>>8))
	}
	return string(b)
}

func TestASecretIsTheSameWhicheverEditorSavedIt(t *testing.T) {
	const secret = "tokentokentokentoken"
	for _, text := range []string{secret, secret + "\n", "\ufeff" + secret + "\r\n",
		"\u00a0" + secret + " \n\n", powerShell(secret)} {
		if got, err := ReadSecret(tempFile(t, text)); got != secret || err != nil {
			t.Errorf("%q gives %q, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{
		"":                           "holds 0 characters; a secret needs at least 16",
		"\ufefftoken":                "holds 5 characters",
		"tokentokentoken\u00a0token": "U+00A0",
		"tokentokentokentok\xe4n":    "line 1 has the byte 0xE4, which is not UTF-8",
		secret + "\n" + secret:       "the file has 2 lines",
		strings.Repeat(secret, 300):  "is longer than the 4096 bytes allowed",
	} {
		path := tempFile(t, text)
		got, err := ReadSecret(path)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) {
			t.Errorf("%q gives %q, %v; want an error with %q and the path", text, got, err, want)
		}
	}
}

func TestAnEndlessFileIsRefusedAtItsLimit(t *testing.T) {
	if _, err := os.Stat("/dev/zero"); err != nil {
		t.Skip("there is no /dev/zero here")
	}
	if _, err := boundedfile.ReadText("/dev/zero", 1<<20); err == nil ||
		!strings.Contains(err.Error(), "longer than the 1048576 bytes") {
		t.Errorf("%v", err)
	}
}
