package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
)

// maxSettingsBytes limits the size of the --config file.
const maxSettingsBytes = 1 << 20

// envName returns the environment variable for a flag, such as RAFTARIUM_TOKEN_FILE for
// --token-file.
func envName(flag string) string {
	return "RAFTARIUM_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// applySettings fills in the flags that were not given on the command line, first from the
// environment and then from the --config file, and expands ~ in the paths among them. It
// reports all invalid settings at once.
func applySettings(cmd *cobra.Command) error {
	if parent := cmd.Flags().Lookup("with-parent"); parent != nil && parent.Changed {
		return nil // 'raftarium run' started this server and passes every setting as a flag
	}

	unset := map[string]*pflag.Flag{} // flags that were not given
	found := false
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if settable(f) {
			found = true
			if !f.Changed {
				unset[f.Name] = f
			}
		}
	})
	if !found {
		return expandPathFlags(cmd)
	}

	var errs []error
	for _, name := range slices.Sorted(maps.Keys(unset)) {
		if value := os.Getenv(envName(name)); value != "" {
			errs = append(errs, setFlag(cmd, name, envName(name), value))
			delete(unset, name)
		}
	}

	config := cmd.Flag("config")
	path := config.Value.String()
	if value := os.Getenv(envName("config")); value != "" && !config.Changed {
		path = value
		errs = append(errs, setFlag(cmd, "config", envName("config"), value))
	}
	if path != "" {
		errs = append(errs, applySettingsFile(cmd, path, unset))
	}

	if err := errors.Join(append(errs, expandPathFlags(cmd))...); err != nil {
		return exit.Invalid(err)
	}
	return nil
}

// settable reports whether a flag may be set by an environment variable or the settings file.
func settable(f *pflag.Flag) bool {
	return !f.Hidden && f.Name != "help" && f.Name != "version" && f.Name != "config" &&
		f.Annotations[commandLineOnlyKey] == nil
}

// sourceKey is the annotation in which setFlag records where a flag's value came from.
const sourceKey = "raftarium-source"

// settingSource returns where a flag's value came from, such as "RAFTARIUM_TTL" or "jobs.yaml:
// ttl". It returns "" for a default and for a value from the command line.
func settingSource(cmd *cobra.Command, name string) string {
	return strings.Join(cmd.Flag(name).Annotations[sourceKey], "")
}

// setFlag sets a flag. from names the source of the value for messages.
func setFlag(cmd *cobra.Command, name, from, value string) error {
	_ = cmd.Flags().SetAnnotation(name, sourceKey, []string{from}) // the flag exists
	err := cmd.Flags().Set(name, value)
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return fmt.Errorf("%s %q: %s", from, value, whyInvalid(invalid))
	}
	return err
}

// setting is a value in the settings file. A YAML list is stored joined with itemSeparator.
type setting string

const itemSeparator = "\x00"

// String returns the setting as it is written on the command line, with commas between its items.
func (s setting) String() string { return strings.ReplaceAll(string(s), itemSeparator, ",") }

// valuesFor converts the setting to values for a flag. If those values may contain commas, each
// item of a YAML list is a separate value.
func (s setting) valuesFor(f *pflag.Flag) []string {
	if f.Value.Type() == "stringArray" {
		return strings.Split(string(s), itemSeparator)
	}
	return []string{s.String()}
}

