package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/scenario"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
)

// maxScenario is the largest file, in bytes, that is taken for a scenario.
const maxScenario = 1 << 20

func scenarioCommand() *cobra.Command {
	var grammar bool
	cmd := &cobra.Command{
		Use:   "scenario [NAME | FILE]",
		Short: "Run a scenario, and print what is done and what happens",
		Long: paragraphs("Run a built-in scenario or your own scenario file, and print each step " +
			"and its outcome. Without an argument, the command lists the built-in scenarios. The " +
			"exit status is 3 if an expectation of the scenario was not met."),
		Example: `  raftarium scenario
  raftarium scenario figure8
  raftarium scenario ./mine.txt`,
		Args: func(cmd *cobra.Command, args []string) error {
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
			case len(args) == 0:
				return listScenarios(out)
			}
			return playScenario(out, args[0])
		},
	}
	cmd.Flags().BoolVar(&grammar, "grammar", false, "print the syntax of scenario files")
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

func readScenario(name string) (*scenario.Scenario, error) {
	if !strings.ContainsAny(name, `./\`) {
		return named(name)
	}
	text, err := server.ReadText(name, maxScenario)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no file %s; 'raftarium scenario' lists the library", name)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the scenario: %w", err)
	}
	base := filepath.Base(name)
	return scenario.Parse(strings.TrimSuffix(base, filepath.Ext(base)), string(text))
}

// named finds a scenario of the library. The error names the one that may be meant.
func named(name string) (*scenario.Scenario, error) {
	names := scenario.Names()
	meant := hints.Closest(name, names)
	switch {
	case slices.Contains(names, name):
		return scenario.Named(name)
	case meant != "":
		return nil, fmt.Errorf("there is no scenario %q; did you mean %s?", name, meant)
	}
	return nil, fmt.Errorf("there is no scenario %q; 'raftarium scenario' lists the library", name)
}
