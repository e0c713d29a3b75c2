package harness

import (
	"fmt"
	"os"
	"slices"
	"testing"
)

// flagValue returns the value of a flag in a command line, or "" if the flag is missing.
func flagValue(command []string, name string) string {
	if i := slices.Index(command, name); i >= 0 {
		return command[i+1]
	}
	return ""
}

func TestMembershipChangesAlterOnlyTheJoinedServers(t *testing.T) {
	c, err := NewCluster(Config{Dir: t.TempDir(), Founders: 2, Relayed: true})
	if err != nil {
		t.Fatal(err)
	}
	founders := c.Servers()
	peers := fmt.Sprintf("1=%s,2=%s", founders[0].Address, founders[1].Address)
	check := func(s *Server, joined string) {
		t.Helper()
		command := s.Command("raftarium")
		if flagValue(command, "--peers") != peers || flagValue(command, "--joined") != joined ||
			flagValue(command, "--listen") != s.Listen || s.Listen == s.Address {
			t.Errorf("%v runs %q, want the peers %s and the joined servers %q", s.ID, command,
				peers, joined)
		}
	}
	check(founders[0], "")
	third, err := c.Add()
	if err != nil {
		t.Fatal(err)
	}
	c.Remove(founders[0])
	check(third, "3="+third.Address)
	c.Remove(third)
	fourth, err := c.Add()
	if err != nil {
		t.Fatal(err)
	}
	check(founders[1], "4="+fourth.Address)
}

func TestTheTokenIsOptional(t *testing.T) {
	for token, want := range map[string]string{"": "", "for admins": "for admins\n"} {
		c, err := NewCluster(Config{Dir: t.TempDir(), Founders: 1, Token: token})
		if err != nil {
			t.Fatal(err)
		}
		path := flagValue(c.Servers()[0].Command("raftarium"), "--token-file")
		if got, _ := os.ReadFile(path); string(got) != want || (path == "") != (token == "") {
			t.Errorf("the token file %q contains %q, want %q", path, got, want)
		}
	}
}
