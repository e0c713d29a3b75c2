package pages

// This file generates the links from the main page to Ask.

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/learn/answers"
)

// Links is dist/ask-links.json. Except in Variables, the values are the names of answers.
type Links struct {
	Questions map[string]string   `json:"questions"` // in English, by the answer's name
	Lesson    map[string][]string `json:"lesson"`
	Exhibit   map[string][]string `json:"exhibit"`
	Chapter   map[string][]string `json:"chapter"` // by the chapter's index
	Kind      map[string]string   `json:"kind"`    // by the name of a kind of statement
	Variables map[string]Variable `json:"variables"`
}

// Variable is the definition of a variable of Figure 2.
type Variable struct {
	Means  string `json:"means"`
	Anchor string `json:"anchor"` // in ask/terms/
}

// Links returns the answers of each lesson, exhibit, chapter and kind of statement.
func (s *Site) Links() *Links {
	l := &Links{map[string]string{}, map[string][]string{}, map[string][]string{},
		map[string][]string{}, map[string]string{}, map[string]Variable{}}
	for _, a := range s.content.Answers {
		l.Questions[a.Name] = a.Question
		for _, kind := range a.Explains {
			l.Kind[kind] = a.Name
		}
	}

	chapters := 0
	for i := range s.items {
		item := &s.items[i]
		key, byKey := item.Name, l.Lesson
		switch item.Kind {
		case answers.KindExhibit:
			byKey = l.Exhibit
		case answers.KindChapter:
			key, byKey = strconv.Itoa(chapters), l.Chapter
			chapters++
		}
		for _, a := range s.answersOf(item) {
			byKey[key] = append(byKey[key], a.Name)
		}
	}

	for _, t := range s.content.Terms {
		if t.Kind == answers.KindVariable {
			l.Variables[t.Name] = Variable{t.Means, t.Anchor()}
		}
	}
	return l
}

// answersOf returns the answers that link to an item. Those whose run is a part of it come first,
// and those about real systems last.
func (s *Site) answersOf(item *Item) []*answers.Answer {
	var groups [3][]*answers.Answer
	for _, a := range s.content.Answers {
		switch {
		case !slices.ContainsFunc(refsOf(a), func(r answers.Ref) bool { return s.item(r) == item }):
		case a.Topic == answers.Topics[len(answers.Topics)-1]:
			groups[2] = append(groups[2], a)
		case len(a.Runs) > 0 && a.Runs[0].From == item.Ref:
			groups[0] = append(groups[0], a)
		default:
			groups[1] = append(groups[1], a)
		}
	}
	return slices.Concat(groups[:]...)
}

// Records returns, for each language, the translations of the texts in l as records of the main
// page's catalogue.
func (s *Site) Records(l *Links) map[string][]byte {
	texts := slices.Collect(maps.Values(l.Questions))
	for _, v := range l.Variables {
		texts = append(texts, v.Means)
	}
	slices.Sort(texts)
	records := map[string][]byte{}
	for code, rows := range s.catalog.all {
		for _, english := range texts {
			if text, ok := rows[english]; ok {
				records[code] = fmt.Appendf(records[code], "\ten: %s\n\t%s: %s\n", english, code,
					text)
			}
		}
	}
	return records
}
