package writeparams

// This file decodes the JSON bodies of writes.

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// strictly rejects unknown fields. Duplicate fields and invalid UTF-8 are errors by default.
// A name in another letter case is the same field, as it is for encoding/json.
var strictly = json.JoinOptions(json.RejectUnknownMembers(true),
	json.MatchCaseInsensitiveNames(true), jsonv1.MatchCaseSensitiveDelimiter(true))

// neverNull lists the fields for which null is an error. A client may mean "the key has no value"
// by "ifValue":null, or may have failed to compute the field. Treating it as absent would make the
// write unconditional, the key permanent, or the transfer one to any server.
var neverNull = []string{"ifValue", "ifValueBase64", "ifAbsent", "ttl", "node"}

// DecodeJSON decodes a JSON object into the struct that v points to. It returns an error if any
// part of text is unknown or invalid.
func DecodeJSON(text []byte, v any) error {
	switch start := bytes.TrimSpace(text); {
	case len(start) == 0:
		return errors.New("the body is empty")
	case start[0] != '{':
		return errors.New("it is not a JSON object")
	}

	d := jsontext.NewDecoder(bytes.NewBuffer(text))
	if err := json.UnmarshalDecode(d, v, strictly); err != nil {
		return describe(err)
	}
	if len(bytes.TrimSpace(text[d.InputOffset():])) > 0 {
		return errors.New("there is more text after the JSON value")
	}
	return checkNulls(text)
}

// describe rewords a decoding error for clients, who know neither Go's types nor its packages.
func describe(err error) error {
	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		if errors.Is(e.Err, jsontext.ErrDuplicateName) {
			return fmt.Errorf("the field %s is given twice", fieldAt(e.JSONPointer))
		}
		return fmt.Errorf("invalid JSON at byte %d: %w", e.ByteOffset, e.Err)
	}

	e, ok := errors.AsType[*json.SemanticError](err)
	switch {
	case !ok:
		return err
	case errors.Is(e.Err, json.ErrUnknownName):
		return &UnknownFieldError{e.JSONPointer}
	case e.Err != nil:
		return fmt.Errorf("the value of %s is invalid: %w", fieldAt(e.JSONPointer), e.Err)
	}
	return fmt.Errorf("the value of %s has the wrong type", fieldAt(e.JSONPointer))
}

// UnknownFieldError reports a JSON field that the request does not have.
type UnknownFieldError struct{ at jsontext.Pointer }

// Error implements error.
func (e *UnknownFieldError) Error() string { return "unknown field " + fieldAt(e.at) }

// fieldAt returns a field's name for an error, followed by its parent unless that is the root.
func fieldAt(p jsontext.Pointer) string {
	name := respond.Quote(p.LastToken())
	if p.Parent() == "" {
		return name
	}
	return name + " in " + respond.Truncate(string(p.Parent()))
}

// checkNulls returns an error if a field of neverNull is null. text must be valid JSON.
func checkNulls(text []byte) error {
	if !bytes.Contains(text, []byte("null")) {
		return nil
	}

	d := jsontext.NewDecoder(bytes.NewBuffer(text))
	for {
		token, err := d.ReadToken()
		if err != nil {
			return nil // the end of the text
		}
		if token.Kind() != 'n' {
			continue
		}

		at := d.StackPointer()
		isField := func(name string) bool { return strings.EqualFold(name, at.LastToken()) }
		if slices.ContainsFunc(neverNull, isField) {
			return fmt.Errorf("the field %s is null: give it a value, or leave it out", fieldAt(at))
		}
	}
}

// IsEmptyBody reports whether the body of a request that takes none says nothing. Some HTTP
// libraries send an empty object in that case.
func IsEmptyBody(body []byte) bool {
	return len(bytes.TrimSpace(body)) == 0 || DecodeJSON(body, &struct{}{}) == nil
}
