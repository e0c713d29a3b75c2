package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/learn/script"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

const (
	// maxScenario is the largest text that scenario.Parse accepts, in bytes of UTF-8.
	maxScenario = 256 << 10
	// maxScenarioFile leaves room for such a text in UTF-16, with a byte-order mark and CRLF.
	maxScenarioFile = 4*maxScenario + 2
)

func scenarioCommand() *cobra.Command {
	var grammar bool
	var site string
	cmd := &cobra.Command{
		Use:   "scenario [NAME | FILE]",
		Short: "Run a scenario, and print what is done and what happens",
		Long: console.Paragraphs("Run a built-in scenario or your own scenario file, and print " +
			"each step and its outcome. Without an argument, the command lists the built-in " +
			"scenarios. The exit status is 3 if an expectation of the scenario was not met."),
		Example: `  raftarium scenario
  raftarium scenario figure8
  raftarium scenario ./mine.txt
  raftarium scenario ./mine.txt --share=https://example.org/raft`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 2 && strings.Contains(args[0]+args[1], "://") {
				return exit.Usagef("write the address with an equals sign: --share=URL")
			}
			if len(args) > 1 {
				return exit.Usagef("%s takes one name or file, but got %d arguments: %s%s",
					cmd.CommandPath(), len(args), strings.Join(args, " "), dashHint(args...))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			out := cmd.OutOrStdout()
			switch {
			case grammar:
				_, err := io.WriteString(out, scenario.Language())
				return err
			case cmd.Flags().Changed("share") && len(args) == 0:
				return exit.Usagef("--share needs a scenario: raftarium scenario FILE --share")
			case cmd.Flags().Changed("share"):
				return shareScenario(out, args[0], site)
			case len(args) == 0:
				return listScenarios(out)
			}
			return playScenario(out, args[0])
		},
	}
	cmd.Flags().BoolVar(&grammar, "grammar", false, "print the syntax of scenario files")
	cmd.Flags().StringVar(&site, "share", "", "instead of the steps, print a link that opens the "+
		"scenario as a lesson in the web UI at `URL`")
	cmd.Flags().Lookup("share").NoOptDefVal = "http://127.0.0.1:8080"
	return cmd
}

func listScenarios(out io.Writer) error {
	all, err := scenario.All()
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	for _, s := range all {
		fmt.Fprintf(w, "%s\t%s\t%s\n", s.Name, s.Section, s.Title)
	}
	return w.Flush()
}

// playScenario runs the scenario of a name: a file if it looks like one, else one of the library.
func playScenario(out io.Writer, name string) error {
	s, err := readScenario(name)
	if err != nil {
		return exit.Invalid(err)
	}
	if len(s.Steps) == 0 {
		return exit.Invalid(script.Problem{Line: 1, Text: script.NoSteps}.In(s.Name))
	}
	r, err := s.Run()
	if err != nil {
		return err
	}
	if _, err := io.WriteString(out, r.Text()); err != nil {
		return err
	}
	if err := r.Err(); err != nil {
		return exit.Error{Status: exit.Violation, Err: err}
	}
	return nil
}

// shareScenario prints a link that contains a script. A script whose expectations fail gets a link
// too, because the page shows where they fail.
func shareScenario(out io.Writer, name, site string) error {
	base, err := url.Parse(site)
	if err != nil || base.Host == "" || base.Scheme != "http" && base.Scheme != "https" {
		return exit.Usagef("--share=%s: give the web UI's address, such as "+
			"https://example.org/raft", site)
	}
	name, text, err := readScript(name)
	if err == nil {
		_, err = scenario.Parse(name, text)
	}
	if err != nil {
		return exit.Invalid(err)
	}
	r := script.Run([]byte(text))
	if r.Refused {
		return exit.Invalid(r.Problems[0].In(name))
	}
	if _, err := fmt.Fprintln(out, script.Link(*base, r.Text)); err != nil || len(r.Problems) == 0 {
		return err
	}
	return exit.Error{Status: exit.Violation, Err: r.Problems[0].In(name)}
}

// readScript returns the text of a file or, if arg does not look like a path, of a scenario in the
// library. It also returns the file that errors refer to.
func readScript(arg string) (file, text string, err error) {
	if !strings.ContainsAny(arg, `./\`) {
		text, err = named(arg)
		return arg + ".txt", text, err
	}
	body, err := boundedfile.ReadText(arg, maxScenarioFile)
	if errors.Is(err, fs.ErrNotExist) {
		return "", "", fmt.Errorf("there is no file %s; 'raftarium scenario' lists the library",
			arg)
	}
	if _, tooLong := errors.AsType[*boundedfile.TooLongError](err); tooLong ||
		len(body) > maxScenario {
		return "", "", fmt.Errorf("%s is too long: a script can have %d KiB, or 32 KB with --share",
			arg, maxScenario>>10)
	}
	if err != nil {
		return "", "", fmt.Errorf("reading the scenario: %w", err)
	}
	return arg, string(body), nil
}

func readScenario(arg string) (*scenario.Scenario, error) {
	name, text, err := readScript(arg)
	if err != nil {
		return nil, err
	}
	return scenario.Parse(name, text)
}

// named returns the text of a scenario of the library. The error names the one that may be meant.
func named(name string) (string, error) {
	names := scenario.Names()
	meant := hints.Closest(name, names)
	switch {
	case slices.Contains(names, name):
		return scenario.Source(name)
	case meant != "":
		return "", fmt.Errorf("there is no scenario %q; did you mean %s?", name, meant)
	}
	return "", fmt.Errorf("there is no scenario %q; 'raftarium scenario' lists the library", name)
}
