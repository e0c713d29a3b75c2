package opsearch

// This file turns the servers' directories into those that earlier releases have left.

import "github.com/raftarium/raftarium/server/internal/node/founders"

// oldFormats has the moves that rewrite each founders file. Only a Start or a test makes them.
var oldFormats = map[string]func(s *server, group int) string{
	"upgrade-from-0.6": (*server).foundersOf06,
	"upgrade-from-0.8": (*server).foundersOf08,
}

// upgrade restarts all running servers on founders files in an old format.
func (c *cluster) upgrade(format func(s *server, group int) string) {
	running := c.stopAll()
	for _, s := range c.servers {
		for group := range s.dirs {
			if d := &s.dirs[group]; d.founders != "" {
				d.founders = format(s, group)
			}
		}
	}
	c.upgraded = true
	for _, s := range running {
		s.start()
	}
}

// foundersOf06 returns the founders file of release 0.6. Only 'raftarium serve' wrote it, and only
// for the first group.
func (s *server) foundersOf06(group int) (text string) {
	if group > 0 || s.embedded() {
		return ""
	}
	for _, id := range s.list {
		text += id.String() + "\n"
	}
	return text + "kv\n"
}

// foundersOf08 returns the founders file of release 0.8, which has no inventory of groups.
func (s *server) foundersOf08(group int) string {
	f := founders.Parse(s.dirs[group].founders, "kv")
	f.Groups, f.AllGroups, f.Latecomer = nil, false, false
	return string(f.Encode())
}
