package server_test

import (
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// heldDisk does something before the first segment of a log is opened, once it is set.
type heldDisk struct {
	store.FS
	before atomic.Pointer[func()]
}

func (d *heldDisk) Open(name string) (store.Handle, error) {
	if strings.HasSuffix(name, "-0000000000000001.seg") {
		if do := d.before.Swap(nil); do != nil {
			(*do)()
		}
	}
	return d.FS.Open(name)
}

// TestWhatIsCutWhileItIsReadIsGone and who asked for it is told where the ledger begins now, not
// where it began before.
func TestWhatIsCutWhileItIsReadIsGone(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	disk := &heldDisk{FS: store.OS()}
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Machine, cfg.RetainBytes, cfg.FS = "ledger", 1, disk
	})
	c.must(1, "POST", "/v1/ledger", "the first")
	before := c.servers[1].Status().Base
	cut := func() {
		c.until("its segment is removed", func() bool {
			c.ask(1, "POST", "/v1/ledger", strings.Repeat("b", 1<<20))
			names, err := store.OS().List(c.config(1).Dir + "/log")
			return err == nil && !strings.HasSuffix(names[0], "-0000000000000001.seg")
		})
	}
	disk.before.Store(&cut)
	a := c.ask(1, "GET", "/v1/ledger/at/0/9", "")
	if pos, err := strconv.Atoi(a.header.Get(wire.HeaderPos)); a.status != http.StatusGone ||
		err != nil || pos == 0 {
		t.Errorf("it began at %+v, and the answer is %d %s", before, a.status, a.body)
	}
}
