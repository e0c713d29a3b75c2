package tidy

import (
	"go/scanner"
	"go/token"
	"maps"
	"slices"
	"strings"
	"testing"
)

// codeLines is the set of a file's line numbers that contain code, and not only comments or space.
type codeLines map[int]bool

func findCodeLines(src []byte) codeLines {
	file := token.NewFileSet().AddFile("", -1, len(src))
	var s scanner.Scanner
	s.Init(file, src, nil, 0)

	code := codeLines{}
	for {
		position, kind, text := s.Scan()
		if kind == token.EOF {
			return code
		}
		if kind == token.SEMICOLON && text == "\n" { // inserted by the scanner
			continue
		}

		// A raw string can span several lines.
		first := file.Line(position)
		for i := range strings.Count(text, "\n") + 1 {
			code[first+i] = true
		}
	}
}

// count returns the number of lines of code from line first to line last, inclusive.
func (c codeLines) count(first, last int) int {
	n := 0
	for line := first; line <= last; line++ {
		if c[line] {
			n++
		}
	}
	return n
}

func TestCommentsAndBlankLinesAreNotCode(t *testing.T) {
	src := strings.Join([]string{
		1:  "package sample",
		2:  "",
		3:  "// f is documented.",
		4:  "func f() string {",
		5:  "	g() /* a comment",
		6:  "	that continues */",
		7:  "",
		8:  "	// A reason.",
		9:  "	return `text",
		10: "// that looks like a comment",
		11: "` // a remark",
		12: "}",
	}[1:], "\n")
	code := findCodeLines([]byte(src))

	want := []int{1, 4, 5, 9, 10, 11, 12}
	if got := slices.Sorted(maps.Keys(code)); !slices.Equal(got, want) {
		t.Errorf("the lines of code are %v, want %v", got, want)
	}
	if got := code.count(4, 12); got != 6 {
		t.Errorf("f has %d lines of code, want 6", got)
	}
}
