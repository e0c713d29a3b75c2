package static

// This file writes the response that stands in for the page while the page is being built.

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"net/http"
	"strings"
)

// reloadScript reloads an address that has a fragment, such as the lab's token. For such an address
// the Refresh header only makes a browser scroll to the fragment.
const reloadScript = `if (location.hash) setTimeout(() => location.reload(), 1500)`

// writeNotice writes text with status 503: as HTML for a browser, and otherwise as plain text.
func writeNotice(w http.ResponseWriter, r *http.Request, text string) {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("Refresh", "2")
	if !strings.Contains(r.Header.Get("Accept"), "text/html") {
		http.Error(w, text, http.StatusServiceUnavailable)
		return
	}
	hash := sha256.Sum256([]byte(reloadScript))
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy",
		"default-src 'none'; script-src 'sha256-"+base64.StdEncoding.EncodeToString(hash[:])+"'")
	w.WriteHeader(http.StatusServiceUnavailable)
	fmt.Fprintf(w, `<!doctype html><meta name="color-scheme" content="light dark">`+
		"<title>Raftarium</title><p>%s</p><script>%s</script>\n",
		strings.ReplaceAll(html.EscapeString(text), "\n", "<br>"), reloadScript)
}
