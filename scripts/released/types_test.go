package released

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/supervisor"
)

// aliases lists the exported types that are aliases of internal types. apidiff does not
// compare them, so their fields and methods are compared with testdata/names/types.txt.
var aliases = map[string]reflect.Type{
	"Guard":     reflect.TypeFor[server.Guard](),
	"PeerHello": reflect.TypeFor[server.PeerHello](),
	"Place":     reflect.TypeFor[server.Place](),
	"Problem":   reflect.TypeFor[server.Problem](),
	"Written":   reflect.TypeFor[server.Written](),

	"Children":   reflect.TypeFor[supervisor.Children](),
	"Etcd":       reflect.TypeFor[supervisor.Etcd](),
	"EtcdConfig": reflect.TypeFor[supervisor.EtcdConfig](),
}

func TestNamesOfTheTypesStay(t *testing.T) {
	var all []string
	for name, typ := range aliases {
		for i := range typ.NumField() {
			if f := typ.Field(i); f.IsExported() {
				all = append(all, name+"."+f.Name+" "+f.Type.String())
			}
		}
		methods := reflect.New(typ)
		for i := range methods.NumMethod() {
			m := methods.Type().Method(i)
			all = append(all, name+"."+m.Name+" "+methods.Method(i).Type().String())
		}
	}
	checkNames(t, "types.txt", "fields and methods", all)
}

// isAlias reports whether a line of apidiff's output only says that one of these types has moved to
// another package.
func isAlias(line string) bool {
	_, change, _ := strings.Cut(line, ": changed from ")
	was, is, ok := strings.Cut(strings.TrimSpace(change), " to ")
	for name, typ := range aliases {
		is = strings.ReplaceAll(is, typ.PkgPath()+"."+typ.Name(), name)
		// In a release, the type may have been in a different internal package.
		internal := regexp.MustCompile(module + `/server/internal/[\w/]+\.` + typ.Name() + `\b`)
		was = internal.ReplaceAllString(was, name)
	}
	return ok && was == is
}
