package main

// This file puts the pages of Ask into a site. They lie beside index.html, outside the build's
// folder, so that their addresses survive a deployment.

import (
	"fmt"
	"html"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/answers"
)

// askPreviews returns the link previews of the answers that have a run. They consist of an image
// alone, because an answer's own page has the title and the description.
func askPreviews(content *answers.Content) (all []previewPage) {
	for _, a := range content.Answers {
		if len(a.Runs) > 0 {
			all = append(all, previewPage{Name: "ask-" + a.Name, Title: a.Question,
				Description: a.Sentences[0], kind: "Ask about Raft", run: a.Runs[0],
				disclaimer: a.Cannot})
		}
	}
	return all
}

// pageLanguages matches the languages of a page of Ask, and the path of its English version below
// ask/.
var pageLanguages = regexp.MustCompile(`data-languages="([^"]*)" data-ask-path="([^"]*)"`)

// alternateLinks returns the hreflang links to all translations of a page. Search engines accept
// only absolute URLs there, so they start with base, the site's address.
func alternateLinks(page, base string) string {
	const link = `<link rel="alternate" hreflang="%s" href="%sask/%s">` + "\n"
	m := pageLanguages.FindStringSubmatch(page)
	if m == nil {
		return ""
	}
	languages, english := strings.Fields(m[1]), m[2]
	links := fmt.Sprintf(link, "x-default", html.EscapeString(base), english)
	for _, language := range languages {
		dir := strings.TrimPrefix(language+"/"+english, "en/")
		links += fmt.Sprintf(link, language, html.EscapeString(base), dir)
	}
	return links
}

// askFiles returns the files of ask/ by their paths in the site, and the sitemap if the site's
// address is known. shown has the preview images.
func (s *site) askFiles(address string, shown map[string][]byte) map[string][]byte {
	files := map[string][]byte{"ask/" + workerName: s.files["features/ask/offline-worker.js"]}
	base := strings.TrimSuffix(address, "/") + "/"
	sitemap := "<url><loc>" + html.EscapeString(base) + "</loc></url>\n"

	for _, name := range slices.Sorted(maps.Keys(s.ask)) {
		files["ask/"+name] = s.ask[name]
		if !strings.HasSuffix(name, "index.html") {
			continue
		}

		dir := "ask/" + strings.TrimSuffix(name, "index.html")
		image := showDir + "/ask-" + path.Base(dir) + ".png"
		if shown[image] == nil {
			image = showDir + "/" + frontPage.Name + ".png"
		}

		page := strings.Replace(string(s.ask[name]), `">`, `" data-site>`, 1) // in the html tag
		if address != "" {
			url := html.EscapeString(base + dir)
			page = appendToHead(page, `<link rel="canonical" href="`+url+`">`+"\n"+
				alternateLinks(page, base)+previewTags(address, dir, image))
			sitemap += "<url><loc>" + url + "</loc></url>\n"
		}
		files["ask/"+name] = []byte(withPolicy(page, s.policy))
	}

	if address != "" {
		files["sitemap.xml"] = []byte(`<?xml version="1.0" encoding="UTF-8"?>` + "\n" +
			`<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">` + "\n" +
			sitemap + "</urlset>\n")
	}
	return files
}
