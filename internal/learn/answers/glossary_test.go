package answers

import (
	"os"
	"strings"
	"testing"
)

// A second definition of a term could drift from the one that the web UI shows.
func TestTheGlossaryLinksToTheDefinitionsAndRepeatsNone(t *testing.T) {
	terms, err := loadTerms(content)
	if err != nil {
		t.Fatal(err)
	}
	body, err := os.ReadFile("../../../docs/glossary.md")
	if err != nil {
		t.Fatal(err)
	}
	glossary := string(body)
	if !strings.Contains(glossary, "content/"+termsFile) {
		t.Errorf("docs/glossary.md does not link to %s", termsFile)
	}
	for _, term := range terms {
		defined := term.Kind == KindTerm || term.Kind == KindVariable
		if defined && strings.Contains(glossary, "**"+term.Name+":**") {
			t.Errorf("docs/glossary.md defines %q, which is already in %s", term.Name, termsFile)
		}
	}
}
