package jsraft

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile("../../../" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// keysOf returns the sorted keys of the object literal that a JavaScript module exports as name.
func keysOf(module, name string) (keys []string) {
	_, object, _ := strings.Cut(module, "export const "+name+" = {")
	object, _, _ = strings.Cut(object, "\n};")
	for _, m := range regexp.MustCompile(`(?m)^\t(\w+):`).FindAllStringSubmatch(object, -1) {
		keys = append(keys, m[1])
	}
	return slices.Sorted(slices.Values(keys))
}

// The editor's list has the descriptions that completion and the page's reference show.
func TestTheEditorAndTheManualHaveTheNamesOfTheAPI(t *testing.T) {
	editor := readFile(t, "static/features/editor/api-names.js")
	manual := readFile(t, "docs/build-api.md")
	for list, names := range map[string][]string{"HANDLERS": handlerNames(),
		"MEMBERS": append(callNames(), "id", "peers", "currentTerm", "role")} {
		if slices.Sort(names); !slices.Equal(keysOf(editor, list), names) {
			t.Errorf("%s has %v instead of %v", list, keysOf(editor, list), names)
		}
		for _, name := range names {
			if !regexp.MustCompile("`(this\\.)?" + name + "[`(]").MatchString(manual) {
				t.Errorf("the manual lacks %s", name)
			}
		}
	}
	for _, r := range rpcs {
		for _, fields := range [][]field{r.request, r.reply} {
			if !strings.Contains(manual, example(fields)) {
				t.Errorf("the manual lacks %s", example(fields))
			}
			for _, f := range fields {
				if !regexp.MustCompile(`\b` + f.name + `: "`).MatchString(editor) {
					t.Errorf("the editor does not describe the field %s of %s", f.name, r.name)
				}
			}
		}
	}
}

func TestEveryTextHasATranslation(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "texts.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	rows, count := readFile(t, "static/features/languages/texts/mistakes.txt"), 0
	for node := range ast.Preorder(file) {
		constant, ok := node.(*ast.ValueSpec)
		if !ok {
			continue
		}
		text := ""
		for part := range ast.Preorder(constant.Values[0]) {
			if literal, ok := part.(*ast.BasicLit); ok {
				value, _ := strconv.Unquote(literal.Value)
				text += value
			}
		}
		if count++; !strings.Contains(rows, "\ten: "+text+"\n") {
			t.Errorf("mistakes.txt has no row for %q", text)
		}
	}
	if all := strings.Count(rows, "\ten: "); all != count {
		t.Errorf("mistakes.txt has %d rows for %d texts", all, count)
	}
}
