package answers

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"
)

const termsFile, synonymsFile = "terms.txt", "synonyms.txt"

// Term is a definition in content/terms.txt. The search, Inspect and /ask/terms/ all use these
// definitions. A term has these lines:
//
//	term NAME        starts a term of the field, such as "quorum"
//	variable NAME    starts a variable or an RPC field of Figure 2, which is never translated
//	setting ID NAME  starts a setting of Explore; ID is its name in the Settings tab
//	means TEXT       the definition
//	synonyms A, B    other names for it, in any language; the search treats them alike
//	answer NAME      the answer that shows it
type Term struct {
	Kind     string // the first word of its first line
	Name     string
	Setting  string // the ID of a setting
	Means    string
	Synonyms []string
	Answer   string
}

// The kinds of Term.
const (
	KindTerm     = "term"
	KindVariable = "variable"
	KindSetting  = "setting"
)

var notInAnchor = regexp.MustCompile(`[^a-z0-9]+`)

// Anchor returns the fragment of the term's address in ask/terms/.
func (t *Term) Anchor() string {
	return strings.Trim(notInAnchor.ReplaceAllString(strings.ToLower(t.Name), "-"), "-")
}

// Texts returns the English texts of the term that need a translation.
func (t *Term) Texts() []string {
	if t.Kind == KindVariable {
		return []string{t.Means}
	}
	return []string{t.Name, t.Means}
}

func loadTerms(dir fs.FS) ([]Term, error) {
	text, err := readText(dir, termsFile)
	if err != nil {
		return nil, err
	}

	var terms []Term
	for i, line := range strings.Split(text, "\n") {
		word, rest := splitLine(line)
		switch last := len(terms) - 1; {
		case word == "":
		case word == KindTerm || word == KindVariable:
			terms = append(terms, Term{Kind: word, Name: rest})
		case word == KindSetting:
			id, name := splitLine(rest)
			terms = append(terms, Term{Kind: word, Name: name, Setting: id})
		case word == "means" && last >= 0:
			terms[last].Means = rest
		case word == "synonyms" && last >= 0:
			terms[last].Synonyms = append(terms[last].Synonyms, strings.Split(rest, ", ")...)
		case word == "answer" && last >= 0:
			terms[last].Answer = rest
		default:
			return nil, fmt.Errorf("%s:%d: unexpected line %q; see answers.Term", termsFile, i+1,
				word)
		}
	}

	for _, t := range terms {
		if t.Means == "" {
			return nil, fmt.Errorf("%s: %q needs a means line", termsFile, t.Name)
		}
	}
	return terms, nil
}

func loadSynonyms(dir fs.FS) (groups [][]string, err error) {
	text, err := readText(dir, synonymsFile)
	for line := range strings.Lines(text) {
		if word, rest := splitLine(line); word != "" {
			groups = append(groups, strings.Split(word+" "+rest, ", "))
		}
	}
	return groups, err
}
