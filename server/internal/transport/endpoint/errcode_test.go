package endpoint

import (
	"net/http"
	"testing"
)

func TestTheCodeOfAnErrorDecidesUnlessTheServerIsTooOldToSendOne(t *testing.T) {
	for body, want := range map[string]bool{
		`{"error":"reworded","why":"unknownGroup"}`:           true,
		`{"error":"there is no group x","why":"unknownPath"}`: false,
		`{"error":"there is no group x"}`:                     true,
		`{"error":"the key has no value"}`:                    false,
	} {
		if ResponseError("a", http.StatusNotFound, nil, []byte(body)).UnknownGroup() != want {
			t.Errorf("%s: UnknownGroup is not %v", body, want)
		}
	}
}
