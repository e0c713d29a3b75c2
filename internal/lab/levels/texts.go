package levels

// This file lists the levels. A task states the rule, and its hints give the method. The page's
// translations of these texts are in static/features/languages/texts/levels.txt.

import "github.com/raftarium/raftarium/internal/lab"

var all = append(withRuns([]Level{{
	ID: "heartbeats", Number: 1, Title: "Heartbeats",
	CourseStep: "heartbeats", PaperSection: "5.2",
	Task: "The leader sends a heartbeat every 100 ms, but its followers time out anyway and " +
		"take over. A follower that hears from its leader must wait a new, random election " +
		"timeout, which resetElectionTimer starts. One line is missing in onAppendEntries.",
	Hints: []string{
		"The method that restarts the timer is just below onAppendEntries.",
		"Call a method of this server like this: this.methodName();",
	},
}, {
	ID: "ask-for-votes", Number: 2, Title: "Ask for votes",
	CourseStep: "candidate", PaperSection: "5.2",
	Task: "A server that times out simply declares itself leader. It must win an election " +
		"instead: as a candidate in a new term, with its own vote and those that it asks " +
		"its peers for. If nobody wins, it must try again. onRequestVoteReply already " +
		"counts the voters' IDs in this.votes, which is a Set.",
	Hints: []string{
		"Do not call becomeLeader here. onRequestVoteReply calls it once this.role is " +
			"\"candidate\" and this.votes holds a majority.",
		"Your own vote goes in two places: this.votedFor is this.id, and this.votes is new " +
			"Set([this.id]).",
		"Raise the term, and then call this.askForVote(peer) for each of this.peers. A " +
			"timer fires only once, so call this.resetElectionTimer() too.",
	},
}, {
	ID: "grant-votes", Number: 3, Title: "Grant votes",
	CourseStep: "rivals", PaperSection: "5.2",
	Task: "A follower votes for everyone who asks, so two candidates can win the same term. A " +
		"server has one vote in each term, and the first candidate to ask gets it. After " +
		"voting, it must give that candidate a whole election timeout to win.",
	Hints: []string{
		"this.votedFor is null until the server votes in the current term.",
		"A request can arrive twice. The candidate that already has the vote may get it again.",
		"Only if you grant the vote, set this.votedFor to from and call " +
			"this.resetElectionTimer().",
	},
}, {
	ID: "terms", Number: 4, Title: "Terms",
	CourseStep: "higher-term", PaperSection: "5.1",
	Task: "Messages can arrive late. Those from earlier terms must not count, but all " +
		"others must. A later term already makes a leader step down. But a leader has no " +
		"election timer running, and every follower needs one.",
	Hints: []string{
		"A vote from an earlier election says nothing about the current one.",
		"After the if block, a message counts exactly if its term equals this.currentTerm.",
		"Test whether this.role is \"leader\" before the line that changes it, and then call " +
			"this.resetElectionTimer().",
	},
}, {
	ID: "append", Number: 5, Title: "Append entries",
	CourseStep: "conflict", PaperSection: "5.3",
	Task: "The leader adds commands to its log, but sends only empty heartbeats. A request " +
		"must carry the entries that the peer may lack, which start at " +
		"this.nextIndex[peer]. It must also identify the entry just before them, and say " +
		"how much of the log is committed.",
	Hints: []string{
		"prevLogIndex is one less than this.nextIndex[peer], and prevLogTerm is the term of the " +
			"entry at that index.",
		"Indexes count from 1, but arrays from 0. So this.log.slice(n) returns the entries " +
			"after index n.",
		"leaderCommit is this.commitIndex. It tells the peer which entries it may apply.",
	},
}, {
	ID: "repair", Number: 6, Title: "Repair a log",
	CourseStep: "previous-entry", PaperSection: "5.3",
	Task: "A follower may hold entries that the new leader lacks. A request fits only if both " +
		"logs agree on the entry before the new ones. Where terms differ at the same index, " +
		"the follower's log is wrong from there on. Make it agree with the request, and " +
		"delete no more than you must.",
	Hints: []string{
		"Return false if this.termAt(prevLogIndex) differs from prevLogTerm. The leader then " +
			"tries again from one entry earlier.",
		"Go through the entries and count their index, starting at prevLogIndex + 1. Skip " +
			"an entry if your log has the same term at its index, because an old request can " +
			"arrive late.",
		"For any other entry, this.log.length = index - 1 deletes from that index on. Then " +
			"push the entry.",
	},
}, {
	ID: "commit", Number: 7, Title: "Commit",
	CourseStep: "commit", PaperSection: "5.3",
	Task: "The leader waits until every server has an entry, so one unreachable follower " +
		"stops all writes. It must commit as soon as a majority has the entry, and no " +
		"sooner. A peer has all entries up to this.matchIndex[peer]. Clusters have three or " +
		"five servers.",
	Hints: []string{
		"Try each index from this.log.length down to 1, and return the first that enough " +
			"servers have, or else 0.",
		"Count 1 for the leader, and 1 for each peer whose matchIndex is at least that index. " +
			"Give the count to this.isMajority.",
	},
}, {
	ID: "who-may-lead", Number: 8, Title: "Who may lead",
	CourseStep: "later-beats-longer", PaperSection: "5.4.1",
	Task: "A server that missed committed entries can win an election, and then overwrites " +
		"them. A voter must refuse a candidate whose log is behind its own. A log is behind " +
		"if it ends in an earlier term, or ends in the same term and is shorter.",
	Hints: []string{
		"The term of your own last entry is this.termAt(this.log.length). It can be earlier " +
			"than this.currentTerm.",
		"If the last terms differ, they alone decide, even if the other log is longer.",
		"If the last terms are equal, compare lastLogIndex with this.log.length. An equally " +
			"long log is good enough.",
	},
}, {
	ID: "save", Number: 9, Title: "Save to disk",
	CourseStep: "term", PaperSection: "5.2",
	Task: "From now on, servers crash and restart with an empty memory and an empty state " +
		"machine. A restarted server must not return to an earlier term, vote a second time " +
		"in a term, or lose an entry that it has stored. Save what that takes, and read it " +
		"back.",
	Hints: []string{
		"Each call of this.save replaces the last, so save one object with " +
			"this.currentTerm, this.votedFor and this.log.",
		"restore gets that object. Copy each field back, as in this.log = saved.log.",
		"Do not restore commitIndex or role. A restarted server is a follower, and must apply " +
			"its entries again from the first.",
	},
}, {
	ID: "figure-8", Number: 10, Title: "Figure 8",
	CourseStep: "majority-has-it", PaperSection: "5.4.2",
	Task: "One bug is left. An entry from an earlier term can be on a majority and still be " +
		"overwritten by a later leader. A majority makes only an entry of the leader's own " +
		"term safe, and with it all entries before it. Commit what is safe, and nothing " +
		"else.",
	Hints: []string{
		"Look at the term of the entry at index, not at the last entry of the log.",
		"Return without committing unless this.termAt(index) equals this.currentTerm.",
	},
}}), optional...)

var final = Level{
	ID: "final", Title: "The last test", CourseStep: "end", PaperSection: "5",
	Runs: lab.ExerciseRuns,
	Task: "The lab now tries all its faults on your Raft, alone and combined, with three and " +
		"five servers. Passing shows that these runs found no bug. It does not prove that there " +
		"is none.",
}
