//go:build linux

package access

import (
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// programVariable has the path of the raftarium program. It is set only inside the namespace.
const programVariable = "ACCESS_TEST_PROGRAM"

// otherAddress stands for the network. A client that connects to it has this address too.
const otherAddress = "192.0.2.1"

func TestEveryRouteFollowsTheRule(t *testing.T) {
	testenv.Slow(t)
	if os.Getenv(programVariable) == "" {
		runInNamespace(t)
		return
	}

	patterns := registeredPatterns(t)
	programs := startPrograms(t)
	startNginx(t, programs)

	var requests atomic.Int64
	t.Cleanup(func() { t.Logf("%d programs, %d rows, %d checks", len(programs), len(routes), requests.Load()) })
	for _, p := range programs {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			if p.kind != bareHub { // it is its port's only handler
				checkOnlyListedRoutes(t, p, patterns)
			}
			for _, r := range routesOf(p) {
				requests.Add(checkRoute(t, p, r))
			}
		})
	}
}

// checkRoute tries a route by every path and with every credential. It returns the number of tries.
func checkRoute(t *testing.T, p *program, r route) (n int64) {
	try := r.try
	if try == nil {
		try = plainRequest
	}

	var all sync.WaitGroup
	defer all.Wait()
	for _, path := range p.paths {
		for _, c := range p.credentials {
			n++
			v := &visit{program: p, path: path, credential: c}
			all.Go(func() {
				if got, want := try(t, v, r), v.expect(r); got != want {
					t.Errorf("%s %s, %s, with %s: allowed is %v, but should be %v (%s)", r.method(),
						r.target(), path.name, c.name, got, want, v.outcome)
				}
			})
		}
	}
	return n
}

// level is what a credential allows.
type level int

const (
	noLevel level = iota
	readLevel
	localLevel
	fullLevel
	secretLevel
)

// expect reports whether the rule allows a visit to use a route.
func (v *visit) expect(r route) bool {
	p, has := v.program, v.credential.level
	isIgnored := v.credential.value == "" || !p.hasToken
	if has == noLevel && isIgnored && p.trustsLocal && v.path.looksLocal {
		has = localLevel
	}

	// attach shows Raftarium's servers only to its own machine.
	showsCluster := strings.HasSuffix(r.pattern, "/watch") || r.target() == "/"
	if p.kind == relay && showsCluster && !v.path.looksLocal {
		return false
	}

	switch r.need {
	case read:
		return has >= readLevel
	case write:
		return has >= localLevel
	case control:
		// The entry of run forwards the stream of an additional group from a server.
		isForwarded := p.kind == run && strings.Contains(r.path, "/groups/other/")
		return has >= localLevel && p.takesCommands && !isForwarded
	case operator:
		return has >= localLevel && v.path.looksLocal
	case source:
		return has >= fullLevel && v.path.looksLocal && !p.onNetwork
	case admin:
		return has >= fullLevel
	case member:
		return has == secretLevel
	}
	return true
}

// runInNamespace runs the calling test again in a new network namespace, in which programs can
// listen on all addresses without being reachable from outside.
func runInNamespace(t *testing.T) {
	testenv.Program(t, "nginx", "/usr/sbin/nginx")
	testenv.Etcd(t)
	ip := testenv.Program(t, "ip", "/usr/sbin/ip")
	if exec.Command("unshare", "--map-root-user", "--net", "true").Run() != nil {
		testenv.Missing(t, "unshare and permission to create a network namespace")
	}

	dir := t.TempDir()
	must(t, testenv.BuildRaftarium("../..", dir))
	setUp := `"$0" link set lo up && "$0" address add ` + otherAddress + `/32 dev lo && exec "$@"`
	cmd := exec.Command("unshare", "--map-root-user", "--net", "sh", "-c", setUp, ip, os.Args[0],
		"-test.v", "-test.parallel=4", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), programVariable+"="+dir+"/raftarium")
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") {
		t.Errorf("the test failed inside the namespace: %v", err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
