package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestOnlyPupilsWithTheKeyFollowToTheLiveCluster(t *testing.T) {
	a := startWithKeys(t)
	teacher := openWatched(t, a.url+"/?teach=class"+a.ownerKey)
	teacher.waitForText("class-bar", "The class follows at ")
	link := eval[string](teacher, `document.querySelector("class-bar a").href`)
	if want := a.url + "/?follow=class" + a.viewerKey; link != want {
		t.Fatalf("the class follows at %s, want %s", link, want)
	}

	pupil := openWatched(t, a.url+"/?follow=class")
	teacher.act(`{type: "open", uri: "sim:?nodes=4&seed=5"}`)
	pupil.until("a simulation needs no key", func(s state) bool { return len(s.Nodes) == 4 })

	teacher.toLive()
	teacher.showsAs(owner)
	teacher.act(`{type: "propose", key: "confidential", value: "confidential"}`)
	teacher.waitForText("class-bar", "Only pages that have opened the link with its key")
	pupil.waitForText("class-bar", "ask the presenter for the QR code")
	pupil.shots("class-pupil-without-key")

	keyed := open(t, link, 1280, 800)
	keyed.showsAs(viewer)
	keyed.close()

	eval[any](teacher, `document.querySelector("cluster-menu").intent("whatIf")`)
	teacher.waitForText("class-bar", "The class cannot follow this: it is a copy")
	pupil.waitForText("class-bar", "it is a copy of a real cluster")
	received := eval[string](pupil, `traffic.received.join()`)
	for _, private := range []string{"confidential", "store=moment", keyIn(a.viewerKey)} {
		if strings.Contains(received, private) {
			t.Errorf("the pupil has received %q", private)
		}
	}

	teacher.click("copy-note button")
	pupil.waitForText("class-bar", "ask the presenter for the QR code")
	pupil.navigateBy(fmt.Sprintf(`location.hash = %q`, a.viewerKey))
	pupil.until("the pasted link shows the cluster", func(s state) bool { return s.Source == "live" })
	teacher.hides(a.ownerKey)
	teacher.quiet()
	pupil.quiet()
}

func TestAClassFollowsTheTeacherToALesson(t *testing.T) {
	a := startWithKeys(t)
	teacher := open(t, a.url+"/?teach=class&nodes=4"+a.ownerKey, 1280, 800)
	teacher.waitForText("class-bar", "The class follows at ")
	pupil := open(t, a.url+"/?follow=class", 1280, 800)
	pupil.until("the pupil follows", func(s state) bool { return len(s.Nodes) == 4 })

	teacher.navigateBy(`document.querySelector("page-header [data-part=learn]").click()`)
	const presents = `document.querySelector("class-bar")?.textContent.includes("1 page follows")`
	teacher.waitForLoaded("the class goes on in the course", `location.search.includes("course") && `+presents)
	pupil.until("the pupil sees the course's cluster", func(s state) bool { return len(s.Nodes) == 1 })
	teacher.shots("class-in-course")

	teacher.run(chromedp.Navigate(a.url + "/?lessons&teach=class"))
	const lesson = `document.querySelector('.museum-hall a[href*="scenario=figure8&"]')`
	teacher.waitForLoaded("the lessons are listed", lesson+" !== null")
	teacher.navigateBy(lesson + ".click()")
	teacher.waitForLoaded("the class goes on in the lesson", `location.search.includes("figure8") && `+presents)
	teacher.until("the lesson has begun", func(s state) bool { return len(s.Nodes) == 5 })
	pupil.until("the pupil sees the lesson's cluster", func(s state) bool { return len(s.Nodes) == 5 })
	teacher.shots("class-in-lesson")
}

func TestTheQRCodeOfAClassHasTheViewerKey(t *testing.T) {
	a := startWithKeys(t)
	// The page offers a QR code only for an address that other machines may know.
	outside := strings.Replace(a.url, "127.0.0.1", foreignHostName, 1)
	b := openWatched(t, outside+"/?teach=class"+a.ownerKey)
	b.waitForText("class-bar", "The class follows at ")
	b.shots("class-key")
	b.click("class-bar .code")
	b.waitFor("the code is shown", `document.querySelector(".class-code img")?.naturalWidth > 0`)
	b.shots("class-key-code")
	b.hides(a.ownerKey)
	b.is("no request has a key in its URL",
		`!performance.getEntriesByType("resource").some(r => r.name.includes("key%3D"))`)

	isSame := eval[bool](b, `fetch("v1/qr?text=" + encodeURIComponent(%q)).then(r => r.text())
		.then(svg => decodeURIComponent(document.querySelector(".class-code img").src).endsWith(svg))`,
		outside+"/?follow=class"+a.viewerKey)
	if !isSame {
		t.Error("the code is not that of the link with the viewer key")
	}

	b.click(".class-code button")
	b.press("f")
	b.waitFor("the presentation has begun", `document.querySelector("present-bar")?.checkVisibility()`)
	b.shots("class-key-present")
	b.quiet()
}
