package raft

// Damage is a set of findings about a store at the start of a server. The file store, the server
// and the simulator all report theirs to Classify, so that they recover by the same rules.
type Damage uint8

// The kinds of damage. docs/failure-model.md explains each of them.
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
	// DamageUnknown means that the store was already in doubt, and that the cause was either not
	// recorded or more than a torn batch.
	DamageUnknown
)

// Classify returns the values of Image.Doubtful and Image.Forgot for a store with this damage. Only
// a torn last batch leaves the term and the vote reliable.
func (d Damage) Classify() (doubtful, forgot bool) { return d != 0, d&^DamageTornBatch != 0 }

// AddDamage classifies damage that was found in the image's store. It keeps any doubt that the
// image already has.
func (im *Image) AddDamage(d Damage) {
	doubtful, forgot := d.Classify()
	im.Doubtful, im.Forgot = im.Doubtful || doubtful, im.Forgot || forgot
}
