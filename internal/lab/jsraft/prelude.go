package jsraft

import (
	"embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/step"
)

//go:embed prelude/*.js
var preludeFiles embed.FS

// preludeOrder lists the files of the prelude in the order in which they run.
var preludeOrder = []string{"realm", "inspect", "frames", "watch", "recorder", "values",
	"mistakes", "server", "optional", "clone"}

const (
	// stepFunction is the only function of the prelude that a process calls.
	stepFunction = jsmark.RuntimeName + "Step"
	// scriptName is the name of the program in QuickJS's backtraces.
	scriptName = "program.js"
)

// scripts returns the prelude and the program. The program becomes the body of a function, which
// each server calls when it starts, so that its top-level code has that server's random numbers.
func (c *code) scripts(marked string, sites []jsmark.Site) []quickjs.Script {
	fields := map[int][]jsmark.Field{}
	for i, site := range sites {
		if site.Fields != nil {
			fields[i] = site.Fields
		}
	}

	var names []string
	for _, r := range rpcs {
		names = append(names, r.name)
	}

	settings, _ := json.Marshal([]map[string]any{
		{"fuel": maxFuel, "lateFuel": maxFuel / 2, "sends": maxSends, "prints": maxPrints,
			"printed": maxPrinted, "printLength": step.MaxPrint, "lines": maxTraceLines},
		{"rpcs": names, "reads": c.watchedNames(), "writes": c.writes(), "fields": fields,
			"hasGetters": mayHaveGetters.MatchString(c.text), "run": nil},
	})

	var prelude strings.Builder
	prelude.WriteString(`(function (limits, program) {"use strict";`)
	for _, name := range preludeOrder {
		text, _ := preludeFiles.ReadFile("prelude/" + name + ".js") // it is embedded
		prelude.Write(text)
	}
	fmt.Fprintf(&prelude, "})(...%s);", settings)

	// The wrapper adds no line break before the program, so that the line numbers in a backtrace
	// match the user's file. Without the line break after the program, a // comment in the
	// program's last line would comment out the rest of the wrapper.
	program := fmt.Sprintf("%[1]sLoad(function (%[1]s) {var %s; return (() => {%s\n"+
		`;return typeof Raft === "function" ? Raft : null;})();});`,
		jsmark.RuntimeName, strings.Join(c.guardVariables, ","), marked)
	return []quickjs.Script{{Name: "prelude.js", Source: prelude.String()},
		{Name: scriptName, Source: program}}
}
