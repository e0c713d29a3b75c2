//go:build linux

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// pictureIncident shows a real etcd cluster that has replaced a leader whose disk is stuck.
func pictureIncident(t *testing.T) {
	strace := testenv.Program(t, "strace")
	urls, members := startEtcd(t)
	operator := &ownCluster{t: t, dir: t.TempDir()}
	if err := os.Mkdir(filepath.Join(operator.dir, "client"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, page := operator.attach(urls[0], "--listen", "127.0.0.1:0")
	b := openForPicture(t, page, 1320, 704).browser
	// Painting without a GPU takes so much CPU time that it can stall the members.
	eval[any](b, `window.testPaint = false`)

	const leaderID = `raftarium.state().nodes.find(n => n.role === "leader")?.id`
	b.waitFor("a leader", leaderID+" > 0")
	leader := eval[int](b, leaderID)
	go writeSteadily(t.Context(), urls[leader%3])
	b.waitFor("some writes", `raftarium.state().nodes.every(n => n.commitIndex > 100)`)

	runUntilCleanup(t, strace, "-f", "-o", "/dev/null", "-p", strconv.Itoa(members[leader-1].Process.Pid),
		"-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=600000000")
	b.waitFor("the failover is explained", `document.querySelector("event-list").textContent
		.includes("The disk of S%d was stuck.")`, leader)
	eval[any](b, `window.testPaint = true`)
	b.pass(1000)
	b.savePicture("incident.png", b.withPalette(b.capture()))
}

// startEtcd starts three members, and returns their client URLs once the first one serves clients.
func startEtcd(t *testing.T) (urls []string, members []*exec.Cmd) {
	addresses, dir := ports.MustReserve(t, 6), t.TempDir()
	cluster := fmt.Sprintf("etcd-1=http://%s,etcd-2=http://%s,etcd-3=http://%s", addresses[3],
		addresses[4], addresses[5])
	for i := range 3 {
		name, client, peer := fmt.Sprint("etcd-", i+1), "http://"+addresses[i], "http://"+addresses[3+i]
		urls = append(urls, client)
		members = append(members, runUntilCleanup(t, testenv.Etcd(t), "--name", name,
			"--data-dir", filepath.Join(dir, name), "--initial-cluster", cluster,
			"--listen-client-urls", client, "--advertise-client-urls", client,
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer))
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for !putInEtcd(ctx, urls[0]) {
		if err := harness.Sleep(ctx, 50*time.Millisecond); err != nil {
			t.Fatal("etcd accepts no write")
		}
	}
	return urls, members
}

func runUntilCleanup(t *testing.T, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), program, args...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return cmd
}

func writeSteadily(ctx context.Context, url string) {
	for harness.Sleep(ctx, 50*time.Millisecond) == nil {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		putInEtcd(attempt, url)
		cancel()
	}
}

func putInEtcd(ctx context.Context, url string) bool {
	r, _ := http.NewRequestWithContext(ctx, http.MethodPost, url+"/v3/kv/put",
		strings.NewReader(`{"key":"eA==","value":"MQ=="}`))
	res, err := http.DefaultClient.Do(r)
	return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
}
