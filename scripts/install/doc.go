// Package install tests installing the program with 'go install' as a new user would: from a git
// URL, with an empty home directory, outside any checkout. It also builds programs that import the
// adapters from a module proxy.
package install
