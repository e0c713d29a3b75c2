package notation

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// describe writes a reading in the visitor's names and numbers.
func describe(r *Reading) string {
	var logs []string
	for _, id := range r.Servers() {
		text := r.Name(id) + ":"
		for i := range len(r.Log(id)) {
			text += fmt.Sprint(" ", r.OwnTerm(r.Log(id)[:i+1].Last().Term))
			if r.FirstIndex(i+1) != r.LastIndex(i+1) {
				text += fmt.Sprint("x", r.LastIndex(i+1)-r.LastIndex(i))
			}
		}
		for i, is := range []bool{r.IsUnknown(id), r.Gap.Node == id, r.Leader == id, r.IsDown(id), r.IsGone(id)} {
			if is {
				text += []string{" ?", " gap", " leader", " down", " gone"}[i]
			}
		}
		logs = append(logs, text)
	}
	if r.FirstIndex(1) != 1 {
		logs = append(logs, fmt.Sprint("from ", r.FirstIndex(1)))
	}
	if r.NamedTerm != 0 {
		logs = append(logs, fmt.Sprint("term ", r.OwnTerm(r.NamedTerm)))
	}
	return strings.Join(logs, ", ")
}

// posts maps readings to texts in the shapes that people post.
var posts = map[string][]string{
	"S1: 1 1 2, S2: 1 1, S3: 1": {
		"example:\n  S1: 1 1 2\n  S2: 1 1\n  S3: 1\nfirst, could this happen? how?\nS1 won term 2; then it sent 1 entry",
		"- example:\n  - S1: 1 1 2\n  - S2: 1 1\n  - S3: 1\n1. At 2, S3 fails\n2. S1 has 2 votes",
		"&emsp;例如<br>\n&emsp;S1: 1 1 2<br>\n&emsp;S2: 1 1<br>\n&emsp;S3: 1<br>\n这种情况可能发生吗？",
		"S1: (1,1) (2,1) (3,2)\nS2: (1,1) (2,1)\nS3: (1,1)",
		"S1: [(1,1), (1,2), (2,3)]\nS2: [(1,1), (1,2)]\nS3: [(1,1)]",
		"S1: [[1,1],[2,1],[3,2]]\nS2: [[1,1],[2,1]]\nS3: [[1,1]]",
		"S1: [1,1][2,1][3,2]\nS2: [1,1][2,1]\nS3: [1,1]",
		"S1: 1.1 1.2 2.3\nS2: 1.1 1.2\nS3: 1.1", "S1: 1/1 1/2 2/3\nS2: 1/1 1/2\nS3: 1/1",
		"S1: 1:x=3 1:y=1 2:x=5\nS2: 1:x=3 1:y=1\nS3: 1:x=3", "1:x=3 1:y=1 2:x=5\n1:x=3 1:y=1\n1:x=3",
		"S1: [1:add] [1:cmp] [2:ret]\nS2: [1:add] [1:cmp]\nS3: [1:add]",
		"S1: 1 (x=3) 1 (y=4) 2 (x=1)\nS2: 1(x=3) 1(y=4)\nS3: 1 (x=3)",
		"// S1: [1:T1][2:T1][3:T2]\n// S2: [1:T1][2:T1] ← one short\n// S3: [1:T1]",
		"S1: [E1(t1), E2(t1), E3(t2)]\nS2: [E1(t1), E2(t1)]\nS3: [E1(t1)]",
		"S1: [(1,t1),(2,t1),(3,t2)]\nS2: [(1,t1),(2,t1)]\nS3: [(1,t1)]",
		"S1: T1 T1 T2\nS2: T1 T1\nS3: T1", "S1: [term 1, term 1, term 2]\nS2: [term 1, term 1]\nS3: [term 1]",
		"S1: <1,1,add> <1,2,mov> <2,3,sub>\nS2: <1,1,add> <1,2,mov>\nS3: <1,1,add>",
		"S1 [{1 1} {2 1} {3 2}]\nS2 [{1 1} {2 1}]\nS3 [{1 1}]",
		"S1 log: [{0 <nil>} {1 101} {1 102} {2 103}]\nS2 log: [{0 <nil>} {1 101} {1 102}]\nS3 log: [{0 <nil>} {1 101}]",
		"S1: [{<nil> 0} {70 1} {12 1} {55 2}]\nS2: [{<nil> 0} {70 1} {12 1}]\nS3: [{<nil> 0} {70 1}]",
		"S1: [{Term:1 Index:1} {Term:1 Index:2} {Term:2 Index:3}]\nS2: [{Term:1 Index:1} {Term:1 Index:2}]\nS3: [{Term:1 Index:1}]",
		"S1: {index: 1, term: 1}, {index: 2, term: 1}, {index: 3, term: 2}\nS2: {index: 1, term: 1}, {index: 2, term: 1}\nS3: {index: 1, term: 1}",
		"12:00:01 S1 commitIndex=2 log=[1 1 2]\n12:00:01 S2 commitIndex=2 log=[1 1]\n12:00:02 S3 commitIndex=0 log=[1]",
		"┌────┬───┬───┬───┐\n│ S1 │ 1 │ 1 │ 2 │\n├────┼───┼───┼───┤\n│ S2 │ 1 │ 1 │   │\n│ S3 │ 1 │   │   │\n└────┴───┴───┴───┘",
		"| index | S1 | S2 | S3 |\n|---|---|---|---|\n| 1 | 1 | 1 | 1 |\n| 2 | 1 | 1 | |\n| 3 | 2 | | |",
		"S1:\nindex: 1 2 3\nterm: 1 1 2\nS2:\nindex: 1 2\nterm: 1 1\nS3:\nindex: 1\nterm: 1",
		"S1: 1 1 2  <- conflicts with the leader\nS2: 1 1 _\nS3: 1 _ _ (slow)",
		"S1 112\nS2 11\nS3 1", "S1: [A(1), B(1), C(2)]\nS2: [A(1), B(1)]\nS3: [A(1)]",
		"S1: [x=1 (t1), y=2 (t1), z=3 (t2)]\nS2: [x=1 (t1), y=2 (t1)]\nS3: [x=1 (t1)]",
		"S1: 1 1 2\nS2: 1 1\nS3: 1 commitIndex 1\nResult: 1 1 2",
		"S1: index 1 2 3\n    term  1 1 2\nS2: index 1 2\n    term  1 1\nS3: 1",
		"S1: 1 -> 1 -> 2\nS2: 1 -> 1\nS3: 1",
		"ports: 2379 2380\nx = 1\nS1: 1 1 2\nS2: 1 1\nS3: 1\n\n12\n--",
		"S1: 1 1 2\nS2: 1 1\nS3: 1\nS2 has [1, 1], so it can win. Later we get S3: 1 1",
		"A story.\nS3 is the leader.\nS1 is the leader.\nS1: 1 1 2\nS2: 1 1\nS3: 1",
		"(c) S1: 1 1 2, S2: 1 1, S3: 1", "S1: 1 1 2\nS2: 1 1 0\nS3: 1 0 0",
		"(c)\nS1: 1 1 2\nS2: 1 1\nS3: 1\nA:", "Logs: S1: 1 1 2, S2: 1 1, S3: 1\nSo the votes are: S1: 2, S2: 1",
		"S1: {t:1 i:1} {t:1 i:2} {t:2 i:3}\nS2: {t:1 i:1} {t:1 i:2}\nS3: {t:1 i:1}",
		"S1: [1,1,2] leader=0\nS2: 1 1 <- but S1 has 2\nFollower: S3: 1",
		"Given S1: [1,1,2], S2: [1,1], S3: [1]. Who wins?",
	},
	"S1: 2, S2: 2 2 4, S3: 2 2 6, from 20": {
		"    20   21   22   23\nS1: 2\nS2: 2    2    4\nS3: 2    2    6",
		"after some crashes, e.g. 20 21 22 <- entry #\n- S1: 2\n- S2: 2 2 4\n- S3: 2 2 6",
		"| Server | 20 | 21 | 22 |\n|-|-|-|-|\n| S1 | 2 | | |\n| S2 | 2 | 2 | 4 |\n| S3 | 2 | 2 | 6 |",
		"S1: (20,2)\nS2: (20,2) (21,2) (22,4)\nS3: (20,2) (21,2) (22,6)",
	},
	"S1: 1 4 leader, S2: 1, S3: 1 down, term 4": {
		"S1: 1 4 (leads term 4)\nS2: 1\nS3: 1 (crashed)", "S1: 1 4\nS2: 1\nS3: 1\nS1 is the leader of term 4.\nS3 is down",
		"| Node | Term | Role | Log |\n|-|-|-|-|\n| S1 | 4 | leader | 1 4 |\n| S2 | 3 | follower | 1 |\n| S3 | 1 | down | 1 |",
		"S1 (leader, term 4): 1 4\nS2 (term 2): 1\nS3 (old leader, dead): 1",
	},
	"S1: 1 3, S2: 1 2, S3: ?, S4: ?, S5: ?, S6: ?": {
		"1 3\n1 2\nservers 6", "A cluster has six servers.\nS1: 1 3\nS2: 1 2", "1,3/1,2/?/?/?/?",
		"集群有6个节点\nS1: 1 3\nS2: 1 2", "S1: 1 3\nS2: 1 2\nS3-S6: ?",
	},
	"Leader: 1 3 leader, Follower: 1 2, S3: ?": {
		"The Leader has [1,3] and the Follower has [1,2]. What happens?",
		"Leader: [1, 3]\nFollower: [1, 2]", "# e.g. Leader: 1 3\n# Follower: 1 2\n# appendReq: 3 3",
		"Leader: 1 3\nFollower: 1 2\nentries: 3 3", "Leader: 1 3\nFollower: 1 2\nnew: 3 3",
		"Leader: 1 3\nFollower: 1 2\nmatchIndex: 2 1 0", "commit index: 2\nLeader: 1 3\nFollower: 1 2",
		"Leader: 1 3\nFollower: 1 2\nLeader -> Follower: 3 3", "Leader log: 1 3 ...\nFollower log: [1, 2, …]",
	},
	"S1: 2 2 3, S2: 2 2, S3: 2, from 0":          {"- e.g.\n- 0 1 2\n- 2 2 3\n- 2 2\n- 2"},
	"S1: 1 1, S2: 1, S3:":                        {"S1: 0 1 1\nS2: 0 1\nS3: 0"},
	"a: 1 1 2, b: 1 1, c: 1":                     {"* <li>a 1 1 2\n* <li>b 1 1\n* <li>c 1"},
	"A: 1 1 1, B: 1 1, C: 1, from 5":             {"A: 5 6 7\nB: 5 6\nC: 5", "A: [5:x] [6:y] (done) [7:z]\nB: [5:x] [6:y]\nC: [5:x]"},
	"A: 1 2 3, B: 1 2, C: 1":                     {"A: T1 T2 T3\nB: T1 T2\nC: T1", "These are terms.\nA: 1 2 3\nB: 1 2\nC: 1"},
	"S1: 1 1, S2: 1, S3: 1, S4: ?, S5: ?":        {"S1: 1 1\nS2: 1\nS3: 1\nIs 3 of 5 a majority?"},
	"S1: 1 1, S2: 1, S3: 1, term 5":              {"assume that the current term = 5 here\nS1: 1 1\nS2: 1\nS3: 1"},
	"S1: 1 2, S2: 1 2, S3: 1 3, term 4":          {"Then someone wins term 4.\nS1: 1 2\nS2: 1 2\nS3: 1 3"},
	"S1: 1 1, S2: ?, S3: ?":                      {"1 1", "(1,1) (2,1)", "[{1 1} {2 1}]"},
	"S1: 1, S2: ?, S3: 1, S4: 2":                 {"S1: 1\nS3: 1\nS4: 2"},
	"S0: 1, S1: 1, S2: 1 2, from 0":              {"index 0 1\nS0: 1\nS1: 1\nS2: 1 2"},
	"leader: 1 2 leader, (a): 1, (b): 1, term 8": {"leader for term 8: 1 2\n(a) 1\n(b) 1"},
	"Node A: 1 2, Node B: 1, Node C:":            {"Node A's log: [1, 2]\nNode B's log: [1]\nNode C's log: []"},
	"S1: 48 50, S2: 48 900, S3: 48, term 901":    {"48 50\n48 900\n48\nterm 901"},
	"S1: 1 gap, S2: 1 1 1, S3: 1": {
		"S1: 1 _ 1\nS2: 1 1 1\nS3: 1", "S1: (1,1) (3,1)\nS2: (1,1) (2,1) (3,1)\nS3: (1,1)",
		"    1  2  3\nS1: 1     1\nS2: 1  1  1\nS3: 1 (slow)",
	},
	"Ann: 1 1 leader, Bob: 1, Cy: ?":        {"Who wins?\nAnn (L): 1 1\nBob: 1\nCy: unknown"},
	"S1: 1, S2: 1, S3: 1":                   {"S1 [{0 <nil>} {1 7}]\nS2 [{0 <nil>} {1 7}]\nS3 [{0 <nil>} {1 7}]"},
	"S1: 1 down gone, S2: 1, S3: 1":         {"S1: 1 gone\nS2: 1\nS3: 1", "S1: 1 (gone for good)\nS2: 1\nS3: 1"},
	"S1: 1x7 1 1x3, S2: 1x7 1, S3: 1x7":     {"11 8 7", "log lengths:\nS1: 11\nS2: 8\nS3: 7"},
	"S1: 1x2 1x18 2, S2: 1x2, S3: 1x2":      {strings.Repeat("1 ", 20) + "2\n1 1\n1 1"},
	"S1: 1 2, S2: 1 2, S3: 1, S4: 1, S5: 1": {"S1, S2: 1 2\nS3-S5: 1", "Say that S1 and S2 have [1,2], S3, S4 and S5 have [1]. Why?"},
	"S1: 1 2, S2: 1 3, S3: 1":               {"S1: 1 2 (leader of term 2)\nS2: 1 3\nS3: 1 # slow"},
	"节点A: 1 2 leader, 节点B: 1, 节点C: 1 down":  {"谁能当选？\n节点A：1 2（leader）\n节点B：1\n节点C：1（宕机）", "节点A（领导者）：[1，2]\n节点B：[1]\n节点C：[1]（宕机）"},
}

