package qrcode

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestAPostedTextHasTheSameQRCode(t *testing.T) {
	const link = "http://192.168.1.20:8080/?follow=class#key=watchABC"
	r := httptest.NewRequest("POST", "/v1/qr", strings.NewReader("text="+url.QueryEscape(link)))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	w := httptest.NewRecorder()
	ServeSVG(w, r)
	if want, err := SVG(link); err != nil || w.Body.String() != want {
		t.Errorf("status %d, error %v: %.80s", w.Code, err, w.Body)
	}
}

func TestAnAddressHasAQRCode(t *testing.T) {
	for _, c := range []struct {
		text string
		want int
	}{{"http://192.168.1.20:8080/?follow=reef-42", http.StatusOK}, {"", http.StatusBadRequest},
		{strings.Repeat("x", 500), http.StatusBadRequest}} {
		w := httptest.NewRecorder()
		ServeSVG(w, httptest.NewRequest("GET", "/v1/qr?text="+c.text, nil))
		if w.Code != c.want || (w.Code == http.StatusOK) != strings.HasPrefix(w.Body.String(), "<svg") {
			t.Errorf("%d bytes: %d, want %d: %.80s", len(c.text), w.Code, c.want, w.Body)
		}
	}
}
