package check

// beginHistory discards the servers' recorded state, because another cluster has taken their
// place. Violations that were found earlier stay in the report.
func (c *Checker) beginHistory() {
	c.nodes, c.facts, c.elections = nil, facts{}, nil
	clear(c.told)
}
