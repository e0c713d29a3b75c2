package sim

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Do implements trace.Source. A command takes effect behind the last event so far; its answer
// stands there. What is refused leaves no trace in the run; what is taken ends a Redo.
func (c *Cluster) Do(cmd trace.Command) error {
	if why := c.refusal(&cmd); why != "" {
		c.tell(trace.Supervisor, trace.EventID{}, trace.Refused{Command: cmd.ID, Why: why})
		return nil
	}
	c.tell(trace.Supervisor, trace.EventID{}, trace.Accepted{Command: cmd.ID})
	c.redo = redoing{} // from here on it is another run
	c.asked(cmd)
	return nil
}

// asked carries out what somebody outside wants.
func (c *Cluster) asked(cmd trace.Command) {
	c.did(cmd)
	if k := len(c.done); c.keeping {
		c.done[k-1].Asked = true
	}
	c.carryOut(&cmd, false)
}

// maxDelay bounds the delay and the jitter of a link.
const maxDelay = 3600 * raft.Second

// refusal says, in a sentence, why a command cannot be taken; empty if it can.
func (c *Cluster) refusal(cmd *trace.Command) string {
	switch cmd.Kind {
	case trace.CommandKill, trace.CommandRestart, trace.CommandPause, trace.CommandResume,
		trace.CommandCampaign, trace.CommandWipe, trace.CommandDisk, trace.CommandClock,
		trace.CommandStop:
		if !c.known(cmd.Node) {
			return fmt.Sprintf("there is no server %d; the servers are S1 to S%d", cmd.Node,
				len(c.servers))
		}
		return c.refusalAt(c.server(cmd.Node), cmd)
	case trace.CommandCut, trace.CommandHeal, trace.CommandLink:
		if !c.known(cmd.From) || !c.known(cmd.To) || cmd.From == cmd.To {
			return fmt.Sprintf("there is no link from server %d to server %d", cmd.From, cmd.To)
		}
		if l := &cmd.Link; cmd.Kind == trace.CommandLink &&
			(min(l.Delay, l.Jitter) < 0 || max(l.Delay, l.Jitter) > maxDelay) {
			return fmt.Sprintf("the delay of a link must be from 0 to %d s",
				int64(maxDelay/raft.Second))
		} else if max(l.Loss, l.Duplicate, l.Reorder) > 1_000_000 {
			return fmt.Sprintf("the rates of a link must be at most %d ppm", 1_000_000)
		}
	case trace.CommandPartition:
		return c.refusalOfGroups(cmd.Groups)
	case trace.CommandPropose, trace.CommandRead, trace.CommandTransfer, trace.CommandChange:
		return c.refusalOfRequest(cmd)
	case trace.CommandSnapshot:
		return c.refusalOfSnapshot(cmd.Node)
	case trace.CommandMessage:
		return c.refusalOfHand(cmd)
	case trace.CommandSet:
		return c.refusalToSet(cmd)
	case trace.CommandHealAll:
	default:
		return fmt.Sprintf("a simulation does not know the command %d", uint8(cmd.Kind))
	}
	return ""
}

// refusalAt is refusal for a command to a single server.
func (c *Cluster) refusalAt(s *server, cmd *trace.Command) string {
	up := s.host != nil
	switch {
	case cmd.Kind == trace.CommandWipe:
		return c.refusalToWipe(s)
	case cmd.Kind == trace.CommandDisk:
		return c.refusalOfDisk(&cmd.Disk)
	case cmd.Kind == trace.CommandClock:
		return refusalOfClock(&cmd.Clock)
	case cmd.Kind == trace.CommandRestart && up:
		return fmt.Sprintf("%v is already running", s.id)
	case cmd.Kind == trace.CommandRestart && s.gone != "":
		return fmt.Sprintf("%v cannot come back as a voter: %s", s.id, s.gone)
	case cmd.Kind == trace.CommandRestart:
		return ""
	case !up:
		return fmt.Sprintf("%v is down", s.id)
	case cmd.Kind == trace.CommandPause && s.paused:
		return fmt.Sprintf("%v is already paused", s.id)
	case cmd.Kind == trace.CommandResume && !s.paused:
		return fmt.Sprintf("%v is not paused", s.id)
	case cmd.Kind == trace.CommandStop && s.leaving != notStopping:
		return fmt.Sprintf("%v is already being stopped", s.id)
	case (cmd.Kind == trace.CommandCampaign || cmd.Kind == trace.CommandStop) && s.paused:
		return fmt.Sprintf("%v is paused; it does nothing until it is resumed", s.id)
	}
	return ""
}

func (c *Cluster) refusalToWipe(s *server) string {
	switch {
	case s.heir != 0:
		return fmt.Sprintf("%v is already gone, and %v replaces it", s.id, s.heir)
	case len(c.servers) >= MaxNodes:
		return fmt.Sprintf("there are already %d servers, so there is no room for a replacement",
			MaxNodes)
	}
	return ""
}

