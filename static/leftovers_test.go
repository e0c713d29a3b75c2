package static

import (
	"go/scanner"
	"go/token"
	"index/suffixarray"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/raftarium/raftarium/internal/explain/status"
)

// textSources are the folders whose code and data can put a text on the page.
var textSources = []string{"internal", "raft", "scripts/build-wasm", "internal/learn/course",
	"scripts/internal/codemirror", "scripts/internal/gocode", "server", "static", "store", "viz", "wasm"}

// notSources are the folders within those that hold no text of the product.
var notSources = []string{"internal/testenv/statustest", "internal/testenv/momenttest",
	"static/features/languages/texts"}

// externalTexts holds the rows for texts that come from recordings and libraries.
const externalTexts = "features/languages/texts/external.txt"

var (
	// variable matches a format verb, an escaped line break, and the name of a server.
	variable = regexp.MustCompile(`%[0-9.-]*[a-z]|\\n|\b[Sn]\d`)
	// joinedStrings matches the middle of a string that continues in the next line of JavaScript.
	joinedStrings = regexp.MustCompile("[\"`]\\s*\\+\\s*[\"`]")
	jsComment     = regexp.MustCompile(`(?m)(^|\s)// .*$|(?s:/\*\*.*?\*/)`)
)

// phrasesOf returns the fixed phrases of a text, in lower case. Holes, numbers, markup and
// punctuation separate them.
func phrasesOf(text string) (phrases []string) {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !strings.ContainsRune(" '’-", r) }
	for phrase := range strings.FieldsFuncSeq(variable.ReplaceAllString(text, "\n"), separates) {
		if words := strings.Fields(strings.ToLower(phrase)); len(words) > 0 {
			phrases = append(phrases, strings.Join(words, " "))
		}
	}
	return phrases
}

// goStrings returns the string literals of a Go file, one per line. It joins those that are added.
func goStrings(source []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	var all strings.Builder
	for {
		switch _, kind, literal := s.Scan(); kind {
		case token.EOF:
			return all.String()
		case token.STRING:
			text, _ := strconv.Unquote(literal) // the compiler has accepted it
			all.WriteString(text)
		case token.ADD:
		default:
			all.WriteString("\n")
		}
	}
}

// sourcePhrases returns the phrases of all texts that the product can show. Comments and tests do
// not count.
func sourcePhrases(t *testing.T) map[string]bool {
	phrases := map[string]bool{}
	add := func(text string) {
		for _, phrase := range phrasesOf(text) {
			phrases[phrase] = true
		}
	}
	for _, folder := range slices.Concat(textSources, notSources) {
		if _, err := os.Stat("../" + folder); err != nil {
			t.Fatalf("a listed folder is missing: %v", err)
		}
	}
	visit := func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if slices.Contains(notSources, name) || name == "static/dist" || d.Name() == "testdata" ||
			d.Name() == "node_modules" {
			return fs.SkipDir
		}
		kind := filepath.Ext(name)
		if strings.HasSuffix(name, "_test.go") ||
			!slices.Contains([]string{".go", ".js", ".html", ".txt"}, kind) {
			return nil
		}
		source, err := os.ReadFile("../" + name)
		switch kind {
		case ".go":
			add(goStrings(source))
		case ".txt":
			add(string(source))
		default:
			code := joinedStrings.ReplaceAllString(jsComment.ReplaceAllString(string(source), ""), "")
			add(strings.Join(strings.Fields(code), " "))
		}
		return err
	}
	for _, folder := range textSources {
		if err := fs.WalkDir(os.DirFS(".."), folder, visit); err != nil {
			t.Fatal(err)
		}
	}
	for _, kind := range status.Kinds() {
		add(strings.Join(wordingsOf(t, kind), "\n"))
	}
	return phrases
}

// maxPieces is the number of strings from which the product may put one phrase together.
const maxPieces = 4

// composed reports whether words are a sequence of at most the given number of whole phrases.
func composed(words []string, phrases map[string]bool, pieces int) bool {
	for n := len(words); n > 0 && pieces > 0; n-- {
		if phrases[strings.Join(words[:n], " ")] && composed(words[n:], phrases, pieces-1) {
			return true
		}
	}
	return len(words) == 0
}

// TestNoRowIsLeftOver finds the rows of deleted texts. A row is left over if one of its phrases is
// neither in a text of the source nor made of such texts. So the test misses a row whose phrases all
// occur elsewhere.
func TestNoRowIsLeftOver(t *testing.T) {
	phrases := sourcePhrases(t)
	all := suffixarray.New([]byte(" " + strings.Join(slices.Collect(maps.Keys(phrases)), " \n ") + " "))
	absent := func(phrase string) bool {
		return !composed(strings.Fields(phrase), phrases, maxPieces) &&
			all.Lookup([]byte(" "+phrase+" "), 1) == nil
	}
	for _, r := range parseRows(strings.Replace(catalog(t), read(t, externalTexts), "", 1)) {
		own := phrasesOf(r.english)
		if i := slices.IndexFunc(own, absent); i >= 0 {
			t.Errorf("the row %s is left over: no text contains %q. Delete it, or move it to %s",
				r.id, own[i], externalTexts)
		}
	}
}
