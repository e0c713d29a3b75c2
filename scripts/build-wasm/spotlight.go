package main

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	serverName = regexp.MustCompile(`\bS(\d+)(?: to S(\d+))?\b`)
	entryName  = regexp.MustCompile(`\b[Ee]ntr(?:y|ies) (\d+)(?: (to|and) (\d+))?\b`)
	writeName  = regexp.MustCompile(`\b([a-z]) = (\w+)`)
	termName   = regexp.MustCompile(`\b(from )?[Tt]erms? (\d+)(?: (to|and) (\d+))?\b`)
)

// spotlightOf returns the servers, entries, writes and terms that an English caption mentions, as
// highlight tokens such as "S1 S2 e3 t2". For "S1 leads term 2" the term is omitted, because
// highlighting everything in term 2 would usually cover the whole picture.
func spotlightOf(caption string) string {
	var names []string
	add := func(prefix, first, last string, isRange bool) {
		from, _ := strconv.Atoi(first) // the patterns match digits only
		to, err := strconv.Atoi(last)
		if err != nil {
			to = from
		}
		for n := from; n <= to; n++ {
			name := prefix + strconv.Itoa(n)
			if (isRange || n == from || n == to) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	for _, m := range serverName.FindAllStringSubmatch(caption, -1) {
		add("S", m[1], m[2], true)
	}
	for _, m := range entryName.FindAllStringSubmatch(caption, -1) {
		add("e", m[1], m[3], m[2] == "to")
	}
	for _, m := range writeName.FindAllStringSubmatch(caption, -1) {
		names = append(names, m[1]+"="+m[2])
	}
	namesServers := serverName.MatchString(caption)
	for _, m := range termName.FindAllStringSubmatch(caption, -1) {
		if ofEntries := m[1] != ""; ofEntries || !namesServers {
			add("t", m[2], m[4], m[3] == "to")
		}
	}
	return strings.Join(names, " ")
}

// nameSubjects sets each caption's Named field to the highlight tokens for its text.
func nameSubjects(steps []caption) {
	for i := range steps {
		steps[i].Named = spotlightOf(steps[i].Text)
	}
}
