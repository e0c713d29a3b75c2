package notation

// This file finds the first moment in a post that shows the same servers several times.

import (
	"slices"
	"strings"
)

// hasMoments reports whether a line shows a log before and after a change, as in "1 1 -> 1 1 2", or
// heads a table that does. Arrows between all entries are only separators.
func (l *line) hasMoments() bool {
	if !l.isLog {
		return l.words.has("|") && l.words.has("before") && l.words.has("after")
	}
	if l.words.at(0) == "t" && l.words.at(2) == ":" && isNumber(l.words.at(3)) &&
		!l.words.gluedAt(3) {
		return true // as in "t1: 1 1 2"
	}

	arrows, log := 0, l.words[len(l.label):len(l.words)-len(l.rest)]
	for i := range log {
		if isArrow(log, i) && (isNumber(log.at(i-1)) || log.at(i-1) == "]") && !log.gluedAt(i) {
			arrows++
		}
	}

	if l.other.has(`before after`) || (l.names == nil && l.label.has(`before`)) {
		return true
	}
	hasTwoForms := len(l.entries) == 2 && len(l.entries[0].numbers) != len(l.entries[1].numbers)
	return arrows == 1 && (len(l.entries) > 2 || hasTwoForms)
}

// cutLaterMoments splits the lines after the last log of the first moment. The next moment starts
// with a block that repeats a name or, if logs have no names, that follows a word such as "after".
func cutLaterMoments(lines []line) (first, later []line) {
	var names []string
	var positions []int
	for i, l := range lines {
		if l.isLog {
			if l.ownNames()[0] == "" && isBelowTitle(lines, i) && lines[i-1].isNamed() {
				l = lines[i-1]
			}
			names, positions = append(names, strings.ToLower(l.ownNames()[0])), append(positions, i)
		}
	}

	hasNames, block := strings.Join(names, "") != "", 0
	for k, i := range positions {
		if k > 0 && (!lines[i-1].isLog || lines[i].number > lines[i-1].number+1) {
			block = k // prose or a blank line starts a block
		}

		// Several servers may be called "Follower". A repetition of such a name therefore starts a
		// new moment only if the line before the block has a word such as "later".
		start, earlier := positions[block], names[:block]
		if len(earlier) < 2 ||
			(in(followerWords, names[k]) && !lines[start-1].words.has(laterWords)) {
			continue
		}

		// Without a caption, only the first name starts a moment. Another may be mistyped.
		same, caption := slices.Index(earlier, names[k]), lines[start-1]
		repeatsAfterCaption := same > 0 && lines[i].isNamed() && !caption.isLog
		repeatsName := names[k] != "" && (same == 0 || repeatsAfterCaption)
		mayRepeatUnnamed := !hasNames && len(names) >= 2*len(earlier)
		if repeatsName || (mayRepeatUnnamed && caption.words.has(laterWords)) {
			end := positions[len(earlier)-1] + 1
			for end < start && lines[end].names != nil && lines[end].colon &&
				len(lines[end].words) <= 3 && lines[end].number == lines[end-1].number+1 {
				end++ // an empty log, such as "S3:"
			}
			return lines[:end], lines[end:]
		}
	}
	return lines, nil
}
