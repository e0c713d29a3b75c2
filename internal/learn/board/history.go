package board

// This file turns the result of a search into rounds. The search fixes the leaders and their logs,
// but leaves a choice of what each follower receives.

import "slices"

// history plays the choices forward. To withhold an entry takes a fault, so a leader copies its log
// to all followers if it may. If the round needs a partition anyway, followers receive only what
// they keep, because entries that are overwritten later make a history harder to follow.
func (s *search) history(final []Log) (rounds []Round) {
	logs := make([]Log, s.servers)
	for _, c := range s.path {
		own, before := s.logs[c.log], logs
		logs = slices.Clone(before)
		for i := range logs {
			logs[i], _ = s.longestTransfer(c, i, before[i], func(Log) bool { return true })
		}
		if slices.ContainsFunc(logs, func(l Log) bool { return !l.HasPrefix(own) }) {
			for i := range logs {
				kept := func(l Log) bool { return l == before[i] || final[i].HasPrefix(l) }
				if l, ok := s.longestTransfer(c, i, before[i], kept); ok {
					logs[i] = l
				}
			}
		}
		logs[c.leader] = own
		rounds = append(rounds, Round{c.term, serverAt(c.leader), logs})
	}
	return dropNeedlessCuts(rounds)
}

// longestTransfer returns a server's log after it has received the longest prefix of the leader's
// log that leaves it with a wanted log from its set.
func (s *search) longestTransfer(c choice, server int, log Log, wanted func(Log) bool) (Log, bool) {
	sent := s.logs[c.log]
	for length := len(sent); length >= 0; length-- {
		if l := log.Receive(sent[:length]); s.contains(c.sets[server], s.ids[l]) && wanted(l) {
			return l, true
		}
	}
	return log, false
}

// dropNeedlessCuts sends the leader's whole log to the followers that stop at the same entry of a
// round, wherever the history still works then. The search chooses the voters of an election early,
// and may have kept entries from a server whose vote turns out not to be needed.
func dropNeedlessCuts(rounds []Round) []Round {
	for k := range rounds {
		own := rounds[k].Logs[rounds[k].Leader-1]
		for stop := range len(own) {
			if changed := withoutCut(rounds, k, stop); changed != nil {
				rounds = changed
			}
		}
	}
	return rounds
}

// withoutCut replays a history, in which the followers that stopped at the given index in round k
// receive the leader's whole log. Those that received nothing stopped at 0. It returns nil if the
// history then fails.
func withoutCut(rounds []Round, k, stop int) (replayed []Round) {
	logs := make([]Log, len(rounds[0].Logs))
	planned := logs // the logs before the round in the original history
	for j, r := range rounds {
		own, elected := r.Logs[r.Leader-1], logs[r.Leader-1]
		if elected != planned[r.Leader-1] || !hasMajority(logs, elected, nil) {
			return nil
		}
		logs = slices.Clone(logs)
		for i, after := range r.Logs {
			sent := after
			if after == planned[i] {
				sent = ""
			}
			if after.HasPrefix(own) || (j == k && len(sent) == stop) {
				sent = own
			}
			logs[i] = logs[i].Receive(sent)
		}
		replayed, planned = append(replayed, Round{r.Term, r.Leader, logs}), r.Logs
	}
	if !slices.Equal(logs, planned) {
		return nil
	}
	return replayed
}
