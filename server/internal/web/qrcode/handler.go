package qrcode

import (
	"net/http"

	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// ServeSVG responds with the QR code of the query parameter "text", as an SVG image.
func ServeSVG(w http.ResponseWriter, r *http.Request) {
	svg, err := SVG(r.URL.Query().Get("text"))
	if err != nil {
		respond.WriteProblem(w, respond.BadRequest(err.Error()))
		return
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write([]byte(svg))
}
