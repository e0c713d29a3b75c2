// Package worldtest describes and explains a cluster's state for tests.
//
// [Why], [Explain] and the like return internal/explain's diagnosis of a state. They use neither
// the run's settings nor its earlier events. [Describe] prints a state for failure messages and
// comparisons.
package worldtest
