package main

// This file builds what the editor of scripts needs.

import (
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/script"
	"github.com/raftarium/raftarium/internal/runs/scenario"
)

const (
	scriptName  = "script"       // the program that runs a visitor's script
	scriptsName = "scripts.json" // the texts that the editor offers
)

// isScriptProgram reports whether base is the file name of that program.
func isScriptProgram(base string) bool {
	return strings.HasPrefix(base, scriptName+"-") && strings.HasSuffix(base, ".wasm")
}

// writeScripts writes the examples, the syntax and the source of every lesson.
func writeScripts(dist string) (err error) {
	lessons := map[string]string{}
	for _, name := range scenario.Names() {
		if lessons[name], err = scenario.Source(name); err != nil {
			return err
		}
	}
	return writeJSON(filepath.Join(dist, scriptsName), map[string]any{"lessons": lessons,
		"examples": script.Examples(), "syntax": scenario.Language(), "limits": script.Limits})
}
