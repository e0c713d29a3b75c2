//go:build linux

package e2e

import (
	"encoding/base64"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Selectors for the top-level rows of the two lists of episodes.
const (
	eventRows    = "event-list li:not(.event)"
	incidentRows = "incident-view .past li"
)

// failover is a change of leader that a test has caused.
type failover struct{ from, to, term int }

func (f failover) title() string {
	return fmt.Sprintf("S%d took over from S%d in term %d.", f.to, f.from, f.term)
}

// row returns a script for the failover's row in a list. Its value is undefined if there is none.
func (f failover) row(list string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)]
		.find(row => row.querySelector("b").textContent === %q)`, list, f.title())
}

// text returns the sentences after the title of the failover's row.
func (f failover) text(b *browser, list string) string {
	b.t.Helper()
	return eval[string](b, `%s?.querySelector(".text").textContent ?? ""`, f.row(list))
}

// suspendLeader stops the leader's process until the web UI shows another leader. The caller
// resumes it.
func (c *usedCluster) suspendLeader() (f failover) {
	c.t.Helper()
	// The servers can measure an outage only if they have seen commits before it.
	c.page.waitFor("the requests of other clients are folded into one row", `(rows =>
		rows.some(row => /^\d[\d,]* entries committed in \d+ s$/.test(row.querySelector(".text").textContent)
			&& row.querySelector("[aria-expanded]")) && rows.length < 20
	)([...document.querySelectorAll(%q)])`, eventRows)
	from, term := c.page.until("there is a leader", hasLeader).leader()
	c.must(c.servers[from-1].Suspend())
	f.from = from
	c.page.until("another server leads", func(s state) bool {
		f.to, f.term = s.leader()
		return f.term > term
	})
	return f
}

// record runs 'raftarium record' until its file has a part of each server's event history, and
// returns that file.
func (c *usedCluster) record() []byte {
	c.t.Helper()
	path := filepath.Join(c.t.TempDir(), "incident.raftrace")
	recorder := c.client.start(c.command("record", path)...)
	poll(c.t, "the recording has the history of every server", func() bool {
		if !recorder.Running() {
			c.t.Fatalf("record printed:\n%s", recorder.Output())
		}
		return len(serversInHistory(path)) == len(c.servers)
	})
	c.must(recorder.Stop(syscall.SIGINT))
	file, err := os.ReadFile(path)
	c.must(err)
	return file
}

// serversInHistory returns the servers whose start is in the event history of a recording. The
// file may be missing or incomplete.
func serversInHistory(path string) map[raft.NodeID]bool {
	file, _ := os.ReadFile(path) // OpenRecording rejects an empty result
	recording, err := trace.OpenRecording(file)
	if err != nil {
		return nil
	}
	servers := map[raft.NodeID]bool{}
	for {
		events, _, err := recording.Next(math.MaxInt64, make([]trace.Event, 0, 256))
		for i := range events {
			if e, ok := history.FromTrace(&events[i]); ok && e.Kind == history.Started {
				servers[e.Node] = true
			}
		}
		if err != nil || len(events) == 0 {
			return servers
		}
	}
}

// TestAFailoverIsOneEpisodeWhereverItIsShown stops and resumes the process of a busy cluster's
// leader. A page that was open, a page that opens later and a later recording list the same episode.
func TestAFailoverIsOneEpisodeWhereverItIsShown(t *testing.T) {
	c := startUsedCluster(t)
	b := c.page
	f := c.suspendLeader()
	c.must(c.servers[f.from-1].Resume())

	// A busy machine may have stalled the old leader at other times too.
	explained := regexp.MustCompile(fmt.Sprintf(`^The process of S%d (did not run for about [\d.]+ s|`+
		`stalled repeatedly)\. There was no working leader for ((about|at least) ([\d.]+) (m?s))\.$`, f.from))
	var match []string
	b.eventually(f.title()+" has its cause and its length", func() bool {
		match = explained.FindStringSubmatch(f.text(b, eventRows))
		return match != nil
	})
	seconds, _ := strconv.ParseFloat(match[4], 64) // 0 fails the check
	if match[5] == "ms" {
		seconds /= 1000
	}
	if seconds < 0.7 { // the election timeout of 1 s, minus a heartbeat and rounding
		t.Errorf("the outage is shorter than the election timeout: %s", match[0])
	}
	hasSameRow := func(other *browser, list string) {
		t.Helper()
		other.eventually(list+" has the same row", func() bool {
			text := f.text(other, list)
			return explained.MatchString(text) && text == f.text(b, eventRows)
		})
	}

	toggle := f.row(eventRows) + `.querySelector("[aria-expanded]")`
	b.waitFor("the row is closed", `%s.ariaExpanded === "false" && !document.querySelector("event-list .event")`, toggle)
	eval[any](b, `%s.click()`, toggle)
	b.waitFor("the row opens to the vote and the stall", `%s.ariaExpanded === "true" &&
		[/^S%d votes for S%d/, /^S%d did not run for/].every(wanted =>
			[...document.querySelectorAll("event-list .event .what")].some(e => wanted.test(e.textContent)))`,
		toggle, 6-f.from-f.to, f.to, f.from)
	b.shot("episode-open")

	late := open(t, c.attach(), 1366, 625)
	hasSameRow(late, eventRows)
	if eval[bool](late, `!!%s.querySelector("[data-replay]")`, f.row(eventRows)) {
		t.Error("a page that has not seen the election offers to replay it")
	}
	late.waitFor("the list says how far back it reaches", `(reach => reach && reach[1] ===
		[...document.querySelectorAll("event-list li time i")].at(-1).textContent
	)(/^This history reaches back to (\d\d:\d\d:\d\d)\.$/.exec(document.querySelector("event-list .folded").textContent))`)
	late.shot("episode-late")

	for _, page := range []*browser{b, late} {
		page.chooseInMenu("more-menu .incident")
		hasSameRow(page, incidentRows)
		// A server's report can arrive late and change the length, so one script reads both texts.
		page.waitFor("the summary has the length of the row", `((row, summary) => row && summary && row[1] === summary[1])(
			/There was no working leader for (.+)\.$/.exec(%s.querySelector(".text").textContent),
			/^1 outage since \d\d:\d\d:\d\d, lasting (.+? m?s)\./.exec(
				document.querySelector("incident-view .summary").textContent))`, f.row(incidentRows))
		page.shot("episode-incident")
		page.strike("Escape")
	}
	late.quiet()
	late.close()

	// This page has never seen the cluster, so its rows can only come from the recording.
	site, err := pages()
	c.must(err)
	viewer := visit(t, site, "?nodes=3&clients=0")
	viewer.drop(fmt.Sprintf(`new File([Uint8Array.from(atob(%q), c => c.charCodeAt(0))], "incident.raftrace")`,
		base64.StdEncoding.EncodeToString(c.record())))
	viewer.until("the recording is shown", func(s state) bool { return s.Source == "recording" })
	viewer.strike("End")
	hasSameRow(viewer, eventRows)
	viewer.shot("episode-recording")
	viewer.quiet()
	viewer.close()

	// After another election, Replay must still play the one of its row.
	c.client.run(c.command("transfer", strconv.Itoa(f.from))...)
	b.until("the old leader leads again", func(s state) bool {
		id, term := s.leader()
		return id == f.from && term > f.term
	})
	// A replay runs in real time, so the page collects its steps itself.
	eval[any](b, `(step => {
		window.replayed = new Set();
		new MutationObserver(() => replayed.add(step.textContent))
			.observe(step, { childList: true, characterData: true, subtree: true });
	})(document.querySelector("replay-bar .step"))`)
	b.waitFor("the row has a Replay button", `(e => (e?.click(), e))(%s.querySelector("[data-replay]"))`, f.row(eventRows))
	b.waitFor("the replay shows the campaign of the row's winner",
		`[...replayed].some(step => /^S%d (asks|wins)/.test(step))`, f.to)
	b.quiet()
}
