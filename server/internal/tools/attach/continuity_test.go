package attach

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// playPhases polls a cluster of three for ten seconds in each phase, and returns the evidence for
// each new history. A phase lists the responding members as "ID term commit leader". The leader "-"
// means none, and a fifth word marks another cluster ID. The prefix "~" marks a lagging observation.
func playPhases(t *testing.T, phases []string) (found []string) {
	c, now, cluster := newContinuity(pollInterval, requestTimeout), time.Unix(1, 0), ""
	for _, phase := range phases {
		for end := now.Add(10 * time.Second); now.Before(end); now = now.Add(pollInterval) {
			for _, text := range strings.FieldsFunc(phase, func(r rune) bool { return r == ',' }) {
				var o observation
				var id string
				text, o.lagging = strings.CutPrefix(strings.TrimSpace(text), "~")
				_, _ = fmt.Sscan(text, &o.member, &o.term, &o.commit, &o.leader, &id)
				o.leader = strings.Trim(o.leader, "-")
				if o.at, o.hasLeader = "http://"+o.member, o.leader != ""; id != cluster {
					o.foreign = whyClusterID
				}
				if why := c.observe(now, o, 3); why != "" {
					found, c, cluster = append(found, why), c.next(), id
				} else if o.leader == "b" && o.term == 2 && c.leaders[5] != "" &&
					!c.undecided(now, o.member) {
					t.Fatalf("%q of the wiped cluster is published in the old history", text)
				}
			}
		}
		for member := range c.records {
			if c.undecided(now, member) {
				t.Errorf("%s is still withheld after %q", member, phase)
			}
		}
	}
	return found
}

func TestOnlyAnotherHistoryEndsTheCurrentOne(t *testing.T) {
	const (
		old, wiped = "a 5 90 a, b 5 90 a, c 5 90 a|", "a 2 8 b, b 2 8 b, c 2 8 b"
		term       = "the term went back from 5 to 2"
		index      = "the log index went back from 90 to 8"
	)
	for _, test := range []struct{ name, phases, want string }{
		{"wiped", old + "|" + wiped, term},
		{"wiped between two polls", old + wiped, term},
		{"wiped twice", old + wiped + "|" + old + wiped, term + term},
		{"back one by one", old + "|a 1 3 -|a 2 8 b, b 2 8 b|" + wiped, term},
		{"wiped one by one", old + "a 5 90 a, b 1 3 -, c 5 90 a|" + wiped, term},
		{"an old member is left", old + "a 2 8 b, b 2 8 b, c 5 90 -|" + wiped, term},
		{"wiped and then ahead", old + "a 2 3 -, b 2 3 -, c 2 3 -|a 9 99 a, b 9 99 a", term},
		{"smaller", old + "a 2 4 a", term},
		{"restored after losing its quorum", "a 5 90 -|" + wiped, term},
		{"higher term", old + "|a 7 8 b, b 7 8 b, c 7 8 b", index},
		{"higher term and a member never seen", "a 5 90 a, b 5 90 a||c 7 8 c, a 7 8 c", index},
		{"one visible follower", "b 5 90 a||b 5 8 a", index},
		{"same term and index", old + "|a 5 90 b, b 5 90 b, c 5 90 b",
			"term 5 has another leader after an interruption"},
		{"another cluster", old + "a 9 200 a x, b 9 200 a x", whyClusterID},
		{"wiped behind gRPC-only ports", "~a 5 90 a, ~b 5 90 a||~a 2 8 b, ~b 2 8 b", term},

		{"a leader that has not committed yet", "~a 5 90 a, ~b 5 90 a||~a 5 90 b, ~b 5 90 b", ""},
		{"the same, after detailed samples", old + "|~a 5 90 b, ~b 5 90 b", ""},
		{"a member that applies slowly", "b 6 95 a|~b 5 90 a|b 6 95 a", ""},
		{"restarted with data", old + "|a 5 0 -|a 6 91 b, b 6 91 b, c 6 91 b", ""},
		{"one member wiped", old + "a 5 90 a, b 5 90 a, c 1 0 -|a 5 90 a, c 5 3 a|" + old, ""},
		{"the wiped member restarts first", old + "|c 1 3 -|a 6 91 a, c 6 91 a", ""},
		{"both followers wiped", old + "a 5 90 a, b 5 3 a, c 5 3 a", ""},
		{"one member starts its own cluster", old + "a 5 90 a, b 5 90 a, c 2 4 c", ""},
		{"a wiped candidate rejoins", "c 5 90 a|c 40 90 -|c 5 0 a|c 5 90 a", ""},
		{"two leaders at once", "a 5 90 a, b 5 90 b, c 5 90 b|b 5 90 b, c 5 90 b", ""},
		{"two leaders in turn", old + "a 5 90 b, b 5 90 b, c 5 90 b", ""},
		{"restart beside a foreign endpoint", old + "a 5 90 a, c 2 4 c x|c 2 4 c x|" + old, ""},
		{"an endpoint that was always foreign", "a 5 90 a|c 2 4 c x", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := playPhases(t, strings.Split(test.phases, "|"))
			if strings.Join(got, "") != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestRelayedMessagesAreDoubtedOnlyAfterAnInterruption(t *testing.T) {
	c, now := newContinuity(pollInterval, requestTimeout), time.Unix(1, 0)
	c.observe(now, observation{member: "a", term: 5, hasLeader: true, leader: "a"}, 3)
	later := now.Add(time.Second)
	if c.doubtsLeader(now, "b", 5) || c.doubtsLeader(later, "a", 5) ||
		c.doubtsLeader(later, "b", 6) {
		t.Error("a message of a cluster that continues is withheld")
	}
	if !c.doubtsLeader(later, "b", 5) || !c.doubtsLeader(later, "b", 2) {
		t.Error("a message of a restored cluster is checked against the old history")
	}
}
