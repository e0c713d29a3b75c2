package released

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	family = regexp.MustCompile(`^# TYPE (raftarium_\w+) (\w+)$`)
	sample = regexp.MustCompile(`^(raftarium_\w+?)(_bucket|_sum|_count)?(?:\{(.*)\})? \S+$`)
	label  = regexp.MustCompile(`(\w+)="[^"]*"`)
)

// metrics returns "PROGRAM NAME TYPE" for each of Raftarium's own metrics, and "PROGRAM NAME TYPE
// LABEL" for each of their labels. A metric shows its labels only after it has a value, so the
// function first sends requests of each kind.
func metrics(programs map[string]*cluster) (all []string) {
	for program, c := range programs {
		c.request("GET", "/v1/kv/none", "")
		types, labels := map[string]string{}, map[string][]string{}
		for i := range c.addresses { // only the leader exports replication lag
			for line := range strings.Lines(c.do(i+1, "GET", "/metrics", "")) {
				line = strings.TrimSpace(line)
				if m := family.FindStringSubmatch(line); m != nil {
					types[m[1]] = m[2]
				} else if m := sample.FindStringSubmatch(line); m != nil {
					name := m[1]
					if types[name] == "" {
						name += m[2]
					}
					labels[name] = append(labels[name], labelsIn(m[3])...)
				}
			}
		}
		for name, is := range types {
			metric := program + " " + name + " " + is
			all = append(all, metric)
			for _, label := range labels[name] {
				all = append(all, metric+" "+label)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// checkMetricsDocumented checks that the generator of docs/metrics.md has found every metric that
// real servers report.
func checkMetricsDocumented(t *testing.T, metrics []string) {
	page := readFile(t, checkout+"/docs/metrics.md")
	for _, metric := range metrics {
		words := strings.Fields(metric)
		if !strings.Contains(page, fmt.Sprintf("| `%s` | %s |", words[1], words[2])) {
			t.Errorf("docs/metrics.md lacks %s; make allServerMetrics in "+
				"server/internal/tools/supervisor/metrics_reference_test.go report it", words[1])
		}
	}
}

// labelsIn returns the label names of a Prometheus sample, except the standard histogram label
// "le".
func labelsIn(text string) (all []string) {
	for _, l := range label.FindAllStringSubmatch(text, -1) {
		if l[1] != "le" {
			all = append(all, l[1])
		}
	}
	return all
}
