//go:build unix

package e2e

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv/ports"
)

func TestAKeySurvivesAndStaysOutOfSight(t *testing.T) {
	a := startWithKeys(t)
	b := openWatched(t, a.url+"/"+a.ownerKey)
	b.simulates()
	b.hides(a.ownerKey)
	b.toLive()
	b.showsAs(owner)
	b.is("no command is offered that would need the token", `document.querySelector(".terminal").hidden`)
	b.run(chromedp.Reload())
	b.showsAs(owner)
	b.run(chromedp.Navigate(a.url + "/?lessons" + a.ownerKey))
	b.waitFor("a page without a cluster removes the key too", `location.hash === ""`)
	b.navigateBy(`history.back()`)
	b.showsAs(owner)
	b.hides(a.ownerKey)

	watcher := b.newTab(a.url + "/?live" + a.viewerKey)
	watcher.showsAs(viewer)
	watcher.run(chromedp.Reload())
	watcher.showsAs(viewer)
	watcher.shots("key-viewer-first-screen")
	b.newTab(a.url + "/?live").showsAs(owner)

	watcher.navigateBy(fmt.Sprintf(`location.hash = %q`, a.ownerKey))
	watcher.showsAs(owner)
	watcher.is("the pasted key has left the history", `!navigation.entries().some(e => e.url.includes("key="))`)
	b.quiet()
	watcher.quiet()
}

func TestWhatIsSharedOrSavedHasNoKey(t *testing.T) {
	a := startWithKeys(t)
	b := openWatched(t, a.url+"/?attach="+a.host()+a.ownerKey)
	b.showsAs(owner)
	eval[any](b, `globalThis.saved = [];
		URL.createObjectURL = (create => blob => (saved.push(blob), create(blob)))(URL.createObjectURL);
		HTMLAnchorElement.prototype.click = () => {}`)
	for i, wish := range []string{`wish: "save"`, `wish: "export", as: "ndjson"`, `wish: "export", as: "svg"`} {
		eval[any](b, `document.querySelector("cluster-menu").intent("file", {%s})`, wish)
		b.waitFor("a file is saved for "+wish, `saved.length > %d`, i)
	}
	files := eval[string](b, `Promise.all(saved.map(blob => blob.text())).then(all => all.join())`)
	if !strings.Contains(files, "role") || strings.Contains(files, keyIn(a.ownerKey)) {
		t.Errorf("the files lack the written key, or contain the owner key: %.200q", files)
	}
	b.hides(a.ownerKey)

	b.run(chromedp.Navigate(a.url + "/?nodes=3" + a.ownerKey))
	b.simulates()
	b.click(".end .share")
	b.waitFor("there is a link", `document.querySelector("share-card .link")?.value.includes("run=")`)
	b.hides(a.ownerKey)
	b.click("share-card .frame")
	b.waitFor("there is an embed code", `document.querySelector("share-card .link").value.includes("iframe")`)
	b.hides(a.ownerKey)
}

func TestAVisitorWithoutAKeyIsToldWhichLinkToAskFor(t *testing.T) {
	a := startWithKeys(t, "--groups", "orders")
	b := openWatched(t, a.url+"/?nodes=3")
	b.simulates()
	b.toLive()
	b.waitForText("token-card", "the link for viewers")
	b.shots("key-needed")

	b.submit("token-card form", a.url+"/?live")
	b.waitForText("token-card .problem", "has no key")
	b.submit("token-card form", "http://127.0.0.1:1/?live"+a.ownerKey)
	b.waitForText("token-card .problem", "This link is not for "+a.host())
	b.shots("key-other-link")
	b.submit("token-card form", "a-mistyped-token")
	b.waitForText("token-card .why", "The token is wrong")
	b.waitForText("token-card .hint", "the link for viewers")
	if b.stores("a-mistyped-token") {
		t.Error("the refused token is still stored")
	}
	b.submit("token-card form", "watch"+strings.Repeat("A", 26))
	b.waitForText("token-card .why", "The key in the link is wrong or no longer valid")
	b.submit("token-card form", " "+a.url+"/?live"+a.viewerKey+"\n")
	b.showsAs(viewer)
	if got := b.recipientsOf(a.ownerKey); got != "" {
		t.Errorf("the key of a link to another address was sent to %s", got)
	}

	const chooseGroup = `(choice => {
		choice.value = %q;
		choice.dispatchEvent(new Event("change", { bubbles: true }));
	})(document.querySelector("page-header [name=group]"))`
	eval[any](b, chooseGroup, "orders")
	b.waitFor("the other group is open", `location.search.includes("orders")`)
	b.until("it has a leader", hasLeader)
	eval[any](b, chooseGroup, "first")
	b.showsAs(viewer)

	b.click("source-note .watching")
	b.waitForText("token-card .why", "This link is only for watching")
	b.shots("key-viewer")
	b.submit("token-card form", keyIn(a.ownerKey))
	b.waitFor("commands are on", `document.querySelector("source-note .watching").hidden`)
	b.hides(a.ownerKey)
	b.hides(a.viewerKey)

	for language, text := range map[string]string{"en": "Otherwise ask for a link", "de": "Sonst bitte um einen Link",
		"zh": "例如观看链接"} {
		first := open(t, a.url+"/?live&lang="+language, 1280, 800)
		first.waitForText("token-card", text)
		first.shots("key-needed-first-screen-" + language)
		first.close()
	}
}

