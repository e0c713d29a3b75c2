// Package testenv adapts tests to the machine and to the kind of test run. The packages below it
// are the helpers that the tests of several folders share. No part of the product imports them.
//
// # Reading order
//
//  1. testenv.go skips tests that need something that the machine lacks. Every such skip has a
//     reason that starts with "needs", by which the summary of 'make test' groups them.
//  2. short.go shrinks or skips slow tests in 'make test' and 'make quick'. selected.go does so
//     in a plain 'go test'.
//  3. program.go builds the raftarium program.
//
// The other packages can be read independently:
//
//	ports         reserves loopback ports for servers that start later or restart
//	apitest       sends HTTP requests to a cluster, and tolerates only a change of leader
//	statustest    checks the statements of internal/explain against the simulator
//	sequencetest  checks sequence diagrams against their events
//	labtexts      translates the lab's texts as the page does
//
// TESTING.md describes the test suites, and README.md the methods of testing.
package testenv
