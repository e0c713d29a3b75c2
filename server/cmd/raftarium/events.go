package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

func eventsCommand() *cobra.Command {
	var a connection
	var e eventPrinter
	cmd := &cobra.Command{
		Use:        "events",
		Short:      "Stream the events of a running cluster, with explanations",
		SuggestFor: []string{"watch-log", "logs"},
		Long: console.Paragraphs("Stream the events of a running cluster until Ctrl-C: elections, "+
			"membership changes, server failures and writes. Each line shows the time, the "+
			"server, what it did and why, and the section of the Raft paper.",
			"The output may start with events from the servers' history, at their own times.",
			"If the connection is lost, or its server is cut off from the others, the command "+
				"continues at another server. To follow the values of keys, use "+
				"'raftarium watch'."),
		Example: `  raftarium events
  raftarium events --endpoints 10.0.0.1:7001,10.0.0.2:7001`,
		Args: noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			e.Cluster = a.Cluster
			e.State = &e.state
			e.json = a.json
			e.out, e.Log = cmd.OutOrStdout(), cmd.ErrOrStderr()
			e.Consume = e.printAll
			return e.Run(cmd.Context())
		},
	}

	a.gracefulFlags(cmd, remote.DefaultTimeout, streamTimeoutHelp)
	cmd.Flag("json").Usage = "print each event as a line of JSON"
	cmd.Flags().BoolVar(&e.All, "all", false, "also print heartbeats, messages and disk writes; "+
		"this slows down busy servers")
	return cmd
}

// eventPrinter prints the events of a cluster as they arrive.
type eventPrinter struct {
	remote.Watcher
	out    io.Writer
	json   bool
	state  trace.State
	bodies trace.Bodies
}

// printAll prints all events that have been received so far.
func (e *eventPrinter) printAll() error {
	buf := make([]trace.Event, 0, 256)
	for {
		events, err := e.Next(buf[:0])
		for i := range events {
			if err := e.print(&events[i]); err != nil {
				return remote.OutputError{Err: err}
			}
			world.Apply(&e.state, &e.bodies, &events[i])
		}
		if err != nil || len(events) == 0 {
			return err
		}
	}
}

// eventLine is an event in the output of --json.
type eventLine struct {
	// omitted if the event's time is not known
	Time    time.Time   `json:"time,omitzero"`
	Server  raft.NodeID `json:"server,omitempty"`
	Kind    string      `json:"kind"`
	Text    string      `json:"text"`
	Section string      `json:"section,omitempty"` // section of the Raft paper
}

func (e *eventPrinter) print(ev *trace.Event) error {
	if !e.All && eventtext.IconIn(ev, &e.state) == "" {
		return nil
	}

	header := e.Stream.Header()
	line := eventLine{Server: eventtext.Subject(ev), Kind: ev.Body.Kind().String()}
	line.Text, line.Section = eventtext.Sentence(ev, &e.state, eventtext.VoiceOf(&header))
	if line.Text == "" {
		return nil
	}

	at := "earlier"
	if ev.At > 0 { // up to release 0.8, a hub gives replayed events the time 0
		line.Time = time.UnixMicro(header.Epoch + int64(ev.At/raft.Microsecond))
		at = line.Time.Format("15:04:05.000")
	}

	if e.json {
		return printJSONLine(e.out, line)
	}

	text := line.Text
	if line.Section != "" {
		text += " (" + line.Section + ")"
	}
	name := ""
	if line.Server != 0 {
		name = line.Server.String()
	}

	fmt.Fprintf(e.out, "%-12s  %-3s ", at, name)
	if _, broken := ev.Body.(trace.Violation); broken {
		console.PrintColoured(e.out, console.Red, text)
	} else {
		fmt.Fprint(e.out, console.Escape(text))
	}
	_, err := fmt.Fprintln(e.out)
	return err
}
