package static

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// phraseSources are the packages whose texts the page shows. Of the simulator, it shows only the
// refusals of commands.
var phraseSources = []string{"internal/traces/world", "raft/check", "internal/traces/livelinear",
	"raft/sim/set.go", "raft/sim/command.go", "internal/learn/coach", "internal/traces/framing/denial",
	"internal/explain/*", "internal/learn/goal", "internal/learn/board", "internal/learn/board/*",
	"viz/sequencesvg", "internal/text/wordlist", "viz", "viz/input", "viz/internal/*", "viz/panel",
	"viz/player", "viz/scene", "wasm/line"}

// notOnThePage lists files, and the starts of single texts, that need no translation.
var notOnThePage = []string{
	// For the terminal and for tests.
	"raft/check/liveness.go",
	// The words before a number, which are only searched for.
	"internal/explain/labels/",
	// Mermaid text is always in English.
	"internal/explain/mermaid/",
	// Errors and keywords for the authors of answers. The pages of Ask have their own test.
	"internal/explain/sequence/excerpt.go", "internal/explain/sequence/excerpt_filter.go",
	"internal/explain/sequence/excerpt_label.go",
	// The values of check.Status and Property.Needs.
	"not observable", "what is saved", "what is sent", "the configurations",
	"requests and answers", "what befalls disks", "checksums of snapshots",
	// Errors for callers of the page's API, and for the authors of a chapter.
	"there is no tool", "there is no intent", "a step goes by", "unknown layout", "cannot parse",
	"the route %q", "replaying the move",
	// The title of the header of 'raftarium run', which is only compared.
	"a local cluster",
	// A panic.
	"narration: ",
	// The syntax of goals and moves.
	"receipt lost", "broken leaderCompleteness", "broken electionSafety", "do change", "do partition",
}

var (
	// phraseEnd matches the holes and the punctuation that join phrases with rows of their own.
	phraseEnd = regexp.MustCompile(`%[0-9.-]*[a-z%]|\{[^}]*\}|S1|S?$|[.:;,·()]`)
	words     = regexp.MustCompile(`[a-zA-Z]{2,} [a-zA-Z]`)
	// wholeSentence matches a sentence whose holes are only servers and numbers.
	wholeSentence = regexp.MustCompile(`^(%v |[A-Z])([^%{]|%[vd])*\.$`)
)

// formatOf returns a string literal, or a concatenation with %s for each part that is not one. Raw
// strings are regular expressions or JSON, and do not count.
func formatOf(n ast.Node) (format string, ok bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(n.Value); err == nil && n.Value[0] == '"' {
			return text, true
		}
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			left, leftOK := formatOf(n.X)
			right, rightOK := formatOf(n.Y)
			return left + right, leftOK || rightOK
		}
	}
	return "%s", false
}

// sourceTexts returns the texts in packages or files below root, each with its position. It omits
// the files and the texts that start with an element of except.
func sourceTexts(t *testing.T, root string, sources, except []string) map[string]token.Position {
	t.Helper()
	omitted := func(s string) bool {
		return slices.ContainsFunc(except, func(start string) bool { return strings.HasPrefix(s, start) })
	}
	formats, set := map[string]token.Position{}, token.NewFileSet()
	for _, source := range sources {
		if !strings.HasSuffix(source, ".go") {
			source += "/*.go"
		}
		names, err := filepath.Glob(filepath.Join(root, source))
		if err != nil || len(names) == 0 {
			t.Fatalf("no source in %s: %v", source, err)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") ||
				omitted(strings.TrimPrefix(filepath.ToSlash(name), root)) {
				continue
			}
			file, err := parser.ParseFile(set, name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(file, func(n ast.Node) bool {
				format, ok := formatOf(n)
				if ok && !omitted(format) {
					formats[format] = set.Position(n.Pos())
				}
				return !ok
			})
		}
	}
	return formats
}

// TestEveryPhraseInTheSourceHasARow also covers the texts that no run provokes. Whole sentences go
// through the page's matcher. Of other texts, each phrase must occur in some row.
func TestEveryPhraseInTheSourceHasARow(t *testing.T) {
	for _, omitted := range notOnThePage {
		if _, err := os.Stat("../" + omitted); err != nil && strings.Contains(omitted, "/") {
			t.Errorf("notOnThePage lists a path that matches nothing: %v", err)
		}
	}
	var all strings.Builder
	for _, r := range rows(t) {
		all.WriteString(hole.ReplaceAllString(r.english, "") + "\n")
	}
	var sentences []string
	example := strings.NewReplacer("%v", "S2", "%d", "7")
	for format, position := range sourceTexts(t, "../", phraseSources, notOnThePage) {
		if wholeSentence.MatchString(format) {
			sentences = append(sentences, example.Replace(format))
			continue
		}
		for _, phrase := range phraseEnd.Split(format, -1) {
			if words.MatchString(phrase) && !strings.Contains(all.String(), strings.TrimSpace(phrase)) {
				t.Errorf("%v: features/languages/texts has no row with %q", position, phrase)
			}
		}
	}
	for _, english := range translate(t, catalog(t), "de", sentences).Missing {
		t.Errorf("features/languages/texts has no row for %q", english)
	}
}