func TestPostsAreReadAsTheyStand(t *testing.T) {
	for want, texts := range posts {
		for _, text := range texts {
			for _, text := range []string{text, strings.ReplaceAll(text, "\n", " / "), strings.ReplaceAll(text, "\n", "\r\n")} {
				if r, err := Read(text); err != nil {
					t.Errorf("%q: %v", text, err)
				} else if got := describe(r); got != want {
					t.Errorf("%q is read as %s, want %s", text, got, want)
				} else {
					continue
				}
				break
			}
		}
	}
}

func TestPostsThatCannotBeReadNameTheCause(t *testing.T) {
	for text, want := range map[string]string{
		"1 1\n1 <b>x</b>\n1":                                  "Line 2: Expected a term",
		"Hello\n1 1\n1 dwon\n1":                               "Line 3: Expected a term, but found “dwon”",
		"Who wins? S1: 1 x 2\nS2: 1\nS3: 1":                   "Line 1: Expected a term, but found “x”",
		"Who wins?\nS1: 3 entries\nS2: 1":                     "Line 2: Expected a term, but found “entries”",
		"S1: 1 x 2\nS2: 1\nS3: 1":                             "Line 1: Expected a term, but found “x”",
		"S1: [a, b]\nS2: [1]\nS3: [1]":                        "Line 1: Expected a term, but found “a”",
		"S1: 4 5\nS2: 4 6 or 4 7":                             "Line 2: This line has several cases",
		"Case 1  Case 2\nS1: 1 1  2 2\nS2: 1  2":              "Line 1: This line has several cases",
		"for instance:\nS1: set(x) | set(y)\nS2: set(x)":      "Line 2: Expected a term, but found “set(x)”",
		"S1: [1,1] (committed) [2,2]\nS2: [1,1]":              "Line 1: Expected a term, but found “(committed)”",
		"leader log: 1 1 2\nbackup log: 1 x 2":                "Line 2: Expected a term, but found “x”",
		"S1: 1\nS2: 1\nS3 which was cut off: 1 2 2 <- stale":  "Line 3: Expected a term, but found “which”",
		"S1: ... 2 3\nS2: 1 2 2":                              "Line 2: All logs must start",
		"S1: 1 1 ... 2\nS2: 1":                                "Line 1: Expected a term",
		"S1: 1 2 ? ?\nS2: 1":                                  "Line 1: A question mark",
		"Why?\nS1: 1\nS2: 1\nS2: 1 2":                         "Line 4: Line 3 already has",
		"S1: 1\n\nS2: 1\n\nS2: 1 2":                           "Line 5: Line 3 already has",
		"S1: 1:x=1\nS2: 1:x=2":                                "Line 2: Two entries of term 1",
		"S1: (5,1) (6,1)\nS2: [6:T1]":                         "Line 2: All logs must start",
		"S1: lastLogIndex=5, lastLogTerm=3":                   "Line 1: The last entry is not enough",
		"1\n1\n1\nservers 2":                                  "Line 4: The text has more than 2 logs",
		"S1  1 2    1 2 4\nS2  1 2    1 2":                    "Line 1: Keep the logs of one moment",
		"log before: [1 1 2]\nlog after: [1 1]":               "Line 1: Keep the logs of one moment",
		strings.Repeat("[", 3900) + strings.Repeat("]", 3900): "Line 1:",
		"We have 9 nodes.\nS1: 1 1\nS2: 1":                    "Line 1: There can be at most 7",
		"1\nservers 9":                                        "Line 2: There can be at most 7",
		"what is Raft?\nI do not know":                        "Line 1: Type one log",
	} {
		if r, err := Read(text); err == nil {
			t.Errorf("%q is read as %s", text, describe(r))
		} else if !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %q, want %q", text, err, want)
		}
	}
}

