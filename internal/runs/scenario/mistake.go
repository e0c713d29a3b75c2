package scenario

// This file builds the error messages for unexpected words, with suggested corrections.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/spelling"
)

const (
	maxShown  = 40 // the characters of a word that an error repeats
	maxListed = 8  // the alternatives that an error lists in full
)

// shown formats a word for an error.
func shown(word string) string {
	if word == "" {
		return "the end of the line"
	}
	if runes := []rune(word); len(runes) > maxShown {
		word = string(runes[:maxShown]) + "..."
	}
	return strconv.Quote(word)
}

// expected returns the error for a word that is not what the syntax requires.
func (l *line) expected(what, word string) error {
	return l.errorf("expected %s, but found %s", what, shown(word))
}

// nearest returns the name that a mistyped word probably stands for, or "".
func nearest(word string, names []string) string {
	if len(word) < 3 || len(word) > maxShown {
		return ""
	}
	return spelling.Closest(word, names)
}

func isNear(word, name string) bool { return nearest(word, []string{name}) != "" }

// choice returns the error for a word that is none of the given names.
func (l *line) choice(what, word string, names []string) error {
	if meant := nearest(word, names); meant != "" {
		return l.suggest(what, word, meant)
	}
	list := "use " + strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
	if len(names) > maxListed {
		list = "examples are " + strings.Join(names[:3], ", ") + " and " + names[3]
	}
	if word == "" {
		return l.errorf("the %s is missing; %s", what, list)
	}
	return l.errorf("unknown %s %s; %s", what, shown(word), list)
}

func (l *line) suggest(what, word, meant string) error {
	return l.errorf("unknown %s %s; did you mean %q?", what, shown(word), meant)
}

// synonyms lists, after a keyword, the words that people may try instead of it.
var synonyms = [...]string{"kill: crash fail down", "restart: start recover reboot revive",
	"propose: write put append send", "read: get", "run: wait sleep tick", "run until: until",
	"campaign: elect timeout", "expect: assert check verify", "nodes: servers cluster",
	"partition S1 | S2 S3: split isolate", "change learn: learner learners",
	"cut: disconnect", "heal: connect reconnect", "#: //",
	"set elections: elections", "set roundTrip: roundtrip", "set electionTimeout: electiontimeout"}

// unknownCommand returns the error for the first word of a line, or for the command after "expect
// refused".
func (l *line) unknownCommand(word string, refused bool) error {
	var names []string
	for _, v := range verbs() {
		names = append(names, v.word())
	}
	if refused {
		return l.choice("command", word, names)
	}

	for _, row := range synonyms {
		meant, others, _ := strings.Cut(row, ": ")
		if slices.Contains(strings.Fields(others), strings.ToLower(word)) {
			return l.suggest("command", word, meant)
		}
	}

	if word == "no" || slices.Contains(termNames(), word) {
		return l.errorf(`%q starts a condition; write "expect" or "run until" before it`, word)
	}
	if isServer(word) {
		return l.errorf(`a line starts with its command, as in "campaign %s"`, word)
	}

	meant := nearest(word, slices.Concat([]string{"run", "expect"}, names, settingNames(),
		[]string{"spotlight", "light"}))
	switch {
	case meant == "":
		return l.errorf(`unknown command %s; a caption starts with ">", and a comment with "#"`,
			shown(word))
	case slices.Contains(settingNames(), meant) && !slices.Contains(names, meant):
		return l.suggest("setting", word, meant)
	}
	return l.suggest("command", word, meant)
}

// unknownCondition returns the error for the first word of a condition.
func (l *line) unknownCondition(word string) error {
	switch {
	case word == "not":
		return l.suggest("condition", word, "no")
	case isServer(word):
		return l.errorf(`a condition starts with its name, as in "leader %s" or "role %s follower"`,
			word, word)
	case slices.Contains(roleNames(), word):
		return l.suggest("condition", word, "role S1 "+word)
	case slices.Contains(eventNames(), word):
		return l.suggest("condition", word, "event "+word)
	case l.peek() == "=" && nearest(word, termNames()) == "":
		return l.errorf(`a condition about a write starts with "entry", "value" or "receipt"`)
	}
	return l.choice("condition", word, termNames())
}
