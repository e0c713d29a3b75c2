package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/raft/machine"
)

// valueInput is where a command takes a value from: an argument, standard input or --value-file.
type valueInput struct{ file string }

// flags adds --value-file. argument names the argument that the file replaces.
func (in *valueInput) flags(cmd *cobra.Command, argument string) {
	cmd.Flags().StringVar(&in.file, "value-file", "", "take "+argument+" from this `file`, byte "+
		"for byte; - is standard input")
	commandLineOnly(cmd, "value-file")
}

// fromFile reports whether --value-file was given. An empty name counts, so that an unset shell
// variable is an error and not a read of standard input.
func (in *valueInput) fromFile(cmd *cobra.Command) bool { return cmd.Flags().Changed("value-file") }

// read returns the value. args holds its argument, if there is one.
func (in *valueInput) read(cmd *cobra.Command, args []string) ([]byte, error) {
	switch fromFile := in.fromFile(cmd); {
	case fromFile && len(args) > 0:
		return nil, usagef("%s got both --value-file and the argument %s; give only one of them",
			cmd.CommandPath(), quote(args[0]))
	case fromFile && in.file == "":
		return nil, usagef("--value-file is empty: name a file, or - for standard input")
	case fromFile && in.file != "-":
		f, err := os.Open(in.file)
		if err != nil {
			return nil, fmt.Errorf("--value-file %s: %w", in.file, reason(err))
		}
		defer func() { _ = f.Close() }() // it was only read
		return readValue(f, in.file)
	case len(args) > 0 && args[0] != "-":
		return []byte(args[0]), nil
	}
	if isTerminal(cmd.InOrStdin()) {
		fmt.Fprintln(cmd.ErrOrStderr(), "Type the value. Ctrl-D ends it.")
	}
	return readValue(cmd.InOrStdin(), "standard input")
}

// readValue reads a value, and stops at the first byte beyond the limit.
func readValue(r io.Reader, name string) ([]byte, error) {
	value, err := io.ReadAll(io.LimitReader(r, machine.MaxValue+1))
	if err != nil {
		return nil, fmt.Errorf("reading the value from %s: %w", name, reason(err))
	}
	if len(value) > machine.MaxValue {
		return nil, fmt.Errorf("the value from %s has more than the %d bytes allowed", name,
			machine.MaxValue)
	}
	return value, nil
}

// errHelpAsValue is the reason for refusing -h or --help in the place of a value.
var errHelpAsValue = errors.New("-h and --help ask for help, so nothing was written; if it is a " +
	"value, write -- before the arguments")

// refuseHelpAsValue makes the help flag an error where a value is expected, because 'put KEY
// "$VALUE"' must not exit with 0 without writing if the value is -h. arguments returns how many
// arguments the command takes, given the flags that have been parsed so far.
func refuseHelpAsValue(cmd *cobra.Command, arguments func() int) {
	cmd.InitDefaultHelpFlag()
	help := cmd.Flags().Lookup("help")
	help.Value = guardedHelp{help.Value, func() bool {
		return cmd.Flags().NArg() > 0 && cmd.Flags().NArg() < arguments()
	}}
}

// guardedHelp is the value of such a help flag.
type guardedHelp struct {
	pflag.Value
	valueExpected func() bool
}

// Set implements pflag.Value.
func (h guardedHelp) Set(text string) error {
	if h.valueExpected() {
		return errHelpAsValue
	}
	return h.Value.Set(text)
}

// commandLineOnlyKey is the annotation of a flag that settings leaves alone.
const commandLineOnlyKey = "command-line-only"

// commandLineOnly keeps flags from being set by the environment or by a settings file. It is for
// flags that change what the arguments mean.
func commandLineOnly(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		_ = cmd.Flags().SetAnnotation(name, commandLineOnlyKey, []string{"true"}) // it exists
	}
}
