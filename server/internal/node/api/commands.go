package api

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// What clients and members send as the key-value machine encodes it, instead of as HTTP.

// opList is the Op of a request for keys in order.
var opList = machine.OpList.String()

// readCommand reads and checks an encoded machine.Command or machine.Batch that goes into the log.
// text has the same bytes.
func (s *Service) readCommand(a *loop.Request, text string) error {
	a.Kind = raft.InputPropose
	if err := s.runs("kv"); err != nil {
		return err
	}
	if machine.OpOf(a.Command) == machine.OpBatch {
		b, err := machine.DecodeBatch(a.Command)
		if err != nil {
			return malformed("batch", err)
		}
		a.Op = machine.OpBatch.String()
		return checkBatch(&b, a)
	}
	return peek(a, text)
}

// readQuery reads and checks an encoded read: a machine.List, or a machine.Command of OpGet.
func (s *Service) readQuery(a *loop.Request, text string) error {
	a.Kind = raft.InputRead
	if err := s.runs("kv"); err != nil {
		return err
	}
	if text != "" && machine.Op(text[0]) == machine.OpList {
		l, err := machine.DecodeList(a.Command)
		if err != nil {
			return malformed("list", err)
		}
		if shown := hideGroups(l); shown != l {
			a.Command = shown.Encode()
		}
		a.Op, a.Key = opList, l.Prefix
		return nil
	}
	return peek(a, text)
}

func peek(a *loop.Request, text string) error {
	cmd, err := machine.Peek(text)
	if err != nil {
		return malformed("command", err)
	}
	a.Op, a.Key, a.Value = cmd.Op.String(), cmd.Key, cmd.Value
	return checkCommand(&cmd)
}

func malformed(what string, err error) error {
	return respond.BadRequest("the " + what + " is malformed: " + err.Error())
}

// checkBatch returns what is wrong with a batch. It names the request after the first write.
func checkBatch(b *machine.Batch, a *loop.Request) error {
	switch {
	case len(b.Writes) == 0:
		return respond.BadRequest("the batch has no writes")
	case len(b.Writes) > machine.MaxBatch:
		return respond.BadRequest(fmt.Sprintf("the batch has %d writes; at most %d are allowed",
			len(b.Writes), machine.MaxBatch))
	case unprefixedSize(a.Command) > machine.MaxBatchBytes:
		return respond.TooLarge("the batch", unprefixedSize(a.Command), machine.MaxBatchBytes)
	}
	for i := range b.Writes {
		w := &b.Writes[i]
		if err := checkCommand(&machine.Command{Key: w.Key, Value: w.Value}); err != nil {
			p := respond.ProblemOf(err)
			p.Text = fmt.Sprintf("write %d: %s", i+1, p.Text)
			return p
		}
	}
	a.Key, a.Value = b.Writes[0].Key, b.Writes[0].Value
	return nil
}

// resultOf decodes what the machine has answered to a command or a query. The error is a *Problem
// if the machine did not take the command.
func resultOf(command, result []byte) (machine.Result, error) {
	res, err := machine.DecodeResult(result)
	if err != nil {
		return res, fmt.Errorf("decoding the state machine's result: %w", err)
	}
	if res.Err != "" {
		_, seq := sessionOf(command)
		return res, conflict(seq, res.Err)
	}
	return res, nil
}

// sessionOf returns the session of an encoded command that was read before, and the command's
// number in it; 0 for none.
func sessionOf(command []byte) (id uuid.UUID, seq uint64) {
	if machine.OpOf(command) == machine.OpBatch {
		b, _ := machine.DecodeBatch(command)
		return b.Session, b.Seq
	}
	cmd, _ := machine.DecodeCommand(command)
	return cmd.Session, cmd.Seq
}

// setSession prepares an encoded command for forwarding over HTTP. It sets the session headers, so
// that the request may be repeated, and returns the command without its guard. The guard moves to
// a header, which an older leader ignores: in the body, that leader would append it to the log.
func setSession(h http.Header, command []byte) []byte {
	command, since, guarded := machine.Unguard(command)
	if guarded {
		h.Set(wire.HeaderSince, strconv.FormatUint(uint64(since), 10))
	}
	if id, seq := sessionOf(command); seq != 0 {
		h.Set(wire.HeaderSession, id.String())
		h.Set(wire.HeaderSeq, strconv.FormatUint(seq, 10))
	}
	return command
}
