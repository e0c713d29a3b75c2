package notation

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// proseLines are lines of posts that say nothing about the logs beside them.
var proseLines = []string{
	"# Figure 8", "## 5.4.2 Committing entries", "Figure 8 (c)", "Figure 8:", "**Question 2**", "### Logs",
	"Raft: who can win?", "Title: Raft log question", "Log replication: why is entry 2 lost?", "Logs:",
	"Raft log: is this possible?", "6.824 Lab 2B: TestFigure8 fails", "MIT 6.5840 lab 3", "[raft] lost entry #1234",
	"Q: can S3 win?", "A: no, it cannot.", "Q1: who wins?", "Question:", "Q:", "Edit 2: fixed a typo", "EDIT:", "PS: thanks",
	"Hi all,", "Thanks!", "+1", "???", "...", "---", "===", "```", "```go", "~~~", ">", "> Raft never commits by counting.",
	"3 answers", "2 votes", "12 comments", "Viewed 2k times", "asked Mar 3, 2021 at 10:15", "2021-03-04", "#1234",
	"On Tue, 3 Mar 2020 at 10:15, Ann <ann@example.com> wrote:", "https://example.com/q/123/raft-2?x=1",
	"![figure 8](https://example.com/8.png)", "[1] https://example.com/raft.pdf", "See [1], section 5.4.",
	"Is index 2 committed?", "What about index 2?", "Are the entries at index 2, 3 and 4 safe?",
	"I ran it with 1, 2 and 3 clients.", "I have a question.", "I am stuck", "A leader crashes.", "I'm lost: 2 or 3?",
	"2 of them have the entry.", "1. S1 appends 2 entries", "2) S2 times out", "- S3 gets 2 votes", "150-300 ms is my timeout.",
	"x = 1", "x = 1\ny = 2", "N = 3", "ports: 2379 2380", "ports: [2379, 2380]\ntimeout: 1000", "timeouts: 150, 300",
	"ports: 7001 7002 7003", "peers: [1, 2, 3]", "At index 2:", "For index 2", "在索引2：", "\nreplicas: 3\nretries: 5\n", "\nVersion: 2\n",
	"version: 3.5.9", "etcd v3.5.1", "Here are the logs (terms only):",
	"My logs: see below", "The logs after 2 crashes:", "In the first case S1 wins, in the second case S2.",
	"S1 and S2 have 2 entries.", "S3 has 1 entry", "S1 -> S2: AppendEntries(prev=1)", "S2: votes for S1",
	"Can S2 win?", "Is S2 the leader?", "Is S3 down?", "Leader?", "Leader election", "Leader election: S2 or S3?",
	"It also fails with 9 nodes in production.", "Does the length of a log matter?", "S2 or S3?", "Why S2?",
	"if rf.log[i].Term == 2 {", "}", "for i := 0; i < 3; i++ {", "return 0, 1", "if stale || lost {", "read/write, 2/3 of the time",
	"--- FAIL: TestFigure8 (40.12s)", "config.go:475: one(105) failed to reach agreement",
	"Time 3: S3 goes away for a while.", "(b) Term 2: S1 is in charge now.", "Step 2: S1 crashes", "Round 1: S2 wins",
	"T1: S1 sends entry 2", "t=3: S3 restarts", "Phase 2: the leader sends 2 entries", "1. Term 2: S1 gets 2 votes",
	"Case 1: 2 entries are lost", "Step 1:", "Time 3:", "Scenario A:", "Example 2: a stale follower", "(a) Initial state:",
	"Update 1: S2 (the slow one) is back", "Day 2: node 3 comes back", "Zeitpunkt 3: S3 fällt aus.", "时刻3：S3离线了一会",
	"Term 1: A wins the election", "Attempt 2: 3 clients write", "(c) 2 entries arrive", "State at t=5:",
	"At time 4: B restarts", "3: S3 goes away for a while.", "T2:", "Part 2B: log replication", "(b) Term 2: S1 crashed", "(d) Term 3: the leader has 2 votes",
	"# 关于图8的问题", "问题：S3能当选吗？", "日志如下：", "各节点的日志：如下所示", "5.4.2 节说不能提交", "1、S1先当选", "1）S1崩溃之后重启",
	"索引2的日志能提交吗？", "谁能成为领导者", "谁会是领导者？", "S2会成为leader吗？", "S3会不会宕机？", "2个副本够吗？", "谢谢！",
	"## Frage zu Abbildung 8", "Aufgabe 3 (4 Punkte)", "Die Logs: siehe unten", "Ist Index 2 sicher?", "a) Wer kann gewinnen?",
	"(b) Is entry 2 safe?", "2 Einträge fehlen auf S3.", "„Das verstehe ich nicht“, S. 8", "Hallo zusammen,",
}

// logBlocks are logs in the common layouts.
var logBlocks = []string{
	"S1: 1 1 2\nS2: 1 1\nS3: 1", "1 1 2\n1 1\n1", "> A: [1, 1, 2]\n> B: [1, 1]\n> C: [1]",
	"Leader: 1 1 2\nFollower 1: 1 1\nFollower 2: 1", "S1: 1 1 2, S2: 1 1, S3: 1", "1 1 2 / 1 1 / 1",
	"alpha: 1 1 2\nbeta: 1 1\ngamma: 1", "Leader: 1 1 2\nFollower: 1 1\nFollower: 1", "[1, 1, 2]\n[1, 1]\n[1]",
	"| index | S1 | S2 | S3 |\n|---|---|---|---|\n| 1 | 1 | 1 | 1 |\n| 2 | 1 | 1 | |\n| 3 | 2 | | |",
}

// readingOf describes the reading of a text, or its error.
func readingOf(text string) string {
	r, err := Read(text)
	if err != nil {
		return err.Error()
	}
	return describe(r)
}

