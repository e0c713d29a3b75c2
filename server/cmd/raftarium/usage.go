package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// usage makes an error one of the command line: its exit status is exitUsage.
func usage(err error) error { return exitError{exitUsage, err} }

// usagef is usage with a text of its own.
func usagef(format string, a ...any) error { return usage(fmt.Errorf(format, a...)) }

// noArgs refuses any argument.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return usagef("%s takes no arguments, but got %q%s", cmd.CommandPath(), args[0],
			cmp.Or(strayAddress(cmd, args), meantFlag(cmd, args[0])))
	}
	return nil
}

// oneArg wants one argument and names it in the error.
func oneArg(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) == 0 || len(args) == 1 && args[0] == "":
			return usagef("%s needs the path of %s", cmd.CommandPath(), what)
		case len(args) == 1:
			return nil
		}
		return usagef("%s takes the path of one %s, but got %d arguments: %s%s", cmd.CommandPath(),
			strings.TrimPrefix(strings.TrimPrefix(what, "a "), "an "), len(args),
			strings.Join(args, " "), hyphens(args...))
	}
}

// meantFlag explains an argument that was meant for a flag, or to be one.
func meantFlag(cmd *cobra.Command, arg string) string {
	name, _, _ := strings.Cut(strings.TrimSpace(arg), "=")
	switch strings.ToLower(name) {
	case "true", "false", "yes", "no", "on", "off":
		return "; to turn a flag off, write --flag=false"
	}
	if flag := cmd.Flags().Lookup(strings.ToLower(name)); flag != nil {
		return "; did you mean --" + arg + "?"
	}
	return hyphens(arg)
}

// hyphens explains a flag that was copied from a text whose hyphens were made into dashes.
func hyphens(args ...string) string {
	for _, a := range args {
		flag := strings.TrimLeft(a, "-–—−")
		if flag != "" && strings.ContainsAny(strings.TrimSuffix(a, flag), "–—−") {
			return "; a flag begins with two hyphens: --" + flag
		}
	}
	return ""
}

// group makes a command one that only holds others: alone it prints its help.
func group(cmd *cobra.Command) *cobra.Command {
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return noCommand(cmd, args[0])
		}
		return nil
	}
	cmd.Run, cmd.RunE = nil, func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	return cmd
}

// noCommand says that a command is not among those of a group, and which one may be meant.
func noCommand(in *cobra.Command, name string) error {
	if hint := etcdctlCommands[name]; hint != "" && !in.HasParent() {
		return usagef("unknown command %q; %s", name, hint)
	}
	var names []string
	for _, c := range in.Commands() {
		if c.IsAvailableCommand() || c.Name() == "help" {
			names = append(names, c.Name())
		}
	}
	meant := closest(name, names)
	for _, c := range in.Commands() {
		if slices.Contains(c.SuggestFor, name) {
			meant = c.Name()
		}
	}
	if meant == "" {
		return usagef("unknown command %q%s; the commands are %s", name, hyphens(name),
			strings.Join(names, ", "))
	}
	return usagef("unknown command %q; did you mean '%s %s'?", name, in.CommandPath(), meant)
}

// help shows the help of a command; one that there is not is an error.
func help(cmd *cobra.Command, args []string) error {
	found, rest, err := cmd.Root().Find(args)
	if err != nil {
		return usage(err)
	}
	if len(rest) > 0 && found.HasSubCommands() {
		return noCommand(found, rest[0])
	}
	found.InitDefaultHelpFlag()
	found.InitDefaultVersionFlag()
	return found.Help()
}

// flagError says what is wrong with a flag, and how it is written.
func flagError(cmd *cobra.Command, err error) error {
	if args := cmd.Flags().Args(); cmd.HasSubCommands() && len(args) > 0 {
		return noCommand(cmd, args[0]) // the flag was meant for a command that there is not
	}
	var (
		unknown *pflag.NotExistError
		missing *pflag.ValueRequiredError
		invalid *pflag.InvalidValueError
	)
	switch {
	case errors.Is(err, errHelpAsValue):
		return usage(errHelpAsValue)
	case errors.As(err, &unknown):
		return usage(unknownFlag(cmd, unknown))
	case errors.As(err, &missing):
		flag := missing.GetFlag()
		name, _ := pflag.UnquoteUsage(flag)
		return usagef("--%s needs a value: --%s %s", flag.Name, flag.Name, name)
	case errors.As(err, &invalid):
		return usagef("--%s %q: %s", invalid.GetFlag().Name, invalid.GetValue(),
			whyInvalid(invalid))
	}
	return usage(err)
}

// unknownFlag names the flag that may be meant. A command's annotations say what to write instead
// of flags that similar programs have.
func unknownFlag(cmd *cobra.Command, e *pflag.NotExistError) error {
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	typed, dashes := e.GetSpecifiedName(), "--"
	if short := e.GetSpecifiedShortnames(); short != "" {
		typed, dashes = short, "-"
	}
	if instead := cmd.Annotations["--"+typed]; instead != "" {
		return fmt.Errorf("unknown flag --%s; write %s", typed, instead)
	}
	if instead := etcdctlFlag(cmd, typed, dashes == "-"); instead != "" {
		return fmt.Errorf("unknown flag %s%s; write %s", dashes, typed, instead)
	}
	if cmd.HasSubCommands() && (etcdctlFlags[typed] != "" || typed == "endpoints") {
		return fmt.Errorf("unknown flag %s%s; name a command first, as in 'raftarium status "+
			"--endpoints HOST:PORT'", dashes, typed)
	}
	if meant := closest(typed, names); meant != "" {
		return fmt.Errorf("unknown flag %s%s; did you mean --%s?", dashes, typed, meant)
	}
	if strings.Contains(cmd.Use, "|-]") || strings.Contains(cmd.Use, " NEW") {
		return fmt.Errorf("unknown flag %s%s; if it is a value, write -- before the arguments",
			dashes, typed)
	}
	return fmt.Errorf("unknown flag %s%s", dashes, typed)
}

// whyInvalid says how the value of a flag is written.
func whyInvalid(e *pflag.InvalidValueError) string {
	value := strings.TrimSpace(e.GetValue())
	tooLarge := errors.Is(e, strconv.ErrRange)
	switch kind := e.GetFlag().Value.Type(); {
	case kind == "bool" && e.GetFlag().Name == "prefix":
		return "takes no value after =; write --prefix " + shellWord(e.GetValue())
	case kind == "bool":
		return "must be true or false"
	case kind == "duration" && strings.Trim(value, "0123456789") == "" && value != "":
		return fmt.Sprintf("needs a unit, as %[1]sms, %[1]ss, %[1]sm or %[1]sh", value)
	case kind == "duration":
		return "must be a number with a unit (ms, s, m or h), as 500ms, 5s or 1h30m"
	case strings.Contains(kind, "int") && tooLarge:
		return "the number is out of range"
	case strings.HasPrefix(kind, "uint") && strings.HasPrefix(value, "-"):
		return "must not be negative"
	case strings.Contains(kind, "int") && len(value) > 1 && value[0] == '0':
		return "must be a whole number without a 0 in front" // which means octal
	case strings.Contains(kind, "int"):
		return "must be a whole number, as 5"
	}
	return e.Unwrap().Error()
}
