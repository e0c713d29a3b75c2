package sequence

// This file adds the rows that span all lifelines: waits, folds and banners.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// minLongWait is the shortest time without a drawn event that gets a row; see longWait.
	minLongWait = 75 * raft.Millisecond
	// maxLinkSpread is the longest time between changes of links that count as one action. On a
	// live cluster, each server reports its own links.
	maxLinkSpread = 50 * raft.Millisecond
	// maxSamplingPause is the longest time without sampling that belongs to a sampled stretch.
	maxSamplingPause = 2 * raft.Second
	// maxOpened is the number of messages that one click on a fold unfolds.
	maxOpened = 48
)

// gap collects what has been folded since the previous GapRow.
type gap struct {
	since raft.Time // the time of the newest drawn step
	fold  Fold
	// ordinals has the first event of each folded message that a click can unfold.
	ordinals []uint64
	first    uint64    // the ordinal of the first folded message
	firstAt  raft.Time // its time
	last     uint64    // the ordinal of the newest folded step
}

// longWait returns the shortest time without a drawn event that the margin names.
func (a *arranger) longWait() raft.Time {
	if a.isExcerpt {
		return excerptWait
	}
	return max(a.header.ElectionMin/2, minLongWait)
}

// fold counts a step that is not drawn. A message is counted at its first step in the diagram.
func (a *arranger) fold(s *step) {
	g, m := &a.gap, s.message
	g.last = s.ordinal
	if s.details != nil {
		return
	}
	if s.kind == stepEnd && m.tail != never && m.tail >= a.d.Events.From {
		return
	}
	if s.kind == stepSend && m.tail < a.d.Events.From {
		return // a copy of an earlier message; it is counted where it ends
	}

	isRefused := a.isRefusedRetry(m.request)
	if isRefused && m.kind == Response {
		return // it was counted with its call
	}

	if g.fold.Messages() == 0 {
		g.first, g.firstAt = s.ordinal, s.at
	}
	g.ordinals = append(g.ordinals, min(m.tail, m.head))
	if isRefused {
		g.fold.addRefusal(reasonText(m.request.result.Why))
		return
	}

	if m.lost != 0 && m.head < a.Until {
		g.fold.Lost++
	}
	category := m.category
	if a.Summary {
		category = summaryCategory(m)
	}
	counts := [...]*int{categoryOther: &g.fold.Other, categoryHeartbeat: &g.fold.Heartbeats,
		categoryRepeated: &g.fold.Repeated, categoryChunk: &g.fold.Chunks,
		categoryBackground: &g.fold.Background, categoryPreVote: &g.fold.PreVotes,
		categoryReply: &g.fold.Replies}
	*counts[category]++
}

// closeGap adds a GapRow before a drawn step if one is due. That is the case after a long wait, and
// before anything that starts a new episode, so that earlier messages do not seem to be part of it.
func (a *arranger) closeGap(s *step) {
	// A message that was sent before a fault or a long wait has to start above it.
	isFaultOrBanner := s.details != nil && (s.kind != stepNote || s.origin == fault)
	interrupts := isFaultOrBanner || s.at-a.gap.since >= a.longWait()
	if interrupts {
		a.flush()
	}

	isFirst := len(a.d.Rows) == 0 && len(a.pending) == 0
	isSpontaneous := s.kind == stepNote && s.origin == spontaneous
	serversArePolled := a.header.Caps&trace.Looked != 0
	isTimeout := isSpontaneous && (s.tone == Strong || s.persistent) && !serversArePolled
	isCall := s.kind == stepSend && s.message.kind == Call && !s.message.request.folded
	isOpened := a.isUnfolded(s.ordinal) && len(a.gap.ordinals) > 0
	startsEpisode := (isTimeout || isCall) && s.at-a.gap.since > maxLineSpread
	if a.Summary { // it has fewer such rows, but refused retries must precede the one that is drawn
		startsEpisode = isCall && s.message.request.previous != nil && len(a.gap.fold.Refusals) > 0
	}

	if interrupts || isFirst || startsEpisode || isOpened {
		a.addGapRow(s)
	}
	a.gap.since = max(a.gap.since, s.at)
}

