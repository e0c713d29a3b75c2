package e2e

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// TestTheBannerTurnsRed runs a bug of the museum up to the moment at which it breaks a promise.
func TestTheBannerTurnsRed(t *testing.T) {
	a := served(t)
	var exhibits []struct {
		URI, Text string
		At        int64
	}
	body, err := os.ReadFile("../../static/dist/museum.json")
	if err == nil {
		err = json.Unmarshal(body, &exhibits)
	}
	if err != nil {
		t.Fatal(err)
	}
	bug := exhibits[0]
	b := visit(t, a, strings.TrimPrefix(bug.URI, "sim:"))
	b.standAt(bug.At)
	b.until("the broken promise is told", func(s state) bool { return len(s.Violations) > 0 })
	b.eventually("the banner says what is broken", func() bool {
		return eval[bool](b, `(() => {
			const banner = document.querySelector("alert-banner");
			return banner.checkVisibility() && banner.textContent.includes(%q);
		})()`, bug.Text)
	})
	red := eval[bool](b, `(() => {
		const [r, g, b] = getComputedStyle(document.querySelector("alert-banner").firstElementChild
			?? document.querySelector("alert-banner")).backgroundColor.match(/\d+/g).map(Number);
		return r > 120 && g < 110 && b < 110;
	})()`)
	if !red {
		t.Error("the banner is not red")
	}
	b.shot("sim-broken")
}
