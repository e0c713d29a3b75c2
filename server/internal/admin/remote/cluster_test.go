package remote

import (
	"slices"
	"testing"
)

func TestEndpointsCanBeWrittenInSeveralWays(t *testing.T) {
	want := []string{"127.0.0.1:1", "[::1]:2"}
	for _, text := range []string{":1,[::1]:2", "1 [::1]:2", " http://:1/ ,\t[::1]:2,",
		"127.0.0.1:1\u00a0[::1]:2\r\n"} {
		a := Cluster{Endpoints: text}
		if got, err := a.Addresses(); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}
