package main

import (
	"embed"
	"strings"
)

// quickJSNotices has the notices of the C library and the character tables that are compiled into
// QuickJS. Its Go module contains only the compiled program and QuickJS's own licence, so review
// these files when that module is updated.
//
//go:embed quickjs/*.txt
var quickJSNotices embed.FS

// addQuickJS adds quickJSNotices to all.
func addQuickJS(all map[string]string) error {
	entries, err := quickJSNotices.ReadDir("quickjs")
	if err != nil {
		return err
	}
	for _, e := range entries {
		text, err := quickJSNotices.ReadFile("quickjs/" + e.Name())
		if err != nil {
			return err
		}
		all["QuickJS-NG: "+strings.TrimSuffix(e.Name(), ".txt")] = strings.TrimSpace(string(text))
	}
	return nil
}
