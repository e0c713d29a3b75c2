package jsmark

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var atMarker = regexp.MustCompile(`\.at\((\d+)\)`)

func TestEachStatementIsMarkedWithItsLine(t *testing.T) {
	for source, want := range map[string]string{
		"a()\nb()":                                  "1 2",
		"a\n(b)\n[c]\n++d":                          "1 4",
		"#!/usr/bin/env node\r\na()\rb()":           "2 3",
		"\ufeffa()\r\nb()":                          "1 2",
		"'use strict'\nreturn\na()":                 "2 3",
		"if (a) b\nelse if (c)\nd\nelse {e}":        "1 1 2 3 4",
		"for (let i = 0;\ni < 1; i++)\ncontinue":    "1 1 1 3",
		"out: for (;;) break out\na()":              "1 1 2",
		"do a()\nwhile (b) c()":                     "1 1 2 2",
		"switch (a) {\ncase b ? 1 : 2: c\n}":        "1 2",
		"try { a } catch { b }\nfinally { c }":      "1 1 2",
		"a = /[/{]/\nif (a) /}/.test(b)\nc / d":     "1 2 2 3",
		"a = `${() =>\nb} \n${c}`\nd":               "1 2 4",
		"a ? b => c :\nd => ({})\ne":                "1 1 2 3",
		"function f(x) { return ++\nx }":            "1",
		"a\n--\nb\nc++\nd":                          "1 2 4 5",
		"f = () => {}\n++a":                         "1 2",
		"function* f() { yield\na }":                "1 2",
		"a = { class: 1, if() { b },\nget c() {d}}": "1 1 2",
		"a.return\n/ b /\nc":                        "1",
		"let a\nlet b = 1, {c} = d\n/* \n */ e":     "1 2 4",
		"import a, {b} from\n'a' with {type: 'json'}\nexport {a}\nexport * from 'b'\nc": "5",
		"export default {a: 1}\nexport const b = 1\nexport async function c() { d }":    "1 2 3",
		"for await (a of b) await new c(() =>\nd).e?.[0]\n++f":                          "1 1 2 3",
		"class A extends f() { #a = () => b\nstatic { c }\nconstructor() { super() } }": "1 2 3",
	} {
		marked, err := Mark(source, 1)
		var lines []string
		for _, m := range atMarker.FindAllStringSubmatch(marked, -1) {
			lines = append(lines, m[1])
		}
		if got := strings.Join(lines, " "); err != nil || got != want ||
			strings.Count(marked, "\n") != strings.Count(source, "\n") {
			t.Errorf("%q: marked the lines %q, want %q; error %v\n%s", source, got, want, err, marked)
		}
	}
}

func TestThePagesModulesCanBeMarked(t *testing.T) {
	paths, _ := filepath.Glob("../../../static/features/l*/*.js")
	if len(paths) < 5 {
		t.Fatalf("found only %q", paths)
	}
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err == nil {
			_, err = Mark(string(source), 1)
		}
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestAnErrorNamesItsCause(t *testing.T) {
	for source, want := range map[string]string{
		"a()\nlet = = 1":               "line 2 could not be parsed",
		"$raftarium = 1":               "uses the name $raftarium",
		strings.Repeat(" ", MaxSize+1): "larger than 1 MiB",
	} {
		if _, err := Mark(source, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got the error %v, want %q", source, err, want)
		}
	}
}

func TestTheOutlineRevealsAMisplacedMarker(t *testing.T) {
	const at = frameName + ".at(1);"
	for source, wrong := range map[string]string{
		"a\n(b)":       "a\n;" + at + "(b)",
		"if (a) b":     "if (a) " + at + "b",
		"'use strict'": at + "'use strict'",
		"a = /b;c/":    "a = /b;" + at + "c/",
		"await a + b":  "await " + frameName + ".leave(a + b)",
	} {
		want, _ := outline(source)
		if got, err := outline(wrong); err != nil || slices.Equal(got, want) {
			t.Errorf("%q has the outline of %q; error %v", wrong, source, err)
		}
	}
}
