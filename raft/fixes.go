package raft

import "cmp"

// The fixes are the five settings of Config that correct the recovery from lost data:
// StrictRollback, Reelect, LimitCampaigns, SkipStaleRejections and Caution. They are settings only
// so that simulations which were made without them can be replayed.
//
// In a struct literal, a field that was left out cannot be told from one that was set to false. A
// fix can therefore be turned off only in a Config that comes from DefaultConfig or WithFixes.

// defaultCaution is the value of Config.Caution unless it is set.
const defaultCaution = Second

// WithFixes returns the settings that a Node runs with. If c was written as a struct literal, it
// turns on StrictRollback, Reelect, LimitCampaigns and SkipStaleRejections, and sets a Caution of 0
// to one second. A Config that comes from DefaultConfig or WithFixes is returned unchanged, so a
// fix that was turned off in it stays off. New calls WithFixes itself.
func (c Config) WithFixes() Config {
	if c.fixesAreSet {
		return c
	}

	c.StrictRollback = true
	c.Reelect = true
	c.LimitCampaigns = true
	c.SkipStaleRejections = true
	c.Caution = cmp.Or(c.Caution, defaultCaution)
	c.fixesAreSet = true
	return c
}
