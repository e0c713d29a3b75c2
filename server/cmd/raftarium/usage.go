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

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
)

// namedArgs returns a validator for positional arguments, given their names as shown in the help.
// Names in brackets are optional.
func namedArgs(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		for i, name := range names {
			if strings.HasPrefix(name, "[") {
				break
			}
			if len(args) <= i {
				return exit.Usagef("%s needs %s: write %s %s", cmd.CommandPath(), name,
					cmd.CommandPath(), strings.Join(names, " "))
			}
			if args[i] == "" {
				return exit.Usagef("%s: %s is empty", cmd.CommandPath(), name)
			}
		}
		if len(args) > len(names) {
			return exit.Usagef("%s takes %s, but got %q too%s", cmd.CommandPath(),
				strings.Join(names, " "), args[len(names)], cmp.Or(strayAddress(cmd, args),
					"; put quotes around text with spaces"+dashHint(args[len(names):]...)))
		}
		return nil
	}
}

// noArgs is the argument validator for commands that take no arguments.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return exit.Usagef("%s takes no arguments, but got %q%s", cmd.CommandPath(), args[0],
			cmp.Or(strayAddress(cmd, args), flagHint(cmd, args[0])))
	}
	return nil
}

// oneArg returns a validator that requires exactly one path argument. The text in what describes
// that argument in errors.
func oneArg(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) == 0 || (len(args) == 1 && args[0] == ""):
			return exit.Usagef("%s needs the path of %s", cmd.CommandPath(), what)
		case len(args) == 1:
			return nil
		}
		return exit.Usagef("%s takes the path of one %s, but got %d arguments: %s%s",
			cmd.CommandPath(), strings.TrimPrefix(strings.TrimPrefix(what, "a "), "an "), len(args),
			strings.Join(args, " "), dashHint(args...))
	}
}

// flagHint returns a hint if a stray argument looks like a flag name or a boolean flag value, and
// "" otherwise.
func flagHint(cmd *cobra.Command, arg string) string {
	name, _, _ := strings.Cut(strings.TrimSpace(arg), "=")
	switch strings.ToLower(name) {
	case "true", "false", "yes", "no", "on", "off":
		return "; to turn a flag off, write --flag=false"
	}
	if flag := cmd.Flags().Lookup(strings.ToLower(name)); flag != nil {
		return "; did you mean --" + arg + "?"
	}
	return dashHint(arg)
}

// dashHint returns a hint if an argument starts with a typographic dash, as happens when a flag is
// pasted from a formatted document. Otherwise it returns "".
func dashHint(args ...string) string {
	for _, a := range args {
		flag := strings.TrimLeft(a, "-–—−")
		if flag != "" && strings.ContainsAny(strings.TrimSuffix(a, flag), "–—−") {
			return "; a flag begins with two hyphens: --" + flag
		}
	}
	return ""
}

// parentCommand configures cmd as a container for subcommands. Without a subcommand it prints its
// help.
func parentCommand(cmd *cobra.Command) *cobra.Command {
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		return nil
	}
	cmd.Run, cmd.RunE = nil, func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	return cmd
}

// unknownCommand returns the usage error for an unknown subcommand, with a suggestion if one is
// similar.
func unknownCommand(in *cobra.Command, name string) error {
	if hint := etcdctlCommands[name]; hint != "" && !in.HasParent() {
		return exit.Usagef("unknown command %q; %s", name, hint)
	}
	var names []string
	for _, c := range in.Commands() {
		if c.IsAvailableCommand() || c.Name() == "help" {
			names = append(names, c.Name())
		}
	}
	meant := hints.Closest(name, names)
	for _, c := range in.Commands() {
		if slices.Contains(c.SuggestFor, name) {
			meant = c.Name()
		}
	}
	if meant == "" {
		return exit.Usagef("unknown command %q%s; the commands are %s", name, dashHint(name),
			strings.Join(names, ", "))
	}
	return exit.Usagef("unknown command %q; did you mean '%s %s'?", name, in.CommandPath(), meant)
}

// help implements the help command. Unlike Cobra's default, it fails for an unknown command.
func help(cmd *cobra.Command, args []string) error {
	found, rest, err := cmd.Root().Find(args)
	if err != nil {
		return exit.Invalid(err)
	}
	if len(rest) > 0 && found.HasSubCommands() {
		return unknownCommand(found, rest[0])
	}
	found.InitDefaultHelpFlag()
	found.InitDefaultVersionFlag()
	return found.Help()
}

