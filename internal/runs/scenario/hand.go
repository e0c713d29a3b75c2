package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// What is done by hand to messages on their way: each act is a verb. They are named by what they
// are, hold vote from S2 to S3, or as a run that was recorded names one: message 57 of S1.

func handVerbs() []verb {
	return []verb{
		handVerb(trace.HandDrop, "drops the matching messages that are in flight now"),
		handVerb(trace.HandHold, "holds those that are in flight now, until they are released"),
		handVerb(trace.HandRelease, "lets held messages continue"),
		handVerb(trace.HandDelay, "delays the matching messages"),
		handVerb(trace.HandDuplicate, "duplicates the matching messages"),
		handVerb(trace.HandDeliver, "delivers the matching messages now, even over a cut link"),
	}
}

func handVerb(act trace.HandAct, text string) verb {
	form := "vote [from S2] [to S3]"
	switch act {
	case trace.HandDrop:
		form = "vote append [from S2] [to S3] or all or message 57 of S1 [boot 2] [copy 1]"
	case trace.HandDelay:
		form += " by 40ms"
	}
	return verb{trace.CommandMessage, form, text,
		func(l *line, _ *sim.Config) ([]trace.Command, error) {
			cmd := trace.Command{Kind: trace.CommandMessage}
			cmd.Hand.Act = act
			err := l.messages(&cmd)
			return []trace.Command{cmd}, err
		},
		func(cmd *trace.Command, _ *sim.Config) string { return messagesText(cmd) }}
}

// word gives what a step with the verb begins with.
func (v *verb) word() string {
	if v.kind != trace.CommandMessage {
		return v.kind.String()
	}
	cmds, _ := v.read(&line{words: []string{"all", "by", "1ms"}, nodes: 1}, nil)
	return wordOf(&cmds[0])
}

// messages takes which messages are meant, and for a delay by how much.
func (l *line) messages(cmd *trace.Command) (err error) {
	if l.accept("message") {
		err = l.message(&cmd.Hand)
	} else {
		err = l.messagesByClass(cmd)
	}
	if err != nil || cmd.Hand.Act != trace.HandDelay {
		return err
	}
	if !l.accept("by") {
		return l.expected(`a duration such as "by 40ms"`, l.peek())
	}
	cmd.Hand.By, err = l.span()
	return err
}

// messagesByClass takes classes of message or all, and whose they are.
func (l *line) messagesByClass(cmd *trace.Command) (err error) {
	all := l.accept("all")
	for !all && named(classNames(), l.peek()) {
		class := trace.Class(slices.Index(classNames(), l.next()))
		cmd.Hand.Classes |= trace.ClassesOf(class)
	}
	if !all && cmd.Hand.Classes == 0 {
		return l.choice("message class", l.peek(), append([]string{"all"}, classNames()...))
	}
	if l.accept("from") {
		if cmd.From, err = l.server(); err != nil {
			return err
		}
	}
	if l.accept("to") {
		cmd.To, err = l.server()
	}
	return err
}

// message takes the name of one message.
func (l *line) message(h *trace.Handling) (err error) {
	if h.Message.N, err = l.uint(); err != nil {
		return err
	}
	if !l.accept("of") {
		return l.expected(`the sender, as in "message 57 of S1"`, l.peek())
	}
	if h.Message.Node, err = l.server(); err != nil {
		return err
	}
	h.Message.Boot = 1
	if l.accept("boot") {
		if h.Message.Boot, err = l.uint32(); err != nil {
			return err
		}
	}
	if l.accept("copy") {
		h.Copy, err = l.uint32()
	}
	return err
}

func (l *line) uint32() (uint32, error) {
	n, err := l.uint()
	if err == nil && uint64(uint32(n)) != n {
		err = l.errorf("%d is too large", n)
	}
	return uint32(n), err
}

// messagesText writes what messages reads.
func messagesText(cmd *trace.Command) string {
	h := &cmd.Hand
	var words []string
	add := func(word string, id raft.NodeID) {
		if id != 0 {
			words = append(words, word, id.String())
		}
	}
	if m := h.Message; !m.None() {
		words = append(words, fmt.Sprintf("message %d of %v", m.N, m.Node))
		if m.Boot != 1 {
			words = append(words, fmt.Sprintf("boot %d", m.Boot))
		}
		if h.Copy != 0 {
			words = append(words, fmt.Sprintf("copy %d", h.Copy))
		}
	} else {
		for c, name := range classNames() {
			if h.Classes != 0 && h.Classes.Has(trace.Class(c)) {
				words = append(words, name)
			}
		}
		if len(words) == 0 {
			words = append(words, "all")
		}
		add("from", cmd.From)
		add("to", cmd.To)
	}
	if h.Act == trace.HandDelay {
		words = append(words, "by", spanText(h.By))
	}
	return strings.Join(words, " ")
}
