package pages

// This file generates index.json, which static/features/ask/search.js searches.

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/answers"
)

type searchIndex struct {
	Languages []string   `json:"languages"`
	Entries   []entry    `json:"entries"`
	Synonyms  [][]string `json:"synonyms"`
}

// entry is one possible result. Its lists have one text for each language.
type entry struct {
	Kind    string   `json:"kind"`
	Link    string   `json:"link"` // relative to ask/
	Title   []string `json:"title"`
	Summary []string `json:"summary"`
	Rest    []string `json:"rest,omitempty"` // the sentences of an answer after the first

	// These are searched but not shown, from the most to the least significant.
	Names    string `json:"names,omitempty"`
	Keywords string `json:"keywords,omitempty"`
	Details  string `json:"details,omitempty"`
}

func (s *Site) searchIndex() ([]byte, error) {
	translate := s.catalog.inAllLanguages
	index := searchIndex{Languages: s.catalog.languages, Synonyms: slices.Clone(s.content.Synonyms)}

	for _, a := range s.content.Answers {
		var details []string
		for _, f := range a.Facts {
			details = append(details, f.Text)
		}
		for _, source := range a.Sources {
			_, section, _ := strings.Cut(source.Label, ", ")
			details = append(details, section)
		}

		index.Entries = append(index.Entries, entry{Kind: answers.KindAnswer, Link: a.Name + "/",
			Title: translate(a.Question), Summary: translate(a.Sentences[0]),
			Rest:  translate(strings.Join(a.Sentences[1:], " ")),
			Names: s.subjectsOf(a), Keywords: a.Search,
			Details: strings.Join(details, " ")})
	}

	for _, t := range s.content.Terms {
		e := entry{Kind: answers.KindTerm, Link: "terms/#" + t.Anchor(), Title: translate(t.Name),
			Summary: translate(t.Means), Names: strings.Join(t.Synonyms, ", ")}
		switch t.Kind {
		case answers.KindSetting:
			e.Kind, e.Link = t.Kind, "../?explore&setting="+t.Setting
		case answers.KindVariable:
			// The name of a variable is not translated.
			e.Title = slices.Repeat([]string{t.Name}, len(e.Title))
		}

		index.Entries = append(index.Entries, e)
		if t.Kind != answers.KindSetting {
			index.Synonyms = append(index.Synonyms, append([]string{t.Name}, t.Synonyms...))
		}
	}

	for _, item := range s.items {
		index.Entries = append(index.Entries, entry{Kind: item.Kind, Link: "../" + item.Query,
			Title: translate(item.Title), Summary: translate(item.Summary),
			Names: s.namesOf(&item), Details: strings.Join(item.Texts, " ")})
	}

	return json.Marshal(index)
}

// subjectsOf returns an answer's names in all languages, its subjects, and the glossary's terms
// that link to it. A search for such a term then finds the answer before the definition.
func (s *Site) subjectsOf(a *answers.Answer) string {
	var names []string
	if a.Names != "" {
		names = s.catalog.inAllLanguages(a.Names)
	}
	if a.Subjects != "" {
		names = append(names, a.Subjects)
	}
	for _, t := range s.content.Terms {
		if t.Answer == a.Name && t.Kind != answers.KindSetting {
			names = slices.Concat(names, []string{t.Name}, t.Synonyms)
		}
	}
	return strings.Join(names, ", ")
}

// namesOf returns more search words for a lesson or a chapter: the names and subjects of the first
// answer that links to it. Exhibits get none.
func (s *Site) namesOf(item *Item) string {
	if linked := s.answersOf(item); len(linked) > 0 && item.Kind != answers.KindExhibit {
		return strings.Join(append(s.catalog.inAllLanguages(linked[0].Names), linked[0].Subjects),
			", ")
	}
	return ""
}
