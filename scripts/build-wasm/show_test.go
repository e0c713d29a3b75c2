package main

import (
	"bytes"
	"image/png"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// Each lesson, each bug and the game at /?dare must have a link preview with a title, a description
// and an image of the standard size. The output must be deterministic.
func TestASiteHasAPageAndAPictureForEachScenarioAndBug(t *testing.T) {
	testenv.Slow(t)
	library := []byte(`[{"name": "first", "title": "One <leader>", "lesson": "A majority elects.",
		"uri": "sim:?nodes=3", "steps": [{"at": 0}, {"at": 300000}]}]`)
	museum := []byte(`[{"name": "a-bug", "heading": "A bug", "wrong": "It was wrong.", "at": 300000,
		"uri": "sim:?nodes=3&bug=never-truncates"}]`)
	files, err := showFiles(library, museum, "https://example.org/raft/")
	if err != nil {
		t.Fatal(err)
	}
	again, err := showFiles(library, museum, "https://example.org/raft/")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]string{
		"first": {"One &lt;leader&gt;", `content="A majority elects."`, `href="../?scenario=first"`},
		"a-bug": {`content="A bug"`, `content="It was wrong."`, `href="../?museum=a-bug"`},
		"dare":  {`href="../?dare"`},
	} {
		page := string(files["show/"+name+".html"])
		picture := `property="og:image" content="https://example.org/raft/show/` + name + `.png"`
		address := `property="og:url" content="https://example.org/raft/show/` + name + `.html"`
		for _, part := range append(want, picture, address) {
			if !strings.Contains(page, part) {
				t.Errorf("%s.html has no %s:\n%s", name, part, page)
			}
		}
		body := files["show/"+name+".png"]
		if !bytes.Equal(body, again["show/"+name+".png"]) {
			t.Errorf("%s.png is another one the second time", name)
		}
		c, err := png.DecodeConfig(bytes.NewReader(body))
		if err != nil || c.Width != 1200 || c.Height != 630 {
			t.Errorf("%s.png has %d x %d pixels: %v", name, c.Width, c.Height, err)
		}
	}
}

func TestTheFrontPageOfASiteHasOneAbsolutePicture(t *testing.T) {
	index, err := os.ReadFile("../../static/index.html")
	if err != nil {
		t.Fatal(err)
	}
	const relative = `<head><meta property="og:image" content="dist/x.png"></head>`
	for _, page := range []string{string(index), relative, "<head></head>"} {
		got := withPreview(page, "https://example.org/raft")
		for _, once := range []string{`"og:title"`, `"og:description"`, `"twitter:card"`, `:image"`,
			`"og:url" content="https://example.org/raft/"`,
			`"og:image" content="https://example.org/raft/show/raftarium.png"`} {
			if n := strings.Count(got, once); n != 1 {
				t.Errorf("%.60q... has %s %d times, want once", page, once, n)
			}
		}
	}
}

// needsAddress matches the tags that are valid only with an absolute URL.
var needsAddress = regexp.MustCompile(`hreflang|canonical|og:url|:image|summary_large_image`)

func TestASiteWithoutAnAddressHasNoTagsThatNeedOne(t *testing.T) {
	preview, _, err := frontPage.files("")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range []string{string(preview), withPreview("<head></head>", "")} {
		if needsAddress.MatchString(page) || !strings.Contains(page, "og:title") {
			t.Errorf("want a title, and no tag that needs an address:\n%s", page)
		}
	}
}