func TestALogBelowItsNameIsReadLikeOneBesideIt(t *testing.T) {
	for text, want := range map[string]string{
		"Why?\nS1\nlog entries: 1\nS2: 1 1":    "S1: 1, S2: 1 1, S3: ?",
		"node-1:\n(1,1)\nnode-2:\n(1,1) (2,1)": "node-1: 1, node-2: 1 1, node-3: ?",
		"S1:\n1-3\nS2: 1":                      "Line 1: The logs may have been misread",
		"S1:\n... 3 3\nS2: 1 3":                "Line 3: All logs must start",
	} {
		r, err := Read(text)
		if err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got the error %q, want %q", text, err, want)
		}
		if err == nil && describe(r) != want {
			t.Errorf("%q is read as %q, want %q", text, describe(r), want)
		}
	}
}

func TestAnEmptyLogMayComeBeforeOneWithPairs(t *testing.T) {
	for text, want := range map[string]string{
		"S1: 1 [2,3]\nS2:":    "S1: 1 1 1, S2:, S3: ?",
		"S1: -\nS2: 1 [2,3]":  "S1:, S2: 1 1 1, S3: ?",
		"S1: []\nS2: 1 [2,3]": "S1:, S2: 1 1 1, S3: ?",
		"S1:\nS2: 1 [2,3]":    "S1:, S2: 1 1 1, S3: ?",
	} {
		if r, err := Read(text); err != nil || describe(r) != want {
			t.Errorf("%q is read as %+v, %v, want %s", text, r, err, want)
		}
	}
}

