package main

import (
	"strings"
	"testing"
)

func TestASiteAddsItsPolicyAndPreviewsToTheAnswers(t *testing.T) {
	page := []byte(`<html lang="de"><head>` + charsetTag +
		`<script data-languages="en de" data-ask-path="pre-vote/"></script></head>`)
	s := &site{policy: "default-src 'none'", ask: map[string][]byte{"index.html": page,
		"pre-vote/index.html": page, "de/pre-vote/index.html": page, "index.json": []byte("{}")}}
	shown := map[string][]byte{"show/ask-pre-vote.png": {1}}
	known, unknown := s.askFiles("https://example.org/raft/", shown), s.askFiles("", shown)
	for _, c := range []struct {
		file []byte
		want string
	}{
		{known["ask/pre-vote/index.html"], `content="https://example.org/raft/show/ask-pre-vote.png"`},
		{known["ask/pre-vote/index.html"], `content="default-src 'none'"`},
		{known["sitemap.xml"], "<loc>https://example.org/raft/ask/pre-vote/</loc>"},
		{known["ask/de/pre-vote/index.html"], `<html lang="de" data-site>`},
		{known["ask/de/pre-vote/index.html"], `"canonical" href="https://example.org/raft/ask/de/pre-vote/"`},
		{known["ask/de/pre-vote/index.html"], `"og:url" content="https://example.org/raft/ask/de/pre-vote/"`},
		{known["ask/de/pre-vote/index.html"], `"x-default" href="https://example.org/raft/ask/pre-vote/"`},
		{known["sitemap.xml"], "<loc>https://example.org/raft/ask/de/pre-vote/</loc>"},
		{known["ask/pre-vote/index.html"], `hreflang="de" href="https://example.org/raft/ask/de/pre-vote/"`},
		{known["ask/de/pre-vote/index.html"], `hreflang="en" href="https://example.org/raft/ask/pre-vote/"`},
		{known["ask/de/pre-vote/index.html"], `content="https://example.org/raft/show/ask-pre-vote.png"`},
		{known["ask/index.json"], "{}"},
		{unknown["ask/pre-vote/index.html"], `content="default-src 'none'"`},
		{known["ask/index.html"], `content="https://example.org/raft/show/raftarium.png"`},
	} {
		if !strings.Contains(string(c.file), c.want) {
			t.Errorf("%q lacks %s", c.file, c.want)
		}
	}
	for name, file := range unknown {
		if tag := needsAddress.Find(file); tag != nil {
			t.Errorf("%s has %s, although the site has no address", name, tag)
		}
	}
	if unknown["sitemap.xml"] != nil {
		t.Error("a site without an address has a sitemap")
	}
}
