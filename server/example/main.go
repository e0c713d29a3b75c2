// Command example is a replicated key-value store on bbolt. It is both the server and its client.
// docs/database.md shows how to run it.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

const usage = `Usage:
  example -members ADDRESSES -id N -cluster UUID -dir DIR -db FILE serve
  example -members ADDRESSES put KEY VALUE
  example -members ADDRESSES increment KEY
  example -members ADDRESSES get KEY
`

func main() {
	var cfg server.Config
	members := flag.String("members", "", "`host:port` of servers 1, 2 and so on, comma-separated")
	id := flag.Int("id", 0, "this server's position in -members, starting at 1")
	database := flag.String("db", "", "the bbolt `file`, outside of -dir")
	flag.StringVar(&cfg.Dir, "dir", "", "`directory` for the Raft log and the snapshots")
	flag.TextVar(&cfg.Cluster, "cluster", uuid.Nil, "the cluster's `UUID`")
	flag.StringVar(&cfg.SecretFile, "secret-file", "secret", "`file` with the servers' secret")
	flag.StringVar(&cfg.TokenFile, "token-file", "", "`file` with the token for administration")
	flag.BoolVar(&cfg.AllowPlaintext, "allow-plaintext", false, "allow addresses other than "+
		"loopback; the token and all data then cross the network unencrypted")
	flag.Uint64Var(&cfg.SnapshotEvery, "snapshot-every", 10_000, "`entries` between snapshots")
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	if *members == "" {
		exitWithUsage("-members is required")
	}
	addresses := strings.Split(*members, ",")

	var err error
	if flag.NArg() == 1 && flag.Arg(0) == "serve" {
		if *database == "" || *id < 1 || *id > len(addresses) {
			exitWithUsage("serve needs -db, and an -id from 1 to the number of members")
		}
		cfg.ID, cfg.Members = raft.NodeID(*id), numberMembers(addresses)
		err = serve(cfg, *database)
	} else {
		handler, body := parseRequest(flag.Args())
		err = call(addresses, cfg.TokenFile, handler, body)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func numberMembers(addresses []string) map[raft.NodeID]string {
	members := map[raft.NodeID]string{}
	for i, address := range addresses {
		members[raft.NodeID(i+1)] = address
	}
	return members
}

func exitWithUsage(problem string) {
	fmt.Fprintln(os.Stderr, problem)
	flag.Usage()
	os.Exit(2)
}
