// Package credential holds a server's token, read-only token and cluster secret, and rotates them
// when their files change. After a change the previous value stays valid for a grace period, so
// that servers and clients can be updated in any order.
package credential

import (
	"crypto/subtle"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// DefaultGrace is how long a replaced value stays valid by default.
const DefaultGrace = 15 * time.Minute

// settleTime is how long a changed file must stay unchanged before its contents are used. This
// avoids reading a partially written file.
const settleTime = 50 * time.Millisecond

// Source is one credential. It is safe for concurrent use. A nil Source accepts nothing.
type Source struct {
	name  string // kind of credential, for log messages
	path  string // empty if the value never changes
	grace time.Duration
	log   *slog.Logger

	valid atomic.Pointer[[]string] // all accepted values (listed, then replaced); read without mu

	mu       sync.Mutex
	listed   []string // the values in the file, the current one first
	replaced []replaced
	revoked  []string // values that have become invalid since the last call of Poll
	lastErr  string   // last error logged, to avoid repeating it
}

// replaced is a previous value that remains valid until its grace period ends.
type replaced struct {
	value string
	until time.Time
}

// Open returns a Source that reads a credential from the file at path, and reloads the file when it
// changes. If path is empty, the Source always holds the parameter value. The same applies if path
// is a named pipe, which can be read only once, and the caller has already read it into value.
func Open(name, path, value string, grace time.Duration, log *slog.Logger) (*Source, error) {
	s := &Source{name: name, grace: grace, log: log}
	if regular(path) {
		s.path = path
	}
	switch {
	case s.path != "" || (path != "" && value == ""):
		var err error
		if s.listed, err = ReadFile(path); err != nil {
			return nil, fmt.Errorf("reading the %s: %w", name, err)
		}
	case value != "":
		s.listed = []string{value}
	}
	s.publish()
	return s, nil
}

func regular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// Values returns all valid values, the current one first. The caller must not modify them.
func (s *Source) Values() []string {
	if s == nil {
		return nil
	}
	return *s.valid.Load()
}

// Current returns the newest value, or "" if there is none.
func (s *Source) Current() string {
	if values := s.Values(); len(values) > 0 {
		return values[0]
	}
	return ""
}

// Accepts reports whether text is one of the valid values. It compares in constant time.
func (s *Source) Accepts(text string) bool {
	match := 0
	for _, value := range s.Values() {
		match |= subtle.ConstantTimeCompare([]byte(text), []byte(value))
	}
	return match == 1
}

// Reload rereads the file. If the file is missing or invalid, Reload logs that once, returns the
// error and keeps the current values.
func (s *Source) Reload() error {
	if s == nil || s.path == "" {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	values, err := s.read()
	if err == nil && !slices.Equal(values, s.listed) {
		time.Sleep(settleTime)
		if again, _ := s.read(); !slices.Equal(again, values) {
			return nil // the file is still being written; the next poll reads it
		}
		s.adopt(values)
	}
	if err == nil {
		s.lastErr = ""
	} else if s.lastErr != err.Error() {
		s.lastErr = err.Error()
		s.log.Error("a credential file cannot be used; the server keeps the previous value",
			"kind", s.name, "err", s.lastErr)
	}
	return err
}

func (s *Source) read() ([]string, error) {
	if info, err := os.Stat(s.path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", s.path) // opening a pipe would block
	}
	values, err := ReadFile(s.path)
	if err == nil && isProperPrefix(values[0], s.listed[0]) {
		return nil, fmt.Errorf("%s holds only the start of the present %s", s.path, s.name)
	}
	return values, err
}

// isProperPrefix reports whether part is a proper prefix of whole.
func isProperPrefix(part, whole string) bool {
	return len(part) < len(whole) && strings.HasPrefix(whole, part)
}

// adopt replaces s.listed with the values that were just read from the file. The previous primary
// value stays valid for the grace period. The exception is a previous value that is a prefix of the
// new one, because it came from a partially written file. An additional value, from an "also:"
// line, is revoked as soon as its line is removed.
func (s *Source) adopt(values []string) {
	s.replaced = slices.DeleteFunc(s.replaced, func(r replaced) bool {
		return slices.Contains(values, r.value)
	})
	args := []any{"kind", s.name, "file", s.path}
	for i, old := range s.listed {
		switch {
		case slices.Contains(values, old):
		case i == 0 && !isProperPrefix(old, values[0]):
			s.replaced = append(s.replaced, replaced{old, time.Now().Add(s.grace)})
			args = append(args, "previousValidFor", s.grace.String())
		default:
			s.revoked = append(s.revoked, old)
		}
	}
	s.listed = values
	s.publish()
	s.log.Info("read a new credential", args...)
}

// Poll reloads the file, and revokes replaced values whose grace period has expired. It returns the
// values that have become invalid since the last call.
func (s *Source) Poll(now time.Time) (revoked []string) {
	if s == nil {
		return nil
	}
	_ = s.Reload() // Reload logs errors
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.replaced) > 0 && !now.Before(s.replaced[0].until) {
		s.revoked, s.replaced = append(s.revoked, s.replaced[0].value), s.replaced[1:]
		s.publish()
		s.log.Info("the previous credential is no longer valid", "kind", s.name, "file", s.path)
	}
	revoked, s.revoked = s.revoked, nil
	return revoked
}

func (s *Source) publish() {
	valid := slices.Clone(s.listed)
	for _, r := range s.replaced {
		valid = append(valid, r.value)
	}
	s.valid.Store(&valid)
}
