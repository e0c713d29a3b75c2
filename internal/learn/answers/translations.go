package answers

import (
	"io/fs"
	"regexp"
	"strings"
)

// TranslationsDir is the directory of all translations, relative to the root of the repository.
// Those of Ask are in its subdirectory "ask".
const TranslationsDir = "static/features/languages/texts"

// Translations maps the code of a language and an English text to the translation. The English text
// may have placeholders; see "Translation records" in static/EXTENDING.md.
type Translations map[string]map[string]string

var recordField = regexp.MustCompile(`^\s+([\w-]+): (.*)`)

// ReadTranslations reads the records in the files that match the patterns. If two records have the
// same English text, the later one is used.
func ReadTranslations(dir fs.FS, patterns ...string) (Translations, error) {
	all := Translations{}
	for _, pattern := range patterns {
		files, err := fs.Glob(dir, pattern)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			text, err := readText(dir, file)
			if err != nil {
				return nil, err
			}
			all.add(text)
		}
	}
	return all, nil
}

func (t Translations) add(records string) {
	var english string
	for line := range strings.SplitSeq(records, "\n") {
		switch field := recordField.FindStringSubmatch(strings.TrimSuffix(line, "\r")); {
		case field == nil || field[1] == "was":
		case field[1] == "en":
			english = field[2]
		case t[field[1]] == nil:
			t[field[1]] = map[string]string{english: field[2]}
		default:
			t[field[1]][english] = field[2]
		}
	}
}