func TestARefusedKeyIsDropped(t *testing.T) {
	r := startRestartable(t, "--nodes", "1", "--allow-host", foreignHostName)
	old := r.ownerKey
	b := open(t, r.url+"/?live"+old, 1280, 800)
	b.showsAs(owner)

	// Another cluster has other keys.
	r.stop(syscall.SIGINT)
	if err := os.RemoveAll(r.data); err != nil {
		t.Fatal(err)
	}
	r.start("--nodes", "1", "--allow-host", foreignHostName)
	b.waitForText("alert-banner", "The key in the link is wrong or no longer valid")
	b.shots("key-refused")
	b.newTab(r.url + "/?live" + r.ownerKey).showsAs(owner)
	b.run(chromedp.Navigate(r.url + "/?attach=" + r.address + old))
	b.showsAs(owner)
	if b.stores(old) || !b.stores(r.ownerKey) {
		t.Errorf("stored: the old key %v, the new key %v", b.stores(old), b.stores(r.ownerKey))
	}

	// A plain run refuses any key, and needs none.
	old = r.ownerKey
	r.stop(syscall.SIGINT)
	r.start("--nodes", "1")
	b.writes("reconnected")
	if b.stores(old) {
		t.Error("the refused key is still stored")
	}
	b.run(chromedp.Navigate(r.url + "/?live" + old))
	b.showsAs(owner)
	b.run(chromedp.Navigate(r.url + "/?teach=class" + old))
	b.waitForText("class-bar", "The class follows at ")
	b.expectedOutage()
}

func TestTheKeyOfAttachSurvivesItsRedirect(t *testing.T) {
	beside(t)
	c := startOwnCluster(t)
	_, url := c.attach("--config", c.settings("client"), "--listen", ports.MustReserve(t, 1)[0])
	bare, _, _ := strings.Cut(url, "#")
	stranger := open(t, bare, 1280, 800)
	stranger.waitForText("token-card", "A link with a key is needed")

	b := open(t, url, 1280, 800)
	b.until("there is a leader", hasLeader)
	b.newTab(bare).until("a new tab has a leader", hasLeader)
}

func TestAStaticCopyAcceptsTheLinkForViewers(t *testing.T) {
	site := &host{t: t, addr: "127.0.0.1:0"}
	site.start(sharedSite(t))
	a, err := begin(program, t.TempDir(), "--nodes", "1", "--allow-origin", "http://"+site.addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.end() })
	printed := a.url + "/?live" + a.viewerKey

	b := openWatched(t, site.url("?attach="+a.host()+a.viewerKey))
	b.showsAs(viewer)
	b.hides(a.viewerKey)
	b.is("the key is stored for the cluster only", fmt.Sprintf(`Object.keys(localStorage)
		.filter(name => name.startsWith("raftarium.key ")).join() === %q`,
		"raftarium.key ws://"+a.host()+" "+keyIn(a.viewerKey)))
	b.waitFor("the service worker serves the site", `navigator.serviceWorker.controller`)
	b.newTab(site.url("?attach=" + a.host())).showsAs(viewer)

	form := openWatched(t, site.url("?nodes=3"))
	form.simulates()
	form.toLive()
	form.submit("connect-form form", keyIn(a.viewerKey))
	form.waitForText("connect-form", "Enter the whole link")
	form.submit("connect-form form", printed)
	form.showsAs(viewer)
	form.hides(a.viewerKey)

	card := open(t, site.url("?attach="+a.host()), 1280, 800)
	card.waitForText("token-card", "the link for viewers")
	card.submit("token-card form", printed)
	card.showsAs(viewer)
}

func TestATypedAddressIsRelayedWithTheKeyOfTheOwnServer(t *testing.T) {
	member := etcdMember(t, `{"id":"7","term":12,"vote":"7","commit":9000,"lead":"7",`+
		`"raftState":"StateLeader","applied":9000,"progress":{},"leadtransferee":"0"}`, "")
	a := startWithKeys(t)
	b := openWatched(t, a.url+"/?nodes=3"+a.ownerKey)
	b.simulates()
	b.submit("connect-form form", member)
	b.until("etcd is shown", func(s state) bool { return len(s.Nodes) == 1 && s.Nodes[0].Term == 12 })
	if got, want := b.recipientsOf(a.ownerKey), a.host()+"/v1/attach"; got != want {
		t.Errorf("the key was sent to %q, want %q", got, want)
	}
	b.hides(a.ownerKey)

	watcher := open(t, a.url+"/?nodes=3"+a.viewerKey, 1280, 800)
	watcher.simulates()
	watcher.submit("connect-form form", member)
	watcher.waitForText("connect-form", "raftarium attach "+member)
	if !watcher.stores(a.viewerKey) {
		t.Error("the viewer has lost its key")
	}
}
