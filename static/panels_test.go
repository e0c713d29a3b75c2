package static

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// pageSources returns the modules, without their comments, and index.html.
func pageSources(t *testing.T) map[string]string {
	t.Helper()
	sources := map[string]string{"index.html": read(t, "index.html")}
	for name, body := range modules(t) {
		if !strings.HasPrefix(name, "earlier/") {
			sources[name] = jsComment.ReplaceAllString(body, "")
		}
	}
	return sources
}

func TestEveryPanelIsPlacedOrOpened(t *testing.T) {
	sources := pageSources(t)
	placed := map[string]bool{}
	placement := regexp.MustCompile(`(?:<|createElement\("|summon\("[a-z-]+/)([a-z]+-[a-z-]+)`)
	for _, body := range sources {
		for _, m := range placement.FindAllStringSubmatch(body, -1) {
			placed[m[1]] = true
		}
	}
	definition := regexp.MustCompile(`\bdefine\("([a-z-]+)"`)
	for name, body := range sources {
		for _, m := range definition.FindAllStringSubmatch(body, -1) {
			if !placed[m[1]] {
				t.Errorf("static/%s defines <%s>, but nothing shows it; place it in static/index.html, or "+
					"open it with summon in static/page/page-intents.js", name, m[1])
			}
		}
	}
}

// A panel that opens on demand fails to load without its style sheet. The build joins the sheets of
// the permanent panels, but only those in a folder.
func TestEveryPanelGetsItsStyleSheet(t *testing.T) {
	withSheet := regexp.MustCompile(`summon\("([a-z/-]+)"|(?:fetched|styled)\("([a-z/-]+)"\)`)
	for name, body := range pageSources(t) {
		for _, m := range withSheet.FindAllStringSubmatch(body, -1) {
			sheet := "features/" + m[1] + m[2] + ".css"
			if _, err := fs.Stat(files, sheet); err != nil {
				t.Errorf("static/%s loads static/%s, which is missing", name, sheet)
			}
		}
	}
	ignored, _ := fs.Glob(files, "panels/*.css") // the pattern is valid
	for _, name := range ignored {
		t.Errorf("the build ignores static/%s; move it to static/panels/FOLDER/%s", name, path.Base(name))
	}
}

func TestEveryModeHasItsNameInTheType(t *testing.T) {
	_, names, _ := strings.Cut(read(t, "page/mode.js"), `@typedef {"`)
	names, _, _ = strings.Cut(`"`+names, "} ModeName")
	modeName := regexp.MustCompile(`(?s)class \w+ extends Mode \{.*?\bsuper\("(\w+)"`)
	for name, body := range pageSources(t) {
		for _, m := range modeName.FindAllStringSubmatch(body, -1) {
			if !strings.Contains(names, `"`+m[1]+`"`) {
				t.Errorf("add the mode %q of static/%s to ModeName in static/page/mode.js", m[1], name)
			}
		}
	}
}

// markupText matches a text that is all of an element's content, and an attribute that people read or
// hear. Texts that are computed do not match; the browser tests find those.
var markupText = regexp.MustCompile(`<([a-z][a-z0-9]*)(?: [^<>]*)?>([^<>{}$` + "`" + `]+)</([a-z0-9]+)>|` +
	` (?:title|placeholder|aria-label)="([^"{}$]+)"`)

// untranslated are the texts that stay as they are: names, a heading inside the English syntax of
// scripts, and the notice for browsers without JavaScript.
var untranslated = []string{"Raftarium", "Esc", "localhost:7000", "Limits",
	"This page needs JavaScript and WebAssembly."}

func TestEveryTextInTheMarkupIsTranslated(t *testing.T) {
	testenv.Slow(t)
	texts, ofAsk := map[string]bool{}, read(t, "features/languages/texts/ask/page.txt")
	for name, body := range pageSources(t) {
		for _, m := range markupText.FindAllStringSubmatch(body, -1) {
			text := strings.Join(strings.Fields(m[2]+m[4]), " ")
			switch {
			case m[1] != m[3], strings.Contains(m[0], `translate="no"`), slices.Contains(untranslated, text):
			case strings.HasPrefix(name, "features/ask/") && strings.Contains(ofAsk, "en: "+text+"\n"):
			default:
				texts[text] = true
			}
		}
	}
	checkTranslated(t, "page.txt, or in the feature's file there", slices.Sorted(maps.Keys(texts)))
}
