//go:build wasip1 && go1.21

// Package tester replaces the package tester1 of the MIT course. It prints annotations as text.
package tester

import (
	"fmt"
	"math/rand"
	"strings"
	"time"
)

// Tgid identifies a group of servers.
type Tgid int

// GRP0 is the only group in the Raft lab.
const GRP0 = 0

// IService is a server that the tester can stop.
type IService interface{ Kill() }

// Colors of annotations, which are ignored.
const (
	COLOR_INFO, COLOR_NEUTRAL, COLOR_SUCCESS = "info", "neutral", "success"
	COLOR_FAILURE, COLOR_FAULT, COLOR_USER   = "failure", "fault", "user"
)

// ServerName returns the name of a server in a group.
func ServerName(group Tgid, server int) string { return fmt.Sprintf("server-%d-%d", group, server) }

// Randstring returns n random letters.
func Randstring(n int) string {
	letters := make([]byte, n)
	for i := range letters {
		letters[i] = byte('a' + rand.Intn(26))
	}
	return string(letters)
}

func annotate(parts ...string) {
	var words []string
	for _, part := range parts {
		if part != "" {
			words = append(words, part)
		}
	}
	fmt.Println(strings.Join(words, ": "))
}

// GetAnnotateTimestamp returns the current time, for use as the start of an annotated interval.
func GetAnnotateTimestamp() int64 { return time.Now().UnixNano() }

// GetAnnotatorTimestamp is the name of GetAnnotateTimestamp in later years of the course.
func GetAnnotatorTimestamp() int64 { return GetAnnotateTimestamp() }

// The following functions print their texts, and ignore times and colors.

func Annotate(tag, title, details string)                       { annotate(tag, title, details) }
func AnnotatePoint(tag, title, details string)                  { annotate(tag, title, details) }
func AnnotatePointColor(tag, title, details, _ string)          { annotate(tag, title, details) }
func AnnotateContinuous(tag, title, details string)             { annotate(tag, title, details) }
func AnnotateContinuousColor(tag, title, details, _ string)     { annotate(tag, title, details) }
func AnnotateContinuousEnd(tag string)                          { annotate(tag, "end") }
func AnnotateInterval(tag string, _ int64, title, more string)  { annotate(tag, title, more) }
func AnnotateIntervalColor(tag string, _ int64, a, b, _ string) { annotate(tag, a, b) }
func AnnotateInfo(title, details string)                        { annotate(title, details) }
func AnnotateInfoInterval(_ int64, title, details string)       { annotate(title, details) }
func PostAnnotatorInfoInterval(_ int64, title, details string)  { annotate(title, details) }
func AnnotateCheckerBegin(details string)                       { annotate(details) }
func AnnotateCheckerEnd(title, details, _ string)               { annotate(title, details) }
func AnnotateCheckerSuccess(title, details string)              { annotate(title, details) }
func AnnotateCheckerFailure(title, details string)              { annotate(title, details) }
func AnnotateCheckerNeutral(title, details string)              { annotate(title, details) }
func AnnotateCheckerFailureBeforeExit(title, details string)    { annotate(title, details) }
