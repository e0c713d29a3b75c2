// Package install tries the program as somebody has it who installs it with 'go install': from a
// git URL, with a home of their own, in an empty folder. It also builds programs that import the
// adapters from a module proxy.
package install