func TestProseDoesNotChangeTheReading(t *testing.T) {
	testenv.Slow(t)
	for _, logs := range logBlocks {
		want := readingOf(logs)
		for _, prose := range proseLines {
			gap := "\n"
			if isNumber(logs[:1]) && isNumber(prose[:1]) {
				gap = "\n\n" // directly beside logs without names, this may be a mistyped log
			}
			for _, text := range []string{prose + gap + logs, logs + gap + prose} {
				if got := readingOf(text); got != want {
					t.Errorf("%q is read as %s", text, got)
					break
				}
			}
		}
	}
}

func TestProseMayShareALineWithLogs(t *testing.T) {
	for _, logs := range []string{"S1: 1 1 2\nS2: 1 1\nS3: 1", "S1: 1 1 2 / S2: 1 1 / S3: 1", "S1: 1 1 2 S2: 1 1 S3: 1",
		"S1=[1,1,2], S2=[1,1], S3=[1]", "S1 [1,1,2]; S2 [1,1]; S3 [1]", "S1 has [1,1,2], S2 has [1,1] and S3 has [1]",
		"A: 1 1 2, B: 1 1, C: 1", "1 1 2 / 1 1 / 1", "[[1,1,2],[1,1],[1]]"} {
		want := "S1: 1 1 2, S2: 1 1, S3: 1"
		if logs[0] == 'A' {
			want = "A: 1 1 2, B: 1 1, C: 1"
		}
		for _, frame := range []string{"Can these logs occur? %", "Can S3 become the leader? %", "Is entry 2 committed? %",
			"I have 3 servers with these logs: %", "% Which server can become leader?", "%. Is S2 the leader?", "% - who wins?",
			"%, can S3 win with 2 votes?", "% Is index 2 committed?", "Figure 8: %. Why?", "Is this possible: %?",
			"日志如下：%，谁能当选？", "S3能当选吗？%", "Wer gewinnt? % Danke!"} {
			text := strings.Replace(frame, "%", logs, 1)
			if got := readingOf(text); got != want {
				t.Errorf("%q is read as %s", text, got)
			}
		}
	}
}

func TestLogsThatResembleProseAreRead(t *testing.T) {
	for text, want := range map[string]string{
		"At index 2:\nS1: 3\nS2: 3\nS3: 4":            "S1: 3, S2: 3, S3: 4, from 2",
		"Ann: 1 1 2 (r/w)\nBob: 1 1\nCy: 1 1":         "Ann: 1 1 2, Bob: 1 1, Cy: 1 1",
		"Ann: 1 1\nBob: 1\n\nCy: 2":                   "Ann: 1 1, Bob: 1, Cy: 2",
		"index 5\nS1: 3 3\nS2: 3\nS3: 3":              "S1: 3 3, S2: 3, S3: 3, from 5",
		"starting at index: 5\nS1: 3 3\nS2: 3\nS3: 3": "S1: 3 3, S2: 3, S3: 3, from 5",
		"Why?\nmine: 2 2\n1 1\n1":                     "mine: 2 2, S2: 1 1, S3: 1",
		"Why?\nA = 1 1\nB = 1 1\nC = 1":               "A: 1 1, B: 1 1, C: 1",
		"Ann: 1 1\n\nBob: 1\n\nCy: 2":                 "Ann: 1 1, Bob: 1, Cy: 2",
		"Ann: 1 1\nBob: 1\nCy: 1\n\nDi: 1\nEd: 2":     "Ann: 1 1, Bob: 1, Cy: 1, Di: 1, Ed: 2",
		"Ann: 500 500\nBob: 500\nCy: 900":             "Ann: 500 500, Bob: 500, Cy: 900",
		"1 1\n1 1\n1\nand then the other two\n1\n1":   "S1: 1 1, S2: 1 1, S3: 1, S4: 1, S5: 1",
	} {
		if got := readingOf(text); got != want {
			t.Errorf("%q is read as %s, want %s", text, got, want)
		}
	}
}

func TestOnlyTheFirstMomentIsRead(t *testing.T) {
	const named = "S1: 1 2\nS2: 1\nS3: 1\n"
	for text, want := range map[string]string{
		"Before:\n" + named + "After:\nS1: 1 2\nS2: 1 2\nS3: 1":        "S1: 1 2, S2: 1, S3: 1",
		"(a)\n" + named + "(b)\nS1 is down\nS3: 1 3 leader":            "S1: 1 2, S2: 1, S3: 1",
		named + "\n" + named + "The current term is 7 by then.":        "S1: 1 2, S2: 1, S3: 1",
		"1 2\n1\n1\nAfter the crash:\n1 2\n1 2\n1":                     "S1: 1 2, S2: 1, S3: 1",
		"S1: 1 2\nS2: 1\nS3:\nLater\n" + named:                         "S1: 1 2, S2: 1, S3:",
		"S1:\n1 1\nS2:\n1\nLater\nS1:\n1 1\nS2:\n1 1":                  "S1: 1 1, S2: 1, S3: ?",
		"Term 2:\n" + named + "Term 3:\n" + named:                      "S1: 1 2, S2: 1, S3: 1, term 2",
		named + "Later:\nS4: 1 2\nS2: 1 2":                             "S1: 1 2, S2: 1, S3: 1, S4: ?",
		named + "\n" + named + "There are four servers.":               "S1: 1 2, S2: 1, S3: 1, S4: ?",
		"Follower: 1\nLeader: 1 2\n\nThen\nFollower: 1 2\nLeader: 1 2": "Follower: 1, Leader: 1 2 leader, S3: ?",
	} {
		if got := readingOf(text); got != want {
			t.Errorf("%q is read as %s, want %s", text, got, want)
		}
	}
}
