//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
)

// results holds all measurements of a run. The -json flag prints this struct.
type results struct {
	mu       sync.Mutex // held by add, fail and failures, which are called concurrently
	peerName string     // the other system in Failures; etcdName if empty

	// Peer names the other system if it is not etcd. Its values are still in figure.Etcd.
	Peer       string  `json:"peer,omitempty"`
	Etcd       string  `json:"etcd"` // etcd's version
	Processors int     `json:"processors"`
	Rounds     int     `json:"rounds"`
	Seconds    float64 `json:"seconds"`
	// SyncMicros and RoundTripMicros are the machine's baseline, sampled once per round: the
	// latency of a small write with fdatasync, and the loopback round-trip time.
	SyncMicros      []float64 `json:"syncMicros"`
	RoundTripMicros []float64 `json:"roundTripMicros"`
	Figures         []*figure `json:"figures"`
	Notes           []string  `json:"notes,omitempty"` // non-fatal errors
	// RelayMicros maps each configured delay to the round-trip time measured through an idle relay.
	RelayMicros map[string]float64 `json:"relayMicros,omitempty"`
	// ElectionSeconds is how long elections were counted.
	ElectionSeconds float64   `json:"electionSeconds,omitempty"`
	Failures        []failure `json:"failures,omitempty"`
}

// failure records why a system did not complete a case or a round. Results from its successful
// rounds are still reported.
type failure struct {
	Case   string `json:"case"`
	System string `json:"system"`
	Error  string `json:"error"`
}

func (r *results) fail(in, system string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Failures = append(r.Failures, failure{in, system, err.Error()})
	fmt.Fprintf(os.Stderr, "%-20s %-10s failed: %v\n", in, system, err)
}

func (r *results) failed(in, system string) bool { return r.failures(in, system) > 0 }

// failures returns the number of failures recorded for a system in a case.
func (r *results) failures(in, system string) (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.Failures {
		if f.Case == in && f.System == system {
			n++
		}
	}
	return n
}

// The names of the figures that are used in several places.
const (
	failoverFigure  = "time without a write, ms"
	electionsFigure = "elections without a failure"
)

// figure holds the values of one metric for both systems, one value per round.
type figure struct {
	Case      string    `json:"case"`
	Name      string    `json:"name"` // includes the unit
	Raftarium []float64 `json:"raftarium"`
	Etcd      []float64 `json:"etcd"`
	Ratio     *spread   `json:"ratio"` // Raftarium's value divided by etcd's
}

// find returns the named figure of a case, or nil if there is none.
func (r *results) find(in, name string) *figure {
	for _, f := range r.Figures {
		if f.Case == in && f.Name == name {
			return f
		}
	}
	return nil
}

// add appends one round's value to the named figure and updates the figure's ratio.
func (r *results) add(in, name, system string, value float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.find(in, name)
	if f == nil {
		f = &figure{Case: in, Name: name}
		r.Figures = append(r.Figures, f)
	}
	if system != ourName {
		f.Etcd = append(f.Etcd, value)
	} else {
		f.Raftarium = append(f.Raftarium, value)
	}
	if list := ratios(f.Raftarium, f.Etcd); len(list) > 0 {
		s := spreadOf(list)
		f.Ratio = &s
	}
}

// finish sorts the figures in the order of cases. It also replaces the ratio of each failover
// under injected latency with an unpaired one.
func (r *results) finish(cases []benchCase) {
	position := func(f *figure) int {
		return slices.IndexFunc(cases, func(c benchCase) bool { return c.String() == f.Case })
	}
	slices.SortStableFunc(r.Figures, func(a, b *figure) int { return position(a) - position(b) })
	for _, c := range cases {
		if f := r.find(c.String(), failoverFigure); f != nil && f.Ratio != nil && c.in != loopback {
			*f.Ratio = unpairedRatio(spreadOf(f.Raftarium), spreadOf(f.Etcd))
		}
	}
}

func (r *results) writeJSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(r)
}

// writeTable writes the results as a Markdown table, padded so that it is readable in a terminal.
func (r *results) writeTable(w io.Writer) error {
	rows := [][]string{{"case", "figure", "Raftarium", cmp.Or(r.Peer, "etcd "+r.Etcd), "ratio",
		"lowest to highest"}}
	last := ""
	for _, f := range r.Figures {
		row := []string{f.Case, f.Name, "", "", "", ""}
		if f.Case == last {
			row[0] = ""
		}
		last = f.Case

		for i, values := range [][]float64{f.Raftarium, f.Etcd} {
			if len(values) > 0 {
				row[2+i] = number(spreadOf(values).Median)
			}
		}
		if f.Ratio != nil {
			row[4] = "**" + number(f.Ratio.Median) + "**"
			row[5] = number(f.Ratio.Lowest) + " to " + number(f.Ratio.Highest)
		}
		for i, system := range []string{ourName, cmp.Or(r.peerName, etcdName)} {
			if n := r.failures(f.Case, system); n > 0 {
				row[2+i] = strings.TrimSpace(fmt.Sprintf("%s (%d failed)", row[2+i], n))
			}
		}
		rows = append(rows, row)
	}

	var text strings.Builder
	writeRows(&text, rows)

	if len(r.SyncMicros) > 0 {
		fmt.Fprintf(&text, "\n%d processors. A write of %d bytes with fdatasync takes %s µs, and "+
			"a round trip over\nloopback %s µs.\n", r.Processors, valueSize,
			number(spreadOf(r.SyncMicros).Median), number(spreadOf(r.RoundTripMicros).Median))
	}
	for _, set := range slices.Sorted(maps.Keys(r.RelayMicros)) {
		fmt.Fprintf(&text, "\nAn idle relay that is set to %s has a round trip of %s ms.\n", set,
			number(r.RelayMicros[set]/1000))
	}
	if r.ElectionSeconds > 0 {
		fmt.Fprintf(&text, "\nElections were counted for %g s.\n", r.ElectionSeconds)
	}

	for _, f := range r.Failures {
		fmt.Fprintf(&text, "\n%s: %s failed: %s\n", f.Case, f.System, f.Error)
	}
	for _, note := range r.Notes {
		fmt.Fprintln(&text, "\n"+note)
	}

	_, err := io.WriteString(w, text.String())
	return err
}

// writeRows writes a Markdown table. The first row is the header; all rows must have the same
// length.
func writeRows(w *strings.Builder, rows [][]string) {
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	for n, row := range rows {
		for i, cell := range row {
			missing := widths[i] - utf8.RuneCountInString(cell)
			w.WriteString("| " + cell + strings.Repeat(" ", missing+1))
		}
		w.WriteString("|\n")
		if n == 0 {
			w.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
}

// number formats v with about three significant digits.
func number(v float64) string {
	switch {
	case v >= 99.95:
		return strconv.FormatFloat(v, 'f', 0, 64)
	case v >= 9.995:
		return strconv.FormatFloat(v, 'f', 1, 64)
	}
	return strconv.FormatFloat(v, 'f', 2, 64)
}

// progress prints an intermediate result to standard error.
func progress(in, system string, value float64, unit string) {
	fmt.Fprintf(os.Stderr, "%-20s %-10s %8s %s\n", in, system, number(value), unit)
}