// applySettingsFile sets the flags in unset from a YAML file with lines such as 'log-level: debug'.
// Settings that belong to other commands are ignored; unknown names are errors.
func applySettingsFile(cmd *cobra.Command, path string, unset map[string]*pflag.Flag) error {
	path, err := expandPath(cmd, "--config", path)
	if err = errors.Join(err, rejectDash("--config", path)); err != nil {
		return err
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return fmt.Errorf("--config %s is a directory: name a settings file, such as %s", path,
			filepath.Join(path, "raftarium.yaml"))
	}

	text, err := boundedfile.ReadText(path, maxSettingsBytes)
	if err != nil {
		return fmt.Errorf("--config: %w", err)
	}
	file, err := parseSettings(path, text)
	if err != nil {
		return err
	}

	if cmd.Name() == "serve" && unset["peers"] != nil && file["peers"] == "" &&
		file["endpoints"] != "" {
		return fmt.Errorf("%s has the settings of a client: give --config the file of a server, "+
			"such as s1/raftarium.yaml in the cluster's directory", path)
	}
	if unset["endpoints"] != nil && file["endpoints"] == "" && file["peers"] != "" {
		fmt.Fprintf(cmd.ErrOrStderr(), "raftarium: warning: %s has the settings of a server, and "+
			"no endpoints: use client/raftarium.yaml, or add --endpoints\n", path)
	}

	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() { // a pipe has no folder
		cmd.Flag("config").Annotations = map[string][]string{
			settingsDirKey: {filepath.Clean(folderOf(path, file))}}
	}

	dir, err := baseDirectory(path, file)
	if target, err := os.Readlink(path); err == nil {
		path += " (a link to " + target + ")"
	}

	errs := []error{err}
	known := append(settableNames(cmd.Root()), relativeTo)
	for _, name := range slices.Sorted(maps.Keys(file)) {
		switch {
		case !slices.Contains(known, name):
			hint := ""
			if meant := hints.Closest(name, known); meant != "" {
				hint = "; did you mean " + meant + "?"
			}
			errs = append(errs, fmt.Errorf("%s: there is no setting %q%s", path, name, hint))
		case unset[name] != nil:
			for _, value := range file[name].valuesFor(unset[name]) {
				value = resolvePath(unset[name], dir, value)
				errs = append(errs, setFlag(cmd, name, path+": "+name, value))
			}
		case name == "endpoints":
			offerEndpoints(cmd, path+": "+name, file[name].String())
		}
	}
	return errors.Join(errs...)
}

// relativeTo is the setting that says what the relative paths in a settings file refer to. It is
// not a flag, because it concerns only the file that contains it.
const relativeTo = "relative-to"

// baseDirectory returns the directory that relative paths in a settings file refer to, or "" for
// the current directory.
func baseDirectory(path string, file map[string]setting) (string, error) {
	value, given := file[relativeTo]
	switch word := strings.ToLower(strings.TrimSpace(string(value))); {
	case !given, word == "cwd":
		return "", nil
	case word == "file":
		return folderOf(path, file), nil
	}
	return "", fmt.Errorf("%s: %s %q: must be file, for the folder of this file, or cwd, for the "+
		"current directory", path, relativeTo, value)
}

// folderOf returns the folder of a settings file. The result is empty or ends with a separator.
func folderOf(path string, file map[string]setting) string {
	dir, _ := filepath.Split(path)
	// Files beside a link take precedence. Kubernetes links each file of a volume into a folder
	// that it deletes at the next update, and a server must not lose sight of its data.
	target, err := filepath.EvalSymlinks(path)
	targetDir, _ := filepath.Split(target)
	if err == nil && !hasNamedFile(dir, file) && hasNamedFile(targetDir, file) {
		return targetDir
	}
	return dir
}

// settingsDirKey is the annotation of --config that holds the result of settingsDir.
const settingsDirKey = "raftarium-settings-dir"

// settingsDir returns the folder of a command's settings file, or "" if it has no such file.
func settingsDir(cmd *cobra.Command) string {
	return strings.Join(cmd.Flag("config").Annotations[settingsDirKey], "")
}

// hasNamedFile reports whether dir has the data or a credential that a settings file names.
func hasNamedFile(dir string, file map[string]setting) bool {
	for name, value := range file {
		isPath := name == "data" || fileContents[name] != ""
		if isPath && value != "" && !filepath.IsAbs(string(value)) {
			if _, err := os.Stat(dir + string(value)); err == nil {
				return true
			}
		}
	}
	return false
}

// settableNames returns the names of the settable flags of a command and all its subcommands.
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

// oddSpace matches a line of a settings file up to a Unicode space that YAML does not accept as a
// separator: in the indentation, within or after the name, or in front of the value. Such spaces
// come with text that was copied from a web page. They are allowed in values and comments.
var oddSpace = regexp.MustCompile(`^[ \t]*(?:-[ \t]*|[\w-]+[ \t]*(?::[ \t]*)?)?` +
	`[\x{a0}\x{1680}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}]`)

// checkSpaces returns an error for the first line that matches oddSpace. Without this check, the
// YAML parser would blame a later line, or read the space as part of a name or value.
func checkSpaces(path string, text []byte) error {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if match := oddSpace.Find(line); match != nil {
			space, _ := utf8.DecodeLastRune(match)
			kind := "special"
			if space == '\u00a0' || space == '\u202f' {
				kind = "no-break"
			}
			return fmt.Errorf("--config %s: line %d has a %s space (%U) in column %d: replace it "+
				"with an ordinary space", path, number, kind, space, utf8.RuneCount(match))
		}
	}
	return nil
}
