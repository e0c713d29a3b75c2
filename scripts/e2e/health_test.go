//go:build linux

package e2e

import (
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// incidentSays waits until the incident view has a state, and its status matches a pattern.
func incidentSays(b *browser, health, pattern string) {
	b.t.Helper()
	b.waitFor("the incident view is "+health+", and says "+pattern, `(told =>
		told.dataset.health === %q && new RegExp(%q).test(told.innerText.replace(/\s+/g, " "))
	)(document.querySelector("incident-view .told"))`, health, pattern)
}

// lists waits until a row of the incident view matches a pattern.
func lists(b *browser, pattern string) {
	b.t.Helper()
	b.waitFor("a row says "+pattern, `[...document.querySelectorAll(%q)]
		.some(row => new RegExp(%q).test(row.innerText.replace(/\s+/g, " ")))`, incidentRows, pattern)
}

func TestAnOutageWithoutAnElectionIsShownAndKept(t *testing.T) {
	c := startUsedCluster(t)
	c.page.chooseInMenu("more-menu .incident")
	incidentSays(c.page, "healthy", `Writes can be committed`)

	leader, _ := c.page.until("there is a leader", hasLeader).leader()
	for i, s := range c.servers {
		if i+1 != leader {
			s.Disk.Hang()
		}
	}
	incidentSays(c.page, "problem", `No write has been committed for at least [12]\d s`)
	c.page.shot("health-outage")

	status := c.client.start(c.command("status")...)
	poll(t, "status has exited", func() bool { return !status.Running() })
	if want := regexp.MustCompile(`cannot commit(?s).*pending.*disk`); !want.MatchString(status.Output()) {
		t.Errorf("status printed:\n%s", status.Output())
	}

	for _, s := range c.servers {
		s.Disk.Resume()
	}
	c.client.run(c.command("status", "--wait", "2m")...)

	late := open(t, c.attach(), 1366, 625)
	late.chooseInMenu("more-menu .incident")
	lists(late, `The cluster committed nothing for about \d\d s`)
	incidentSays(late, "healthy", `outages? since .* about \d\d s`)
	late.shot("health-late")
}

func TestAClusterWithoutServersIsUnknownAndThatTimeIsAnOutage(t *testing.T) {
	c := startUsedCluster(t)
	b := c.page
	b.chooseInMenu("more-menu .incident")
	incidentSays(b, "healthy", `Writes can be committed`)

	for _, s := range c.servers {
		s.Kill()
	}
	incidentSays(b, "unknown", `no working connection .* The cluster's state has been unknown since \d\d:\d\d:\d\d\.$`)
	b.waitFor("the header says since when", `/unknown.since.\d\d:/.test(document.querySelector("cluster-status").innerText)`)
	b.waitFor("no panel covers the notice", `(notice => (box => box.height > 0 &&
		notice.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2))
	)(notice.getBoundingClientRect()))(document.querySelector("alert-banner"))`)
	b.shot("health-unknown")

	time.Sleep(5 * time.Second) // the length of the outage
	for _, s := range c.servers {
		c.start(s)
	}
	lists(b, `The cluster committed nothing for (about|at least) ([4-9]|\d\d)(\.\d)? s\. All servers had stopped`)
	b.shot("health-restarted")
}

func TestACleanStopIsCalledAStop(t *testing.T) {
	c := startUsedCluster(t)
	c.says(`can survive one more failure`)
	c.must(c.servers[2].Stop(syscall.SIGTERM))
	c.says(`S3 has shut down, and has not restarted`)

	c.start(c.servers[2])
	c.says(`can survive one more failure`)
	late := open(t, c.attach(), 1366, 625)
	late.chooseInMenu("more-menu .incident")
	lists(late, `S3 restarted`)
	if rows := eval[string](late, `document.querySelector("incident-view .past").innerText`); strings.Contains(rows, "reach S3") {
		t.Errorf("the rows blame a link:\n%s", rows)
	}
}
