package labels

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/text/verbatim"
)

func TestRelabelReplacesNamesIndexesAndTerms(t *testing.T) {
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false)
	own := Labels{Names: []string{"S2", "term 1"}, Indexes: []int{9, 10, 14}, Terms: []int{49, 50, 70}}
	if !own.MergesEntries() || (&Labels{Indexes: []int{9, 10, 11}}).MergesEntries() {
		t.Error("only a range of indexes is a merged entry")
	}
	for text, want := range map[string]string{
		"S1 and S2 follow S3 in term 2.":      "S2 and term 1 follow S3 in term 70.",
		"Is your entry 1 from term 1?":        "Is your entry 10 from term 50?",
		"Save entry 2":                        "Save entry 11–14",
		"Save entries 2–3":                    "Save entries 11–15",
		"removes entries 1 to 2 of term 1":    "removes entries 10 to 14 of term 50",
		"overwrote entries 2 to 3 here":       "overwrote entries 11 to 15 here",
		"Entries 1–2 are lost":                "Entries 10–14 are lost",
		"entries 1, 2 and 3":                  "entries 10, 11–14 and 15",
		"of terms 1, 2 and 3: entry 1":        "of terms 50, 70 and 71: entry 10",
		"terms 1 to 2, or terms 1–2":          "terms 50 to 70, or terms 50–70",
		"sends entries 1–2 to 3 servers":      "sends entries 10–14 to 3 servers",
		"entries 1–2 and 3 heartbeats":        "entries 10–14 and 3 heartbeats",
		"sends entry 1 to 3 servers":          "sends entry 10 to 3 servers",
		"sends entries starting at 2":         "sends entries starting at 11",
		"may have lost entries after 2":       "may have lost entries after 14",
		"My log ends with entry 2":            "My log ends with entry 14",
		"the current term is 2":               "the current term is 70",
		"committed up to entry 2":             "committed up to entry 14",
		"prevLogIndex 2, prevLogTerm 0":       "prevLogIndex 14, prevLogTerm 49",
		"matchIndex[S1] 1 → 2":                "matchIndex[S2] 10 → 14",
		"Its log ends in term 1, not 2":       "Its log ends in term 50, not 70",
		"entry 1 is saved on 2 of 3":          "entry 10 is saved on 2 of 3",
		verbatim.Mark("entry 1") + " entry 1": "entry 1 entry 10",
	} {
		if got := verbatim.Strip(own.Relabel(text)); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
		if got := new(Labels).Relabel(text); got != text {
			t.Errorf("without labels, %q became %q", text, got)
		}
	}
}

func TestAnEmptyLogEndsInTermZero(t *testing.T) {
	own := Labels{Terms: []int{49, 50, 70}}
	const text, want = "term 1, lastLogIndex 0, lastLogTerm 0", "term 50, lastLogIndex 0, lastLogTerm 0"
	if got := own.Relabel(text); got != want {
		t.Errorf("%q became %q, want %q", text, got, want)
	}
	if got := (&Labels{Terms: []int{-1, 0}}).OwnTerm(0); got != 0 {
		t.Errorf("the term before a typed term 0 is %d, want 0", got)
	}
}

func TestANameThatIsARoleIsQuotedInASentence(t *testing.T) {
	own := Labels{Names: []string{"leader", "(e)", "Old Leader", "vault-leader-1"}}
	for text, want := range map[string]string{
		"S1 follows S2": "“leader” follows (e)",
		"S3 follows S4": "“Old Leader” follows vault-leader-1",
		"S1":            "leader",
	} {
		if got := own.Relabel(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestShortenedNamesKeepTheirDifferences(t *testing.T) {
	for names, want := range map[string]string{
		"consul-server-0 consul-server-1":                                               "consul-server-0 consul-server-1",
		"etcd-0.etcd-headless.default.svc etcd-1.etcd-headless.default.svc S3":          "etcd-0… etcd-1… S3",
		"ip-10-0-1-23.ec2.internal ip-10-0-1-24.ec2.internal ip-10-0-2-23.ec2.internal": "ip…1-23… ip…1-24… ip…2…",
		"gke-prod-default-pool-1a2b3c4d-x7k9 gke-prod-default-pool-1a2b3c4d-q5ms":       "gke…x7k9 gke…q5ms",
		"aks-nodepool1-12345678-vmss000000 aks-nodepool1-12345678-vmss000001":           "aks…00000 aks…00001",
		"east.raft.prod.example.com west.raft.prod.example.com":                         "east… west…",
		"raft-east-node-1 raft-west-node-1":                                             "raft-east… raft-west…",
		"raft.prod.example.com raft.prod.example.com.eu":                                "raft… raft…com.eu",
	} {
		own := Labels{Names: strings.Fields(names)}
		if got := strings.Join(own.Shortened().Names, " "); got != want {
			t.Errorf("%q became %q, want %q", names, got, want)
		}
	}
}
