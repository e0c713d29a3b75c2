package answers

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

//go:embed content
var embedded embed.FS

// Topic is a directory of answers.
type Topic struct{ Name, Title string }

// Topics lists the topics in the order of the front page.
var Topics = []Topic{{"elections", "Elections"}, {"replication", "Replication"},
	{"reads", "Reads and clients"}, {"disks", "Disks and snapshots"},
	{"members", "Members and outages"}, {"systems", "Real systems"}}

// Answer is one file of the content. The package comment describes its fields.
type Answer struct {
	Name      string
	Topic     Topic
	Question  string
	Sentences []string
	// Sentences[ListFrom:ListTo] are the items of a numbered list.
	ListFrom, ListTo int

	Names    string
	Subjects string
	Search   string
	Sources  []Source
	Related  []Ref
	Explains []string
	Cannot   string
	Facts    []Fact
	Runs     []*Run // the page selects the first
}

// Source is a document that supports an answer.
type Source struct{ Label, URL string }

// Fact is a claim about a real system.
type Fact struct {
	Text    string
	Sources []Source
	See     string // the name of an answer, or ""
}

// Ref names an answer or another part of the web UI.
type Ref struct{ Kind, Name string }

// The kinds of Ref. The name of a chapter is the ID of one of its steps, and that of a position on
// the analysis board is its query.
const (
	KindAnswer  = "answer"
	KindLesson  = "lesson"
	KindExhibit = "exhibit"
	KindChapter = "chapter"
	KindBoard   = "board"
)

// Content is everything in the content directory.
type Content struct {
	Answers  []*Answer // ordered by topic and number
	Terms    []Term
	Synonyms [][]string // groups of words that are not terms, for the search
}

// Answer returns the answer with the given name, or nil.
func (c *Content) Answer(name string) *Answer {
	if i := slices.IndexFunc(c.Answers, func(a *Answer) bool { return a.Name == name }); i >= 0 {
		return c.Answers[i]
	}
	return nil
}

// Load reads the content, runs all scripts and checks their claims.
func Load() (*Content, error) {
	dir, _ := fs.Sub(embedded, "content") // the name is valid
	return load(dir)
}

func load(dir fs.FS) (*Content, error) {
	if err := checkNoStrayFile(dir); err != nil {
		return nil, err
	}
	c := &Content{}
	for _, file := range files(dir) {
		a, err := loadAnswer(dir, file)
		if err != nil {
			return nil, fmt.Errorf("internal/learn/answers/content/%w", err)
		}
		if a.Name == "terms" || a.Name == "assets" || c.Answer(a.Name) != nil {
			return nil, fmt.Errorf("%s: the address ask/%s/ is taken; rename the file", file,
				a.Name)
		}
		c.Answers = append(c.Answers, a)
	}
	var err error
	if c.Terms, err = loadTerms(dir); err != nil {
		return nil, err
	}
	if c.Synonyms, err = loadSynonyms(dir); err != nil {
		return nil, err
	}
	return c, c.checkLinks()
}

// files returns the paths of all answers.
func files(dir fs.FS) (all []string) {
	for _, topic := range Topics {
		names, _ := fs.Glob(dir, topic.Name+"/*.txt") // the pattern is valid
		all = append(all, names...)
	}
	return all
}

// checkNoStrayFile reports a file that would otherwise be ignored, such as an answer in a directory
// that is not a topic.
func checkNoStrayFile(dir fs.FS) error {
	known := append(files(dir), termsFile, synonymsFile)
	return fs.WalkDir(dir, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || slices.Contains(known, file) || strings.HasSuffix(file, "~") {
			return err
		}
		return fmt.Errorf("internal/learn/answers/content/%s is not TOPIC/NUMBER-NAME.txt; "+
			"move it, or add its directory to Topics in answers.go", file)
	})
}

func nameOf(file string) string {
	_, name, _ := strings.Cut(strings.TrimSuffix(path.Base(file), ".txt"), "-")
	return name
}

// checkLinks reports references to answers that do not exist, and kinds of statement that two
// answers explain. Package pages checks the references to lessons, exhibits and chapters.
func (c *Content) checkLinks() error {
	var errs []error
	explainedBy := map[string]string{}
	check := func(from, to string) {
		if to != "" && (to == from || c.Answer(to) == nil) {
			errs = append(errs,
				fmt.Errorf("%s refers to %q, which is not another answer", from, to))
		}
	}

	for _, a := range c.Answers {
		for _, ref := range a.Related {
			if ref.Kind == KindAnswer {
				check(a.Name, ref.Name)
			}
		}
		for _, f := range a.Facts {
			check(a.Name, f.See)
		}

		for _, kind := range a.Explains {
			if other, ok := explainedBy[kind]; ok {
				errs = append(errs, fmt.Errorf("the explains lines of both %s and %s have %s; "+
					"keep one", other, a.Name, kind))
			}
			explainedBy[kind] = a.Name
		}
	}

	for _, t := range c.Terms {
		check("the term "+t.Name, t.Answer)
	}
	return errors.Join(errs...)
}

// Texts returns the English texts that the answer's page shows.
func (a *Answer) Texts() []string {
	texts := slices.Concat([]string{a.Question, a.Names, a.Cannot}, a.Sentences)
	for _, f := range a.Facts {
		texts = append(texts, f.Text)
	}
	for _, r := range a.Runs {
		texts = append(texts, r.texts()...)
	}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}
