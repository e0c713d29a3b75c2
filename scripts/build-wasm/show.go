package main

import (
	"bytes"
	_ "embed" // for the page and its script
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"html/template"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/raft"
)

// showDir is the site directory with one link preview page per lesson and bug. Chat apps read the
// page's title, description and image; browsers are redirected to the run. The Share button copies
// the URLs of these pages (static/features/scenarios/guide.js).
const showDir = "show"

// The template of a preview page, and its redirect script.
var (
	//go:embed show.html
	showHTML string
	//go:embed show.js
	showScript []byte

	showPage = template.Must(template.New("show").Parse(showHTML))
)

// previewPage describes one link preview page.
type previewPage struct {
	Name, Title, Description string

	Query string // query string of the redirect target

	kind string // category, printed above the title in the image

	// The image of an answer shows its run, below the disclaimer.
	run        *answers.Run
	disclaimer string

	// The image of any other page shows one of these steps of the run at uri.
	uri, layout string
	hidden      []string
	steps       []lesson.Step
}

const (
	kindScenario = "Raft, step by step"
	kindBug      = "The museum of bugs"
)

// previewPages returns the link preview pages for the site's root, each lesson, each exhibit of the
// bug museum, and the game at /?dare. The arguments library and museum are the contents of
// scenarios.json and museum.json.
func previewPages(library, museum []byte) ([]previewPage, error) {
	var tours []lesson.Lesson
	var bugs []exhibit
	err := errors.Join(json.Unmarshal(library, &tours), json.Unmarshal(museum, &bugs))
	if err != nil {
		return nil, err
	}

	all := []previewPage{frontPage}
	byName := map[string]*lesson.Lesson{}
	for i := range tours {
		l := &tours[i]
		byName[l.Name] = l
		s := previewPage{Name: l.Name, Title: l.Title, Description: l.Lesson,
			Query: "?scenario=" + l.Name, kind: kindScenario, uri: l.URI, layout: l.Layout,
			steps: l.Steps}
		if l.Bug != "" {
			s.kind = kindBug
		}
		all = append(all, s)
	}

	for _, x := range bugs {
		s := previewPage{Name: x.Name, Title: x.Heading, Description: x.Wrong,
			Query: "?museum=" + x.Name, kind: kindBug, uri: x.URI,
			layout: x.Layout, hidden: x.Hidden, steps: []lesson.Step{{At: x.At}}}
		if len(x.Steps) > 0 {
			s.steps = x.Steps[len(x.Steps)-1:]
		}
		if l := byName[x.Scenario]; l != nil {
			s.uri, s.layout, s.steps = l.URI, l.Layout, l.Steps[len(l.Steps)-1:]
		}
		all = append(all, s)
	}

	return append(all, previewPage{Name: "dare", Title: "Make this cluster lose a write",
		Query:       "?dare",
		Description: "Three servers keep each write that they confirm. Break them in five moves.",
		kind:        "A dare", uri: dareURI, steps: []lesson.Step{{At: dareAt}}}), nil
}

// frontPage is the link preview of the site's root URL.
var frontPage = previewPage{Name: "raftarium", Title: "An aquarium for Raft", Query: "?",
	Description: "Watch servers elect a leader and copy its log. Kill some, and see why it holds.",
	kind:        "In your browser", uri: "sim:?nodes=5&seed=7", steps: []lesson.Step{{At: dareAt}}}

// The run and the time shown in the preview image of /?dare, the game in which the visitor tries to
// make a cluster lose a write.
const (
	dareURI = "sim:?nodes=3&seed=7&clients=4"
	dareAt  = int64(700 * raft.Millisecond)
)

// cachedShowFiles wraps the slow showFiles with a disk cache, keyed by the inputs and by this
// executable.
func cachedShowFiles(cache string, library, museum []byte, address string) (
	map[string][]byte, error) {
	program, err := executableHash()
	if err != nil {
		return nil, err
	}
	key := hash(slices.Concat([]byte(program), library, museum, []byte(address)))
	name := filepath.Join(cache, "show-"+key+".json")
	var files map[string][]byte
	if body, err := os.ReadFile(name); err == nil && json.Unmarshal(body, &files) == nil {
		return files, nil
	}
	content, err := loadAnswers()
	if err != nil {
		return nil, err
	}
	if files, err = showFiles(library, museum, address, askPreviews(content)...); err != nil {
		return nil, err
	}
	body, err := json.Marshal(files)
	if err != nil {
		return nil, err
	}
	return files, keep(name, body)
}

// showFiles generates the preview pages and images, keyed by their paths in the site. address is
// the URL of the site, or empty if it is unknown. Of images, it generates no pages.
func showFiles(library, museum []byte, address string, images ...previewPage) (map[string][]byte,
	error) {
	all, err := previewPages(library, museum)
	if err != nil {
		return nil, fmt.Errorf("reading %s and %s: %w", scenariosName, museumName, err)
	}

	files := map[string][]byte{showDir + "/on.js": showScript}
	var (
		mu      sync.Mutex
		errs    []error
		working sync.WaitGroup
	)
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))

	for _, s := range append(all, images...) {
		working.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			page, picture, err := s.files(address)

			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				errs = append(errs, fmt.Errorf("the preview of %s: %w", s.Name, err))
			}
			files[showDir+"/"+s.Name+".png"] = picture
			if s.Query != "" {
				files[showDir+"/"+s.Name+".html"] = page
			}
		})
	}

	working.Wait()
	return files, errors.Join(errs...)
}

// files renders the page's HTML and PNG.
func (s previewPage) files(address string) (page, picture []byte, err error) {
	painter, err := newPreviewer()
	if err != nil {
		return nil, nil, err
	}
	if picture, err = painter.paint(s); err != nil {
		return nil, nil, err
	}
	var b bytes.Buffer
	err = showPage.Execute(&b, s)
	name := showDir + "/" + s.Name
	tags := previewTags(address, name+".html", name+".png")
	return []byte(appendToHead(b.String(), tags)), picture, err
}

// previewTags returns the tags with the URLs of a page and of its preview image, which are given as
// paths in the site. Open Graph requires absolute URLs, so there are no tags if address is empty.
func previewTags(address, page, image string) string {
	if address == "" {
		return ""
	}
	base := strings.TrimSuffix(address, "/") + "/"
	return fmt.Sprintf(`<meta property="og:url" content="%s">
<meta property="og:image" content="%s">
<meta property="og:image:width" content="1200">
<meta property="og:image:height" content="630">
<meta name="twitter:card" content="summary_large_image">
`, html.EscapeString(base+page), html.EscapeString(base+image))
}

func appendToHead(page, tags string) string {
	return strings.Replace(page, "</head>", tags+"</head>", 1)
}

// withPreview adds any missing Open Graph and Twitter tags to the site's index.html. It removes
// the existing image tags, whose URLs are not absolute.
func withPreview(index, address string) string {
	index = imageTag.ReplaceAllString(index, "")
	for _, tag := range [...]struct{ key, content string }{
		{`property="og:title"`, frontPage.Title},
		{`property="og:description"`, frontPage.Description},
	} {
		if !strings.Contains(index, tag.key) {
			meta := "<meta " + tag.key + ` content="` + html.EscapeString(tag.content) + `">`
			index = appendToHead(index, meta+"\n")
		}
	}
	return appendToHead(index, previewTags(address, "", showDir+"/"+frontPage.Name+".png"))
}

var imageTag = regexp.MustCompile(`<meta (property="og|name="twitter):image[^>]*>\n?`)
