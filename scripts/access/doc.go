// Package access tests who may use each route and event stream of each program.
//
// The test starts real processes and nginx in a network namespace of its own. It then sends every
// request of the table in routes_test.go to every program, by every path, with every credential.
// The expected result comes from the rule in docs/security.md, which access_test.go restates
// without using the product's code. A route that has no row in the table fails the test.
package access
