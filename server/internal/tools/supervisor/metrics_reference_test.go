package supervisor

// This file generates docs/metrics.md from the definitions of the metrics. It is in this package
// because 'raftarium run' serves both the servers' metrics and its own.

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
)

const (
	metricsPage = "../../../../docs/metrics.md"
	regenerate  = "go test ./server/internal/tools/supervisor -run ReferenceOfMetrics -args -rewrite"

	metricsHead = "<!-- Generated from the code. To update it, run: " + regenerate + " -->\n\n" +
		"# Metrics\n\n" +
		"Every server serves these metrics at `GET /metrics`, together with the standard `go_*` and " +
		"`process_*` ones.\n[Monitoring](observing.md#metrics) says which to start with. Their " +
		"names and labels are [stable](compatibility.md).\n\n" +
		"The metrics of a [group](groups.md) other than the first also have the label `group`. " +
		"A metric is absent while it does not\napply, such as a certificate's expiry without TLS, " +
		"or the followers' lag on a server that is not the leader.\n"
	supervisorHead = "\n## Metrics of `raftarium run`\n\n" +
		"`run` combines the metrics of its servers, with the label `node` for the server's name. " +
		"With `--tls-cert`, it\nreports that certificate's expiry. It also adds the following metrics:\n"
)

func TestTheReferenceOfMetricsIsCurrent(t *testing.T) {
	own := &families{}
	own.add(1, upMetric(1))
	want := metricsHead + metricsTable(t, allServerMetrics(t)) +
		supervisorHead + metricsTable(t, own.text()+droppedLinesMetric())
	if *rewrite {
		if err := os.WriteFile(metricsPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(metricsPage)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s differs from the code; regenerate it with\n  %s", metricsPage, regenerate)
	}
}

// allServerMetrics returns a scrape in which every metric of a server has a sample, including those
// that a real server reports only under some conditions.
func allServerMetrics(t *testing.T) string {
	m := metrics.New(&metrics.Config{
		Status: func() raft.Status { return raft.Status{} },
		Lag:    func() map[raft.NodeID]raft.Index { return map[raft.NodeID]raft.Index{2: 0} },
		Bodies: func() int64 { return 0 },
		Dir:    t.TempDir(),
	})

	// Call every Expose method, so that the reference includes one that is added later.
	meter := reflect.ValueOf(m)
	for i := range meter.NumMethod() {
		if name := meter.Type().Method(i).Name; strings.HasPrefix(name, "Expose") {
			method := meter.Method(i)
			method.Call(sampleSources(t, name, method.Type()))
		}
	}

	// A metric with labels has no sample until it is first used.
	m.SlowRoundTrip.WithLabelValues("S2").Set(1)
	m.ObserveRequest(&metrics.Request{Kind: "put", Status: http.StatusOK})
	m.WriteError(httptest.NewRecorder(), os.ErrInvalid)

	scrape := httptest.NewRecorder()
	m.Handler().ServeHTTP(scrape, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return scrape.Body.String()
}

// sampleSources returns the arguments for an Expose method, which are the functions that supply the
// values of its metrics.
func sampleSources(t *testing.T, name string, method reflect.Type) (args []reflect.Value) {
	sources := []any{
		time.Now,
		func() bool { return false },
		func() uint32 { return 0 },
		func() time.Duration { return 0 },
		func() connlimit.Stats { return connlimit.Stats{} },
		func() map[raft.NodeID]uint32 { return map[raft.NodeID]uint32{2: 0} },
	}
	for wanted := range method.Ins() {
		found := slices.IndexFunc(sources, func(s any) bool { return reflect.TypeOf(s) == wanted })
		if found < 0 {
			t.Fatalf("%s needs a %v; add one to sampleSources", name, wanted)
		}
		args = append(args, reflect.ValueOf(sources[found]))
	}
	return args
}

// metricsTable returns a Markdown table of Raftarium's own metrics in a scrape, sorted by name.
func metricsTable(t *testing.T, scrape string) string {
	parser := expfmt.NewTextParser(model.LegacyValidation)
	byName, err := parser.TextToMetricFamilies(strings.NewReader(scrape))
	if err != nil {
		t.Fatal(err)
	}

	table := "\n| metric | type | labels | meaning |\n|---|---|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if !strings.HasPrefix(name, "raftarium_") {
			continue
		}
		f := byName[name]
		kind := strings.ToLower(f.GetType().String())
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", name, kind, labelNames(f), f.GetHelp())
	}
	return table
}

// labelNames returns the names of a metric's labels as Markdown.
func labelNames(f *dto.MetricFamily) string {
	var names []string
	for _, label := range f.GetMetric()[0].GetLabel() {
		names = append(names, "`"+label.GetName()+"`")
	}
	return strings.Join(names, ", ")
}
