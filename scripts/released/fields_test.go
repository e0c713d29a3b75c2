package released

import (
	"encoding"
	"encoding/json"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/wire"
)

// jsonTypes lists the types of the HTTP API's JSON requests and responses.
var jsonTypes = map[string]any{
	"status": wire.Metadata{}, "error": wire.ErrorBody{}, "written": wire.Written{},
	"transfer": wire.TransferRequest{}, "change": wire.ChangeRequest{}, "accepted": wire.Accepted{},
	"cut": wire.Cut{}, "page": wire.KeyPage{},
	"batch": wire.KeyWrites{}, "ledger": wire.LedgerEntries{}, "watch": wire.WatchLine{},
	"groups": wire.Groups{}, "addGroup": wire.GroupRequest{}, "expiringCut": wire.ExpiringCutRequest{},
}

// fields returns each field of the types in jsonTypes, with its JSON type.
func fields() (all []string) {
	for name, v := range jsonTypes {
		for field, is := range fieldsOf(reflect.TypeOf(v), name) {
			all = append(all, field+" "+is)
		}
	}
	return all
}

// fieldsOf returns the JSON type of every field nested in t, keyed by its path. For example,
// "status.members[].id" maps to "number".
func fieldsOf(t reflect.Type, path string) map[string]string {
	all := map[string]string{}
	switch text := reflect.TypeFor[encoding.TextMarshaler](); {
	case t.Implements(text):
		all[path] = "string"
	case t.Kind() == reflect.Pointer:
		maps.Copy(all, fieldsOf(t.Elem(), path))
		if is := all[path]; is != "" {
			all[path] = is + " or null"
		}
	case t.Kind() == reflect.Slice:
		return fieldsOf(t.Elem(), path+"[]")
	case t.Kind() == reflect.Map:
		return fieldsOf(t.Elem(), path+"{}")
	case t.Kind() == reflect.Struct:
		for field := range t.Fields() {
			name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			below := path + "." + name
			if field.Anonymous && name == "" {
				below = path // JSON flattens an embedded struct
			}
			for p, is := range fieldsOf(field.Type, below) {
				if strings.Contains(options, "string") {
					is = strings.Replace(is, "number", "string", 1)
				}
				all[p] = is
			}
		}
	case t.Kind() == reflect.Bool:
		all[path] = "boolean"
	case t.Kind() == reflect.String:
		all[path] = "string"
	default:
		all[path] = "number"
	}
	return all
}

// checkResponseTypes checks that the responses of a running cluster match the types in jsonTypes.
func checkResponseTypes(t *testing.T, c *cluster) {
	for _, test := range []struct{ method, path, body, is string }{
		{"GET", "/v1/status", "", "status"},
		{"PUT", "/v1/kv/x", "1", "written"},
		{"POST", "/v1/kv", `{"writes":[{"key":"x","value":"1"}]}`, "written"},
		{"GET", "/v1/kv", "", "page"},
		{"GET", "/v1/groups", "", "groups"},
		{"PUT", "/v1/kv/x?if-absent", "2", "error"},
		{"DELETE", "/v1/kv/none", "", "error"},
		{"GET", "/v1/nowhere", "", "error"},
		{"POST", "/v1/admin/transfer", `{"node":1}`, "accepted"},
		{"POST", "/v1/admin/change", `{"vote":[1]}`, "accepted"},
	} {
		var body string
		if test.is == "error" {
			_, _, body = c.request(test.method, test.path, test.body)
		} else {
			body = c.do(1, test.method, test.path, test.body)
		}
		checkFields(t, test.method+" "+test.path, test.is, body)
	}
}

// checkFields checks that every field in the response to a request belongs to jsonTypes[typ].
func checkFields(t *testing.T, request, typ, body string) {
	t.Helper()
	var response any
	if err := json.Unmarshal([]byte(body), &response); err != nil {
		t.Errorf("%s: %v: %s", request, err, body)
		return
	}
	known := fieldsOf(reflect.TypeOf(jsonTypes[typ]), typ)
	each(response, typ, func(path, is string) {
		if want := known[path]; !strings.Contains(want, is) {
			t.Errorf("%s responds with %s, a %s, which should be %q: %s", request, path, is, want, body)
		}
	})
}

// each calls f with the path and the JSON type of every leaf value in v.
func each(v any, path string, f func(path, is string)) {
	switch v := v.(type) {
	case map[string]any:
		for name, below := range v {
			step := "." + name
			if strings.Trim(name, "0123456789") == "" {
				step = "{}" // a number is the key of a map, not the name of a field
			}
			each(below, path+step, f)
		}
	case []any:
		for _, below := range v {
			each(below, path+"[]", f)
		}
	case nil:
		f(path, "null")
	case bool:
		f(path, "boolean")
	case string:
		f(path, "string")
	default:
		f(path, "number")
	}
}
