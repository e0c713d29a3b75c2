package server_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/server"
)

func TestOverwritesDoNotFillADiskOfTheAdvisedSize(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	t.Parallel()
	const keys, valueBytes = 20, 1_000_000
	var log lockedBuffer
	c, disks := onDisksOfASize(t, 1, func(cfg *server.Config) {
		cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
	})
	disks[1].Room(4*keys*valueBytes + 11<<20)
	value := strings.Repeat("x", valueBytes)
	for i := range 6 * keys {
		c.must(1, "PUT", fmt.Sprintf("/v1/kv/%d", i%keys), value)
	}
	if strings.Contains(log.String(), "full") {
		t.Errorf("the disk was reported full:\n%s", log.String())
	}
}

func TestAQuiescentGroupReleasesSpaceThatOthersNeed(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, disks := onDisksOfASize(t, 1, func(cfg *server.Config) { cfg.Groups = []string{"idle"} })
	for range 12 {
		c.must(1, "PUT", "/v1/groups/idle/kv/k", strings.Repeat("x", 1_000_000))
	}
	c.awaitQuiescent(1)
	before := disks[1].Used()
	disks[1].Room(before + 12<<20)
	c.until("its log is removed", func() bool { return disks[1].Used() < before-10_000_000 })
}

func TestAMachineWithoutDeletesReleasesItsLogWhenSpaceIsLow(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	disk := crashfs.New(1)
	c := newCountersWith(t, 1, func(cfg *server.Config) { cfg.FS = disk },
		func(*server.Server) error { return nil })
	c.until("it has a reserve", func() bool { return disk.Used() > 8<<20 })
	for range 6 {
		if _, _, err := c.servers[1].Propose(t.Context(), make([]byte, 1_000_000)); err != nil {
			t.Fatal(err)
		}
	}
	before := disk.Used()
	disk.Room(before + 12<<20)
	c.until("its log is removed", func() bool { return disk.Used() < before-4_000_000 })
}