// addGapRow adds a row for the wait and the folded messages before a step, if there are any.
func (a *arranger) addGapRow(next *step) {
	g := &a.gap
	wait := next.at - g.since
	if wait < a.longWait() || (a.isExcerpt && len(a.d.Rows) == 0) {
		wait = 0
	}
	if g.fold.Messages() == 0 {
		if wait == 0 {
			return
		}
		g.first = next.ordinal
	} else if g.firstAt < g.since {
		g.fold.Since = g.firstAt
	}
	if n := len(g.ordinals); n > 0 {
		g.fold.Opens = Range{g.ordinals[max(n-maxOpened, 0)], g.last + 1}
	}
	a.flush()
	i := a.addRow(GapRow, g.first, a.d.Start, Label{})
	a.d.Rows[i].Wait, a.d.Rows[i].Fold = wait, g.fold
	a.d.Rows[i].StartsEpisode = wait > 0 && !a.continuesExchange(next)
	a.gap = gap{since: g.since, ordinals: g.ordinals[:0]}
}

// continuesExchange reports whether a step completes something that is drawn above it.
func (a *arranger) continuesExchange(s *step) bool {
	if s.details != nil {
		return s.isFsync || s.ends != nil
	}
	return s.kind == stepEnd || s.message.kind == Reply || s.message.kind == Response
}

func (a *arranger) addBannerRow(kind RowKind, s *step, text string) {
	a.lastBanner = a.addRow(kind, s.ordinal, s.at, Label{Detail: text})
	a.noteCells[s.details] = &cell{row: a.lastBanner, isPlaced: true}
}

// placeSampled adds a banner if a sampled stretch starts or ends at s. A busy server catches up and
// falls behind again all the time, so a stretch ends only if no later step continues it soon.
func (a *arranger) placeSampled(s *step, later []step) {
	banner := func(text string) {
		marker := *s
		marker.kind, marker.details = stepBanner, &details{text: text}
		a.place(&marker)
	}
	if !a.isSampling {
		a.isSampling, a.hasSampled = true, true
		banner("Events are sampled from here on")
	}
	next := slices.IndexFunc(later, func(other step) bool {
		return other.kind == stepSampled || other.at-s.at > maxSamplingPause
	})
	if s.catchesUp && next >= 0 && later[next].at-s.at > maxSamplingPause {
		a.isSampling = false
		banner("All events are reported again")
	}
}

// repeatsBanner reports whether a banner says again that events are missing, with nothing drawn
// since it was last said.
func (a *arranger) repeatsBanner(s *step) bool {
	last := len(a.d.Rows) - 1
	return s.text == missedBanner && len(a.pending) == 0 && last >= 0 &&
		a.d.Rows[last].Label.Detail == s.text
}

// continuesLinkAction reports whether a step belongs to the same action as the changes of links
// that have been collected.
func (a *arranger) continuesLinkAction(s *step) bool {
	spread := s.at - a.links[0].at
	if s.kind != stepLink || spread > maxLinkSpread || (spread > 0 && a.isSimulated()) {
		return false
	}
	return !slices.ContainsFunc(a.links, func(other *step) bool {
		return other.link.From == s.link.From && other.link.To == s.link.To
	})
}

// addLinkBanners adds the rows for the changes of links that have been collected.
func (a *arranger) addLinkBanners() {
	for effect := range linkEffects {
		var first *step
		var links []trace.LinkSet
		for _, s := range a.links {
			if s.link.effect != effect {
				continue
			}
			links = append(links, s.link.LinkSet)
			if first == nil {
				first = s
			}
		}
		switch {
		case len(links) == 1:
			a.addBannerRow(BannerRow, first, first.text)
		case len(links) > 1 && effect == linkAltered:
			a.addBannerRow(BannerRow, first, a.alteredLinksText(links))
		case len(links) > 1:
			a.addBannerRow(BannerRow, first, a.names.Relabel(eventtext.CutText(links)))
		}
	}
	a.links = nil
}

// alteredLinksText describes several links whose delay, loss or other faults have changed.
func (a *arranger) alteredLinksText(links []trace.LinkSet) string {
	first := links[0]
	reverse := trace.LinkSet{From: first.To, To: first.From, Link: first.Link}
	if len(links) != 2 || links[1] != reverse {
		return fmt.Sprintf("%d links change", len(links))
	}
	text, _ := eventtext.Sentence(&trace.Event{Body: first}, nil, eventtext.Voice{})
	return fmt.Sprintf("%s (both directions)", a.names.Relabel(text))
}
