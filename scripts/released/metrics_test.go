package released

import (
	"regexp"
	"slices"
	"strings"
)

var (
	family = regexp.MustCompile(`^# TYPE (raftarium_\w+) (\w+)$`)
	sample = regexp.MustCompile(`^(raftarium_\w+?)(_bucket|_sum|_count)?(?:\{(.*)\})? \S+$`)
	label  = regexp.MustCompile(`(\w+)="[^"]*"`)
)

// metrics returns the names, types and labels of Raftarium's own metrics. A metric shows its labels
// only after it has a value, so the function first sends requests of each kind.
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
			slices.Sort(labels[name])
			all = append(all, strings.Join(append([]string{program, name, is},
				slices.Compact(labels[name])...), " "))
		}
	}
	return all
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