func (c *Cluster) refusalOfDisk(d *trace.Disk) string {
	switch {
	case c.cfg.EngineName != "" && (d.Damage == trace.DamageTail || d.Damage == trace.DamageEmpty ||
		d.Damage == trace.DamageCopy):
		return fmt.Sprintf("%s does not know that a disk can lose what was saved: try it with "+
			"Raftarium's engine", c.cfg.EngineName)
	case d.Slow < 0 || d.Slow > maxSlow:
		return fmt.Sprintf("a write can take from 0 to %d s longer", int64(maxSlow/raft.Second))
	case d.Damage > trace.LastDamage:
		return fmt.Sprintf("a simulation does not know the damage %d", uint8(d.Damage))
	}
	return ""
}

func refusalOfClock(k *trace.NodeClock) string {
	switch {
	case k.Skew < -maxSkew || k.Skew > maxSkew:
		return fmt.Sprintf("a clock can be wrong by at most %d s", int64(maxSkew/raft.Second))
	case k.Drift < -maxDrift || k.Drift > maxDrift:
		return fmt.Sprintf("a clock can drift by at most %d ppm", maxDrift)
	}
	return ""
}

func (c *Cluster) refusalOfGroups(groups [][]raft.NodeID) string {
	var seen []raft.NodeID
	for _, g := range groups {
		for _, id := range g {
			if !c.known(id) {
				return fmt.Sprintf("there is no server %d", id)
			}
			if slices.Contains(seen, id) {
				return fmt.Sprintf("%v is on two sides of the partition", id)
			}
			seen = append(seen, id)
		}
	}
	return ""
}

func (c *Cluster) refusalOfRequest(cmd *trace.Command) string {
	switch {
	case cmd.Node != 0 && !c.known(cmd.Node):
		return fmt.Sprintf("there is no server %d", cmd.Node)
	case cmd.Kind == trace.CommandChange:
		return c.refusalOfChange(&cmd.Change)
	case cmd.Kind == trace.CommandPropose && cmd.Key == "":
		return "a write needs a key"
	case cmd.Kind == trace.CommandRead && cmd.Key == "":
		return "a read needs a key"
	case cmd.Kind == trace.CommandRead && c.cfg.Machine != "kv":
		return fmt.Sprintf("the state machine %s has no keys to read", c.cfg.Machine)
	}
	return ""
}

// refusalOfChange looks at what the servers are; whether their configuration may change they say
// themselves.
func (c *Cluster) refusalOfChange(ch *raft.Change) string {
	for _, id := range slices.Concat(ch.Vote, ch.Learn) {
		if c.known(id) && c.server(id).gone != "" {
			return fmt.Sprintf("%v cannot become a member again: %s", id, c.server(id).gone)
		}
	}
	for _, id := range ch.Remove {
		if !c.known(id) {
			return fmt.Sprintf("there is no server %d to remove", id)
		}
	}
	next := len(c.servers) + 1
	for _, id := range c.newcomers(ch) {
		if int(id) != next || next > MaxNodes {
			return fmt.Sprintf("%v cannot be added: the next free number is %d, the highest is %d",
				id, next, MaxNodes)
		}
		next++
	}
	return ""
}

// carryOut does what was asked for, or what befalls a server as an accident.
func (c *Cluster) carryOut(cmd *trace.Command, accident bool) {
	switch cmd.Kind {
	case trace.CommandCut, trace.CommandHeal:
		c.cut(cmd.From, cmd.To, cmd.Kind == trace.CommandCut)
		if cmd.Both {
			c.cut(cmd.To, cmd.From, cmd.Kind == trace.CommandCut)
		}
	case trace.CommandLink:
		c.setLink(cmd.From, cmd.To, cmd.Link)
	case trace.CommandPartition:
		c.partition(cmd.Groups)
	case trace.CommandHealAll:
		c.healedAt = c.now
		c.healAll()
	case trace.CommandPropose:
		c.propose(cmd.Node, cmd.Key, cmd.Value)
	case trace.CommandRead:
		c.readKey(cmd.Node, cmd.Key)
	case trace.CommandTransfer:
		c.transfer(cmd.Node)
	case trace.CommandChange:
		c.change(cmd.Node, cmd.Change)
	case trace.CommandSnapshot:
		c.compactLogs(cmd.Node)
	case trace.CommandMessage:
		c.handle(cmd)
	case trace.CommandSet:
		c.set(cmd)
	default:
		c.carryOutAt(c.server(cmd.Node), cmd, accident)
	}
}

// carryOutAt is carryOut for a command to a single server.
func (c *Cluster) carryOutAt(s *server, cmd *trace.Command, accident bool) {
	switch cmd.Kind {
	case trace.CommandKill:
		if accident {
			c.crash(s, downcause.Died, false)
		} else {
			c.crash(s, downcause.Killed, true)
		}
	case trace.CommandStop:
		c.stop(s)
	case trace.CommandRestart:
		c.restart(s)
	case trace.CommandPause:
		c.pause(s)
	case trace.CommandResume:
		c.resume(s)
	case trace.CommandCampaign:
		s.host.Campaign(0)
		c.do(s)
	case trace.CommandWipe:
		c.wipe(s)
	case trace.CommandDisk:
		c.setDisk(s, cmd.Disk)
	case trace.CommandClock:
		c.setClock(s, cmd.Clock)
	}
}
