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

// settleTime is how long a changed file must keep its contents before they are used. It keeps a
// file that is being written in place from being read halfway.
const settleTime = 50 * time.Millisecond

// Source is one credential. It is safe for concurrent use. A nil Source accepts nothing.
type Source struct {
	name  string // for the log
	path  string // empty if the value never changes
	grace time.Duration
	log   *slog.Logger

	valid atomic.Pointer[[]string] // listed, followed by replaced; read without the lock

	mu       sync.Mutex
	listed   []string // the values in the file, the current one first
	replaced []replaced
	revoked  []string // values that have become invalid since the last call of Poll
	problem  string   // the last error, so that it is logged once
}

// replaced is a former current value in its grace period.
type replaced struct {
	value string
	until time.Time
}

// Open returns a Source that follows the file at path. It returns a Source with the fixed value if
// path is empty, or if the file is a pipe that the caller has already consumed to get the value.
func Open(name, path, value string, grace time.Duration, log *slog.Logger) (*Source, error) {
	s := &Source{name: name, grace: grace, log: log}
	if regular(path) {
		s.path = path
	}
	switch {
	case s.path != "" || path != "" && value == "":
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

// Accepts reports whether text is a valid value. It takes the same time for all texts of one
// length.
func (s *Source) Accepts(text string) bool {
	match := 0
	for _, value := range s.Values() {
		match |= subtle.ConstantTimeCompare([]byte(text), []byte(value))
	}
	return match == 1
}

// Reload reads the file again. If the file is missing or invalid, Reload logs that once, returns
// the error and keeps the present values.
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
		s.problem = ""
	} else if s.problem != err.Error() {
		s.problem = err.Error()
		s.log.Error("a credential file cannot be used; the server keeps the previous value",
			"kind", s.name, "err", s.problem)
	}
	return err
}

func (s *Source) read() ([]string, error) {
	if info, err := os.Stat(s.path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", s.path) // opening a pipe would block
	}
	values, err := ReadFile(s.path)
	if err == nil && truncates(values[0], s.listed[0]) {
		return nil, fmt.Errorf("%s holds only the start of the present %s", s.path, s.name)
	}
	return values, err
}

// truncates reports whether part is a proper prefix of whole.
func truncates(part, whole string) bool {
	return len(part) < len(whole) && strings.HasPrefix(whole, part)
}

// adopt makes values the listed ones. The previous current value gets a grace period, unless it was
// only the first part of a slowly written file. A value whose "also:" line was removed gets none.
func (s *Source) adopt(values []string) {
	s.replaced = slices.DeleteFunc(s.replaced, func(r replaced) bool {
		return slices.Contains(values, r.value)
	})
	about := []any{"kind", s.name, "file", s.path}
	for i, old := range s.listed {
		switch {
		case slices.Contains(values, old):
		case i == 0 && !truncates(old, values[0]):
			s.replaced = append(s.replaced, replaced{old, time.Now().Add(s.grace)})
			about = append(about, "previousValidFor", s.grace.String())
		default:
			s.revoked = append(s.revoked, old)
		}
	}
	s.listed = values
	s.publish()
	s.log.Info("read a new credential", about...)
}

// Poll reloads the file and ends the grace periods that are over at now. It returns the values that
// have become invalid since the last call.
func (s *Source) Poll(now time.Time) (revoked []string) {
	if s == nil {
		return nil
	}
	_ = s.Reload() // it has logged the error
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
