package notation

import (
	"fmt"
	"strings"
	"testing"
)

// hostSets are names as Kubernetes, Consul and cloud providers make them, in the board's order.
var hostSets = []string{
	"etcd-0.etcd-headless.default.svc.cluster.local etcd-1.etcd-headless.default.svc.cluster.local etcd-2.etcd-headless.default.svc.cluster.local",
	"consul-server-0 consul-server-1 consul-server-2",
	"raft-node-primary-0 raft-node-primary-1 raft-node-primary-2",
	"vault-leader-0 vault-leader-1 vault-leader-2",
	"ip-10-0-1-23.ec2.internal ip-10-0-2-23.ec2.internal ip-10-20-30-40.ec2.internal",
	"i-0abc123def4567890 i-0ae123def45678ae i-09f8e7d6c5b4a3210",
	"gke-prod-default-pool-1a2b3c4d-x7k9 gke-prod-default-pool-1a2b3c4d-rpc2 gke-prod-default-pool-1a2b3c4d-q5ms",
	"aks-nodepool1-12345678-vmss000000 aks-nodepool1-12345678-vmss000001 aks-nodepool1-12345678-vmss00000a",
	"10.0.0.1 10.0.0.2 10.0.0.3", "10.0.0.4 10.0.0.5 10.0.0.7", "ip-10-0-1-4 ip-10-0-1-5 ip-10-0-1-6",
	"node_1 node_2 node_3", "raft_node_1 raft_node_2 raft_node_3",
	"east-node-1 west-node-1 north-node-1", "raft-east-node-1 raft-west-node-1 raft-north-node-1",
	"master-0 master-1 master-2", "master-a master-b master-c", "master1 master2 master3",
	"leader-0 leader-1 leader-2", "primary-node-1 primary-node-2 primary-node-3",
	"kafka-controller-0 kafka-controller-1 kafka-controller-2",
	"log-server-1 log-server-2 log-server-3",
	"term-1.example.org term-2.example.org term-3.example.org",
	"Consul-Server-A Consul-Server-B Consul-Server-C", "ETCD-Prod-01 Etcd-prod-02 etcd-PROD-03",
	"node-1.dc1.consul node-1.dc2.consul node-1.dc3.consul", "node-1-a node-1-b node-1-c",
	"server-1-node-1 server-1-node-2 server-2-node-1", "r1-n1 r1-n2 r2-n1",
	"a.example.com b.example.com c.example.com", "us-east-1a us-east-1b us-east-1c",
	"raft-7d9f8b6c5-x2l4p raft-7d9f8b6c5-9msgq raft-7d9f8b6c5-t5s2n",
	"8e9e05c52164694d 91bc3c398fb3c146 fd422379fda50e48",
	"message-broker-0 message-broker-1 message-broker-2", "snapshot-store-0 snapshot-store-1 snapshot-store-2",
	"old-node-1 new-node-1 down-node-1", "index-0.search index-1.search index-2.search",
	"cockroachdb-0 cockroachdb-1 cockroachdb-2", "zk1 zk2 zk3", "k-0 k-1 k-2", "server-1-master server-2-master server-3-master", "etcd-c.gke.local etcd-d.gke.local etcd-e.gke.local",
	"master-0 10.0.0.1 vault-leader-1", "node_1 node-2 consul-server-2", "i-0abc123def4567890 log-server-1 term-1.example.org",
}

