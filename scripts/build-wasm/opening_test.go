package main

import (
	"encoding/xml"
	"regexp"
	"strings"
	"testing"
)

func TestTheFirstScreensPicturesShowTheOpeningInEveryLanguage(t *testing.T) {
	pictures, err := drawOpening("../../static")
	if err != nil {
		t.Fatal(err)
	}
	if len(pictures) != 3*2*4 {
		t.Errorf("got %d pictures, want one for each language, theme and size", len(pictures))
	}
	want := map[string]string{"en": "0 counted, needs 3", "de": "0 gezählt, 3 nötig",
		"zh": "已计 0 份，需 3 份"}
	englishLabel := regexp.MustCompile(`>[^<]*[a-zA-Z]{2}[^<]*</text>`)
	for name, svg := range pictures {
		code, _, _ := strings.Cut(name, "-")
		if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil {
			t.Errorf("%s is not valid XML: %v", name, err)
		}
		if !strings.Contains(svg, ">"+want[code]+"<") || !strings.Contains(svg, ">S5<") {
			t.Errorf("%s lacks S5 or %q", name, want[code])
		}
		if label := englishLabel.FindString(svg); code == "zh" && label != "" {
			t.Errorf("%s has the untranslated label %s", name, label)
		}
		if strings.Contains(name, "dark") && svg == pictures[strings.Replace(name, "dark", "light", 1)] {
			t.Errorf("%s has the colours of the light theme", name)
		}
	}
}