func TestAStatedTermIsNotComparedWithLengthsOrIndexes(t *testing.T) {
	for text, want := range map[string]string{
		"log lengths:\nS1 (leader, term 3): 5\nS2: 4\nS3: 4": "S1: 3x4 3 leader, S2: 3x4, S3: 3x4, term 3",
		"S1 (leader, term 2): 5 6 7\nS2: 5 6\nS3: 5":         "S1: 2 2 2 leader, S2: 2 2, S3: 2, from 5, term 2",
		"S1 (leader, term 3): 112\nS2: 11\nS3: 1":            "S1: 1 1 2 leader, S2: 1 1, S3: 1, term 3",
		"S1 (leader, term 1): 111\nS2: 112\nS3: 1":           "S1: 1 1 1, S2: 1 1 2, S3: 1",
	} {
		r, err := Read(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
		} else if describe(r) != want {
			t.Errorf("%q is read as %q, want %q", text, describe(r), want)
		}
	}
}

func TestWhatIsNotReadIsListed(t *testing.T) {
	for text, want := range map[string]string{
		"Ann: 1 1 2\nBob: 1\nRPC: 1 2":                        "These lines are not read as logs: 3.",
		"S1: 1 1 committed, then 2 2\nS2: 1":                  "Remarks on these lines are not read: 1.",
		"S1: 1 1; S2: 1; S3: 1 (who wins?)":                   "Remarks on these lines are not read: 1.",
		"S1: 1\nS2: 1 (elected) 2":                            "Remarks on these lines are not read: 2.",
		"# Title\n\nS1: 1 1\nS2: 1\nWhy?":                     "Logs are read from these lines: 3, 4.",
		"Hello\nS1: 1\nS2: 1\nS2 crashed.":                    "Indexes, roles or the term are read from these lines: 4.",
		"S1: 1\nS2: 1\n\nS1: 1 2\nS2: 1":                      "The text shows several moments. Only the first is read, from these lines: 1, 2. To analyse another, delete those before it.",
		"S1: 1\nS2: 1" + strings.Repeat("\nretry in 5 s", 40): "These lines are not read as logs: 3–42.",
		"S1: 1\nS2: 1\nIndex 3:":                              "These lines are not read as logs: 3.",
		"Why? S1: 1\nS2: 1":                                   "Remarks on these lines are not read: 1.",
		"Would 9 nodes help?\n1\n1\n1":                        "The number of servers on line 1 is ignored, because it is above 7.",
		"S1: 1\nS2: 1 1...":                                   "The logs on these lines are taken to end at the ellipsis: 2.",
		"S1: 1 1\nS2: 1\nWho wins in term 7?":                 "Line 3 mentions term 7, but the answers assume term 1.",
	} {
		if r, err := Read(text); err != nil || !slices.Contains(r.Notes, want) {
			t.Errorf("%q: got %+v, %v, want the note %q", text, r, err, want)
		}
	}
}

