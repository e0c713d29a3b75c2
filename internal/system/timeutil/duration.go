package timeutil

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"
)

// withDays matches a duration that starts with a number of days. It captures the sign, the number
// and the rest.
var withDays = regexp.MustCompile(`^([-+]?)([0-9.]+)d([0-9.].*)?$`)

// wellFormed matches the syntax of a duration, whatever its size.
var wellFormed = regexp.MustCompile(
	`^[-+]?([0-9]+(\.[0-9]*)?d)?([0-9]+(\.[0-9]*)?([nuµμm]?s|m|h))*$`)

// ErrTooLong is the error of ParseDuration for a duration that a time.Duration cannot hold.
var ErrTooLong = errors.New("the duration is longer than 292 years")

// ParseDuration is like time.ParseDuration, but ignores letter case and surrounding spaces, and
// also accepts a leading number of days, as in 7d or 1d12h. A day has 24 hours.
func ParseDuration(text string) (time.Duration, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	d, err := parseWithDays(text)
	if err != nil && strings.Trim(text, "+-") != "" && wellFormed.MatchString(text) {
		return 0, ErrTooLong
	}
	return d, err
}

func parseWithDays(text string) (time.Duration, error) {
	m := withDays.FindStringSubmatch(text)
	if m == nil {
		return time.ParseDuration(text)
	}
	daysAsHours, daysErr := time.ParseDuration(m[2] + "h")
	rest, restErr := time.ParseDuration("0s" + m[3])
	if daysErr != nil || restErr != nil || daysAsHours > (math.MaxInt64-rest)/24 {
		return 0, fmt.Errorf("invalid duration %q", text)
	}
	d := 24*daysAsHours + rest
	if m[1] == "-" {
		d = -d
	}
	return d, nil
}
