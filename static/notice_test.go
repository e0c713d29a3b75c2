package static

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestTheNoticeForABrowserIsEscapedAndReloadsByScript(t *testing.T) {
	r, w := httptest.NewRequest(http.MethodGet, "/?lab", nil), httptest.NewRecorder()
	r.Header.Set("Accept", "text/html,*/*")
	writeNotice(w, r, "building <page>")
	if body := w.Body.String(); w.Code != http.StatusServiceUnavailable ||
		!strings.Contains(body, "building &lt;page&gt;") || !strings.Contains(body, reloadScript) {
		t.Errorf("got %d %s", w.Code, body)
	}
}
