// Package condition declares the kinds of problem that a live cluster can have, such as a stuck
// disk. Each kind is declared once, in kinds.go, with its rank, its effect on the promise of fault
// tolerance, its wording, and its row in the history. The other packages read that table.
//
// CONTRIBUTING.md has the steps for adding a kind.
package condition
