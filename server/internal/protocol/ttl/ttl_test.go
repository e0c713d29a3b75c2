package ttl

import "testing"

func TestAFormattedTTLCanBeParsedAgain(t *testing.T) {
	for text, want := range map[string]string{"7d": "168h", "90m": "1h30m", "600s": "10m",
		"10s": "10s", "3610s": "1h0m10s", "60.5s": "1m0.5s", "500ms": "500ms", "1ns": "1us"} {
		ttl, err := Parse(text)
		again, againErr := Parse(Format(ttl))
		if Format(ttl) != want || again != ttl || err != nil || againErr != nil {
			t.Errorf("%s is formatted as %s, want %s; %v, %v", text, Format(ttl), want, err, againErr)
		}
	}
}
