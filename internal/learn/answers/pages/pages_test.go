package pages

import (
	"html"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/testenv"
)

func TestEveryPageExistsInEveryLanguage(t *testing.T) {
	testenv.Slow(t)
	content, err := answers.Load()
	if err != nil {
		t.Fatal(err)
	}
	var items []Item
	for _, a := range content.Answers {
		for _, ref := range refsOf(a) {
			items = append(items, Item{Ref: ref, Query: "?item"})
		}
	}
	s, err := New(content, items, os.DirFS("../../../../static"))
	if err != nil {
		t.Fatal(err)
	}
	files, err := s.Generate()
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range slices.Sorted(maps.Keys(s.catalog.missing)) {
		t.Errorf("a page of Ask lacks the translation %q", text)
	}
	for name, body := range files {
		if strings.HasSuffix(name, ".html") {
			checkAddresses(t, files, name, string(body))
		}
	}
	for _, a := range content.Answers {
		_, preview, _ := strings.Cut(string(files[a.Name+"/index.html"]), `"og:description"`)
		preview, _, _ = strings.Cut(html.UnescapeString(preview), "\n")
		if !strings.Contains(preview, a.Cannot) || len(a.Runs) > 0 && !strings.Contains(preview, a.Runs[0].Title) {
			t.Errorf("the preview of %s lacks its disclaimer or the title of its run: %s", a.Name, preview)
		}
	}
	a, zh := content.Answer("two-leaders"), s.catalog.into("zh")
	for _, want := range []string{`<html lang="zh"`, "<h1>" + zh(a.Question), zh(a.Question) + " – ",
		`"description" content="` + zh(a.Sentences[0]), `领导者[^<]*</(text|tspan)>`,
		`data-languages="en de zh" data-ask-path="two-leaders/"`} {
		if !regexp.MustCompile(want).Match(files["zh/two-leaders/index.html"]) {
			t.Errorf("zh/two-leaders/ lacks %s", want)
		}
	}
	if strings.Contains(string(files["zh/two-leaders/index.html"]), "hreflang") {
		t.Error("zh/two-leaders/ has hreflang, which needs the address of a site")
	}
}

func TestAnAnswerThatRefersToAMissingLessonIsRefused(t *testing.T) {
	content, err := answers.Load()
	if err != nil {
		t.Fatal(err)
	}
	_, err = New(content, nil, os.DirFS("../../../../static"))
	if err == nil || !strings.Contains(err.Error(), `which does not exist; correct its "related" line`) {
		t.Errorf("without any lessons, the error is %v", err)
	}
}

var (
	addressAttribute = regexp.MustCompile(`<(a|link|script) [^>]*(?:href|src)="([^"]*)"`)
	languageFolder   = regexp.MustCompile(`^\w\w/`)
)

// checkAddresses checks that each relative address in a page leads to the main page or to a file of
// Ask, and that links keep the language.
func checkAddresses(t *testing.T, files map[string][]byte, name, page string) {
	for _, m := range addressAttribute.FindAllStringSubmatch(page, -1) {
		to, err := (&url.URL{Path: "/site/ask/" + name}).Parse(html.UnescapeString(m[2]))
		if err != nil {
			t.Fatal(err)
		}
		if to.IsAbs() || to.Path == "/site/" {
			continue
		}
		file := strings.TrimPrefix(to.Path, "/site/ask/")
		if files[file] == nil && files[file+"index.html"] == nil {
			t.Errorf("%s refers to %s, which does not exist", name, m[2])
		}
		if m[1] == "a" && languageFolder.FindString(file) != languageFolder.FindString(name) {
			t.Errorf("%s links to %s, which is in another language", name, m[2])
		}
	}
}
