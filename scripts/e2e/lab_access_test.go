package e2e

import (
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestTheLabNeedsItsTokenThroughAProxyAndDropsAWrongOne(t *testing.T) {
	printed, err := url.Parse(startLab(t, testenv.Node(t), "testdata/generous.cjs"))
	if err != nil {
		t.Fatal(err)
	}
	direct := &url.URL{Scheme: printed.Scheme, Host: printed.Host}
	proxy := httptest.NewServer(httputil.NewSingleHostReverseProxy(direct))
	t.Cleanup(proxy.Close)

	const (
		wrongToken = "/?lab#token=OUTDATED"
		hasRun     = `document.querySelector("lab-card .explore:not([hidden])")`
		hasPrints  = `document.querySelector("lab-card .prints")`
	)
	v := newVisitor(t, direct.String()+wrongToken, "keyboard", 1000, 600)
	v.waitFor("a local visitor gets the run without prints", hasRun+" && !"+hasPrints)
	eval[any](v.browser, `location.hash = %q`, printed.Fragment)
	v.waitFor("the token adds the source", `document.querySelector("source-view [aria-current]")`)

	v.run(chromedp.Navigate(proxy.URL + wrongToken))
	v.waitFor("the card names the address to ask for",
		`document.querySelector("lab-card")?.textContent.includes("Ask the person who started") &&
		document.querySelector("lab-card [data-act=again]").hidden`)

	eval[any](v.browser, `location.hash = %q`, printed.Fragment)
	v.waitFor("the token opens the run", hasRun+" && "+hasPrints)
	v.use("lab-card .explore")
	v.waitFor("its events include prints", `document.querySelector("event-list .print")`)
	if eval[bool](v.browser, `location.href.includes("token")`) {
		t.Error("the token is in the address")
	}
	v.quiet()
}
