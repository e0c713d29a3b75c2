package endpoint

import (
	"fmt"
	"strings"
	"testing"
)

func TestEndpointsCanBeWrittenInSeveralWays(t *testing.T) {
	for text, want := range map[string]string{
		":1,[::1]:2":                      "127.0.0.1:1 [::1]:2",
		"1 [::1]:2":                       "127.0.0.1:1 [::1]:2",
		" http://:1/ ,\t[::1]:2,":         "127.0.0.1:1 [::1]:2",
		"127.0.0.1:1\u00a0[::1]:2\r\n":    "127.0.0.1:1 [::1]:2",
		"a:1,http://a:1/":                 "a:1",
		"a:1/raft,a:1/raft/,a:1//other//": "a:1/raft a:1/other",
		"HTTP://school.example/Raft/one/": "school.example:80/Raft/one",
		"https://school.example":          "school.example:443",
		"https://[::1]/raft":              "[::1]:443/raft",
		"8080/raft":                       "127.0.0.1:8080/raft",
		"http://a:1/zwei%20W\u00f6rter":   "a:1/zwei%20W%C3%B6rter",
	} {
		got, secure, err := Parse(Split(text))
		if err != nil || strings.Join(got, " ") != want || secure != strings.Contains(text, "https") {
			t.Errorf("%q: %q, %t, %v", text, got, secure, err)
		}
	}
}

func TestABadEndpointIsExplained(t *testing.T) {
	for text, want := range map[string]string{
		"":                     "is not host:port",
		"a:1,,b:1":             "is not host:port",
		"school.example":       "is not host:port",
		"school.example/raft":  "has no port",
		"http:///raft":         "is not host:port",
		"ws://a:1":             "must start with http://",
		"http://me:pw@a:1/":    "tokens instead of users",
		"http://a:1/raft/?x=1": "has a query",
		"http://a:1/raft/#x":   "fragment",
		"http://a:1/100%":      "invalid path",
		"a:70000/raft":         "is not a port",
	} {
		if _, _, err := Parse(Split(text)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
