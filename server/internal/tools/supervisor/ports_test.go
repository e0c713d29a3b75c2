package supervisor

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/testenv/ports"
)

func TestChosenPortsFollowTheIDsAndMustBeFree(t *testing.T) {
	free := ports.MustReserve(t, 1)
	port := childproc.Ports(netip.MustParseAddrPort(free[0]).Port())
	if got, err := findAddresses(port-3, 4); err != nil || got[0] != free[0] {
		t.Errorf("S4 gets %v, %v; want %s", got, err, free[0])
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dir := filepath.Join(t.TempDir(), "data")
	_, err = Start(Config{Dir: dir, Nodes: 1, Listen: "127.0.0.1:0",
		FirstPort: l.Addr().(*net.TCPAddr).Port})
	_, missing := os.Stat(dir)
	if !strings.Contains(fmt.Sprint(err), l.Addr().String()) || missing == nil {
		t.Errorf("with a port that is taken: %v; the directory: %v", err, missing)
	}
}
