package main

import (
	"bufio"
	"bytes"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
	"github.com/raftarium/raftarium/server/internal/tools/attach/connect"

	"github.com/raftarium/raftarium/internal/testenv"
)

// planOf returns the connection plan for an attach command line, without connecting. env is a
// space-separated list of NAME=VALUE pairs.
func planOf(t *testing.T, env, line string) (connect.Plan, error) {
	t.Helper()
	var o attachOptions
	cmd := o.command()
	if err := cmd.ParseFlags(strings.Fields(line)); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	variables := map[string]string{}
	for word := range strings.FieldsSeq(env) {
		name, value, _ := strings.Cut(word, "=")
		variables[name] = value
	}
	return o.plan(cmd, cmd.Flags().Args(), func(name string) string { return variables[name] })
}

func TestAttachFindsItsEndpoints(t *testing.T) {
	ca := tlstest.Authority(t)
	client := ca.Issue(t)
	files := " --cacert " + ca.Cert + " --cert " + client.Cert + " --key " + client.Key
	for _, c := range []struct {
		env, line, urls string
		etcdOnly        bool
	}{
		{"", "7001 a:1,b:2", "http://127.0.0.1:7001 http://a:1 http://b:2", false},
		{"ETCDCTL_API=3", "--tls-ca " + ca.Cert + " a:1", "https://a:1", false},
		{"", "--endpoints=a:1,http://b:2 --endpoints c:3" + files,
			"https://a:1 http://b:2 https://c:3", false},
		{"", "endpoint status -w table --keepalive-time=3s --debug", "http://127.0.0.1:2379",
			false},
		{"", files, "https://127.0.0.1:2379", false},
		{"ETCDCTL_CACERT=" + ca.Cert, "", "https://127.0.0.1:2379", true},
		{"ETCDCTL_ENDPOINTS=a:1,b:2", "", "http://a:1 http://b:2", true},
		{"ETCDCTL_ENDPOINTS=a:1", "b:2", "http://b:2", false},
		{"ETCDCTL_ENDPOINTS=a:1", "--preset K3s" + files, "https://127.0.0.1:2379", true},
		{"", "--preset rke2 a:1" + files, "https://a:1", true},
	} {
		p, err := planOf(t, c.env, c.line)
		cfg := p.Chosen.Config
		if err != nil || strings.Join(cfg.URLs, " ") != c.urls || cfg.EtcdOnly != c.etcdOnly {
			t.Errorf("%s attach %s: %v, only etcd: %v, %v", c.env, c.line, cfg.URLs, cfg.EtcdOnly,
				err)
		}
	}
	p, err := planOf(t, "", "https://a --member m=http://b --cluster --dial-timeout 3s "+
		"--command-timeout 4s")
	cfg := p.Chosen.Config
	if err != nil || cfg.Fallbacks["https://a:2379"] != "https://a:443" || !cfg.AllHosts ||
		cfg.Fallbacks[cfg.Members["m"]] != "http://b:80" || cfg.DialTimeout != 3*time.Second ||
		cfg.CommandTimeout != 4*time.Second {
		t.Errorf("got %+v, %v", cfg, err)
	}
}

func TestAttachRefusesWithoutPrintingAPassword(t *testing.T) {
	for line, want := range map[string]string{
		"":                                     "needs the client URL of an etcd",
		"--endpoints=":                         "needs the client URL of an etcd",
		"ftp://root:hush@a:1":                  "a URL must hold no password",
		"a:1 --user root:hush --cert a.crt":    "--key is missing",
		"a:1 --tls-key a.key":                  "--tls-cert is missing",
		"a:1 --tls-ca none.crt":                "--tls-ca none.crt: ",
		"a:1 --password-file " + os.DevNull:    "is empty",
		"-d example.invalid":                   "--discovery-srv is not supported",
		"a:1 --auth-jwt-token hush":            "--auth-jwt-token is not supported",
		"a:1 --password-file attach_test.go/x": "--password-file: ",
	} {
		_, err := planOf(t, "", line)
		if exit.Status(err) != exit.Usage || !strings.Contains(err.Error(), want) ||
			strings.Contains(err.Error(), "hush") {
			t.Errorf("attach %s: got %v, want %q", line, err, want)
		}
	}
}

// attachProcess runs attach until it shows a cluster or exits, and returns what it printed.
func attachProcess(t *testing.T, stdin string, env []string, args ...string) (string, bool) {
	t.Helper()
	cmd := exec.Command(os.Args[0], append([]string{"attach", "--listen", "127.0.0.1:0",
		"--log-level", "debug"}, args...)...)
	inherited := slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "ETCDCTL_")
	})
	cmd.Env = slices.Concat(inherited, env, []string{asProgram + "=1"})
	var stderr bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()
	lines := bufio.NewReader(stdout)
	address, _ := lines.ReadString('\n') // empty if attach has failed
	title, _ := lines.ReadString('\n')
	rest, _ := lines.Peek(lines.Buffered()) // what was printed together with the title
	title += string(rest)
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	return address + title + stderr.String(), strings.HasPrefix(address, "Raftarium: ")
}

