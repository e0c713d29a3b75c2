// Package writeparams parses the query, and the JSON body, of an HTTP write request.
//
// A write is refused if any part of it is not understood. If a misspelled condition were ignored,
// the write would be unconditional and could take another client's lock. With a misspelled TTL, the
// key would never expire. Only unknown headers are ignored.
package writeparams

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
)

// These are the query parameters of a write to one key.
const (
	ifAbsent = "if-absent" // the key must not exist
	ifValue  = "if-value"  // the key must have this value
	ttlName  = "ttl"       // the key's time to live; accepted in any letter case
)

// Params holds the condition and the TTL of a write. The zero value has neither.
type Params struct {
	If     machine.Condition
	Expect string    // the value for machine.IfEquals
	TTL    raft.Time // 0 if the request has none
}

// Parse returns the parameters of a PUT, PATCH or DELETE of one key. Any error has status 400.
func Parse(r *http.Request) (p Params, err error) {
	query, err := keyRoute(r.Method).parse(r)
	if err != nil {
		return p, err
	}

	for _, name := range keyParameters {
		for _, value := range query[name] {
			if err := p.set(name, value); err != nil {
				return p, respond.BadRequest(err.Error())
			}
		}
	}
	return p, p.checkMethod(r.Method)
}

var keyParameters = []string{ifAbsent, ifValue, ttlName}

const deleteTTL = "to make the key expire, use PATCH with ?ttl=10s"

// keyRoute returns the route of a request to one key. checkMethod rejects the parameters that do
// not apply to the method.
func keyRoute(method string) Route {
	switch method {
	case http.MethodDelete:
		return Route{keyParameters, "a delete takes only ?if-value=VALUE or ?if-absent; " +
			deleteTTL}
	case http.MethodPatch:
		return Route{keyParameters, "a renewal takes only ?if-value=VALUE, and a TTL as in " +
			"?ttl=10s"}
	}
	return Route{keyParameters, "a write takes only ?if-absent or ?if-value=VALUE, and a TTL as " +
		"in ?ttl=10s"}
}

func isTTL(name string) bool { return strings.EqualFold(strings.TrimSpace(name), ttlName) }

// set records one of the known parameters.
func (p *Params) set(name, value string) (err error) {
	switch {
	case name == ttlName && p.TTL != 0:
		return errors.New("a write can have one TTL, not several")
	case name == ttlName:
		p.TTL, err = ttl.Parse(value)
	case p.If != machine.IfAny:
		return errors.New("a write can have one condition, not several")
	case name == ifValue:
		p.If, p.Expect = machine.IfEquals, value
	case value == "" || value == "1" || strings.EqualFold(value, "true"):
		p.If = machine.IfAbsent
	default:
		// The value false could mean "no condition" or "only if the key exists".
		return fmt.Errorf("%s cannot have the value %s; send ?%[1]s to write only if the key does "+
			"not exist, or leave it out to write in any case", ifAbsent, respond.Quote(value))
	}
	return err
}

// checkMethod returns an error if a parameter does not apply to the request's method.
func (p *Params) checkMethod(method string) error {
	switch {
	case method == http.MethodDelete && p.TTL != 0:
		return respond.BadRequest("a delete cannot have a TTL; " + deleteTTL)
	case method == http.MethodPatch && p.If != machine.IfAny && p.Expect == "":
		return respond.BadRequest("the only condition of a renewal is " + ifValue + "=VALUE, " +
			"with a value that is not empty")
	}
	return nil
}

// CheckDeleteBody returns a status 400 error if a DELETE has a body, which may hold a condition.
func CheckDeleteBody(body []byte) error {
	if IsEmptyBody(body) {
		return nil
	}
	return respond.BadRequest("DELETE takes no body; to delete the key only if it has a certain " +
		"value, use ?if-value=VALUE")
}
