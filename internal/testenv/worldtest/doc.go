// Package worldtest describes and explains a cluster's state for tests.
//
// [Why], [Explain] and the like return what internal/explain reports for an assessment of the state
// alone, which knows neither the run's settings nor its earlier events. [Describe] prints a state
// for failure messages and comparisons.
package worldtest
