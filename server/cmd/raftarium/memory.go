package main

import (
	"os"
	"runtime/debug"
)

// gcPercent is a server's default for GOGC. Most of its heap is long-lived data with few pointers,
// which is cheap to mark, and Go's default of 100 would double the memory that this data needs.
const gcPercent = 40

// setGCPercent applies gcPercent, unless the operator has configured the garbage collector.
func setGCPercent() {
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetGCPercent(gcPercent)
	}
}
