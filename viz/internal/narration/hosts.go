package narration

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
)

// The number of characters in the two excerpts of a long host name.
const (
	longHostExcerpt  = 16
	shortHostExcerpt = 8
)

// hostList holds the hosts of the live servers, and the excerpts that are shown if an address does
// not fit on a card.
type hostList struct {
	names       []string // sorted, without duplicates
	long, short []string // the excerpt of each name
	scratch     []string // reused by update
}

// update reads the servers' addresses. It allocates only if the set of hosts has changed.
func (h *hostList) update(nodes []*trace.NodeState) {
	h.scratch = h.scratch[:0]
	for _, n := range nodes {
		if host, _ := splitAddress(n.Fact(factAddress)); host != "" {
			h.scratch = append(h.scratch, host)
		}
	}
	slices.Sort(h.scratch)
	h.scratch = slices.Compact(h.scratch)
	if slices.Equal(h.scratch, h.names) {
		return
	}
	h.names = slices.Clone(h.scratch)
	h.long = distinctExcerpts(h.names, longHostExcerpt)
	h.short = distinctExcerpts(h.names, shortHostExcerpt)
}

// splitAddress returns the host and the port of an address, which may start with a URL scheme. The
// port is empty if the address has none. An IPv6 host keeps its brackets.
func splitAddress(address string) (host, port string) {
	if _, rest, ok := strings.Cut(address, "://"); ok {
		address = rest
	}
	colon := strings.LastIndexByte(address, ':')
	if strings.Trim(address[colon+1:], "0123456789") != "" {
		return address, ""
	}
	return address[:max(colon, 0)], address[colon+1:]
}

// distinctExcerpts shortens all names to the same range of characters, and chooses the range in
// which the most names differ. Hosts can differ at the start (db-1.example.com), in the middle
// (db.eu.example.com) or at the end (an IP address).
func distinctExcerpts(names []string, length int) []string {
	longest := 0
	for _, name := range names {
		longest = max(longest, len(name))
	}
	var best []int // the offsets at which the most excerpts differ
	maxDistinct := 0
	for offset := range max(longest-length, 0) + 1 {
		excerpts := excerptsAt(names, offset, length)
		slices.Sort(excerpts)
		switch distinct := len(slices.Compact(excerpts)); {
		case distinct > maxDistinct:
			best, maxDistinct = []int{offset}, distinct
		case distinct == maxDistinct:
			best = append(best, offset)
		}
	}
	if best[0] == 0 { // the start of a name is the easiest part to recognize
		return excerptsAt(names, 0, length)
	}
	// The median offset shows the characters on both sides of the difference.
	return excerptsAt(names, best[len(best)/2], length)
}

// excerptsAt returns length characters of each name from an offset on, or its last characters if it
// ends earlier. An ellipsis replaces each part that is left out.
func excerptsAt(names []string, offset, length int) []string {
	excerpts := make([]string, len(names))
	for i, name := range names {
		runes := []rune(name)
		end := min(offset+length, len(runes))
		start := max(end-length, 0)
		excerpts[i] = string(runes[start:end])
		if start > 0 {
			excerpts[i] = "…" + excerpts[i]
		}
		if end < len(runes) {
			excerpts[i] += "…"
		}
	}
	return excerpts
}
