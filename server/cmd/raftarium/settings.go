package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v2"

	"github.com/raftarium/raftarium/server"
)

// mostSettings bounds the file of --config, in bytes.
const mostSettings = 1 << 20

// variable returns the environment variable that stands for a flag: RAFTARIUM_TOKEN_FILE for
// --token-file.
func variable(flag string) string {
	return "RAFTARIUM_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// settings sets the flags of a command that were not given: from the environment, or else from the
// file of --config. The error names everything that is wrong there.
func settings(cmd *cobra.Command) error {
	if parent := cmd.Flags().Lookup("with-parent"); parent != nil && parent.Changed {
		return nil // 'raftarium run' has started this server and says all there is to say
	}
	open := map[string]*pflag.Flag{} // flags that were not given
	any := false
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if settable(f) {
			any = true
			if !f.Changed {
				open[f.Name] = f
			}
		}
	})
	if !any {
		return nil
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(open)) {
		if value := os.Getenv(variable(name)); value != "" {
			errs = append(errs, set(cmd, name, variable(name), value))
			delete(open, name)
		}
	}
	config := cmd.Flag("config")
	path := config.Value.String()
	if !config.Changed {
		path = os.Getenv(variable("config"))
	}
	if path != "" {
		errs = append(errs, fromFile(cmd, path, open))
	}
	if err := errors.Join(errs...); err != nil {
		return usage(err)
	}
	return nil
}

// settable reports whether a flag may be set elsewhere than on the command line.
func settable(f *pflag.Flag) bool {
	return !f.Hidden && f.Name != "help" && f.Name != "version" && f.Name != "config" &&
		f.Annotations[commandLineOnlyKey] == nil
}

// set sets a flag; from names the place of the value in an error.
func set(cmd *cobra.Command, name, from, value string) error {
	err := cmd.Flags().Set(name, value)
	var invalid *pflag.InvalidValueError
	if errors.As(err, &invalid) {
		return fmt.Errorf("%s %q: %s", from, value, whyInvalid(invalid))
	}
	return err
}

// setting is a value in the file: one word, or a list.
type setting string

// UnmarshalYAML implements yaml.Unmarshaler.
func (s *setting) UnmarshalYAML(read func(any) error) error {
	var list []string
	if read(&list) == nil {
		*s = setting(strings.Join(list, ","))
		return nil
	}
	return read((*string)(s))
}

// fromFile sets flags from a file with a line for each, as in 'log-level: debug'. The file may have
// settings of other commands, too.
func fromFile(cmd *cobra.Command, path string, open map[string]*pflag.Flag) error {
	text, err := server.ReadText(path, mostSettings)
	if err != nil {
		return fmt.Errorf("--config: %w", err)
	}
	if err := checkSpaces(path, text); err != nil {
		return err
	}
	var file map[string]setting
	if err := yaml.UnmarshalStrict(text, &file); err != nil {
		return fmt.Errorf("--config %s: it must have lines such as 'log-level: debug': %w",
			path, err)
	}
	known := settableNames(cmd.Root())
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(file)) {
		switch {
		case !slices.Contains(known, name):
			hint := ""
			if meant := closest(name, known); meant != "" {
				hint = "; did you mean " + meant + "?"
			}
			errs = append(errs, fmt.Errorf("%s: there is no setting %q%s", path, name, hint))
		case open[name] != nil:
			errs = append(errs, set(cmd, name, path+": "+name, string(file[name])))
		}
	}
	return errors.Join(errs...)
}

// settableNames lists the flags of a command and all below it.
func settableNames(cmd *cobra.Command) (names []string) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if settable(f) {
			names = append(names, f.Name)
		}
	})
	for _, sub := range cmd.Commands() {
		names = append(names, settableNames(sub)...)
	}
	return names
}
