package scenario

import (
	"strings"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/mutant"
)

// row is a form of the syntax, with its meaning.
type row struct{ form, text string }

// commonWords has an example of each of the words that most scripts need.
var commonWords = [...]row{
	{"title A leader is cut off", "names the run"},
	{"nodes 3", "sets the number of servers, here S1 to S3; settings come before the first step"},
	{"preVote off", "lets servers vote for a candidate while they still hear from a leader"},
	{"checkQuorum off", "lets a leader stay leader when it is cut off from the majority"},
	{"set elections manual", "stops the election timers, so that campaign decides who runs"},
	{"> S1 is cut off, and cannot commit x = 5.", "shows a caption"},
	{"campaign S1", "makes S1 start an election"},
	{"propose x=5", `a client writes x = 5; "propose x=5 at S2" sends the write to S2`},
	{"read x", `a client reads x; "read x at S2" sends the read to S2`},
	{"kill S1", "crashes S1"},
	{"restart S1", "starts S1 again, with the data on its disk"},
	{"partition S1 | S2 S3", "splits the network into groups that cannot reach each other"},
	{"healAll", "restores all cut links"},
	{"run 100ms", "lets time pass; a command alone takes no time"},
	{"run until leader S2", "lets time pass until a condition holds, for at most 10s"},
	{"expect no leader and term = 1", `checks conditions; "and" joins them, and "no" negates one`},
	{"expect leader S2", "S2 is the running leader with the highest term"},
	{"expect commit = 2 on S2 S3",
		"the commit index is 2 on both; a new leader's no-op entry counts"},
	{"expect entry x=5 on S1 S2", "exactly these servers have the write in their logs"},
	{"expect receipt x=5 confirmed", "the client has been told that its write is committed"},
}

var descriptiveRows = [...]row{
	{"title TEXT", "the title; the default is the name of the file"},
	{"lesson TEXT", "a summary in one sentence"},
	{"section 5.2", "the section of the Raft paper or thesis that the run illustrates"},
	{"bug NAME", "breaks one rule of Raft; the names are listed under Bugs"},
	{"layout rows", "how the page shows the servers: ring, rows or sequence"},
	{"show disk", "details that the page adds: disk, serials, members, or progress " +
		"(the leader's nextIndex and matchIndex, if the layout is rows)"},
}

var stepRows = [...]row{
	{"> TEXT", "a caption; consecutive lines form one caption"},
	{"? TEXT", "a question about what happens next, directly after a caption"},
	{"- TEXT", "a wrong answer; a question has 2 to 4 answers"},
	{"+ TEXT", "the right answer"},
	{"= TEXT", "explains the right answer"},
	{"spotlight S2 e2@3", "directly after a caption or its question: what the page highlights"},
	{"light S2 e2@3", "like spotlight, but only until the step starts to play"},
	{"run 50ms", "lets time pass; the units are us, ms and s"},
	{"run until CONDITION [within 5s]",
		"lets time pass until the condition holds, and fails after the limit (default 10s)"},
	{"expect CONDITION", "checks that the condition holds now"},
	{"expect refused COMMAND", "checks that the command is refused"},
	{"# TEXT", "a comment, on its own line or after a command or condition"},
}

var eventRows = [...]row{
	{"event NAME [on S1] [with S2] [because REASON]",
		"on names the server of the event, and with names the other server in a decision"},
	{"event sent vote [from S1] [to S2]",
		"sent, delivered, dropped and duplicated accept a message class, a sender and a receiver"},
	{"event returned ok", "answered and returned accept an outcome: ok, refused or unknown"},
}

// Language returns the syntax of scenarios as plain text. A heading is not indented, a form is
// indented by two spaces, and its meaning by six.
func Language() string {
	var b strings.Builder
	write := func(rows ...row) {
		for _, r := range rows {
			b.WriteString("  " + strings.TrimSpace(r.form) + "\n      " + r.text + "\n")
		}
	}
	b.WriteString("The twenty words that most scripts need\n")
	write(commonWords[:]...)
	b.WriteString("\nSettings, one per line, before the first step\n")
	write(descriptiveRows[:]...)
	b.WriteString("\nSettings of the cluster, with their default values\n")
	plain := defaults()
	for _, s := range settings() {
		write(row{s.name + " " + s.write(&plain), s.text})
	}
	b.WriteString("\nSteps\n")
	write(stepRows[:]...)
	b.WriteString("\nCommands\n")
	for _, v := range verbs() {
		write(row{v.word() + " " + v.form, v.text})
	}
	b.WriteString("\nConditions (\"and\" joins them, and \"no\" negates one)\n")
	for _, t := range terms() {
		write(row{t.name + " " + t.form, t.text})
	}
	b.WriteString("\nEvents\n")
	write(eventRows[:]...)
	b.WriteString("\nNames\n")
	write(row{"events", list(eventNames())}, row{"reasons", list(reasonNames())},
		row{"reasons for dropped", list(dropNames())}, row{"message classes", list(classNames())},
		row{"properties", list(check.Names())})
	b.WriteString("\nBugs\n")
	for _, m := range mutant.All() {
		write(row{m.Name, m.Title})
	}
	return b.String()
}

// list joins words into the meaning of a row. The result is one line, which the reader wraps.
func list(words []string) string { return strings.Join(words, ", ") }
