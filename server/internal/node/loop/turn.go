package loop

// turn gives the host everything in the mailbox and steps it once. It returns the memory of letters
// for reuse.
func (n *Node) turn(letters []letter) []letter {
	n.work.begin(n.status.Load().Applied)
	before, wake := n.now, n.host.Wake()
	// The clock is read before the mailbox. Otherwise a stall between the two could let a timeout
	// fire while a message that arrived in time is still waiting.
	n.tick()
	letters = n.mail.take(letters)
	for i := range letters {
		n.receive(&letters[i])
	}
	clear(letters)
	if wake > before { // otherwise it is applying a long log, and never went to sleep
		n.journal.woke(n.now - wake)
	}
	n.step()
	n.journal.turned(&n.work, n.status.Load().Applied)
	return letters
}
