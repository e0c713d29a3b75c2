package labels

// This file shortens long server names so that they stay distinct.

import (
	"slices"
	"strings"
)

const (
	// maxName is the number of characters above which a name is always shortened.
	maxName = 20
	// minEnd is the number of characters at each end of a name that even a small picture shows.
	minEnd = 3
	// maxPart is the number of characters that a short name keeps of its first part. It keeps up
	// to half as many on each side of a difference.
	maxPart = 8
)

// Shortened returns the labels with names for a picture or a button. If some name is long, or
// differs from another only in its middle, names keep only their start and their differences.
func (l *Labels) Shortened() *Labels {
	if !slices.ContainsFunc(l.Names, l.needsShortening) {
		return l
	}

	short := *l
	short.Names = nil
	for _, name := range l.Names {
		excerpt := l.excerpt([]rune(name))
		if slices.Contains(short.Names, excerpt) {
			return l
		}
		short.Names = append(short.Names, excerpt)
	}
	return &short
}

func (l *Labels) needsShortening(name string) bool {
	runes := []rune(name)
	if len(runes) <= maxPart {
		return false
	}
	start, end := string(runes[:minEnd]), string(runes[len(runes)-minEnd:])
	return len(runes) > maxName || slices.ContainsFunc(l.Names, func(other string) bool {
		return other != name && strings.HasPrefix(other, start) && strings.HasSuffix(other, end)
	})
}

// excerpt returns the first part of a name, and each part in which it first differs from another
// name. An ellipsis replaces the rest.
func (l *Labels) excerpt(name []rune) string {
	keep := make([]bool, len(name))
	keepPart := func(at, reach int) {
		for i := at; i >= max(at-reach, 0) && (i == at || !isSeparator(name[i])); i-- {
			keep[i] = true
		}
		for i := at + 1; i < min(at+reach, len(name)) && !isSeparator(name[i]); i++ {
			keep[i] = true
		}
	}
	keepPart(0, maxPart)
	for _, other := range l.Names {
		if at := commonLength(name, []rune(other)); at < len(name) {
			keepPart(at, maxPart/2)
		}
	}

	var short []rune
	for i, r := range name {
		isSingleGap := i > 0 && keep[i-1] && (i+1 == len(name) || keep[i+1])
		if keep[i] || isSingleGap || len(name) <= maxPart {
			short = append(short, r)
		} else if keep[i-1] {
			short = append(short, '…')
		}
	}
	return string(short)
}

func isSeparator(r rune) bool { return strings.ContainsRune("-._ ", r) }

func commonLength(a, b []rune) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
