package sequencetest

// This file checks the rows that concern all lifelines.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// checkBanners checks that every cut, heal and violation has a row, and that no event moves across
// such a row.
func (c *checker) checkBanners() {
	labels := map[int]string{}
	for i, row := range c.d.Rows {
		if row.Kind != sequence.BannerRow && row.Kind != sequence.ViolationRow {
			continue
		}
		k := int(row.Ordinal)
		labels[k] = row.Label.String()
		if labels[k] == "" {
			c.errorf("the banner in row %d has no label", i)
		}
		for _, m := range c.marks {
			if m.ordinal != k && m.ordinal < k != (m.row < i) {
				c.errorf("%v is on the wrong side of row %d, %q (event %d)", m, i, row.Label, k)
			}
		}
	}
	c.checkBannerLabels(labels)
}

// checkBannerLabels checks the labels of the banners, by their ordinals, against the events.
func (c *checker) checkBannerLabels(labels map[int]string) {
	var recent, unproven []string // the banners of the current moment
	cut := map[[2]string]bool{}
	for k := range c.to {
		// A simulation changes all links of a command at once.
		if k > 0 && c.Events[k].At > c.Events[k-1].At && !c.isLive() {
			recent = nil
			if len(unproven) > 0 {
				break
			}
		}
		if labels[k] != "" {
			recent, unproven = append(recent, labels[k]), append(unproven, labels[k])
		}
		switch b := c.Events[k].Body.(type) {
		case trace.Violation:
			if c.inRange(k) && labels[k] == "" {
				c.errorf("the violation in event %d has no row", k)
			}
		case trace.LinkSet:
			cut[[2]string{c.name(b.From), c.name(b.To)}] = b.Link.Cut
			if c.inRange(k) && c.effects[k].cutsOrHeals && !slices.ContainsFunc(recent,
				func(label string) bool { return c.describesLink(label, &b) }) {
				c.errorf("event %d, %+v, is described by none of the banners %q", k, b, recent)
			}
		}
		unproven = slices.DeleteFunc(unproven, func(label string) bool { return holds(label, cut) })
	}
	if len(unproven) > 0 {
		c.errorf("the banners %q are not true of all links that they name", unproven)
	}
}

var (
	twoSides   = regexp.MustCompile(`^(.+) (?:is|are) (cut off from|reconnected to) (.+)$`)
	serverName = regexp.MustCompile(`\pL+\d+`)
	oneLink    = regexp.MustCompile(`^The link from (\w+) to (\w+) `)
)

// holds reports whether a label that names two sides is true of all links between them, in both
// directions. It returns true for other labels.
func holds(label string, cut map[[2]string]bool) bool {
	m := twoSides.FindStringSubmatch(label)
	if m == nil {
		return true
	}
	want := m[2] == "cut off from"
	for _, a := range serverName.FindAllString(m[1], -1) {
		for _, b := range serverName.FindAllString(m[3], -1) {
			if cut[[2]string{a, b}] != want || cut[[2]string{b, a}] != want {
				return false
			}
		}
	}
	return true
}

// describesLink reports whether a banner's label covers the cut or heal of one link.
func (c *checker) describesLink(label string, b *trace.LinkSet) bool {
	lists := func(side string, id raft.NodeID) bool {
		return strings.HasSuffix(side, " servers") ||
			slices.Contains(serverName.FindAllString(side, -1), c.name(id))
	}

	if m := twoSides.FindStringSubmatch(label); m != nil {
		if (m[2] == "cut off from") != b.Link.Cut {
			return false
		}
		return (lists(m[1], b.From) && lists(m[3], b.To)) ||
			(lists(m[1], b.To) && lists(m[3], b.From))
	}

	if m := oneLink.FindStringSubmatch(label); m != nil &&
		(m[1] != c.name(b.From) || m[2] != c.name(b.To)) {
		return false
	}
	if strings.Contains(label, "change") {
		return true
	}
	if b.Link.Cut {
		return strings.Contains(label, "cut")
	}
	return strings.Contains(label, "healed")
}

// isLive reports whether the run is that of real servers, or a recording of them.
func (r *Run) isLive() bool { return r.Header.Epoch != 0 }
