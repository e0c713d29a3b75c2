package raft

// A server that starts on an empty store or an old copy uses the configuration that it finds there.
// If the membership has changed since, the servers of that obsolete configuration could elect one
// of themselves and start a second cluster beside the first. The current members connect to the
// server soon after it starts, so with Config.Caution it does not campaign for that long. If a
// server that its configuration does not list sends it a message, it does not campaign at all until
// it has heard from a leader. After that, mustListen keeps it from campaigning with a log that is
// behind the leader's. A cautious server votes and follows as usual.

// caution is the state of a server that started with Image.Forgot.
type caution struct {
	until    Time   // it does not campaign before this time
	watching bool   // it has not heard from a leader since it started
	unlisted NodeID // the first sender that its configuration does not list; 0 for none
}

// beginCaution starts the waiting period. A server that is joining needs none, because it does not
// campaign until its log lists it.
func (n *Node) beginCaution() {
	if n.cfg.Caution == 0 || !n.forgot || !n.conf().Member(n.cfg.ID) {
		return
	}
	n.caution = caution{until: n.now + n.cfg.Caution, watching: true}
	n.note(Note{Kind: NoteCautious, Left: n.cfg.Caution})
}

// watchSender records a message that shows that the configuration is obsolete. A candidate whose
// log is not ahead of this one shows nothing of the kind: it is a removed server that still runs,
// and waiting because of it could leave the cluster without any candidate.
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
	return n.forgot && (n.now < c.until || c.watching && c.unlisted != 0) ||
		n.mustListen(n.log.last()) != WhyNone
}
