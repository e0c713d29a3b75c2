package remote

import (
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

// errDenied reports that a server refused the event stream because of the token.
var errDenied = errors.New("access denied")

// isDenied reports whether err comes from explainDenial.
func isDenied(err error) bool {
	e, ok := errors.AsType[TokenError](err)
	return ok && errors.Is(e.error, errDenied)
}

// isDenial reports whether a frame ends the stream because of the token.
func isDenial(frame []byte) bool {
	if t, _, _, err := framing.Split(frame); err != nil || t != framing.TypeEnd {
		return false
	}
	_, body, err := framing.Decode(frame)
	end, ok := body.(framing.End)
	return err == nil && ok && denial.Is(end.Why)
}

// explainDenial returns the TokenError for a server that refused the event stream.
func (w *Watcher) explainDenial(address string) error {
	advice := "this needs the token of the cluster, or its read-only token: name the file with " +
		"--token-file"
	if w.TokenFile != "" {
		advice = "the token in " + w.TokenFile + " is wrong or has been revoked; " +
			"run the command again with a current token"
	}
	advice += "; for 'raftarium attach', the file must contain what follows #key= in its URL"
	return TokenError{fmt.Errorf("watching %s: %w: %s", address, errDenied, advice)}
}
