package qrcode

import (
	"net/http"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// maxFormBytes leaves room for a text of MaxText bytes that are all percent-encoded.
const maxFormBytes = 4 * MaxText

// ServeSVG responds with the QR code of the parameter "text", as an SVG image. A text that contains
// a key belongs in the form of a POST, because proxies log the query.
func ServeSVG(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxFormBytes)
	if err := r.ParseForm(); err != nil {
		respond.WriteProblem(w, respond.BadRequest("reading the text: "+err.Error()))
		return
	}

	svg, err := SVG(r.Form.Get("text"))
	if err != nil {
		respond.WriteProblem(w, respond.BadRequest(err.Error()))
		return
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write([]byte(svg))
}