// plainBooleans makes the help of all commands show a boolean flag as --name. pflag adds
// "[=true|false]" if a flag's value has the method IsBoolFlag, so each value is wrapped to hide
// that method.
func plainBooleans(root *cobra.Command) {
	printUsage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "bool" {
				f.Value = struct{ pflag.Value }{f.Value}
			}
		})
		return printUsage(cmd)
	})
}

// flagError converts a flag parsing error into a usage error that shows the correct form.
func flagError(cmd *cobra.Command, err error) error {
	if args := cmd.Flags().Args(); cmd.HasSubCommands() && len(args) > 0 {
		return unknownCommand(cmd, args[0]) // the real mistake is the unknown subcommand
	}
	var (
		unknown *pflag.NotExistError
		missing *pflag.ValueRequiredError
		invalid *pflag.InvalidValueError
	)
	switch {
	case errors.Is(err, errHelpAsValue):
		return exit.Invalid(errHelpAsValue)
	case errors.As(err, &unknown):
		return exit.Invalid(unknownFlag(cmd, unknown))
	case errors.As(err, &missing):
		flag := missing.GetFlag()
		name, _ := pflag.UnquoteUsage(flag)
		return exit.Usagef("--%s needs a value: --%s %s", flag.Name, flag.Name, name)
	case errors.As(err, &invalid):
		return exit.Usagef("--%s %q: %s", invalid.GetFlag().Name, invalid.GetValue(),
			whyInvalid(invalid))
	}
	return exit.Invalid(err)
}

// unknownFlag returns the error for an unknown flag, with a suggestion if possible. A command's
// Annotations can map flags of similar tools, such as etcdctl, to hints.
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
	if strings.Contains(cmd.Use, "KEY -- COMMAND") && cmd.Flags().NArg() > 1 {
		return fmt.Errorf("unknown flag %s%s; write -- before the command", dashes, typed)
	}

	if meant := hints.Closest(typed, names); meant != "" {
		return fmt.Errorf("unknown flag %s%s; did you mean --%s?", dashes, typed, meant)
	}
	if strings.Contains(cmd.Use, "|-]") || strings.Contains(cmd.Use, " NEW") {
		return fmt.Errorf("unknown flag %s%s; if it is a value, write -- before the arguments",
			dashes, typed)
	}
	return fmt.Errorf("unknown flag %s%s", dashes, typed)
}

// whyInvalid describes the valid values of a flag whose value could not be parsed.
func whyInvalid(e *pflag.InvalidValueError) string {
	value := strings.TrimSpace(e.GetValue())
	switch kind := e.GetFlag().Value.Type(); {
	case kind == "bool" && e.GetFlag().Name == "prefix":
		return "takes no value after =; write --prefix " + humanize.Shell(e.GetValue())
	case kind == "bool":
		return "must be true or false"
	case kind == "duration" && strings.Trim(value, "0123456789") == "" && value != "":
		return fmt.Sprintf("needs a unit, as %[1]sms, %[1]ss, %[1]sm or %[1]sh", value)
	case errors.Is(e, timeutil.ErrTooLong) && strings.HasSuffix(e.GetFlag().Name, "ttl"):
		return "the TTL is longer than the maximum of ten years"
	case errors.Is(e, timeutil.ErrTooLong):
		return "the duration is too long"
	case kind == "duration":
		return "must be a number with a unit (ms, s, m, h or d), as 500ms, 5s or 1h30m"
	case strings.Contains(kind, "int") && isOutOfRange(kind, cmdflag.NormalizeInteger(value)):
		return "the number is out of range"
	case strings.HasPrefix(kind, "uint") && strings.HasPrefix(value, "-"):
		return "must not be negative"
	case strings.Contains(kind, "int"):
		return "must be a whole number, as 5"
	}
	return e.Unwrap().Error()
}

// isOutOfRange reports whether a value that an integer flag has rejected is well formed, and so
// must be too large or too small for the flag's kind. pflag's error does not distinguish the cases.
func isOutOfRange(kind, value string) bool {
	_, err := strconv.ParseInt(value, 0, 64)
	if strings.HasPrefix(kind, "uint") {
		_, err = strconv.ParseUint(value, 0, 64)
	}
	return err == nil || errors.Is(err, strconv.ErrRange)
}
