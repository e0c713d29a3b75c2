package raft

// Damage is a set of problems that were found in a store at startup. The file store, the server and
// the simulator all pass their findings to Classify, so that they recover by the same rules.
type Damage uint8

// The kinds of damage. RECOVERY.md explains each of them.
const (
	// DamageTornBatch means that the last batch of the log is unreadable and was dropped, and that
	// the term and the vote are known to be intact.
	DamageTornBatch Damage = 1 << iota
	// DamageEmpty means that the store is empty although the server may have run before.
	DamageEmpty
	// DamageCopied means that the store is a copy, which may be older than the original.
	DamageCopied
	// DamageShortened means that an unknown amount is missing at the end of the log.
	DamageShortened
	// DamageUnknown means that an earlier start had already marked the store as possibly
	// incomplete. Either that start did not record the cause, or the cause was worse than a torn
	// batch.
	DamageUnknown
)

// Classify returns the values of Image.Doubtful (entries may be lost) and Image.Forgot (the term
// and vote may be lost too) for a store with this damage. A torn last batch is the only damage that
// leaves the term and vote reliable.
func (d Damage) Classify() (doubtful, forgot bool) { return d != 0, d&^DamageTornBatch != 0 }

// AddDamage sets Doubtful and Forgot as the damage d requires. It never clears a flag that is
// already set.
func (im *Image) AddDamage(d Damage) {
	doubtful, forgot := d.Classify()
	im.Doubtful, im.Forgot = im.Doubtful || doubtful, im.Forgot || forgot
}
