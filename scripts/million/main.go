// Command million loads many keys into a cluster of three 'raftarium serve' processes on this
// machine, and prints whether the rate holds, what snapshots do to the latency of writes, how much
// memory the servers take, and how long one needs to start again.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

func main() {
	l := load{}
	program := flag.String("program", "bin/raftarium", "the program to measure")
	flag.IntVar(&l.keys, "keys", 1_000_000, "how many keys to load")
	flag.IntVar(&l.value, "value", 84, "bytes of a value; a key has 16")
	flag.IntVar(&l.clients, "clients", 64, "how many requests are open at a time")
	again := flag.Duration("again", 30*time.Second, "how long random keys are written afterwards")
	keep := flag.String("keep", "", "a folder for the data, which stays; a temporary one if empty")
	summaryFile := flag.String("summary", "", "a file for the main figures, as JSON")
	flag.Parse()
	var s summary
	err := run(*program, *keep, &l, *again, &s)
	if err == nil && *summaryFile != "" {
		err = s.write(*summaryFile)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "million:", err)
		os.Exit(1)
	}
}

// summary has the figures that have targets. Each is that of the worst server or phase.
type summary struct {
	Memory       float64 // peak resident memory, divided by the size of the data
	Rate         float64 // writes/s in the last part of the load, divided by those in the first
	SnapshotP99  float64 // p99 of writes during snapshots, divided by that of the others
	StartSeconds float64 // from a restart until the server is ready
}

func (s *summary) write(path string) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o644)
}

// rest is how long the servers have nothing to do before their memory is read again.
const rest = 12 * time.Second

func run(program, dir string, l *load, again time.Duration, s *summary) error {
	if dir == "" {
		var err error
		if dir, err = os.MkdirTemp("", "million"); err != nil {
			return err
		}
		defer os.RemoveAll(dir)
	}
	c, err := startCluster(program, dir)
	if err != nil {
		return err
	}
	defer c.stop()
	cl, err := client.New(c.addresses(), client.Options{})
	if err != nil {
		return err
	}
	defer cl.Close()
	ctx := context.Background()
	if _, err := cl.Put(ctx, "first", nil); err != nil { // there is a leader
		return err
	}
	watch := watchSnapshots(c)
	defer watch.end()
	data := l.keys * (16 + l.value)
	fmt.Printf("%d keys, %.0f MB of keys and values\n", l.keys, float64(data)/1e6)
	if err := l.fill(ctx, cl, watch, c.processorTime, s); err != nil {
		return err
	}
	c.printMemory("after the load", data)
	c.printDisk(data)
	if err := l.overwrite(ctx, cl, watch, again, s); err != nil {
		return err
	}
	c.printMemory("after writing random keys", data)
	time.Sleep(rest)
	c.printMemory("at rest", data)
	s.Memory = c.peakMemory() / float64(data)
	if s.StartSeconds, err = c.restart(); err != nil {
		return err
	}
	if err := c.replace(data); err != nil {
		return err
	}
	s.Memory = max(s.Memory, c.peakMemory()/float64(data))
	return nil
}
