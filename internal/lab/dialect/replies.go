package dialect

import "slices"

// calibrateReply finds the reply field that indicates success, unless it was already recognised by
// name. For appends it also finds the field that holds the match index.
func (c *calibration) calibrateReply(name string) {
	s := c.Mapping[name]
	accepted, refused := c.knownReplies(name)
	if len(accepted) == 0 {
		return
	}

	f := fieldsOf(rawMessages(c.replies[name]))
	if s.Reply.OK != "" && !slices.ContainsFunc(accepted, func(m *Sample) bool {
		return s.Reply.accepts(m.Raw)
	}) {
		s.Reply.OK, s.Reply.Yes = "", nil
	}
	if s.Reply.OK == "" {
		s.Reply.OK, s.Reply.Yes = distinguishingField(f, accepted, refused)
	}

	hasReadableEntries := c.Logs && s.Entries != ""
	if s.Reply.OK == "" && (s.Is == Vote || hasReadableEntries) {
		c.warn("It is not clear which field of the reply to %s means yes.", name)
	}

	if s.Reply.OK != "" {
		c.calibrateGuards(name, f, accepted, refused)
	}
	if s.Is == Append && c.Logs {
		c.calibrateMatch(s, f, accepted)
	}
}

// knownReplies returns the replies to the named request type whose meaning follows from the
// scenario of the trial run: those that must be acceptances, and those that must be rejections.
func (c *calibration) knownReplies(name string) (accepted, refused []*Sample) {
	s := c.Mapping[name]
	lagging, repaired := c.laggingServer(), false
	for _, m := range c.replies[name] {
		if m.Request == nil {
			continue
		}

		req := m.Request.Body
		entries, _ := lookup(req, s.Entries).([]any)
		switch {
		case s.Is == Vote && m.Phase == Healthy && c.votedForWinner(m, s):
			accepted = append(accepted, m)
		case s.Is == Vote && m.Phase == Disturbed && m.Request.Src == lagging && c.LastEntry &&
			number(req, s.LastIndex)-c.lastOffset <= c.lastRaw-c.indexOffset:
			refused = append(refused, m)
		case s.Is != Append || !c.Logs:
		case m.Phase == Healthy && len(entries) > 0 && c.hasClientValue(s, entries):
			accepted = append(accepted, m)
		case m.Phase == Disturbed && m.Src == lagging && !repaired:
			repaired = number(req, s.PrevIndex) <= c.lastRaw
			if !repaired && len(refused) == 0 {
				refused = append(refused, m)
			}
		}
	}
	return accepted, refused
}

// laggingServer returns the name of the follower that was isolated in phase Campaign.
func (c *calibration) laggingServer() string {
	for _, name := range c.typesOf(Vote, PreVote) {
		for _, m := range c.requests[name] {
			if m.Phase == Campaign {
				return m.Src
			}
		}
	}
	return ""
}

// votedForWinner reports whether the vote reply m was sent to the candidate that won the term, by a
// server that was not itself a candidate in that term.
func (c *calibration) votedForWinner(m *Sample, vote *Shape) bool {
	term := number(m.Request.Body, vote.Term)
	sent := func(kind Kind, src string) bool {
		return slices.ContainsFunc(c.typesOf(kind), func(name string) bool {
			return slices.ContainsFunc(c.requests[name], func(r *Sample) bool {
				return r.Src == src && number(r.Body, c.Mapping[name].Term) == term
			})
		})
	}
	return sent(Append, m.Request.Src) && !sent(Vote, m.Src)
}

// distinguishingField returns a field that has the same value in all accepting replies and a
// different value in every rejecting reply, together with the accepting value. A field that is not
// a boolean qualifies only if it is named like a status code or a success flag.
func distinguishingField(f fields, accepted, refused []*Sample) (path string, yes any) {
	if len(refused) == 0 {
		return "", nil
	}

	for _, p := range f.paths() {
		_, isFlag := f[p].(bool)
		r := ReplyShape{OK: p, Yes: lookup(accepted[0].Body, p)}
		if _, isList := r.Yes.([]any); isList || r.Yes == nil {
			continue
		}
		if !isFlag && !statusStems.match(p) && !yesStems.match(p) {
			continue
		}

		isAccepted := func(m *Sample) bool { return r.accepts(m.Raw) }
		if !slices.ContainsFunc(accepted, func(m *Sample) bool { return !isAccepted(m) }) &&
			!slices.ContainsFunc(refused, isAccepted) {
			return p, r.Yes
		}
	}
	return "", nil
}

// calibrateMatch looks for the match index in replies to appends: a numeric field that is always at
// the same offset from the last index of the append.
func (c *calibration) calibrateMatch(s *Shape, f fields, accepted []*Sample) {
	offset := func(m *Sample, path string) int64 {
		entries, _ := lookup(m.Request.Body, s.Entries).([]any)
		return number(m.Body, path) - number(m.Request.Body, s.PrevIndex) - int64(len(entries))
	}
	s.match = firstField[float64](f, func(p string) bool {
		named := stems{"match", "ack", "next", "index", "idx"}.match(p) && !stems{"prev",
			"commit"}.match(p)
		differs := func(m *Sample) bool { return offset(m, p) != offset(accepted[0], p) }
		return named && len(accepted) > 2 && !slices.ContainsFunc(accepted, differs)
	})
	s.matchOffset = offset(accepted[0], s.match)
}
