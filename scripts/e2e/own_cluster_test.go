package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// ownCluster is three servers that were started from the folders of 'raftarium init'.
type ownCluster struct {
	t         *testing.T
	dir       string
	addresses []string
	servers   []*harness.Process
}

func startOwnCluster(t *testing.T, flags ...string) *ownCluster {
	c := &ownCluster{t: t, dir: t.TempDir(), addresses: ports.MustReserve(t, 3)}
	c.run(slices.Concat([]string{"init", c.dir}, c.addresses, flags)...)
	for id := 1; id <= 3; id++ {
		c.servers = append(c.servers, c.start("serve", "--config", c.settings(fmt.Sprint("s", id))))
	}
	c.run("status", "--config", c.settings("client"), "--wait", "2m")
	return c
}

func (c *ownCluster) settings(folder string) string {
	return filepath.Join(c.dir, folder, "raftarium.yaml")
}

func (c *ownCluster) run(args ...string) {
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		c.t.Fatalf("%v: %v\n%s", args, err, out)
	}
}

// start runs the program in the folder "client", where the web UI tells users to run its commands.
func (c *ownCluster) start(args ...string) *harness.Process {
	path, err := filepath.Abs(program)
	if err != nil {
		c.t.Fatal(err)
	}
	p := &harness.Process{Log: filepath.Join(c.t.TempDir(), "log"), Dir: filepath.Join(c.dir, "client")}
	if err := p.Start(append([]string{path}, args...)); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(p.Kill)
	return p
}

// attach starts 'raftarium attach', and returns it with the address that it prints.
func (c *ownCluster) attach(args ...string) (p *harness.Process, url string) {
	p = c.start(append([]string{"attach"}, args...)...)
	poll(c.t, "attach prints its address", func() bool {
		url = strings.TrimSpace(regexp.MustCompile(`http://127\S+\n`).FindString(p.Output()))
		return url != "" || !p.Running()
	})
	if url == "" {
		c.t.Fatalf("attach printed:\n%s", p.Output())
	}
	return p, url
}

func cutDirections(s state) (n int) {
	for _, l := range s.Links {
		if l.Cut {
			n++
		}
	}
	return n
}

func (b *browser) waitForText(selector, text string) {
	b.t.Helper()
	b.waitFor(selector+" says "+text, `document.querySelector(%q)?.innerText.includes(%q)`, selector, text)
}

// pressKillButton presses the action bar's second button as soon as that is available.
func (b *browser) pressKillButton() {
	b.t.Helper()
	const button = "action-bar [data-step=kill]"
	b.waitFor("the button is available", `!document.querySelector(%q).ariaDisabled`, button)
	b.click(button)
}

func TestThePageIsolatesTheLeaderOfAnAttachedCluster(t *testing.T) {
	beside(t)
	c := startOwnCluster(t, "--allow-faults")
	attach, url := c.attach("--config", c.settings("client"), "--allow-control")
	b := open(t, url, 1366, 625)
	b.until("there is a leader", hasLeader)
	if href := eval[string](b, `location.href`); strings.Contains(href, "key") {
		t.Errorf("the key has stayed in the address: %s", href)
	}
	b.waitForText("action-bar [data-step=kill]", "Isolate the leader")
	b.pressKillButton()
	b.until("a server is cut off", func(s state) bool { return cutDirections(s) == 4 })
	b.waitForText("source-note .cuts", "↔")
	b.waitForText("action-bar [data-step=cut]", "Heal the network")
	b.shot("attached-partition")
	b.eventually("a write is confirmed", func() bool {
		status := eval[string](b, `raftarium.state().receipts.at(-1)?.status ?? ""`)
		if status != "waiting" && status != "confirmed" {
			b.ask(`{type: "propose", key: "x", value: "1"}`) // the old leader may still get it
		}
		return status == "confirmed"
	})
	b.act(`{type: "healAll"}`)
	id, _ := b.until("all links work", func(s state) bool { return cutDirections(s) == 0 && hasLeader(s) }).leader()

	c.servers[id-1].Kill()
	b.waitFor("the killed server is announced as not responding", `document.querySelector(
		'node-layer [data-node="%d"]').textContent.endsWith(": not responding") && raftarium.state().nodes[%d].silent`, id, id-1)
	attach.Kill()
	b.waitForText("alert-banner", "Trying again.")
}

func TestAReadOnlyPageNamesTheFlagAndAsksForNoToken(t *testing.T) {
	beside(t)
	c := startOwnCluster(t)
	_, url := c.attach("--config", c.settings("client"))
	b := open(t, url, 1366, 625)
	b.until("there is a leader", hasLeader)
	b.click("source-note .watching")
	b.waitForText("token-card .why", "'raftarium attach' forwards no commands unless it is started with --allow-control")
	if eval[bool](b, `document.querySelector("token-card [name=token]").checkVisibility()`) {
		t.Error("the card asks for a token")
	}
	b.click("token-card .close")
	eval[any](b, `document.body.dispatchEvent(new KeyboardEvent("keydown", {key: "x", bubbles: true}))`)
	b.waitForText("quick-toast", "--allow-control")

	_, url = c.attach("--config", c.settings("client"), "--allow-control")
	b = open(t, url, 1366, 625)
	b.until("there is a leader", hasLeader)
	b.waitFor("the cut button names the servers' flag",
		`document.querySelector("action-bar [data-step=cut]").title.includes("--allow-faults")`)
}

func TestOtherClusterKeepsACommandThatWorksOnTheScreen(t *testing.T) {
	a := served(t)
	c := startOwnCluster(t)
	b := open(t, a.url+"/?attach="+a.host(), 1366, 625)
	b.until("there is a leader", hasLeader)
	b.click("cluster-menu > .attach")
	eval[any](b, `document.querySelector("connect-form [name=address]").value = %q`, c.addresses[0])
	b.click("connect-form form .button")
	b.waitFor("the menu shows a command", `document.querySelector("connect-form code").checkVisibility()`)
	b.shot("other-cluster-command")
	command := eval[string](b, `document.querySelector("connect-form code").textContent`)
	c.attach(strings.Fields(command)[2:]...)
}

func TestOtherClusterShowsServersThatNeedNoCredentials(t *testing.T) {
	a := served(t)
	other, err := begin(program, t.TempDir(), "--nodes", "2")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = other.end() })
	b := open(t, a.url+"/?attach="+a.host(), 1366, 625)
	b.until("there is a leader", hasLeader)
	b.click("cluster-menu > .attach")
	eval[any](b, `document.querySelector("connect-form [name=address]").value = %q`, other.host())
	b.click("connect-form form .button")
	b.until("the other cluster is shown", func(s state) bool { return len(s.Nodes) == 2 && hasLeader(s) })
	if why := b.ask(`{type: "propose", key: "x", value: "1"}`); !strings.Contains(why, "--allow-control") {
		t.Errorf("a write was answered with %q", why)
	}
	b.waitFor("the menu has closed", `!document.querySelector("connect-form").checkVisibility()`)
}

func TestExploreReplacesAKilledServerWithTheMemoryStore(t *testing.T) {
	b := open(t, served(t).url+"/?nodes=3&store=memory", 1366, 625)
	b.until("there is a leader", hasLeader)
	b.pressKillButton()
	b.waitForText(restartButton, "Replace")
	b.click(restartButton)
	b.until("a new server has joined", func(s state) bool { return len(s.Nodes) == 4 })
}
