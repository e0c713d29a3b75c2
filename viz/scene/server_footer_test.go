//go:build !js

package scene_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

func TestServersOnSeveralHostsShowTheirAddresses(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		// The value is the part of the address that each card must show.
		for address, part := range map[string]string{
			"db-%d:7001":           "db-%d:7001",
			"https://db%d:2379":    "db%d:2379",
			"192.168.100.1%d:7001": ".1%d",
			"raftarium-%d.raftarium.default.svc.cluster.local:7001": "m-%d.",
			"database.production.zone%d.internal.example.com:7001":  "ne%d.",
			"[2001:db8:85a3:8d3:1319:8a2e:370:734%d]:7001":          "734%d]",
		} {
			s := example.Calm(3)
			for i := range s.Nodes {
				s.Nodes[i].Store = "memory"
				s.Nodes[i].Facts = []trace.Fact{{Name: "Process", Value: "4821"},
					{Name: "Address", Value: fmt.Sprintf(address, i+1)}}
			}
			for _, size := range [][2]float32{{360, 360}, {504, 350}, {1000, 577}} {
				v := view(size[0], size[1], 1)
				v.Layout = layout
				var p scene.Picture
				scene.Build(&p, s, v)
				for i := range s.Nodes {
					if want := fmt.Sprintf(part, i+1); !strings.Contains(scene.Dump(&p), want) {
						t.Errorf("on %v, no card shows %q of %s", size, want, address)
					}
				}
				if n := testing.AllocsPerRun(2, func() { scene.Build(&p, s, v) }); n > 0 {
					t.Errorf("a frame allocates %v times", n)
				}
			}
		}
	})
}
