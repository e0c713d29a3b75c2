package pages

// This file prepares the data of answer.html.

import (
	"html/template"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/answers"
)

// mainPage is the address of the main page, relative to an answer.
const mainPage = "../../"

type answerData struct {
	*answers.Answer
	// Lead, List and Closing are the sentences after the first: before, in and after the list.
	Lead, List, Closing []string

	Runs     []runData
	Facts    []fact
	Sections []linkSection
}

type fact struct {
	answers.Fact
	Question string // of the answer that See names
}

type linkSection struct {
	Title string
	Links []link
}

type link struct {
	Label, Title string
	URL          template.URL
}

// answerData draws the pictures with translate, which is nil for English.
func (s *Site) answerData(a *answers.Answer, translate func(string) string) answerData {
	data := answerData{Answer: a, Lead: a.Sentences[1:], Sections: s.linkSections(a)}
	if a.ListTo > 0 {
		data.Lead, data.List = a.Sentences[1:a.ListFrom], a.Sentences[a.ListFrom:a.ListTo]
		data.Closing = a.Sentences[a.ListTo:]
	}
	for _, f := range a.Facts {
		data.Facts = append(data.Facts, fact{Fact: f})
		if other := s.content.Answer(f.See); other != nil {
			data.Facts[len(data.Facts)-1].Question = other.Question
		}
	}
	for i := range a.Runs {
		data.Runs = append(data.Runs, runDataOf(a, i, translate))
	}
	return data
}

// refsOf returns what an answer links to: the origins of its runs, and its related items.
func refsOf(a *answers.Answer) []answers.Ref {
	refs := a.Related
	for _, r := range a.Runs {
		if r.From != (answers.Ref{}) && !slices.Contains(refs, r.From) {
			refs = append([]answers.Ref{r.From}, refs...)
		}
	}
	return refs
}

func (s *Site) linkSections(a *answers.Answer) []linkSection {
	sections := []linkSection{{Title: "Related questions"}, {Title: "When it goes wrong"},
		{Title: "Step by step"}}
	for _, ref := range refsOf(a) {
		i := slices.Index([]string{answers.KindAnswer, answers.KindExhibit}, ref.Kind)
		if i < 0 {
			i = len(sections) - 1
		}
		l, _ := s.linkTo(ref) // New has checked it
		if !slices.ContainsFunc(sections[i].Links,
			func(o link) bool { return o.Title == l.Title }) {
			sections[i].Links = append(sections[i].Links, l)
		}
	}
	return slices.DeleteFunc(sections, func(s linkSection) bool { return len(s.Links) == 0 })
}

// linkTo returns the link from an answer's page to ref, and false if there is no such item.
func (s *Site) linkTo(ref answers.Ref) (link, bool) {
	if a := s.content.Answer(ref.Name); a != nil && ref.Kind == answers.KindAnswer {
		return link{Title: a.Question, URL: template.URL("../" + a.Name + "/")}, true
	}
	if ref.Kind == answers.KindBoard {
		return link{Title: "Analyse these logs", URL: template.URL(mainPage + "?" + ref.Name)},
			strings.HasPrefix(ref.Name, "logs=")
	}
	item := s.item(ref)
	if item == nil {
		return link{}, false
	}
	l := link{Title: item.Title, URL: template.URL(mainPage + item.Query)}
	switch ref.Kind {
	case answers.KindChapter:
		l.Label, l.URL = "Course", template.URL(mainPage+"?course="+ref.Name)
	case answers.KindLesson:
		l.Label = "Lesson"
	}
	return l, true
}

// item returns the item that ref names, or nil.
func (s *Site) item(ref answers.Ref) *Item {
	for i := range s.items {
		item := &s.items[i]
		if item.Ref == ref || (item.Kind == ref.Kind && slices.Contains(item.Aliases, ref.Name)) {
			return item
		}
	}
	return nil
}
