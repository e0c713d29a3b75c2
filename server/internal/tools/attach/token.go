package attach

import "github.com/raftarium/raftarium/server/internal/tools/attach/probe"

// tokenClient is the client of a product that authenticates with a token.
type tokenClient interface {
	probe.Program
	UseToken(*probe.Token)
}
