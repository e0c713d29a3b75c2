package main

import (
	"slices"
	"strings"
)

// labName is the program that tests a visitor's Raft in the page.
const labName = "lab"

// editorResetSheet is part of the page's joined style sheet, but CodeMirror's shadow root imports
// it as a file.
const editorResetSheet = "styles/reset.css"

// isLabFile reports whether only /?build uses a file. The name is relative to static. A site's
// service worker caches such files only for visitors who have used that page.
func isLabFile(name string) bool {
	return hasAnyPrefix(name, "features/build/", "features/editor/", "dist/"+labName+"-",
		"dist/"+quickJSName+"-", "dist/"+codeMirrorPrefix, "dist/levels.json", editorResetSheet)
}

// countsForLab reports whether a file counts towards the lab's budget. That includes the panels for
// test results and source code, which both the levels and 'raftarium lab' use.
func countsForLab(name string) bool {
	return isLabFile(name) || hasAnyPrefix(name, "features/lab/", "features/source/")
}

func hasAnyPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}
