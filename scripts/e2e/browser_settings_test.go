package e2e

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// The profile blocks all site data, so Chromium itself refuses storage, locks and service workers.
func TestTheSiteWorksWithBlockedStorage(t *testing.T) {
	h := &host{t: t, addr: "127.0.0.1:0"}
	h.start(sharedSite(t))
	profile, err := os.MkdirTemp("", "raftarium-profile")
	if err == nil {
		atEnd(func() { _ = os.RemoveAll(profile) }) // Chromium's helpers write to it until they exit
		err = os.Mkdir(filepath.Join(profile, "Default"), 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(profile, "Default", "Preferences"),
			[]byte(`{"profile": {"default_content_setting_values": {"cookies": 2}}}`), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	b := open(t, "about:blank", 1280, 800, chromedp.UserDataDir(profile))
	for _, query := range []string{"", "?course", "?build=1", "?nodes=3&store=browser&lang=de"} {
		b.run(chromedp.Navigate(h.url(query)))
		if query == "?build=1" {
			visitor{browser: b}.runOpenedLevel()
		}
		b.waitFor("the stage is drawn at /"+query, `document.querySelector("#stage[data-drawn]")`)
		b.longStep(25) // the site registers its service worker after two seconds
	}
	b.strike("t") // the theme and the layout would be saved
	b.strike("L")
	b.step()
	if got := eval[string](b, `try { localStorage.length, "" } catch (e) { e.name }`); got != "SecurityError" {
		t.Errorf("storage is not blocked: %q", got)
	}
	b.quiet()
}

func TestDarkReaderSwitchesToTheDarkTheme(t *testing.T) {
	a := served(t)
	b := open(t, "about:blank", 1280, 800)
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		// The styles of an extension are exempt from the page's content security policy.
		_, err := cdp.Call(ctx, tab, page.SetBypassCSP, page.SetBypassCSPParams{Enabled: true})
		return err
	})
	b.run(chromedp.Navigate(a.url))
	b.waitFor("the stage is drawn", `document.querySelector("#stage[data-drawn]")`)
	stageIsDark := func() bool {
		red, _, _, _ := b.decodePNG("", paintedFrame).At(1, 1).RGBA()
		return red < 0x4000
	}
	if stageIsDark() {
		t.Fatal("the stage is dark from the start")
	}
	eval[any](b, "%s\nDarkReader.enable({})", npmScript(t, "darkreader/darkreader.js"))
	if !stageIsDark() {
		t.Error("the stage stays light")
	}
	if eval[bool](b, `!!document.querySelector("[data-darkreader-mode], style.darkreader")`) {
		t.Error("Dark Reader still recolours the page")
	}
}
