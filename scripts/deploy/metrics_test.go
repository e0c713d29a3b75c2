package deploy

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/raftarium/raftarium/internal/testenv"
)

// rule is a Prometheus alerting or recording rule.
type rule struct {
	Alert  string `yaml:",omitempty"`
	Record string `yaml:",omitempty"`
	Expr   string
}

// rules is a Prometheus rule file.
type rules struct {
	Groups []group
}

type group struct {
	Name  string
	Rules []rule
}

// alerts returns the rules of alerts.yaml.
func alerts(t *testing.T) []rule {
	t.Helper()
	var file rules
	if err := yaml.Unmarshal([]byte(read(t, "alerts.yaml")), &file); err != nil {
		t.Fatal(err)
	}
	if len(file.Groups) != 1 || len(file.Groups[0].Rules) == 0 {
		t.Fatalf("alerts.yaml has no rules, or several groups: %+v", file)
	}
	return file.Groups[0].Rules
}

// dashboardQueries returns the dashboard's queries, with its variables set to match everything.
func dashboardQueries(t *testing.T) (all []rule) {
	t.Helper()
	var board struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal([]byte(read(t, "dashboard.json")), &board); err != nil {
		t.Fatal(err)
	}
	chosen := strings.NewReplacer("$job", ".*", "$instance", ".*", "$__rate_interval", "1m")
	for _, p := range board.Panels {
		if len(p.Targets) == 0 {
			t.Errorf("the panel %q of the dashboard shows nothing", p.Title)
		}
		for _, q := range p.Targets {
			all = append(all, rule{Record: "shown", Expr: chosen.Replace(q.Expr)})
		}
	}
	if len(all) == 0 {
		t.Fatal("dashboard.json has no panels")
	}
	return all
}

var (
	ofServers = regexp.MustCompile(
		`\b((?:raftarium|process|go)_\w+?)(_bucket|_count|_sum)?\b(\{[^}]*\})?`)
	label = regexp.MustCompile(`(\w+)=~?"`)
)

// TestQueriesNameMetricsOfTheProgram checks that every metric and label used in a query exists.
func TestQueriesNameMetricsOfTheProgram(t *testing.T) {
	t.Parallel()
	known := metrics(t)
	for _, r := range append(alerts(t), dashboardQueries(t)...) {
		found := ofServers.FindAllStringSubmatch(r.Expr, -1)
		if len(found) == 0 {
			t.Errorf("%s: no metric of the program", r.Expr)
		}
		for _, m := range found {
			labels, ok := known[m[1]]
			if !ok {
				t.Errorf("%s: the program has no metric %s", r.Expr, m[1])
			}
			for _, l := range label.FindAllStringSubmatch(m[3], -1) {
				if !slices.Contains(append(labels, "job", "instance"), l[1]) {
					t.Errorf("%s: %s has no label %s", r.Expr, m[1], l[1])
				}
			}
		}
	}
}

// metrics returns the label names of each metric. Raftarium's own metrics come from the
// manual's reference, and the rest from scraping a server that uses TLS.
func metrics(t *testing.T) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	row := regexp.MustCompile(`(?m)^\| .(raftarium_\w+). \| \w+ \|([^|]*)\|`)
	for _, m := range row.FindAllStringSubmatch(read(t, "../../docs/metrics.md"), -1) {
		// 'raftarium run' adds the label node to the metrics of its servers.
		all[m[1]] = append(regexp.MustCompile(`\w+`).FindAllString(m[2], -1), "node")
	}
	c := newCluster(t)
	c.start(serverSpec{command: []string{program, "serve", "--id", "1", "--peers",
		"1=" + c.addresses[0], "--cluster", "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11", "--store",
		"memory", "--secret-file", c.path("secret")},
		env: []string{"RAFTARIUM_ENDPOINTS=" + c.addresses[0],
			"RAFTARIUM_TLS_CA=" + c.path("ca.crt"),
			"RAFTARIUM_TLS_CERT=" + c.path("tls.crt"), "RAFTARIUM_TLS_KEY=" + c.path("tls.key")}})
	c.run(1, "status", "--wait", "1m")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(read(t, c.path("ca.crt"))))
	web := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots},
		DisableKeepAlives: true}}
	resp, err := web.Get("https://" + c.addresses[0] + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(resp.Body)
	if err := resp.Body.Close(); err != nil {
		t.Fatal(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (\w+) `).FindAllSubmatch(text, -1) {
		all[string(m[1])] = append(all[string(m[1])], "")
	}
	return all
}

// TestPrometheusReadsTheQueries runs promtool on the alerts, their unit tests and the dashboard's
// queries.
func TestPrometheusReadsTheQueries(t *testing.T) {
	promtool := testenv.Program(t, "promtool")
	output(t, exec.Command(promtool, "test", "rules", "alerts_test.yaml"))
	queries, err := yaml.Marshal(rules{[]group{{"dashboard", dashboardQueries(t)}}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "dashboard.yaml")
	if err := os.WriteFile(file, queries, 0o600); err != nil {
		t.Fatal(err)
	}
	output(t, exec.Command(promtool, "check", "rules", "--lint=none", file, "alerts.yaml"))
}

// TestAlertsAreExplained checks that the documentation mentions every alert.
func TestAlertsAreExplained(t *testing.T) {
	text := read(t, "../../docs/observing.md")
	for _, r := range alerts(t) {
		if !strings.Contains(text, "`"+r.Alert+"`") {
			t.Errorf("docs/observing.md does not say what to do about %s", r.Alert)
		}
	}
}