func TestOtherReadingsAreOffered(t *testing.T) {
	for text, want := range map[string]string{
		"11 8 7":             "S1: 11 8 7, S2: ?, S3: ?",
		"3\n2\n2":            "S1: 1x2 1, S2: 1x2, S3: 1x2",
		"1 3\n1 2":           "S1: 1 3, S2: 1 2",
		"1 2 3\n1 2\n1":      "S1: 1 2 3, S2: 1 2, S3: 1",
		"7 8 9\n2 2 3\n2 2":  "S1: 7 8 9, S2: 2 2 3, S3: 2 2",
		"2 3 4\n2 6\n2 6\n2": "S1: 2 6, S2: 2 6, S3: 2, from 2",
		"(1,1) (2,1)\n-\n-":  "S1: 1 2, S2:, S3:",
	} {
		r, err := Read(text)
		if err != nil || len(r.Alternatives) == 0 || len(r.Notes) == 0 {
			t.Fatalf("%q: got %+v, %v", text, r, err)
		}
		other, err := Read(r.Alternatives[0].Source)
		if err != nil || describe(other) != want || len(other.Alternatives) == 0 {
			t.Errorf("%q: the other reading is %+v, %v, want %s and a way back", text, other, err, want)
		}
	}
}

func TestReleasedInputKeepsItsReading(t *testing.T) {
	released := map[string][]string{
		"logs=12,10,12,9,9":            {"12 10 12 9 9", "12,10,12,9,9"},
		"logs=1,3/1,2&leader=1":        {"leader: 1 3\nfollower: 1 2", "logs=1,3/1,2&leader=1"},
		"logs=1,1/2,1":                 {"(1,1) (2,1)", "[{1 1} {2 1}]"},
		"logs=-/5,6/5":                 {"example: / S1: 5 6 / S2: 5"},
		"logs=1,2,3/1,2/1":             {"1 2 3\n1 2\n1", "logs=1,2,3/1,2/1"},
		"logs=7,8,9/2,2/2":             {"7 8 9\n2 2\n2", "logs=7,8,9/2,2/2"},
		"logs=1,1/1/2,2":               {"a: 1 1\nb: 1\nrpc: 2 2"},
		"logs=1/1/2":                   {"S1: 1\nS3: 1\nS5: 2"},
		"logs=1,2/1/3&term=2&leader=1": {"S1 (leader, term 2): 1 2\nS2: 1\nS3: 3"},
	}
	for _, all := range []map[string][]string{formats, released} {
		for want, texts := range all {
			for _, text := range texts {
				r, err := ReadLink(text)
				if err != nil || Query(r.Position) != want || r.Unknown != nil {
					t.Errorf("%q is read as %+v, %v, want %s", text, r, err, want)
				}
			}
		}
	}
	for want, texts := range formats {
		for _, text := range texts {
			r, err := Read(text)
			if err == nil && slices.Contains(r.Notes, "The numbers are read as indexes, all of one term.") {
				r, err = Read(r.Alternatives[0].Source)
			}
			if strings.Count(want, "/") == 2 && (err != nil || Query(r.Position) != want) {
				t.Errorf("typed %q is read as %+v, %v, want %s", text, r, err, want)
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, texts := range posts {
		for _, text := range texts {
			f.Add(text)
		}
	}
	for text := range badInputs {
		f.Add(text[:min(len(text), 100)])
	}
	f.Fuzz(func(t *testing.T, text string) {
		if r, err := Read(text); err == nil && board.Analyse(r.Position).Reason == "" {
			t.Fatal("the verdict has no reason")
		}
		if p, err := Parse(text); err == nil {
			if r, err := ReadLink(text); err != nil || Query(r.Position) != Query(p) {
				t.Fatalf("the link is read as %+v, %v, want %s", r, err, Query(p))
			}
		}
	})
}
