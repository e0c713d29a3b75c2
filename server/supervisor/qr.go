package supervisor

import (
	"net/http"

	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/internal/web/qrcode"
)

// code answers with the QR code of a text, for phones that are to open an address of this page.
func code(w http.ResponseWriter, r *http.Request) {
	svg, err := qrcode.SVG(r.URL.Query().Get("text"))
	if err != nil {
		respond.WriteProblem(w, respond.BadRequest(err.Error()))
		return
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write([]byte(svg))
}
