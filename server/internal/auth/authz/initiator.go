package authz

// A browser sends no Origin header for a link, a frame, an image, a script or a prefetch. The page
// that caused such a request cannot read the response, but it can observe whether and when the
// request succeeded, and so learn whether a key exists. This file rejects those requests.

import (
	"net/http"
	"net/url"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// checkInitiator wraps a handler so that pages of disallowed origins cannot observe its responses.
func (g *Guard) checkInitiator(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case g.fromAllowedPage(r):
			next.ServeHTTP(w, r)
		case mayBeFromPage(r):
			writeRejection(w, r, &respond.Problem{Status: http.StatusForbidden,
				Text: "this request may come from a page of another origin; type its URL into " +
					"the address bar, with 127.0.0.1 or HTTPS, or start the server with " +
					"--allow-origin for that page"})
		default:
			// If a browser sent this request without saying so, it must withhold the response.
			w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
			next.ServeHTTP(w, r)
		}
	})
}

// fromAllowedPage reports whether r comes from a page of this server or of an origin in g.Origins.
// A page can suppress its Referer header, but it cannot name another origin there.
func (g *Guard) fromAllowedPage(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" && r.Referer() != "" {
		if page, err := url.Parse(r.Referer()); err == nil {
			origin = page.Scheme + "://" + page.Host
		}
	}
	return r.Header.Get("Sec-Fetch-Site") == "same-origin" ||
		(origin != "" && g.originAllowed(origin, r.Host))
}

// mayBeFromPage reports whether r comes from a browser, and may have been started by a web page
// instead of the address bar.
func mayBeFromPage(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	switch {
	case r.Header.Get("Origin") != "", r.Header.Get("Sec-Purpose") != "":
		return true // a page's prefetch can have the site "none", like a typed address
	case site == "":
		// Browsers send Sec-Fetch-Site only over HTTPS, and to localhost and loopback addresses.
		// Elsewhere a typed address looks like any other navigation, which has this header.
		return r.Header.Get("Upgrade-Insecure-Requests") != ""
	}
	return site != "none"
}
