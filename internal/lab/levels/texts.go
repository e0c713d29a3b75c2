package levels

// This file lists the levels. The page's translations of these texts are in
// static/features/languages/texts/levels.txt.

var all = append(withRuns([]Level{{
	ID: "heartbeats", Number: 1, Title: "Heartbeats",
	CourseStep: "heartbeats", PaperSection: "5.2",
	Task: "The leader sends a heartbeat every 100 ms, but its followers time out anyway and " +
		"take over. Add one line to onAppendEntries, so that each heartbeat restarts the " +
		"follower's election timer.",
	Hints: []string{
		"The method that restarts the timer is just below onAppendEntries.",
		"Call a method of this server like this: this.methodName();",
	},
}, {
	ID: "ask-for-votes", Number: 2, Title: "Ask for votes",
	CourseStep: "candidate", PaperSection: "5.2",
	Task: "So far, a server that times out simply declares itself leader. Make " +
		"onElectionTimeout start an election instead: begin a new term, become a candidate, " +
		"vote for yourself (in this.votedFor, and in a new this.votes), and ask every peer " +
		"with askForVote. A timer fires only once, so restart it in case nobody wins. " +
		"onRequestVoteReply already counts the votes.",
	Hints: []string{
		"Do not call becomeLeader here. onRequestVoteReply calls it once this.role is " +
			"\"candidate\" and this.votes holds a majority.",
		"Your own vote goes in two places: this.votedFor is this.id, and this.votes is a new " +
			"Set that holds only this.id.",
		"Loop with for (const peer of this.peers), after you have raised the term. A timer " +
			"fires only once, so call this.resetElectionTimer() too.",
	},
}, {
	ID: "grant-votes", Number: 3, Title: "Grant votes",
	CourseStep: "rivals", PaperSection: "5.2",
	Task: "A follower votes for everyone who asks, so two candidates can win the same term. In " +
		"onRequestVote, grant the vote only if this server has not voted for another in this " +
		"term, and remember whom it chose. After granting a vote, restart the election timer, " +
		"so that the candidate has time to win.",
	Hints: []string{
		"this.votedFor is null until the server votes in the current term.",
		"A request can arrive twice. The candidate that already has the vote may get it again.",
		"Only if you grant the vote, set this.votedFor to from and call " +
			"this.resetElectionTimer().",
	},
}, {
	ID: "terms", Number: 4, Title: "Terms",
	CourseStep: "higher-term", PaperSection: "5.1",
	Task: "Messages can arrive late, from a term that is over. checkTerm sees the term of every " +
		"message, and already steps down for a later one. Make it return false for an earlier " +
		"term, and true otherwise. A leader has stopped its election timer, so restart the " +
		"timer when a leader steps down.",
	Hints: []string{
		"A vote from an earlier election says nothing about the current one.",
		"After the if block, a message counts exactly if its term equals this.currentTerm.",
		"Test whether this.role is \"leader\" before the line that changes it, and then call " +
			"this.resetElectionTimer().",
	},
}, {
	ID: "append", Number: 5, Title: "Append entries",
	CourseStep: "conflict", PaperSection: "5.3",
	Task: "The leader adds commands to its log, but sends only empty heartbeats. Make replicate " +
		"send a peer all entries from index this.nextIndex[peer] on. prevLogIndex and " +
		"prevLogTerm describe the entry just before them. leaderCommit is the leader's " +
		"commitIndex, which tells the peer what it may apply.",
	Hints: []string{
		"prevLogIndex is one less than this.nextIndex[peer], and prevLogTerm is the term of the " +
			"entry at that index.",
		"Indexes count from 1, but arrays from 0. So this.log.slice(n) returns the entries " +
			"after index n.",
	},
}, {
	ID: "repair", Number: 6, Title: "Repair a log",
	CourseStep: "previous-entry", PaperSection: "5.3",
	Task: "A follower may hold entries that the new leader lacks. In storeEntries, refuse the " +
		"request unless the entry at prevLogIndex has prevLogTerm. Then store the entries. If " +
		"one conflicts with yours (same index, different term), first delete yours and all " +
		"after it. Delete nothing else, because an old request can arrive late.",
	Hints: []string{
		"Return false if this.termAt(prevLogIndex) differs from prevLogTerm. The leader then " +
			"tries again from one entry earlier.",
		"Go through the entries and count their index, starting at prevLogIndex + 1. Skip an " +
			"entry if your log has the same term at its index.",
		"For any other entry, this.log.length = index - 1 deletes from that index on. Then " +
			"push the entry.",
	},
}, {
	ID: "commit", Number: 7, Title: "Commit",
	CourseStep: "commit", PaperSection: "5.3",
	Task: "The leader commits an entry only when every server has it, so one unreachable " +
		"follower stops all writes. Make majorityIndex return the highest index that a majority " +
		"has stored, or 0. A peer has all entries up to this.matchIndex[peer], and the leader " +
		"has its whole log. Clusters have three or five servers.",
	Hints: []string{
		"Try each index from this.log.length down to 1, and return the first that enough " +
			"servers have.",
		"Count 1 for the leader, and 1 for each peer whose matchIndex is at least that index. " +
			"Give the count to this.isMajority.",
	},
}, {
	ID: "who-may-lead", Number: 8, Title: "Who may lead",
	CourseStep: "later-beats-longer", PaperSection: "5.4.1",
	Task: "A server that missed committed entries can win an election, and then overwrites " +
		"them. Make isUpToDate return true only if the candidate's log is at least as up to " +
		"date as this server's. The log whose last entry has the later term is more up to " +
		"date. If those terms are equal, the longer log is.",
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
	Task: "From now on, servers crash and restart with an empty memory. A server must not " +
		"forget its term, its vote or its log. Save these with this.save in persist, which " +
		"the other methods already call, and read them back in restore. Everything else " +
		"starts afresh, including the state machine.",
	Hints: []string{
		"Each call of this.save replaces the last, so save one object with all three fields.",
		"restore gets that object. Copy each field back, as in this.log = saved.log.",
		"Do not restore commitIndex or role. A restarted server is a follower, and must apply " +
			"its entries again from the first.",
	},
}, {
	ID: "figure-8", Number: 10, Title: "Figure 8",
	CourseStep: "majority-has-it", PaperSection: "5.4.2",
	Task: "One bug is left. An entry from an earlier term can be on a majority and still be " +
		"overwritten by a later leader. Change advanceCommitIndex so that a leader commits the " +
		"index from majorityIndex only if that entry is from its own term. Earlier entries are " +
		"then committed together with that one.",
	Hints: []string{
		"Look at the term of the entry at index, not at the last entry of the log.",
		"Return without committing unless this.termAt(index) equals this.currentTerm.",
	},
}}), optional...)

var final = Level{
	ID: "final", Title: "The last test", CourseStep: "end", PaperSection: "5", Runs: 150,
	Task: "The lab now tries all its faults on your Raft, alone and combined, with three and " +
		"five servers. Passing shows that these runs found no bug. It does not prove that there " +
		"is none.",
}
