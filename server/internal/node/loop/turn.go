package loop

// turn runs one iteration of the loop. It passes all inputs from the mailbox to the host, and steps
// the host once. The parameter letters is a buffer for those inputs, and is returned for reuse.
func (n *Node) turn(letters []letter) []letter {
	n.stats.begin(n.status.Load().Applied)
	before, wake := n.now, n.host.Wake()
	// Read the clock before draining the mailbox. In the opposite order, a stall between the two
	// steps could let a timeout fire while a message that arrived in time is still in the mailbox.
	n.tick()
	n.observeIfDue()
	letters = n.mail.take(letters)
	for i := range letters {
		n.receive(&letters[i])
	}
	clear(letters)
	// Measure the wake-up delay only if the loop slept. It does not sleep while it applies a long
	// log, for example.
	if wake > before && !n.halted {
		n.reporter.observeWakeDelay(n.now - wake)
	}
	n.step()
	n.reporter.observeTurn(&n.stats, n.status.Load().Applied)
	return letters
}
