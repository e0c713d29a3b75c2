package static

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// The values contain a word that has a translation, and a sign at which texts are divided.
func TestMistakesAreTranslatedAndTheirCodeIsNot(t *testing.T) {
	testenv.Slow(t)
	values := strings.NewReplacer("{1}", "`term`", "{2}", "`{term: 1, command: 101}`",
		"{3}", "`entries`", "{4}", "`this.log[i - 1]`", "{5}", "`-1`")
	file := read(t, "features/languages/texts/mistakes.txt") +
		"term\n\ten: `term`\n\tde: `Amtszeit`\n\tzh: `任期`\n"
	for _, code := range languages(t) {
		var texts, want []string
		for _, r := range rows(t) {
			if strings.HasPrefix(r.id, "mistake-") {
				texts = append(texts, values.Replace(r.english))
				want = append(want, values.Replace(r.texts[code]))
			}
		}
		for i, said := range translate(t, file, code, texts).Said {
			if strings.ReplaceAll(said, " ", "") != strings.ReplaceAll(want[i], " ", "") {
				t.Errorf("%s says %q instead of %q", code, said, want[i])
			}
		}
	}
}
