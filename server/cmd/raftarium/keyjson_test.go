package main

import (
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

func checkTTLsInJSON(t *testing.T, s *served) {
	s.must("put", "shown/a", "v", "--ttl", "90m")
	s.must("put", "shown/ab", "v")
	for key, want := range map[string]string{"shown/a": "1h30m", "shown/ab": ""} {
		got := decoded[keyJSON](s, "get", key)
		if got.TTL != want || *got.Key != key || *got.Value != "v" || s.must("get", key) != "v" {
			t.Errorf("%s is shown as %+v", key, got)
		}
	}
	keys := decoded[struct{ Keys []listedKey }](s, "list", "shown/").Keys
	if len(keys) != 2 || keys[0].TTL != "1h30m" || keys[1].TTL != "" {
		t.Errorf("the list has %+v", keys)
	}
	_, _, err := s.operate("", "get", "shown/", "--json")
	refusedWith(t, err, exit.Failed, "has no value")
}
