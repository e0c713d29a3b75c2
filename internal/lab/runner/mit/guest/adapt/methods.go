//go:build go1.21

package adapt

import (
	"fmt"
	"reflect"
	"strings"
)

// MakeCall is a prepared call of the student's Make.
type MakeCall struct {
	Args    []reflect.Value
	ApplyCh reflect.Value
	// Guessed lists the types of the parameters that the course does not declare. Their arguments
	// are zero values.
	Guessed []string
}

// PrepareMake matches the arguments of the course's Make to the parameters of function by type. It
// creates the apply channel.
func PrepareMake(function reflect.Type, peers any, me int, persister any) (*MakeCall, error) {
	c := &MakeCall{Args: make([]reflect.Value, function.NumIn())}
	if function.IsVariadic() {
		c.Args = c.Args[:len(c.Args)-1]
	}

	// assign passes a value for the first free parameter that fits.
	assign := func(fits func(reflect.Type) bool, value func(reflect.Type) reflect.Value) bool {
		for i := range c.Args {
			if !c.Args[i].IsValid() && fits(function.In(i)) {
				c.Args[i] = value(function.In(i))
				return true
			}
		}
		return false
	}
	pass := func(fits func(reflect.Type) bool, arg any) bool {
		return assign(fits, reflect.ValueOf(arg).Convert)
	}

	newChannel := func(t reflect.Type) reflect.Value {
		c.ApplyCh = reflect.MakeChan(reflect.ChanOf(reflect.BothDir, t.Elem()), 0)
		return c.ApplyCh
	}
	isChannel := func(t reflect.Type) bool { return t.Kind() == reflect.Chan }
	isApplyCh := func(t reflect.Type) bool {
		return isChannel(t) && strings.Contains(t.String(), "Apply")
	}
	passApplyCh := func() bool {
		return assign(isApplyCh, newChannel) || assign(isChannel, newChannel)
	}

	if function.NumOut() == 0 || !pass(reflect.TypeOf(peers).AssignableTo, peers) ||
		!pass(isInteger, me) || !pass(reflect.TypeOf(persister).AssignableTo, persister) ||
		!passApplyCh() {
		return nil, fmt.Errorf("the function Make must take peers, me, persister and applyCh, and "+
			"return the server, but its type is %v", function)
	}

	for i := range c.Args {
		if !c.Args[i].IsValid() {
			c.Args[i] = reflect.Zero(function.In(i))
			c.Guessed = append(c.Guessed, function.In(i).String())
		}
	}
	return c, nil
}

// Raft holds the methods of the student's server that every year of the course requires.
type Raft struct {
	GetState func() (term int, leader bool)
	Start    func(command any) (index, term int, leader bool)
}

// NewRaft finds GetState and Start in the value that Make returned. It accepts any integer type
// where the course has int.
func NewRaft(server reflect.Value) (r Raft, err error) {
	if server.Kind() == reflect.Interface {
		server = server.Elem()
	}
	if !server.IsValid() || (server.Kind() == reflect.Pointer && server.IsNil()) {
		return r, fmt.Errorf("the function Make returned nil")
	}

	getState, start := server.MethodByName("GetState"), server.MethodByName("Start")
	if !hasSignature(getState, 0, isInteger, isBool) {
		return r, fmt.Errorf("%v needs the method GetState() (int, bool)", server.Type())
	}
	if !hasSignature(start, 1, isInteger, isInteger, isBool) || !holdsCommand(start.Type().In(0)) {
		return r, fmt.Errorf("%v needs the method Start(interface{}) (int, int, bool)",
			server.Type())
	}

	r.GetState = func() (int, bool) {
		out := getState.Call(nil)
		return integer(out[0]), out[1].Bool()
	}
	r.Start = func(command any) (int, int, bool) {
		out := start.Call([]reflect.Value{reflect.ValueOf(command).Convert(start.Type().In(0))})
		return integer(out[0]), integer(out[1]), out[2].Bool()
	}

	// GetState is called after most steps, and a direct call is much faster than reflection.
	if direct, ok := server.Interface().(interface{ GetState() (int, bool) }); ok {
		r.GetState = direct.GetState
	}
	return r, nil
}

func hasSignature(method reflect.Value, parameters int, results ...func(reflect.Type) bool) bool {
	if !method.IsValid() || method.Type().NumIn() != parameters ||
		method.Type().NumOut() != len(results) {
		return false
	}
	for i, fits := range results {
		if !fits(method.Type().Out(i)) {
			return false
		}
	}
	return true
}
