package notation

// This file finds what the prose of a post says about the number of servers.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// serverCount is a number of servers that a line mentions.
type serverCount struct {
	n, line int
	whole   bool // it is the cluster's size: "I have 3 nodes", but not "3 nodes have the entry"
}

// serverCounts returns the numbers of servers that the prose mentions.
func (p *post) serverCounts() (counts []serverCount) {
	for _, l := range slices.Concat(p.prose, p.later) {
		for i := range l.words {
			if c := countAt(l.words, i); c.n > 1 {
				c.line = l.number
				counts = append(counts, c)
			}
		}
	}
	return counts
}

// numeralAt returns the number at a position, in digits or as a word, or 0. Chinese has no spaces,
// so it also returns the characters that follow a Chinese numeral.
func numeralAt(ws words, i int) (n int, suffix string) {
	// The list has eight numerals, 2 to 9, for each of English, German and Chinese. So numeral k
	// has the value k%8+2, and the Chinese numerals start at k = 16.
	for k, numeral := range strings.Fields(`two three four five six seven eight nine ` +
		`zwei drei vier fünf sechs sieben acht neun 两 三 四 五 六 七 八 九`) {
		if _, after, ok := strings.Cut(ws.at(i), numeral); (ok && k >= 16) || ws.at(i) == numeral {
			n, suffix = k%8+2, after
		}
	}
	isName := ws.gluedAt(i) && len(ws.at(i-1)) == 1 && (isWord(ws.at(i-1)) || ws.at(i-1) == ".")
	if digits, ok := ws.number(i); ok && !isName &&
		!in(termWords+` step figure entry `+indexWords, ws.at(i-1)) {
		n = digits
	}
	return n, suffix
}

// countAt returns the count that starts at a position, or the zero value.
func countAt(ws words, i int) serverCount {
	n, noun := numeralAt(ws, i)
	next := i + 1
	for in(`- raft etcd consul voting total identical physical virtual different separate`,
		ws.at(next)) {
		next++
	}
	if noun == "" {
		noun = ws.at(next)
	}
	noun = strings.TrimLeft(noun, "个台")

	lead, previous := ws[max(0, i-3):i], ws.at(i-1)
	isDenominator := in(`of /`, previous) && (isNumber(ws.at(i-2)) || ws.at(i-2) == "out")
	switch {
	case strings.HasPrefix(noun, "节点"), strings.HasPrefix(noun, "服务器"),
		strings.HasPrefix(noun, "机器"):
		phrase := previous + ws.at(i) + noun
		return serverCount{n: n, whole: strings.Contains(phrase, "共") ||
			strings.Contains(phrase, "集群有") || strings.HasSuffix(noun, "集群")}
	case previous == "of" && ws.at(i-2) == "cluster",
		lead.has(`of total`) && in(clusterWords, ws.at(i-2)) && in(`is : =`, previous),
		lead.has(`cluster`) && lead.has(`size`) && in(`size is of : =`, previous):
		return serverCount{n: n, whole: true}
	case in(clusterWords+` member replica voters instances pods hosts`, noun) &&
		!isNumber(ws.at(next+1)):
		return serverCount{n: n, whole: isWholeCluster(lead, ws[min(next+1, len(ws)):])}
	case noun == "followers":
		// Add one for the leader, which is not among the n followers.
		return serverCount{n: n + 1}
	case n > board.MaxServers:
	case in(`peers voters members`, ws.at(i)) && ws.at(i+2) == "[" && ws.at(i+4) == ",":
		return serverCount{n: ws[i+2].span / 2} // a list of IDs with commas
	case previous == "=" && ws.at(i-2) == "n" && (i == 2 || ws.has(`cluster `+clusterWords)),
		lead.has(`replication`) && lead.has(`factor`),
		previous == "are" && noun == "of" && ws.at(next+1) == "them",
		ws.at(i-2) == "of" && in(`the my our`, previous) && (noun == "logs" || !isWord(noun)),
		isDenominator && ws.has(`majority quorum votes acks 多数`) &&
			!in(logWords+" entries", noun):
		return serverCount{n: n} // as in "N = 5", "two of the five" and "a majority, 3 of 5"
	}
	return serverCount{}
}

// isWholeCluster reports whether the words before and after a phrase such as "3 nodes" make it the
// size of the cluster.
func isWholeCluster(before, after words) bool {
	previous := before.at(len(before) - 1)
	if in(`only just exactly nur`, previous) {
		previous = before.at(len(before) - 2)
	}

	switch {
	case before.has(`majority minority quorum partition side split splits mehrheit`),
		before.has(`entry replicated`):
		return false
	case after[:min(2, len(after))].has(`cluster group setup system deployment raft total`):
		return !in(sentenceEnds+" ,", after.at(0)) || isWholeCluster(before, nil)
	case in(`have has had run runs running use using are up consider haben habe hat`, previous),
		before.has(`cluster raft`) && in(`with of mit aus`, previous):
		return !in(`that which of with without holding having left up alive behind `+downWords,
			after.at(0))
	}

	hasNeutralSuffix := !isWord(after.at(0)) || (after.at(0) == "in" && in(`my our`, after.at(1)))
	hasNeutralPrefix := !isWord(previous) || in(`with my our all assume mit`, previous)
	return hasNeutralSuffix && hasNeutralPrefix
}
