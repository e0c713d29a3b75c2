package e2e

import (
	"os"
	"regexp"
	"testing"
)

// TestTheExamplesOfThePagesAPIRun evaluates the JavaScript examples of docs/page-api.md in the
// page.
func TestTheExamplesOfThePagesAPIRun(t *testing.T) {
	text, err := os.ReadFile("../../docs/page-api.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := regexp.MustCompile("(?s)```js\n(.*?)```").FindAllSubmatch(text, -1)
	if len(examples) == 0 {
		t.Fatal("docs/page-api.md has no js block")
	}
	b := open(t, served(t).url+"/?nodes=5&seed=11", 1280, 800)
	for _, e := range examples {
		eval[any](b, "(async () => {\n%s})()", e[1])
	}
	b.until("the server that the example kills is down", func(s state) bool {
		return len(s.Nodes) == 5 && !s.Nodes[0].Alive
	})
}
