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

	"github.com/raftarium/raftarium/raft"
)

// showDir is the folder of a site with a small page for each scenario and bug. Chat programs read
// its title, description and picture; a browser goes on to the page with the run. The button Share
// copies the addresses of these pages (static/features/scenarios/guide.js).
const showDir = "show"

// The page, and the script that opens the run.
var (
	//go:embed show.html
	showHTML string
	//go:embed show.js
	showScript []byte

	showPage = template.Must(template.New("show").Parse(showHTML))
)

// shown is a page of showDir.
type shown struct {
	Name, Title, Description string

	Query   string // of the page that it leads to
	Picture string // its address

	kind    string      // what it is, above the title in the picture
	uri     string      // of the run in the picture
	moments []raft.Time // in it, of which the picture shows the one with the most to see
}

const (
	kindScenario = "Raft, step by step"
	kindBug      = "The museum of bugs"
)

// allShown lists the pages: the scenarios and the bugs as the build has written them, and the dare.
func allShown(library, museum []byte) ([]shown, error) {
	var tours []lesson
	var bugs []exhibit
	err := errors.Join(json.Unmarshal(library, &tours), json.Unmarshal(museum, &bugs))
	if err != nil {
		return nil, err
	}
	all := []shown{front}
	byName := map[string]*lesson{}
	for i := range tours {
		l := &tours[i]
		byName[l.Name] = l
		s := shown{Name: l.Name, Title: l.Title, Description: l.Lesson,
			Query: "?scenario=" + l.Name, kind: kindScenario, uri: l.URI, moments: moments(l.Steps)}
		if l.Bug != "" {
			s.kind = kindBug
		}
		all = append(all, s)
	}
	for _, x := range bugs {
		s := shown{Name: x.Name, Title: x.Heading, Description: x.Wrong, Query: "?museum=" + x.Name,
			kind: kindBug, uri: x.URI, moments: []raft.Time{raft.Time(x.At)}}
		if l := byName[x.Scenario]; l != nil {
			s.uri, s.moments = l.URI, moments(l.Steps[len(l.Steps)-1:])
		}
		all = append(all, s)
	}
	return append(all, shown{Name: "dare", Title: "Make this cluster lose a write", Query: "?dare",
		Description: "Three servers keep each write that they confirm. Break them in five moves.",
		kind:        "A dare", uri: dareURI, moments: []raft.Time{dareAt}}), nil
}

// front is what chat programs show of the site itself.
var front = shown{Name: "raftarium", Title: "An aquarium for Raft", Query: "?",
	Description: "Watch servers elect a leader and copy its log. Kill some, and see why it holds.",
	kind:        "In your browser", uri: "sim:?nodes=5&seed=7", moments: []raft.Time{dareAt}}

// The picture of the dare: its cluster, while clients write to it.
const (
	dareURI = "sim:?nodes=3&seed=7&clients=4"
	dareAt  = 700 * raft.Millisecond
)

// moments are those at which captions change, and those half-way between two.
func moments(steps []caption) (all []raft.Time) {
	for i, s := range steps {
		if i > 0 {
			all = append(all, raft.Time(steps[i-1].At+s.At)/2)
		}
		all = append(all, raft.Time(s.At))
	}
	return all
}

// keptShowFiles is showFiles, which takes a while. It returns what the same program has made before
// of the same input.
func keptShowFiles(cache string, library, museum []byte, address string) (
	map[string][]byte, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	program, err := os.ReadFile(self)
	if err != nil {
		return nil, err
	}
	key := hash(slices.Concat(program, library, museum, []byte(address)))
	name := filepath.Join(cache, "show-"+key+".json")
	var files map[string][]byte
	if body, err := os.ReadFile(name); err == nil && json.Unmarshal(body, &files) == nil {
		return files, nil
	}
	if files, err = showFiles(library, museum, address); err != nil {
		return nil, err
	}
	body, err := json.Marshal(files)
	if err != nil {
		return nil, err
	}
	return files, keep(name, body)
}

// showFiles makes the pages and their pictures, by their names in the site. Chat programs find a
// picture by its whole address, so it begins with that of the site if that is known.
func showFiles(library, museum []byte, address string) (map[string][]byte, error) {
	all, err := allShown(library, museum)
	if err != nil {
		return nil, fmt.Errorf("reading %s and %s: %w", scenariosName, museumName, err)
	}
	files := map[string][]byte{showDir + "/on.js": showScript}
	var (
		mu      sync.Mutex
		errs    []error
		working sync.WaitGroup
	)
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	for _, s := range all {
		working.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			page, picture, err := s.files(address)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				errs = append(errs, fmt.Errorf("the preview of %s: %w", s.Name, err))
			}
			files[showDir+"/"+s.Name+".html"], files[showDir+"/"+s.Name+".png"] = page, picture
		})
	}
	working.Wait()
	return files, errors.Join(errs...)
}

// files makes the page and its picture.
func (s shown) files(address string) (page, picture []byte, err error) {
	painter, err := newPreviewer()
	if err != nil {
		return nil, nil, err
	}
	pic, err := painter.cluster(s.uri, s.moments)
	if err != nil {
		return nil, nil, err
	}
	if picture, err = painter.paint(s.kind, s.Title, s.Description, pic); err != nil {
		return nil, nil, err
	}
	s.Picture = pictureOf(s.Name, address)
	var b bytes.Buffer
	err = showPage.Execute(&b, s)
	return b.Bytes(), picture, err
}

// pictureOf is the address of a picture, as a page of showDir names it.
func pictureOf(name, address string) string {
	if address == "" {
		return name + ".png"
	}
	return strings.TrimSuffix(address, "/") + "/" + showDir + "/" + name + ".png"
}

// withPreview sets the tags that chat programs read in the site's index.html. It replaces the
// picture that index.html names, which has no absolute address, and adds the tags that it lacks.
func withPreview(index, address string) string {
	picture := pictureOf(front.Name, address)
	if address == "" {
		picture = showDir + "/" + picture
	}
	index = imageTag.ReplaceAllString(index, "")
	const end = "</head>"
	for _, tag := range [...]struct{ key, content string }{
		{`property="og:title"`, front.Title},
		{`property="og:description"`, front.Description},
		{`property="og:image"`, picture},
		{`name="twitter:card"`, "summary_large_image"},
	} {
		if !strings.Contains(index, tag.key) {
			meta := "<meta " + tag.key + ` content="` + html.EscapeString(tag.content) + `">`
			index = strings.Replace(index, end, meta+"\n"+end, 1)
		}
	}
	return index
}

var imageTag = regexp.MustCompile(`<meta (property="og|name="twitter):image[^>]*>\n?`)
