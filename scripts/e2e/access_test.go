package e2e

// This file has the helpers for the tests of links with a key.

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// startWithKeys starts a cluster that trusts no visitor for being local.
func startWithKeys(t *testing.T, args ...string) *aquarium {
	t.Helper()
	return start(t, append([]string{"--nodes", "1", "--allow-host", foreignHostName}, args...)...)
}

// role is what a page may do with a live cluster.
type role bool

const (
	owner  role = true
	viewer role = false
)

// showsAs waits until the page shows a live cluster, and checks whether that accepts a write.
func (b *browser) showsAs(want role) {
	b.t.Helper()
	b.waitForLoaded("the live cluster has a leader", `(s => s?.source === "live" &&
		s.nodes.some(n => n.role === "leader"))(globalThis.raftarium?.state()) &&
		document.querySelector("alert-banner").hidden`)
	b.eventually("the page has the expected rights", func() bool {
		why := b.ask(`{type: "propose", key: "role", value: "owner"}`)
		if want == owner {
			return why == ""
		}
		return strings.Contains(why, "this link is only for watching")
	})
}

// simulates waits until the page has started, and shows a simulation.
func (b *browser) simulates() {
	b.t.Helper()
	b.until("a simulation is shown", func(s state) bool {
		return s.Source == "simulation" && len(s.Nodes) > 0
	})
}

// submit enters a text into a form's field, and submits the form.
func (b *browser) submit(form, text string) {
	b.t.Helper()
	eval[any](b, `(form => {
		form.querySelector("input").value = %q;
		form.requestSubmit();
	})(document.querySelector(%q))`, text, form)
}

// stores reports whether the browser has stored a key, which is given as "#key=...".
func (b *browser) stores(fragment string) bool {
	b.t.Helper()
	return eval[bool](b, `JSON.stringify([{...localStorage}, {...sessionStorage}]).includes(%q)`,
		keyIn(fragment))
}

func keyIn(fragment string) string { return strings.TrimPrefix(fragment, "#key=") }

// shots saves screenshots of a phone, a laptop and a monitor, if the tests run with -shots.
func (b *browser) shots(name string) {
	b.t.Helper()
	if *saveShots {
		shotsOf(b, name, [2]int{390, 664}, [2]int{844, 390}, [2]int{1920, 1080}, [2]int{1366, 625})
	}
}

// watchTraffic makes each page record its console, the URLs of its websockets, and the frames on
// them, in the arrays of globalThis.traffic.
const watchTraffic = `globalThis.traffic = { console: [], urls: [], sent: [], received: [] };
	for (const level of ["log", "info", "warn", "error", "debug"]) {
		const log = console[level];
		console[level] = (...values) => { traffic.console.push(values.join(" ")); log(...values); };
	}
	globalThis.WebSocket = class extends WebSocket {
		constructor(url, protocols) {
			super(url, protocols);
			traffic.urls.push(this.url);
			this.addEventListener("message", e => traffic.received.push([this.url, this.text(e.data)]));
		}
		text(data) { return typeof data === "string" ? data : new TextDecoder("latin1").decode(data); }
		send(data) {
			traffic.sent.push([this.url, this.text(data)]);
			super.send(data);
		}
	};`

// openWatched opens an address in a page that runs watchTraffic.
func openWatched(t *testing.T, url string) *browser {
	t.Helper()
	b := open(t, "about:blank", 1280, 800)
	b.beforePage(watchTraffic)
	b.run(chromedp.Navigate(url))
	return b
}

// recipientsOf returns the host and path of each websocket on which the page has sent a key.
func (b *browser) recipientsOf(fragment string) string {
	b.t.Helper()
	return eval[string](b, `[...new Set(traffic.sent.filter(([, frame]) => frame.includes(%q))
		.map(([url]) => new URL(url).host + new URL(url).pathname))].join(" ")`, keyIn(fragment))
}

// hides checks that a key is in none of the places from which it could spread.
func (b *browser) hides(fragment string) {
	b.t.Helper()
	places := eval[map[string]string](b, `({
		"the address": location.href,
		"the history": JSON.stringify([history.state, navigation.entries().map(e => e.url)]),
		"a saved place": JSON.stringify(Object.entries(sessionStorage)
			.filter(([name]) => !name.startsWith("raftarium.key "))),
		"a cookie": document.cookie,
		"the referrer": document.referrer,
		"the document": document.documentElement.outerHTML,
		"a field": [...document.querySelectorAll("input")].map(field => field.value).join(),
		"the state": JSON.stringify(raftarium.state()),
		"the console": traffic.console.join(),
		"a request's URL": [...traffic.urls, ...performance.getEntriesByType("resource").map(r => r.name)].join(),
	})`)
	for place, text := range places {
		if strings.Contains(text, keyIn(fragment)) {
			b.t.Errorf("the key is in %s", place)
		}
	}
}
