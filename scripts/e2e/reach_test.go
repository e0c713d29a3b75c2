package e2e

import (
	"context"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestTheBrowserIsNamedThatLetsNoPageConnect makes Chromium treat the page as a public site, which
// needs the user's permission to connect to a cluster on localhost. Headless Chromium denies that
// permission, and the page must name the browser as the cause.
func TestTheBrowserIsNamedThatLetsNoPageConnect(t *testing.T) {
	const name = "raft.example"
	a := start(t, "--nodes", "1", "--allow-host", name)
	other, err := pages()
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := strings.Cut(a.host(), ":")
	from := "http://" + name + ":" + port
	ctx, stop := launch(context.Background(), 1280, 800,
		chromedp.Flag("host-resolver-rules", "MAP "+name+" 127.0.0.1"),
		chromedp.Flag("ip-address-space-overrides", "127.0.0.1:"+port+"=public"),
		chromedp.Flag("unsafely-treat-insecure-origin-as-secure", from))
	b := newBrowser(t, ctx, stop)
	b.run(chromedp.Navigate(from + "/?attach=" + other.host()))
	b.eventually("the browser is named", func() bool {
		return strings.Contains(b.banner(), "Your browser")
	})
}
