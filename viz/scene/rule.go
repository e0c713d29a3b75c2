package scene

import (
	"cmp"
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// DisabledRule returns the name of the bug (see package mutant) with which a source runs, or "".
func DisabledRule(h *trace.Header) string {
	_, rest, _ := strings.Cut(h.URI, "&bug=")
	name, _, _ := strings.Cut(rest, "&")
	return name
}

// ruleText returns the notice about the rule that is switched off, or "" if there is none.
func (p *Picture) ruleText(v *View) string {
	if name := cmp.Or(v.DisabledRule, v.Spotlight.off); name != "" {
		return p.words.pair("Rule off", ": ", cmp.Or(ruleNames[name], short(name, 32)))
	}
	return ""
}

// ruleMargins is the width of the notice without its text, in CSS pixels.
const ruleMargins = 50

func (p *Picture) ruleWidth(v *View) float32 {
	if text := p.ruleText(v); text != "" {
		return p.words.width(text, 14, true) + ruleMargins + 1
	}
	return 0
}

// drawRule draws a switch in its off position, and names the rule that is disabled.
func (b *pen) drawRule() {
	r, k := b.p.lay.rule, b.k
	if r.hw <= 0 {
		return
	}
	b.reserve(r)
	b.fillRect(r, theme.RadiusSmall*k, b.t.Card)
	b.outlineRect(r, theme.RadiusSmall*k, 1.4*k, b.t.Ink)
	b.box(r.left()+21*k, r.y, 13*k, 7*k, 7*k, 0, b.t.Link)
	b.disc(r.left()+15*k, r.y, 5.5*k, b.t.Ink)
	full, width := b.p.ruleText(b.v), 2*r.hw-ruleMargins*k
	if text, size := b.fit(width, 14, true, full); text != "" {
		b.bold(r.left()+40*k, r.y, size, FromLeft, b.t.Ink, text)
		return
	}
	text, size := b.fit(width, theme.TextSmall, false, full, "Rule off")
	b.text(r.left()+40*k, r.y, size, FromLeft, b.t.Ink, text)
}

// ruleNames maps each bug of package mutant, and each setting that an "off:" token of a spotlight
// can name, to the rule that it disables.
var ruleNames = map[string]string{
	"snapshots":                          "take snapshots",
	"pre-vote":                           "ask before an election",
	"no-majority":                        "a majority decides",
	"votes-for-everyone":                 "one vote per term",
	"votes-unconditionally":              "one vote per term",
	"vote-forgotten":                     "one vote per term",
	"vote-not-saved":                     "save a vote first",
	"own-vote-not-saved":                 "save a vote first",
	"any-vote-counts":                    "ignore replies of old terms",
	"old-answer-counts":                  "ignore replies of old terms",
	"log-not-compared":                   "compare logs before voting",
	"log-compared-by-length":             "compare terms of last entries",
	"log-compared-by-term-alone":         "compare log lengths too",
	"log-told-by-term":                   "describe the log truthfully",
	"log-told-as-it-was":                 "describe the log truthfully",
	"old-term-again":                     "a new term for each election",
	"union-elects":                       "old and new majority decide",
	"union-commits":                      "old and new majority decide",
	"new-majority-commits":               "old and new majority decide",
	"learner-stands":                     "only voters count",
	"learner-counts":                     "only voters count",
	"one-voter-shortcut":                 "only voters count",
	"learner-refuses":                    "a learner votes if asked",
	"old-term-unanswered":                "reject requests of old terms",
	"old-append-counts":                  "reject requests of old terms",
	"term-hidden-by-log":                 "adopt a later term",
	"time-out-by-success":                "the leader refills timers",
	"leads-with-stuck-disk":              "a stuck leader steps down",
	"leader-not-heeded":                  "no vote while a leader lives",
	"lease-not-honoured":                 "no vote while a leader lives",
	"refusal-restarts-time-out":          "a refusal refills no timer",
	"late-heartbeat-wakes":               "ignore late heartbeats",
	"previous-term-not-compared":         "check the previous entry",
	"never-truncates":                    "delete conflicting entries",
	"log-kept-behind-snapshot":           "delete conflicting entries",
	"truncate-always":                    "keep matching entries",
	"truncate-by-hint":                   "keep matching entries",
	"truncate-to-start":                  "keep matching entries",
	"ack-own-last-index":                 "confirm only what was sent",
	"ack-not-saved":                      "save before replying",
	"older-write-counts":                 "count only what is on disk",
	"own-entry-counts-unsaved":           "count only what is on disk",
	"sync-tried-again":                   "count only what is on disk",
	"leader-takes-appends":               "a leader keeps its log",
	"loss-not-repaired":                  "a leader keeps retrying",
	"silent-when-full":                   "a leader keeps retrying",
	"proposals-during-transfer":          "no writes during a handover",
	"no-entry-of-its-own":                "start with an empty entry",
	"commit-beyond-proven":               "commit only checked entries",
	"commit-beyond-end":                  "commit only checked entries",
	"commit-old-term-by-counting":        "count only your own term",
	"refused-and-done":                   "report an unknown outcome",
	"read-before-own-term":               "wait for a term’s first commit",
	"change-before-own-term":             "wait for a term’s first commit",
	"read-proven-by-old-round":           "check before each read",
	"read-without-round":                 "check before each read",
	"read-numbers-repeat":                "check before each read",
	"commit-forgotten":                   "a snapshot is committed",
	"lease-without-clock":                "end a lease in time",
	"lease-without-drift":                "end a lease in time",
	"lease-outlives-transfer":            "end a lease in time",
	"change-upon-change":                 "one change at a time",
	"joint-left-early":                   "one change at a time",
	"configuration-not-popped":           "members follow the log",
	"configuration-outlives-snapshot":    "members follow the log",
	"removed-leader-leaves-early":        "finish a membership change",
	"joint-not-left":                     "finish a membership change",
	"snapshot-with-newest-configuration": "a snapshot matches its index",
	"entry-not-applied":                  "a snapshot matches its index",
	"sessions-not-in-snapshot":           "remember serial numbers",
	"no-serial-numbers":                  "remember serial numbers",
	"idle-ledger-keeps-all":              "remove expired entries",
	"log-reset-early":                    "save a snapshot first",
	"compacted-early":                    "save a snapshot first",
	"any-tail-is-torn":                   "distrust a disk that lost data",
	"log-ends-at-damage":                 "distrust a disk that lost data",
	"doubt-ends-too-early":               "distrust a disk that lost data",
	"empty-disk-trusted":                 "distrust a disk that lost data",
	"older-copy-trusted":                 "distrust a disk that lost data",
	"forgotten-promise-counts":           "distrust a disk that lost data",
}
