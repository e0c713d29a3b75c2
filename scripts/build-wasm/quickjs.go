package main

import "github.com/raftarium/raftarium/internal/lab/quickjs/confined"

const quickJSName = "quickjs"

// buildQuickJS writes the module that `raftarium lab` also runs, byte for byte.
func buildQuickJS(dist string) (Program, error) {
	module, err := confined.Module()
	if err != nil {
		return Program{}, err
	}
	return writeProgram(dist, quickJSName, module)
}
