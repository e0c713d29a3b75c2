package raft

// Caution (Config.Caution). A server that starts with an empty store or an old copy of its store
// uses the membership that it finds there. If the membership has changed since, the servers of that
// obsolete configuration could elect a leader among themselves, which would be a split brain.
//
// The server therefore waits for Config.Caution before it campaigns, which gives the current
// members time to connect to it. If it receives a message from a server that its configuration does
// not list, it does not campaign at all until it has heard from a leader. After that, mustListen
// prevents it from campaigning with a log that is less up to date than the leader's. In the
// meantime the server votes and follows as usual.

// caution holds the conditions under which a server that may have lost its whole store
// (Image.Forgot) delays its campaign.
type caution struct {
	until    Time   // the server does not campaign before this time
	watching bool   // the server has not heard from a leader since it started
	unlisted NodeID // the first sender that the configuration does not list; 0 for none
}

// beginCaution starts the period in which the server does not campaign. A joining server needs no
// such period, because it does not campaign until its log lists it as a member.
func (n *Node) beginCaution() {
	if n.cfg.Caution == 0 || !n.forgot || !n.conf().Member(n.cfg.ID) {
		return
	}
	n.caution = caution{until: n.now + n.cfg.Caution, watching: true}
	n.note(Note{Kind: NoteCautious, Left: n.cfg.Caution})
}

// watchSender checks whether m comes from a server that the configuration does not list, which
// shows that the configuration is obsolete. It ignores a candidate whose log is not more up to date
// than ours, because that candidate is a removed server which is still running. If such a message
// stopped servers from campaigning, the cluster could be left without any candidate.
func (n *Node) watchSender(m *Message) {
	c := &n.caution
	if !n.forgot || c.unlisted != 0 || m.Term == 0 || n.conf().Member(m.From) {
		return
	}
	if r, ok := m.Body.(*RequestVote); ok &&
		n.rules.LogIsCurrent(n.log.last(), Mark{Index: r.LastIndex, Term: r.LastTerm}) == WhyNone {
		return
	}
	c.unlisted = m.From
	n.note(Note{Kind: NoteCautious, Peer: m.From})
}

// mustWait reports whether a server that may have lost its configuration must not campaign now.
func (n *Node) mustWait() bool {
	c := &n.caution
	configIsObsolete := c.watching && c.unlisted != 0
	if n.forgot && (n.now < c.until || configIsObsolete) {
		return true
	}
	return n.mustListen(n.log.last()) != WhyNone
}
