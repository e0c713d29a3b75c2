package main

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func paintPreview(t *testing.T, s previewPage) []byte {
	t.Helper()
	_, picture, err := s.files("")
	if err != nil {
		t.Fatal(err)
	}
	return picture
}

func TestAnAnswersPreviewShowsItsStepTitleAndDisclaimer(t *testing.T) {
	testenv.Slow(t)
	content, err := loadAnswers()
	if err != nil {
		t.Fatal(err)
	}
	all := askPreviews(content)
	if !slices.ContainsFunc(all, func(s previewPage) bool { return s.disclaimer != "" }) {
		t.Error("no preview has a disclaimer")
	}
	original := all[slices.IndexFunc(all, func(s previewPage) bool { return s.run.OpensOnDiagram })]
	before := paintPreview(t, original)
	for what, change := range map[string]func(*previewPage){
		"disclaimer": func(s *previewPage) { s.disclaimer = "This is not that system." },
		"title":      func(s *previewPage) { s.run.Title = "Another run" },
		"step":       func(s *previewPage) { s.run.Cover = (s.run.Cover + 1) % len(s.run.Steps) },
		"diagram":    func(s *previewPage) { s.run.OpensOnDiagram = false },
	} {
		s := original
		s.run = new(*s.run)
		if change(&s); bytes.Equal(before, paintPreview(t, s)) {
			t.Errorf("the preview %s ignores its %s", s.Name, what)
		}
	}
}

func TestAnExhibitsPreviewKeepsItsLayoutHiddenPartsAndHighlight(t *testing.T) {
	testenv.Slow(t)
	paint := func(layout, hidden, named string) []byte {
		all, err := previewPages([]byte("[]"), fmt.Appendf(nil, `[{"uri": %q, "layout": %q,
			"hidden": [%q], "steps": [{"at": 700000, "named": %q}]}]`, dareURI, layout, hidden, named))
		if err != nil {
			t.Fatal(err)
		}
		return paintPreview(t, all[1])
	}
	before := paint("ring", "", "")
	for _, c := range [][3]string{{"rows", "", ""}, {"ring", "timers", ""}, {"ring", "", "S1"}} {
		if bytes.Equal(before, paint(c[0], c[1], c[2])) {
			t.Errorf("the preview ignores %q", c)
		}
	}
}

func TestAPreviewPaintsPlainTextsAndRoundedLines(t *testing.T) {
	p, err := newPreviewer()
	if err != nil {
		t.Fatal(err)
	}
	for _, element := range []string{
		`<text x="50" y="60" font-size="30" text-anchor="middle" fill="#000000">I</text>`,
		`<path d="M10 10L45 10Q50 10 50 15L50 90" stroke="#000000" stroke-width="4"/>`,
		`<path d="M50 48 50 90" stroke="#000000" stroke-width="8" stroke-dasharray="4 3"/>`,
	} {
		img, err := p.paintSVG("<svg>"+element+"</svg>", 100, 0)
		if err != nil {
			t.Fatal(err)
		}
		if img.RGBAAt(scaled(50), scaled(50)).R > 200 {
			t.Errorf("%s has not painted the point 50, 50", element)
		}
	}
}
