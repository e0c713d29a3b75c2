package check

// beginHistory discards what is known of the servers, because another cluster has taken their
// place. Violations that were found earlier stay in the report.
func (c *Checker) beginHistory() {
	c.nodes, c.facts, c.elections = nil, facts{}, nil
	clear(c.told)
}
