package blame

import (
	"strings"
	"testing"
)

func TestStatementsKnowTheirFunctions(t *testing.T) {
	// Each line that is checked ends with the name of its function.
	for _, text := range []string{
		"func (s *T) Long(a int,\n\tb int) {\nouter:\n\tfor {\n// note\n\t\tx() // long\n" +
			"\t\tgo func() {\n\t\t\ty() // \n\t\t}()\n\t\tcount := func() {\n\t\t\tz() // count\n" +
			"\t\t}\n\t\tz() // long\n\t}\n}\nfunc short() int { return 1 } // short\n",
		"class A:\r\n    async def handle(\r\n        self,\r\n    ):\r\n        if x:\r\n" +
			"            y() # handle\r\nmain() # \r\n",
		"class A {\n  async onVote(m) {\n    if (m) {\n      x() // onvote\n    }\n  }\n}\n" +
			"const send = (m) => {\n  on('x', (m) => {\n    y() // \n  })\n  z() // send\n}\n",
	} {
		code := newSourceCode(func(string) (string, bool) { return text, true })
		for i, line := range strings.Split(strings.NewReplacer(" # ", " // ", "\r", "").Replace(text), "\n") {
			if _, want, ok := strings.Cut(line, " // "); ok {
				if have := code.statement("f", i+1).function.name; have != want {
					t.Errorf("%q is in the function %q", line, have)
				}
			}
		}
	}
}

func TestVariablesAreRecognisedByName(t *testing.T) {
	for want, names := range map[Role]string{
		Term:      "currentTerm raft.current_term state.Term",
		Vote:      "votedFor voteFor node._voted_for",
		Log:       "log logs[3].Term log.entries raftLog.Entries[0].Index logEntries",
		Commit:    "commitIndex log.committed",
		match:     `matchIndex[2] match_index["n1"] peers[1].match matchIndex.n2`,
		nextIndex: "nextIndex[1]",
		applied:   "lastApplied",
		snapshot:  "lastIncludedTerm log.base",
		other:     `votes voteCount votesReceived["n1"] lastLogTerm logger.level`,
	} {
		for name := range strings.FieldsSeq(names) {
			if have := guess(name); have != want {
				t.Errorf("%s has the role %d, and not %d", name, have, want)
			}
		}
	}
}
