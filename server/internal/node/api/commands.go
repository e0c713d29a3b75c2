package api

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// This file handles requests that arrive in the key-value machine's binary encoding, as they do on
// multiplexed connections and when forwarded by other members.

// opList is the loop.Request.Op of a range read.
var opList = machine.OpList.String()

// parseCommand validates the encoded machine.Command or machine.Batch in a.Command, and fills in
// the request's other fields. text holds the same bytes as a.Command, and is passed separately to
// avoid a conversion to string.
func (s *Service) parseCommand(a *loop.Request, text string) error {
	a.Kind = raft.InputPropose
	if err := s.requireMachine("kv"); err != nil {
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
	return parseSingle(a, text)
}

// parseQuery is like parseCommand for a read, which is a machine.List or a machine.Command with
// OpGet.
func (s *Service) parseQuery(a *loop.Request, text string) error {
	a.Kind = raft.InputRead
	if err := s.requireMachine("kv"); err != nil {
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
	return parseSingle(a, text)
}

func parseSingle(a *loop.Request, text string) error {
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

// MaxBatchOverhead is an upper bound for the bytes that the encoding adds to the keys and values of
// a batch: a flag byte and three lengths for each write, and the count and the session.
const MaxBatchOverhead = machine.MaxBatch*(1+3*3) + 32

// checkBatch validates a batch. For tracing, it copies the key and value of the first write into
// the request.
func checkBatch(b *machine.Batch, a *loop.Request) error {
	switch {
	case len(b.Writes) == 0:
		return respond.BadRequest("the batch has no writes")
	case len(b.Writes) > machine.MaxBatch:
		return respond.BadRequest(fmt.Sprintf("the batch has %d writes; at most %d are allowed",
			len(b.Writes), machine.MaxBatch))
	}

	size := 0
	for i := range b.Writes {
		w := &b.Writes[i]
		size += len(w.Key) + len(w.Value) + len(w.Expect)
		if err := checkCommand(&machine.Command{Key: w.Key, Value: w.Value}); err != nil {
			p := respond.ProblemOf(err)
			p.Text = fmt.Sprintf("write %d: %s", i+1, p.Text)
			return p
		}
	}
	if size > machine.MaxBatchBytes {
		return respond.TooLarge("the batch", size, machine.MaxBatchBytes)
	}

	a.Key, a.Value = b.Writes[0].Key, b.Writes[0].Value
	return nil
}

// resultOf decodes the state machine's result for a command or query. It returns a *respond.Problem
// if the state machine rejected the command.
func resultOf(command, result []byte) (machine.Result, error) {
	res, err := machine.DecodeResult(result)
	if err != nil {
		return res, &respond.Problem{Status: http.StatusInternalServerError,
			Outcome: raft.OutcomeUnknown, // the machine has run the command
			Text:    fmt.Sprintf("decoding the state machine's result: %v", err)}
	}
	if res.Err != "" {
		_, seq := sessionOf(command)
		return res, conflict(seq, res.Err)
	}
	return res, nil
}

// sessionOf returns the session ID and sequence number of a validated command. seq is 0 if the
// command has no session.
func sessionOf(command []byte) (id uuid.UUID, seq uint64) {
	if machine.OpOf(command) == machine.OpBatch {
		b, _ := machine.DecodeBatch(command)
		return b.Session, b.Seq
	}
	cmd, _ := machine.DecodeCommand(command)
	return cmd.Session, cmd.Seq
}

// setSession prepares an encoded command for forwarding over HTTP. It sets the session headers,
// which make the request safe to retry. It also moves the command's retry guard (a machine.Guard
// prefix; see retries.go) to a header, and returns the command without it.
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
