package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// valueInput reads a value from an argument, from standard input or from --value-file.
type valueInput struct{ file string }

// flags registers --value-file. argument is the name of the positional argument that the file
// replaces.
func (in *valueInput) flags(cmd *cobra.Command, argument string) {
	cmd.Flags().StringVar(&in.file, "value-file", "", "take "+argument+" from this `file`, byte "+
		"for byte; - is standard input")
	commandLineOnly(cmd, "value-file")
}

// fromFile reports whether --value-file was given, even with an empty name. As a result,
// --value-file "$FILE" with an unset variable is an error and does not read from standard input.
func (in *valueInput) fromFile(cmd *cobra.Command) bool { return cmd.Flags().Changed("value-file") }

// read returns the value. args is either empty or holds the value argument.
func (in *valueInput) read(cmd *cobra.Command, args []string) ([]byte, error) {
	switch fromFile := in.fromFile(cmd); {
	case fromFile && len(args) > 0:
		return nil,
			exit.Usagef("%s got both --value-file and the argument %s; give only one of them",
				cmd.CommandPath(), quote(args[0]))
	case fromFile && in.file == "":
		return nil, exit.Usagef("--value-file is empty: name a file, or - for standard input")
	case fromFile && in.file != "-":
		f, err := os.Open(in.file)
		if err != nil {
			return nil, fmt.Errorf("--value-file %s: %w", in.file, remote.Reason(err))
		}
		defer func() { _ = f.Close() }()
		return readValue(f, in.file)
	case len(args) > 0 && args[0] != "-":
		return []byte(args[0]), nil
	}
	if console.IsTerminal(cmd.InOrStdin()) {
		fmt.Fprintln(cmd.ErrOrStderr(), "Type the value.", console.EndOfInput, "ends it.")
	}
	return readValue(cmd.InOrStdin(), "standard input")
}

// readValue reads a value from r. It fails as soon as the value exceeds machine.MaxValue, without
// reading further.
func readValue(r io.Reader, name string) ([]byte, error) {
	value, err := io.ReadAll(io.LimitReader(r, machine.MaxValue+1))
	if err != nil {
		return nil, fmt.Errorf("reading the value from %s: %w", name, remote.Reason(err))
	}
	if len(value) > machine.MaxValue {
		return nil, fmt.Errorf("the value from %s has more than the %d bytes allowed", name,
			machine.MaxValue)
	}
	return value, nil
}

// errHelpAsValue is returned when -h or --help appears where a value is expected.
var errHelpAsValue = errors.New("-h and --help ask for help, so nothing was written; if it is a " +
	"value, write -- before the arguments")

// refuseHelpAsValue makes the help flag an error where a value is expected. Otherwise 'put KEY
// "$VALUE"' with the value -h would print the help and exit with status 0 without writing anything.
// The arguments callback returns how many arguments the command takes, given the flags parsed so
// far.
func refuseHelpAsValue(cmd *cobra.Command, arguments func() int) {
	cmd.InitDefaultHelpFlag()
	help := cmd.Flags().Lookup("help")
	help.Value = guardedHelp{help.Value, func() bool {
		return cmd.Flags().NArg() > 0 && cmd.Flags().NArg() < arguments()
	}}
}

// guardedHelp is a --help flag value that fails with errHelpAsValue while valueExpected returns
// true.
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

// commandLineOnlyKey is the pflag annotation that commandLineOnly sets and settable checks.
const commandLineOnlyKey = "command-line-only"

// commandLineOnly prevents flags from being set by environment variables or the settings file. Use
// it for flags that change the meaning of the arguments, such as del --prefix.
func commandLineOnly(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		// fails only for an unknown flag
		_ = cmd.Flags().SetAnnotation(name, commandLineOnlyKey, []string{"true"})
	}
}