// hostLayouts maps a text for three names to its reading.
var hostLayouts = map[string]string{
	"%s: 1 1 2\n%s: 1 1\n%s: 1":                              "%s: 1 1 2, %s: 1 1, %s: 1",
	"\ufeff%s: 1 1 2\r\n%s: 1 1\r\n%s: 1\r\n":                "%s: 1 1 2, %s: 1 1, %s: 1",
	"%s: 2\n%s: 1\n%s: 1":                                    "%s: 2, %s: 1, %s: 1",
	"%s: 1 1\n%s: -\n%s:":                                    "%s: 1 1, %s:, %s:",
	"%s: []\n%s: [1]\n%s: ?":                                 "%s:, %s: 1, %s: ?",
	"%s:1,1,2\n%s:1,1\n%s:1":                                 "%s: 1 1 2, %s: 1 1, %s: 1",
	"%s (leader): 1 1 2\n%s (follower): 1\n%s (down): 1":     "%s: 1 1 2 leader, %s: 1, %s: 1 down",
	"%s: 1 1\n%s: 1 1 2 leader\n%s: 1 down\nterm 2":          "%s: 1 1, %s: 1 1 2 leader, %s: 1 down, term 2",
	"Who wins?\n- `%s`: 1 1 2\n- `%s`: 1\n- `%s`: 1\nThanks": "%s: 1 1 2, %s: 1, %s: 1",
	"%s: 1 1 2 / %s: 1 1 / %s: 1":                            "%s: 1 1 2, %s: 1 1, %s: 1",
	"%s: 1 1 2, %s: 1 1, %s: 1":                              "%s: 1 1 2, %s: 1 1, %s: 1",
	"%s: 1 1 2; %s: 1 1; %s: 1":                              "%s: 1 1 2, %s: 1 1, %s: 1",
	"%s: 1 1 2\n%s, %s: 1 1":                                 "%s: 1 1 2, %s: 1 1, %s: 1 1",
	"%s: (1,1) (2,1) (3,2)\n%s: (1,1) (2,1)\n%s: (1,1)":      "%s: 1 1 2, %s: 1 1, %s: 1",
	"index 7 8 9\n%s: 1 1 2\n%s: 1 1\n%s: 1":                 "%s: 1 1 2, %s: 1 1, %s: 1, from 7",
	"%s: 1 1\n%s: 1 1\n%s: 1\n%[2]s is the leader.":          "%s: 1 1, %s: 1 1 leader, %s: 1",
	"%s: 1 1\n%[1]s.commitIndex: 1\n%s: 1 1\n%s: 1":          "%s: 1 1, %s: 1 1, %s: 1",

	"%s 1 1 2\n%s 1 1\n%s 1":                "%s: 1 1 2, %s: 1 1, %s: 1",
	"%s = [1, 1, 2]\n%s = [1, 1]\n%s = [1]": "%s: 1 1 2, %s: 1 1, %s: 1",
	"| | 1 | 2 | 3 |\n|-|-|-|-|\n| %s | 1 | 1 | 2 |\n| %s | 1 | 1 | |\n| %s | 1 | | |":                  "%s: 1 1 2, %s: 1 1, %s: 1",
	"| Node | Role | Log |\n|-|-|-|\n| %s | leader | 1 1 2 |\n| %s | follower | 1 |\n| %s | down | 1 |": "%s: 1 1 2 leader, %s: 1, %s: 1 down",
	"| index | %s | %s | %s |\n|-|-|-|-|\n| 1 | 1 | 1 | 1 |\n| 2 | 1 | 1 | |\n| 3 | 2 | | |":            "%s: 1 1 2, %s: 1 1, %s: 1",
}

func TestHostNamesAreReadAsTyped(t *testing.T) {
	for _, set := range hostSets {
		names := strings.Fields(set)
		for layout, reading := range hostLayouts {
			text := fmt.Sprintf(layout, names[0], names[1], names[2])
			want := fmt.Sprintf(reading, names[0], names[1], names[2])
			if got := describeOrError(Read(text)); got != want {
				t.Errorf("%q is read as %s", text, got)
			}
		}
	}
}

func TestLinksAndCallsKeepHostNames(t *testing.T) {
	for _, set := range hostSets {
		names := strings.Fields(set)
		text := fmt.Sprintf("%s: 1 1 2 leader\n%s: 1 1\n%s: 1", names[0], names[1], names[2])
		want := strings.ReplaceAll(text, "\n", ", ")
		for _, read := range []func(string) (*Reading, *Error){ReadCall, ReadLink} {
			r, err := read(text)
			if got := describeOrError(r, err); got != want || r.Source != text {
				t.Errorf("%q is read as %s", text, got)
			}
		}
	}
}

func TestOtherCompoundsAreNotHostNames(t *testing.T) {
	const three = "S1: 1 1, S2: 1, S3: 1"
	const hosts = "etcd-0: 1 1, etcd-1: 1, etcd-2: 1"
	for text, want := range map[string]string{
		"S1: 1 1\nS2-S3: 1":                       three,
		"node-1-node-3: 1 1":                      "node-1: 1 1, node-2: 1 1, node-3: 1 1",
		"S1.log: 1 1\nS2.log: 1\nS3.log: 1\nWhy?": three,
		"S1-leader: 1 1\nS2-down: 1\nS3: 1":       "S1: 1 1 leader, S2: 1 down, S3: 1",
		"old-leader: 1 1\nS2: 1 2\nS3: 1":         "leader: 1 1, S2: 1 2, S3: 1",
		"db-primary: 1 1\ndb-2: 1\ndb-3: 1":       "db-primary: 1 1 leader, db-2: 1, db-3: 1",
		"leader-1: 1 1\nfollower-1: 1":            "leader-1: 1 1 leader, follower-1: 1, S3: ?",
		"db-primary: 1\ndb-2: 1 1 leader\ndb: 1":  "db-primary: 1, db-2: 1 1 leader, db: 1",
		"etcd-0:\n 1 1\netcd-1:\n 1\netcd-2:\n 1": hosts,
		"10.0.0.1:2379: 1 1\n10.0.0.1:2380: 1":    "10.0.0.1:2379: 1 1, 10.0.0.1:2380: 1, S3: ?",

		"S1: 1 1\nS2: 1\nS3: 1\nend-result: 1 1\nkey1: 5\nstep-2: 1 1\nhttp-2:\nrpc-1: 2 2":             three,
		"Follow-up:\netcd-0: 1 1\netcd-1: 1\netcd-2: 1\ncommit-index: 3\nS1.commitIndex: 2\nmsg-1: 2 2": hosts,
	} {
		if got := describeOrError(Read(text)); got != want {
			t.Errorf("%q is read as %s, want %s", text, got, want)
		}
	}
}

func describeOrError(r *Reading, err *Error) string {
	if err != nil {
		return err.Error()
	}
	return describe(r)
}
