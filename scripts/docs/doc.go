// Package docs tests the examples in the README and in the pages under docs/ by running them as a
// reader would. Unlike other tests, the examples do not retry requests.
//
//   - All `sh` blocks of a page run in order in one shell, in an empty directory. 'raftarium run'
//     and 'raftarium serve' keep running in the background until the end of the page, and
//     'raftarium attach' is stopped when it has printed its address. Addresses
//     such as 127.0.0.1:8080 and 10.0.0.1:7001 are replaced with free loopback ports.
//   - A `text` or `json` block after a `sh` block is the expected output of that block. Any number
//     matches any other number, and ... matches any text. Commands without expected output must
//     succeed. A `text alternative` block directly after it is the output on other systems.
//     In a `text exact` block, the numbers must match too.
//   - A `sh skip` block shows commands that cannot run in a test. Only the flags that it passes to
//     raftarium are checked.
//   - An HTML comment that starts with <!-- sh contains commands that run but are hidden from the
//     reader. There, 'stop d1' stops the server whose data directory is d1.
//   - A `go` block is either a complete file, which must compile, or an excerpt of an
//     example_test.go file or of a file in server/example.
//   - A `go NAME.go` block is saved under that name in the shell's current directory.
//   - If the commands of a page use $clone, its go commands run as written, without a proxy.
//
// Otherwise 'go install' runs in the clone, also without a proxy. 'make TARGET', 'go run' and
// 'go test' are not executed: the test only checks that the target or package exists.
//
// The commands run as printed, because examples in separate files could differ from those that
// readers see. Addresses are replaced because many machines forbid network namespaces.
package docs
