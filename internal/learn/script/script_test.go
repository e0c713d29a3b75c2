package script

import (
	"compress/flate"
	"encoding/base64"
	"io"
	"net/url"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
)

func TestExamplesHold(t *testing.T) {
	examples := Examples()
	if len(examples) != 5 {
		t.Errorf("there are %d examples, want 5", len(examples))
	}
	for _, text := range examples {
		r := Run([]byte(text))
		if _, err := r.Printout(); err != nil || len(r.Problems) > 0 || r.Expectations < 2 {
			t.Errorf("%.30q has %d expectations and the problems %v; printing: %v", text, r.Expectations, r.Problems, err)
		}
	}
}

// A link ends with the number of its events and their hash, so equal links mean equal events.
func TestASharedLessonHasTheEventsOfTheOriginal(t *testing.T) {
	for _, name := range scenario.Names() {
		s, _ := scenario.Named(name)
		original, err := s.Run()
		if err != nil {
			t.Fatal(err)
		}
		want, _ := sharelink.Address(s, original)
		source, _ := scenario.Source(name)
		packed := strings.NewReader(strings.TrimPrefix(Fragment(source), "#v1="))
		text, err := io.ReadAll(flate.NewReader(base64.NewDecoder(base64.RawURLEncoding, packed)))
		if r := Run(text); err != nil || len(r.Problems) > 0 || r.Lesson.URI != want {
			t.Errorf("%s: the shared run differs: %v %v", name, err, r.Problems)
		}
	}
}

func TestAScriptRunsUpToItsMistake(t *testing.T) {
	const start = "title T\nnodes 3\ncampaign S1\nrun until leader S1\nexpect leader S1\n"
	for _, c := range []struct {
		rest        string
		line, steps int
		text        string
		refused     bool
	}{
		{"kil S1\nexpect leader", 6, 3, "kill", false},
		{"expect leader S2\nexpect leader S1", 6, 5, "", false},
		{"restart S1\nexpect leader S2\nkil S1", 6, 4, "", false},
		{"run until leader S2 within 50ms\nexpect leader S2", 6, 4, "", false},
		{"> A caption\nlight nobody\nexpect leader", 7, 4, "spotlight", false},
		{"set clients 8\nrun 500s\nexpect leader", 7, 4, "100,000 events", true},
		{"kill S1\nkill S2\nkill S3\nrun 400s\nrun 400s", 10, 7, "10 minutes", true},
	} {
		r := Run([]byte(start + c.rest))
		if len(r.Problems) != 1 || r.Problems[0].Line != c.line || !strings.Contains(r.Problems[0].Text, c.text) ||
			len(r.Steps) != c.steps || r.Refused != c.refused || r.Lesson == nil {
			t.Errorf("%q: %d steps ran, with the problems %v and refused = %v", c.rest, len(r.Steps), r.Problems, r.Refused)
		}
	}
}

func TestInputBeyondTheLimitsIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"title T\nnodes 26\nrun 1s":                              tooManyServers,
		"title T\n" + strings.Repeat("#\n", 16e3):                tooLong,
		"title T\n" + strings.Repeat("propose key=value\n", 600): tooManyCommands,
	} {
		if r := Run([]byte(text)); !r.Refused || r.Problems[0].Text != want {
			t.Errorf("%.20q: the problems are %v, want %q", text, r.Problems, want)
		}
	}
	for _, text := range []string{"", "\n", "kil", "? why", "\x00\x01\xff", "title T\nelection 2s 1s"} {
		if r := Run([]byte(text)); r.Lesson == nil && len(r.Problems) == 0 {
			t.Errorf("%q has neither a run nor a problem", text)
		}
	}
}

func TestAScriptRunsHoweverItWasSaved(t *testing.T) {
	plain := Examples()[0]
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(strings.ReplaceAll(plain, "\n", "\r\n"))) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	want := Run([]byte(plain)).Lesson.URI
	for name, file := range map[string]string{"UTF-16": string(wide), "BOM": "\ufeff" + plain,
		"Markdown": "```text\n" + plain + "```\n"} {
		if r := Run([]byte(file)); len(r.Problems) > 0 || r.Lesson.URI != want {
			t.Errorf("%s: the run differs: %v", name, r.Problems)
		}
	}
}

func TestALinkLeadsToTheSite(t *testing.T) {
	for site, want := range map[string]string{
		"http://127.0.0.1:8080":               "http://127.0.0.1:8080/?script#v1=",
		"https://example.org/raft?lang=de#x":  "https://example.org/raft/?script#v1=",
		"https://example.org/raft/index.html": "https://example.org/raft/index.html?script#v1=",
	} {
		base, _ := url.Parse(site)
		if got := Link(*base, "title T"); !strings.HasPrefix(got, want) {
			t.Errorf("the link is %s, want it to start with %s", got, want)
		}
	}
}

func TestALinkDoesNotEndInPunctuation(t *testing.T) {
	example := Examples()[0]
	for size := range 200 {
		data := strings.TrimPrefix(Fragment(example[:size]), "#v1=")
		text, err := io.ReadAll(flate.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(data))))
		if strings.TrimRight(data, "_-") != data || err != nil || string(text) != example[:size] {
			t.Fatalf("%s ends in punctuation, or does not hold its %d bytes: %v", data, size, err)
		}
	}
}

func TestTheExampleOfTheManualLosesItsWrite(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/teaching.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(manual), "```text skip\nnodes 3")
	example, _, _ := strings.Cut("nodes 3"+rest, "```")
	for _, text := range []string{example, Examples()[2]} {
		r := Run([]byte(text + "\nrun 5s\nexpect entry x=1 on none\n"))
		if len(r.Problems) > 0 || r.Expectations < 3 {
			t.Errorf("%.30q has %d expectations and the problems %v", text, r.Expectations, r.Problems)
		}
	}
}
