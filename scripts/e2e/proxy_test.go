package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
)

// foreignHostName is a host name that browsers resolve to loopback, and that the server does not accept by
// default.
const foreignHostName = "school.localhost"

// nginx starts nginx with the given server blocks as a reverse proxy for a cluster, and returns
// their URLs. In the blocks, 127.0.0.1:8080 is replaced with the cluster's address and port 80 with
// a free port.
func nginx(t *testing.T, a *aquarium, servers ...string) (urls []string) {
	t.Helper()
	path := testenv.Program(t, "nginx", "/usr/sbin/nginx")
	dir := t.TempDir()
	var all strings.Builder
	for _, server := range servers {
		addr := ports.MustReserve(t, 1)[0]
		server = strings.Replace(server, "listen 80;", "listen "+addr+";", 1)
		all.WriteString(strings.ReplaceAll(server, "127.0.0.1:8080", a.host()))
		urls = append(urls, "http://"+foreignHostName+addr[strings.LastIndex(addr, ":"):])
	}
	conf := fmt.Sprintf("daemon off; master_process off; pid pid; error_log error.log; worker_processes 1;\n"+
		"events {}\nhttp {\naccess_log off; client_body_temp_path a; proxy_temp_path b;\n"+
		"fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;\n%s\n}\n", all.String())
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(conf), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(path, "-p", dir, "-c", "nginx.conf")
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait() // the exit status after a signal does not matter
	})
	for _, url := range urls {
		poll(t, "nginx listens", func() bool {
			conn, err := net.Dial("tcp", "127.0.0.1"+url[strings.LastIndex(url, ":"):])
			if err == nil {
				_ = conn.Close()
			}
			return err == nil
		})
	}
	return urls
}

// documented returns the nginx configurations in docs/security.md.
func documented(t *testing.T) (all []string) {
	t.Helper()
	text, err := os.ReadFile("../../docs/security.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile("(?s)```nginx\n(.*?)```").FindAllSubmatch(text, -1) {
		all = append(all, string(m[1]))
	}
	if len(all) != 2 {
		t.Fatalf("docs/security.md has %d configurations, not 2", len(all))
	}
	return all
}

// TestThePageWorksBehindAProxy opens the page through nginx, with the documented configurations and
// with a minimal one.
func TestThePageWorksBehindAProxy(t *testing.T) {
	a := start(t, "--nodes", "1", "--allow-host", foreignHostName)
	const plain = "server { listen 80; location / { proxy_pass http://127.0.0.1:8080; %s } }\n"
	urls := nginx(t, a, append(documented(t), fmt.Sprintf(plain, ""),
		fmt.Sprintf(plain, "proxy_set_header Host $http_host;"),
		fmt.Sprintf(plain, "location /start/begin.js { return 403; }"))...)

	b := open(t, urls[0]+"/?nodes=3"+a.viewerKey, 1280, 800)
	b.openLiveCluster()
	b.run(chromedp.Navigate(urls[1] + "/raft/?scenario=election" + a.viewerKey))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.until("a scenario is shown below the path", func(s state) bool {
		return strings.Contains(b.card(".count"), "step 1 of")
	})
	b.openLiveCluster()
	b.run(chromedp.Navigate(urls[1] + "/raft/?live" + a.ownerKey))
	b.showsAs(owner)
	b.newTab(urls[1] + "/raft/index.html?live").showsAs(owner)
	b.joinMissingClass(urls[1] + "/raft/?follow=reef-10")

	for i, says := range []string{"--allow-origin " + urls[2], "Upgrade and Connection"} {
		b.run(chromedp.Navigate(urls[2+i] + "/?nodes=3"))
		eval[any](b, `raftarium.ready.then(() => 1)`)
		b.toLive()
		b.toasts(says)
		b.shot(fmt.Sprintf("proxy-%d", i))
	}
	b.run(chromedp.Navigate(urls[4]))
	b.waitFor("a page whose program is refused says so",
		`/a proxy blocks it/.test(document.querySelector("#load-text").textContent)`)
}

func (b *browser) toLive() {
	b.t.Helper()
	b.click("page-header [data-mode=live]")
}

// openLiveCluster clicks "Live cluster" and waits until the page shows that cluster.
func (b *browser) openLiveCluster() {
	b.t.Helper()
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.toLive()
	b.until("the live cluster has a leader", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 1 && hasLeader(s)
	})
	if why := b.ask(`{type: "kill", node: 1}`); why == "" {
		b.t.Error("somebody behind a proxy killed a node with the viewer key")
	}
}

// joinMissingClass tries to join a classroom session that does not exist, and expects the server's error
// message.
func (b *browser) joinMissingClass(url string) {
	b.t.Helper()
	b.run(chromedp.Navigate(url))
	b.until("the server of the classes answers", func(state) bool {
		return strings.Contains(strings.ToLower(b.says()), "there is no class reef-10 now")
	})
}
