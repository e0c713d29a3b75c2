package status

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// Answer is a title and the statements that explain it, the most important first. The zero Answer
// says nothing.
type Answer struct {
	Title Statement
	Facts []Statement

	blamedFor raft.NodeID // the leader that the Blamed facts are about, or 0
}

// Sentence is one sentence of an answer.
type Sentence struct {
	Text, Section string
	Of            *Statement
}

// Sentences returns the texts of the facts. A detail that is a sentence follows its statement.
func (a *Answer) Sentences() (all []Sentence) {
	for i := range a.Facts {
		s := &a.Facts[i]
		all = append(all, Sentence{s.Sentence(), s.Kind.section, s})
		if detail := s.Wording(nil).Detail; strings.HasSuffix(detail, ".") {
			all = append(all, Sentence{detail, s.Kind.section, s})
		}
	}
	return all
}

// Text returns the facts as one paragraph.
func (a *Answer) Text() string {
	var texts []string
	for _, s := range a.Sentences() {
		texts = append(texts, s.Text)
	}
	return strings.Join(texts, " ")
}

// Sections returns the sections of the paper that the answer rests on, separated by commas.
func (a *Answer) Sections() string {
	var sections []string
	for i := range a.Facts {
		if s := a.Facts[i].Kind.section; s != "" && !slices.Contains(sections, s) {
			sections = append(sections, s)
		}
	}
	return strings.Join(sections, ", ")
}

// Setting returns the control that the first fact about a setting names, or "".
func (a *Answer) Setting() string {
	for i := range a.Facts {
		if setting := a.Facts[i].Kind.setting; setting != "" {
			return setting
		}
	}
	return ""
}

// builder collects the statements of an answer.
type builder struct {
	a      *assessment.Assessment
	steady bool // fleeting facts are left out
	Answer
}

var cluster Subject

func of(s *assessment.Server) Subject { return Subject{Server: s} }

// title sets the title to the first kind that is true of a subject, unless there is a title. It
// reports whether it did.
func (b *builder) title(subject Subject, kinds ...*Kind) bool {
	if b.Title.Kind != nil {
		return false
	}
	b.Title = First(b.a, subject, kinds...)
	return b.Title.Kind != nil
}

// explained is like title, but also adds the statement's long wording as a fact.
func (b *builder) explained(subject Subject, kinds ...*Kind) bool {
	return b.title(subject, kinds...) && b.add(b.Title)
}

// first adds the first kind that is true of a subject. It reports whether there is one.
func (b *builder) first(subject Subject, kinds ...*Kind) bool {
	return b.add(First(b.a, subject, kinds...))
}

// all adds every kind that is true of a subject. It reports whether there are any.
func (b *builder) all(subject Subject, kinds ...*Kind) (found bool) {
	for _, k := range kinds {
		found = b.add(k.About(b.a, subject)) || found
	}
	return found
}

// each calls first for one server after the other, until limit statements are found.
func (b *builder) each(limit int, kinds ...*Kind) (found bool) {
	for i := 0; i < len(b.a.Servers) && limit > 0; i++ {
		if b.first(of(&b.a.Servers[i]), kinds...) {
			found, limit = true, limit-1
		}
	}
	return found
}

// has reports whether a fact of a kind has been added.
func (b *builder) has(kind *Kind) bool {
	return slices.ContainsFunc(b.Facts, func(s Statement) bool { return s.Kind == kind })
}

// repeatsStop reports whether a statement only says that the leader has stopped, which the answer
// already says.
func (b *builder) repeatsStop(s *Statement) bool {
	said := func(earlier Statement) bool {
		return earlier.Kind == LeaderStopped && s.Servers.IDs()[0] == earlier.Server
	}
	isAboutOneStop := (s.Kind == VotersDown || s.Kind == VotersPaused) && s.Servers.Len == 1
	return isAboutOneStop && (said(b.Title) || slices.ContainsFunc(b.Facts, said))
}

// add appends s to the facts and returns true. For the zero Statement, it only returns false. It
// skips s, but still returns true, if s duplicates a fact or if repeatsStop(s) is true. If b.steady
// is set, it skips fleeting statements in the same way.
func (b *builder) add(s Statement) bool {
	if s.Kind != nil && b.steady && s.Kind.fleeting {
		return true
	}
	if s.Kind != nil && !b.repeatsStop(&s) &&
		!slices.ContainsFunc(b.Facts, func(earlier Statement) bool {
			return earlier.Kind == s.Kind && earlier.Sentence() == s.Sentence()
		}) {
		b.Facts = append(b.Facts, s)
	}
	return s.Kind != nil
}
