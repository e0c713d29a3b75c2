package supervisor

import (
	"slices"
	"strings"
	"testing"
)

// Start normalizes the allowed hosts and origins, and rejects invalid ones.
func TestNamesAreReadAtTheStart(t *testing.T) {
	c := Config{Listen: "laptop:8080", AllowHosts: []string{" http://School.example:8080"},
		AllowOrigins: []string{"https://page.example/raft/"}}
	if err := c.normalizeHosts(); err != nil || !slices.Equal(c.AllowHosts, []string{"school.example",
		"laptop"}) || !slices.Equal(c.AllowOrigins, []string{"https://page.example"}) {
		t.Errorf("%q, %q: %v", c.AllowHosts, c.AllowOrigins, err)
	}
	_, err := Start(Config{Nodes: 1, Listen: "127.0.0.1:0", AllowHosts: []string{"*"}})
	if err == nil || !strings.HasPrefix(err.Error(), "--allow-host: ") {
		t.Errorf("a wildcard: %v", err)
	}
}
