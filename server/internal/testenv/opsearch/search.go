package opsearch

// This file generates sequences, and shortens those that fail.

import (
	"cmp"
	"iter"
	"math/rand/v2"
	"slices"
)

const maxRandomMoves = 20

// Extensions runs every sequence that adds up to depth moves to s.
func (s Sequence) Extensions(depth int) iter.Seq2[Sequence, Result] {
	return func(yield func(Sequence, Result) bool) { s.extend(depth, yield) }
}

func (s Sequence) extend(depth int, yield func(Sequence, Result) bool) bool {
	c := s.play(nil)
	var next []Move
	if depth > 0 && !c.result.ended() {
		next = append(c.moves(), c.interruptions()...)
	}
	if !yield(s, c.conclude()) {
		return false
	}
	for _, m := range next {
		longer := s
		longer.Moves = append(slices.Clip(s.Moves), m)
		if !longer.extend(depth-1, yield) {
			return false
		}
	}
	return true
}

// interruptions returns power cuts early, midway and late in the last move.
func (c *cluster) interruptions() (all []Move) {
	if len(c.Moves) == 0 {
		return nil
	}
	last := c.Moves[len(c.Moves)-1]
	for _, writes := range []int{2, 6, 12} {
		m := Move{Verb: "power-cut", Server: cmp.Or(last.Other, last.Server, 1), After: writes}
		if c.possible(m) {
			all = append(all, m)
		}
	}
	return all
}

// Random runs the sequence that a seed determines.
func Random(seed uint64) (Sequence, Result) {
	random := rand.New(rand.NewPCG(seed, 0))
	c := Sequence{Start: Starts[seed%uint64(len(Starts))], Seed: seed}.play(nil)
	// Each sequence has its own mix of verbs, so that some concentrate on a few.
	verbs := []string{"start", "start", "start", "add", "reconnect"}
	for _, verb := range []string{"stop", "isolate", "wipe", "wipe", "write", "snapshot", "add",
		"remove", "replace", "add-group", "restart", "power-cut", "add-learner", "omit-group",
		"list-group", "lead-group", "lag", "delete-log", "delete-log", "unmount-all", "mount-all"} {
		if random.IntN(2) == 0 {
			verbs = append(verbs, verb)
		}
	}
	after := 0
	for left := 4 + random.IntN(maxRandomMoves-3); left > 0 && !c.result.ended(); left-- {
		m := c.choose(random, verbs, after > 0)
		m.After, after = after, 0
		if left > 1 && random.IntN(4) == 0 {
			after = 1 + random.IntN(16)
		}
		c.Moves = append(c.Moves, m)
		c.move(m, after)
	}
	return *c.Sequence, c.conclude()
}

// choose returns a random possible move, with one of the verbs if there is such a move.
func (c *cluster) choose(random *rand.Rand, verbs []string, interrupts bool) Move {
	all := c.moves()
	for r := range c.replicas {
		all = append(all, Move{Verb: "restart", Server: r.server.id},
			Move{Verb: "power-cut", Server: r.server.id})
	}
	if interrupts {
		verbs = []string{"restart", "power-cut", "stop", "isolate", "start"}
	}
	random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, v := range random.Perm(len(verbs)) {
		if i := slices.IndexFunc(all, func(m Move) bool { return m.Verb == verbs[v] }); i >= 0 {
			return all[i]
		}
	}
	return all[0]
}

// Shorten returns a sequence that breaks the same property as s, and from which no move, pair of
// moves or interruption can be removed.
func (s Sequence) Shorten() Sequence {
	property := s.Run(nil).Property
	for shorter := range s.simplifications {
		if shorter.Run(nil).Property == property {
			return shorter.Shorten()
		}
	}
	return s
}

func (s Sequence) simplifications(yield func(Sequence) bool) {
	for distance := range s.Moves {
		for i := len(s.Moves) - 1; i >= distance; i-- {
			shorter := s
			shorter.Moves = slices.Delete(slices.Clone(s.Moves), i, i+1)
			if distance > 0 {
				shorter.Moves = slices.Delete(shorter.Moves, i-distance, i-distance+1)
			}
			if !yield(shorter) {
				return
			}
		}
	}
	for i, m := range s.Moves {
		uninterrupted := s
		uninterrupted.Moves = slices.Clone(s.Moves)
		uninterrupted.Moves[i].After = 0
		if m.After > 0 && !yield(uninterrupted) {
			return
		}
	}
}
