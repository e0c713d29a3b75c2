package credential

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	older = "the-older-token-0123456789"
	newer = "the-newer-token-9876543210"
)

var quiet = slog.New(slog.DiscardHandler)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, text string) *Source {
	t.Helper()
	path := filepath.Join(t.TempDir(), "token")
	write(t, path, text)
	s, err := Open("token", path, "", time.Hour, quiet)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// poll polls after a simulated delay, and checks what is valid and what was revoked.
func poll(t *testing.T, s *Source, after time.Duration, valid []string, revoked ...string) {
	t.Helper()
	got := s.Poll(time.Now().Add(after))
	if !slices.Equal(s.Values(), valid) || !slices.Equal(got, revoked) {
		t.Fatalf("valid %q and revoked %q, want %q and %q", s.Values(), got, valid, revoked)
	}
}

func TestThePreviousValueIsValidForTheGracePeriod(t *testing.T) {
	s := open(t, older+"\n")
	write(t, s.path, "\ufeff"+newer+"\r\n")
	poll(t, s, 0, []string{newer, older})
	poll(t, s, 59*time.Minute, []string{newer, older})
	if !s.Accepts(older) || !s.Accepts(newer) || s.Accepts("") {
		t.Error("it does not accept exactly the two values")
	}
	poll(t, s, 61*time.Minute, []string{newer}, older)
}

func TestARollbackKeepsTheRestoredValueValid(t *testing.T) {
	s := open(t, older)
	write(t, s.path, newer)
	poll(t, s, 0, []string{newer, older})
	write(t, s.path, older)
	poll(t, s, 2*time.Hour, []string{older}, newer)
}

func TestAnAlsoLineIsValidUntilItIsRemoved(t *testing.T) {
	s := open(t, newer+"\r\n\r\nAlso:  "+older+"\r\n")
	poll(t, s, 2*time.Hour, []string{newer, older})
	write(t, s.path, newer)
	poll(t, s, 0, []string{newer}, older)
}

func TestABadFileChangesNothing(t *testing.T) {
	s := open(t, older)
	for _, text := range []string{"", "\n", newer[:5], older[:20], "\x00\x00\x00\x00",
		"a title that is long enough\n" + newer, "also: " + newer, newer + "\nalso:"} {
		write(t, s.path, text)
		if s.Reload() == nil {
			t.Errorf("%q is no error", text)
		}
		poll(t, s, 2*time.Hour, []string{older})
	}
	if err := os.Remove(s.path); err != nil {
		t.Fatal(err)
	}
	poll(t, s, 2*time.Hour, []string{older})
	write(t, s.path, newer)
	poll(t, s, 0, []string{newer, older})
}

func TestTheFirstHalfOfASlowWriteGetsNoGracePeriod(t *testing.T) {
	s := open(t, older)
	write(t, s.path, newer[:20])
	poll(t, s, 0, []string{newer[:20], older})
	write(t, s.path, newer)
	poll(t, s, 0, []string{newer, older}, newer[:20])
}

// TestASwappedSymlinkIsFollowed updates a directory as Kubernetes updates a mounted secret.
func TestASwappedSymlinkIsFollowed(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	if err := errors.Join(os.Mkdir(at("..1"), 0o700), os.Mkdir(at("..2"), 0o700),
		os.Symlink("..1", at("..data")), os.Symlink("..2", at("..next")),
		os.Symlink("..data/token", at("token"))); err != nil {
		t.Fatal(err)
	}
	write(t, at("..1/token"), older)
	write(t, at("..2/token"), newer)
	s, err := Open("token", at("token"), "", time.Hour, quiet)
	if err := errors.Join(err, os.Rename(at("..next"), at("..data"))); err != nil {
		t.Fatal(err)
	}
	poll(t, s, 0, []string{newer, older})
}

func TestAFileThatIsNotRegularIsNotReadAgain(t *testing.T) {
	s, err := Open("token", os.DevNull, older, time.Hour, quiet)
	if err != nil || s.Reload() != nil || s.Current() != older {
		t.Errorf("got %v", err)
	}
}

func TestTheReadOnlyTokenMustDiffer(t *testing.T) {
	_, err := OpenSet(Config{Secret: newer, Token: older, ReadToken: older, Log: quiet})
	if err == nil || !strings.Contains(err.Error(), "would allow writes") {
		t.Errorf("got %v", err)
	}
}
