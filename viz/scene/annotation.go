package scene

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/raft"
)

// Annotation presents the logs as lists of terms, together with what an analysis has found out
// about them. The zero Annotation changes nothing.
type Annotation struct {
	// Labels is meant for View.Labels. It is nil if the annotation has none.
	Labels *labels.Labels

	terms bool // entries show their term instead of their command

	hasSafe   bool
	safe      raft.Index  // the number of safe entries
	safeTerms []raft.Term // their terms; empty if every entry up to safe is safe

	marks []LogPosition
	focus []raft.NodeID
	notes []laneNote
}

// laneNote is a text at the right end of a server's lane.
type laneNote struct {
	node            raft.NodeID
	heading, detail string
}

// ParseAnnotation parses one directive per line:
//
//	terms                   entries are square cells that show their term
//	safe 2                  the first two entries are safe for ever, and the others are not
//	safe 2 1 3              the same, but only where they have the terms 1 and 3
//	mark S2 3               outlines entry 3 of S2
//	focus S2                emphasizes the lane of S2
//	note S1 heading|detail  a text in the lane of S1; the detail is optional
//	name a                  the name of the next server, starting with S1
//	indexes 9 10 14         Labels.Indexes: the first entry is 10, and the second stands for 11–14
//	termNumbers 99 100 105  Labels.Terms: terms 1 and 2 are shown as 100 and 105
//
// A note's heading is relabelled. Its detail must already use the typed names and numbers.
// The directives safe, mark and note hide the stage's own captions, tallies and legend.
func ParseAnnotation(text string) (Annotation, error) {
	var a Annotation
	for line := range strings.SplitSeq(text, "\n") {
		if words := strings.Fields(line); len(words) > 0 && !a.add(words[0], words[1:]) {
			return Annotation{}, fmt.Errorf("cannot parse annotation %q: use terms, safe 2, "+
				"safe 2 1 3, mark S2 3, focus S2, note S1 heading|detail, name a, "+
				"indexes 9 10 or termNumbers 0 5", strings.TrimSpace(line))
		}
	}
	return a, nil
}

// add parses one directive and reports whether it is valid.
func (a *Annotation) add(name string, args []string) bool {
	if len(args) == 0 {
		a.terms = true
		return name == "terms"
	}
	if name == "name" || name == "indexes" || name == "termNumbers" {
		return a.addLabel(name, args)
	}

	valid := true
	number := func(prefix, word string) uint64 {
		digits, hasPrefix := strings.CutPrefix(word, prefix)
		n, err := strconv.ParseUint(digits, 10, 31)
		valid = valid && hasPrefix && err == nil
		return n
	}

	if name == "safe" {
		a.hasSafe, a.safe, a.safeTerms = true, raft.Index(number("", args[0])), nil
		for _, word := range args[1:] {
			a.safeTerms = append(a.safeTerms, raft.Term(number("", word)))
		}
		return valid && (len(a.safeTerms) == 0 || len(a.safeTerms) == int(a.safe))
	}

	switch node := raft.NodeID(number("S", args[0])); {
	case name == "mark" && len(args) == 2:
		a.marks = append(a.marks, LogPosition{node, raft.Index(number("", args[1]))})
	case name == "focus" && len(args) == 1:
		a.focus = append(a.focus, node)
	case name == "note" && len(args) > 1:
		heading, detail, _ := strings.Cut(strings.Join(args[1:], " "), "|")
		a.notes = append(a.notes,
			laneNote{node, strings.TrimSpace(heading), strings.TrimSpace(detail)})
	default:
		return false
	}
	return valid
}

// addLabel is like add, for the directives that set Labels.
func (a *Annotation) addLabel(name string, args []string) bool {
	a.Labels = cmp.Or(a.Labels, &labels.Labels{})
	if name == "name" {
		a.Labels.Names = append(a.Labels.Names, strings.Join(args, " "))
		return true
	}
	table := &a.Labels.Terms
	if name == "indexes" {
		table = &a.Labels.Indexes
	}
	for _, word := range args {
		n, err := strconv.Atoi(word)
		if err != nil {
			return false
		}
		*table = append(*table, n)
	}
	return true
}

// analyzes reports whether the annotation shows the results of an analysis.
func (a *Annotation) analyzes() bool { return a.hasSafe || len(a.marks)+len(a.notes) > 0 }

// isSafe reports whether the annotation says that an entry is safe for ever.
func (a *Annotation) isSafe(i raft.Index, term raft.Term) bool {
	return i > 0 && i <= a.safe && (len(a.safeTerms) == 0 || a.safeTerms[i-1] == term)
}

func (a *Annotation) hasFocus(id raft.NodeID) bool { return slices.Contains(a.focus, id) }

// makeRoomForAnnotation hides the parts of the picture that would compete with the annotation.
func (v *View) makeRoomForAnnotation() {
	a := &v.Annotation
	if a.terms || a.analyzes() {
		v.Hidden |= HideValues | HideYou | HideClients
	}
	if a.analyzes() {
		v.Hidden |= HideLabels | HideCaptions | HideVotes | HideCommit | HideViolations
	}
	if a.analyzes() || (a.terms && v.Layout == LayoutAuto) {
		v.Layout = LayoutRows
	}
}
