package loop

// turn runs one iteration of the loop. It passes all inputs from the mailbox to the host, and steps
// the host once. It returns the letters slice for reuse.
func (n *Node) turn(letters []letter) []letter {
	n.stats.begin(n.status.Load().Applied)
	before, wake := n.now, n.host.Wake()
	// The clock is read before the mailbox. Otherwise a stall between the two could let a timeout
	// fire while a message that arrived in time is still waiting.
	n.tick()
	letters = n.mail.take(letters)
	for i := range letters {
		n.receive(&letters[i])
	}
	clear(letters)
	if wake > before { // otherwise the loop never slept, as when applying a long log
		n.reporter.observeWakeDelay(n.now - wake)
	}
	n.step()
	n.reporter.observeTurn(&n.stats, n.status.Load().Applied)
	return letters
}
