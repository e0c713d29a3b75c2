// Command raftarium simulates Raft clusters, runs real ones, and serves the page that shows both.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// reported is an outcome that the command has already explained on standard output. It sets the
// exit status, but is not printed as an error.
type reported struct{ error }

func (r reported) Unwrap() error { return r.error }

func main() { os.Exit(runCommandLine()) }

// runCommandLine runs the command line, and returns the exit status.
func runCommandLine() int {
	root := command()
	out, errOut, flush := openOutput(root, os.Args[1:])
	defer flush() // also after a panic

	stderr := console.NewWriter(errOut)
	root.SetOut(console.NewWriter(out))
	root.SetErr(stderr)
	log.SetOutput(stderr) // logger and libraries such as net/http write here

	cmd, err := root.ExecuteC()
	if err == nil {
		return 0
	}
	var stopped signalError
	if errors.As(err, &stopped) {
		stopped.exit()
	}
	if status, ok := errors.AsType[commandStatus](err); ok {
		return int(status)
	}
	if !errors.As(err, new(reported)) {
		fmt.Fprintln(stderr, "raftarium:", strings.TrimPrefix(err.Error(), "raftarium "))
		printSettingsAdvice(stderr, cmd, err)
	}
	status := exit.Status(err)
	if status == exit.Usage {
		if cmd.Name() == "help" {
			cmd = cmd.Parent()
		}
		fmt.Fprintf(stderr, "See '%s --help'.\n", cmd.CommandPath())
	}
	return status
}

// command builds the whole command line.
func command() *cobra.Command {
	root := parentCommand(&cobra.Command{
		Use:   "raftarium",
		Short: "An aquarium for Raft: watch a real implementation, break it, and see why",
		Example: `  raftarium run            the web UI and a real cluster of three processes
  raftarium init demo      the files of a cluster of your own, with TLS
  raftarium put colour blue
  raftarium status
  raftarium sim --nodes 5 --seed 7 --for 60s --json
  raftarium check recording.raftrace`,
		SilenceUsage: true, SilenceErrors: true,
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			return errors.Join(applySettings(cmd), expandPathArgs(cmd, args),
				checkOutputs(cmd, args))
		},
	})
	root.PersistentFlags().String("config", "", "`file` with settings: a line for each flag, as "+
		"'log-level: debug'")
	root.Version, _ = build()
	root.SetVersionTemplate("raftarium {{.Version}}\n")
	root.SetFlagErrorFunc(flagError)
	for _, g := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Clusters", []*cobra.Command{runCommand(), initCommand(), serveCommand(),
			attachCommand(), tapCommand(), certsCommand()}},
		{"Keys and values", []*cobra.Command{putCommand(), getCommand(), delCommand(),
			listCommand(), casCommand(), renewCommand(), watchCommand(), lockCommand()}},
		{"Ledger", []*cobra.Command{appendCommand(), readCommand()}},
		{"Operating a cluster", []*cobra.Command{statusCommand(), eventsCommand(),
			recordCommand(), membersCommand(), groupsCommand(), transferCommand(), backupCommand(),
			restoreCommand(), benchCommand()}},
		{"Your own Raft", []*cobra.Command{labCommand()}},
		{"Simulations", []*cobra.Command{simCommand(), scenarioCommand(), swarmCommand()}},
		{"Recordings", []*cobra.Command{checkCommand(), exportCommand()}},
		{"Data directories", []*cobra.Command{doctorCommand(), walCommand()}},
		{"More", []*cobra.Command{versionCommand(), licensesCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title + ":"})
		for _, c := range g.commands {
			c.GroupID = g.title
			root.AddCommand(c)
		}
	}
	root.SetHelpCommandGroupID("More")
	root.SetCompletionCommandGroupID("More")
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Use, c.Short = "help [COMMAND]", "Explain a command and its flags"
			c.Long, c.Run, c.RunE = "", nil, help
		case "completion":
			parentCommand(c)
			for _, shell := range c.Commands() {
				shell.Args = noArgs
			}
			c.Short = "Print a shell completion script"
			c.Long = console.Paragraphs(c.Short + ". The help of each shell says how to load it.")
		}
	}
	cmdflag.Normalize(root)
	plainBooleans(root)
	return root
}

// version returns what the program was built from.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" && len(s.Value) > 12 {
			return s.Value[:12]
		}
	}
	return info.Main.Version
}