func TestEtcdctlVariablesNeverReachAnotherProduct(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var requests bytes.Buffer
	rqlite := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dump, _ := httputil.DumpRequest(r, true) // a malformed request is recorded as empty
		mu.Lock()
		requests.Write(dump)
		mu.Unlock()
		w.Header().Set("X-RQLITE-VERSION", "v10.0.0")
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer rqlite.Close()
	login := []string{"ETCDCTL_USER=root", "ETCDCTL_PASSWORD=hush"}
	out, _ := attachProcess(t, "", append(login, "ETCDCTL_CACERT=none.crt"),
		strings.TrimPrefix(rqlite.URL, "http://"))
	if !strings.Contains(out, "user of rqlite") {
		t.Errorf("the variables keep rqlite from being recognised:\n%s", out)
	}
	out, attached := attachProcess(t, "", append(login, "ETCDCTL_ENDPOINTS="+rqlite.URL))
	if attached || !strings.Contains(out, "ETCDCTL_ENDPOINTS") || strings.Contains(out, "hush") {
		t.Errorf("the error must name the variables and not their values:\n%s", out)
	}
	mu.Lock()
	defer mu.Unlock()
	if got := requests.String(); strings.Contains(got, "hush") ||
		strings.Contains(got, "Authorization") {
		t.Errorf("rqlite has received a login:\n%s", got)
	}
}

// startEtcdWithLogin starts one member with a plain client port and one that requires client
// certificates. Its own certificate has only the name etcd.test, and root's password is "hu:sh".
func startEtcdWithLogin(t *testing.T, ca *tlstest.Cert) (plain, encrypted string) {
	program := testenv.Etcd(t)
	own := ca.Issue(t, tlstest.Nameless, func(c *x509.Certificate) {
		c.DNSNames = []string{"etcd.test"}
	})
	at := freeAddresses(t)
	clients, peer := "http://"+at[0]+",https://"+at[1], "http://"+at[2]
	cmd := exec.Command(program, "--data-dir", filepath.Join(t.TempDir(), "data"),
		"--listen-client-urls", clients, "--advertise-client-urls", clients, "--listen-peer-urls",
		peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default="+peer,
		"--cert-file", own.Cert, "--key-file", own.Key, "--trusted-ca-file", ca.Cert,
		"--client-cert-auth", "--bcrypt-cost", "4")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return at[0], at[1]
}

// postToEtcd sends a request to etcd's JSON gateway, and waits for etcd to start if necessary.
func postToEtcd(t *testing.T, at, path, body string) {
	t.Helper()
	client := http.Client{Timeout: patience}
	for end := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		r, err := client.Post("http://"+at+"/v3/"+path, "application/json", strings.NewReader(body))
		if err == nil {
			text, _ := io.ReadAll(r.Body) // only for the message
			_ = r.Body.Close()
			if r.StatusCode == http.StatusOK {
				return
			}
			err = fmt.Errorf("%s: %s", r.Status, text)
		}
		if time.Now().After(end) {
			t.Fatalf("%s: %v", path, err)
		}
	}
}

func TestCommandLinesOfEtcdctlAttachToARealEtcd(t *testing.T) {
	t.Parallel()
	ca := tlstest.Authority(t)
	client := ca.Issue(t)
	plain, encrypted := startEtcdWithLogin(t, ca)
	postToEtcd(t, plain, "auth/user/add", `{"name":"root","password":"hu:sh"}`)
	if out, ok := attachProcess(t, "", []string{"ETCDCTL_CACERT=" + ca.Cert}, plain); !ok {
		t.Errorf("the variables for another etcd keep a plain one from being shown:\n%s", out)
	}
	postToEtcd(t, plain, "auth/role/add", `{"name":"root"}`)
	postToEtcd(t, plain, "auth/user/grant", `{"user":"root","role":"root"}`)
	postToEtcd(t, plain, "auth/enable", `{}`)
	flags := []string{"--endpoints", encrypted, "--cert", client.Cert, "--key", client.Key}
	env := []string{"ETCDCTL_API=3", "ETCDCTL_CACERT=" + ca.Cert, "ETCDCTL_CERT=" + client.Cert,
		"ETCDCTL_KEY=" + client.Key, "ETCDCTL_USER=root:hu:sh", "RAFTARIUM_ENDPOINTS=ftp://other"}
	for _, c := range []struct {
		name, stdin string
		env, args   []string
		works       bool
	}{
		{"flags", "", nil, slices.Concat(flags, strings.Fields("--insecure-skip-tls-verify "+
			"--user root:hu:sh --dial-timeout 20s endpoint status -w table")), true},
		{"variables", "", append(slices.Clone(env), "ETCDCTL_ENDPOINTS="+encrypted),
			[]string{"--tls-server-name", "etcd.test"}, true},
		{"variables and an address", "", env, []string{encrypted, "--tls-server-name=etcd.test"},
			true},
		{"password on standard input", "hu:sh\r\n", nil, []string{plain, "--user", "root"}, true},
		{"no password", "", nil, []string{plain, "--user", "root"}, false},
		{"wrong password", "", env, []string{"http://" + plain, "--password", "hu:sh2"}, false},
		{"wrong server name", "", nil, slices.Concat(flags, []string{"--cacert", ca.Cert, "--user",
			"root:hu:sh"}), false},
	} {
		out, ok := attachProcess(t, c.stdin, c.env, c.args...)
		if ok != c.works || ok && !strings.Contains(out, "etcd 3.") || strings.Contains(out,
			"hu:sh") {
			t.Errorf("%s: attached: %v, want %v:\n%s", c.name, ok, c.works, out)
		}
	}
}
