package released

import (
	"go/ast"
	"go/parser"
	"go/token"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// stringLiterals returns all string literals in the server's non-test source files.
func stringLiterals(t *testing.T) (all []string) {
	t.Helper()
	for _, dir := range []string{"server", "server/wire", "server/hub", "server/internal/hub",
		"server/internal/*/*", "server/internal/tools/*/*", "server/cmd/raftarium",
		"internal/traces/framing"} {
		paths, err := filepath.Glob("../../" + dir + "/*.go")
		if err != nil || len(paths) == 0 {
			t.Fatalf("no code in %s: %v", dir, err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testenv") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
					// cannot fail, because the file has been parsed
					text, _ := strconv.Unquote(l.Value)
					all = append(all, text)
				}
				return true
			})
		}
	}
	return all
}

var (
	// pattern matches an http.ServeMux pattern of our API, with or without a method.
	pattern = regexp.MustCompile(`^(?:[A-Z]+ )?(/(?:v1|debug)/[^ ?%]*|/healthz|/readyz|/metrics)$`)
	hole    = regexp.MustCompile(`\{\w+\}`)
)

// routes returns the method and path of every route of the given servers. It finds the paths in the
// source code, and the methods in the Allow header that a server returns for an unsupported method.
func routes(t *testing.T, programs map[string]*cluster) (all []string) {
	code := stringLiterals(t)
	paths := []string{"/v1/kv/{key}"} // has no ServeMux pattern, because keys may contain slashes
	for _, text := range code {
		if m := pattern.FindStringSubmatch(text); m != nil && m[1] != "/v1/kv/" {
			paths = append(paths, m[1])
		}
	}
	for name, c := range programs {
		for _, path := range paths {
			for _, full := range c.expandWildcard(path, code) {
				for _, method := range c.methods(hole.ReplaceAllString(full, "1")) {
					if method+" "+full == "GET /v1/ledger/batch" {
						continue // not a route: the path only matches GET /v1/ledger/{index}
					}
					all = append(all, name+" "+method+" "+full)
				}
			}
		}
	}
	return all
}

// expandWildcard expands the {what} wildcard in path. It tries every word that is a string literal
// in the source code, and returns the paths that the server recognizes.
func (c *cluster) expandWildcard(path string, code []string) (all []string) {
	before, _, ok := strings.Cut(path, "{what}")
	if !ok {
		return []string{path}
	}
	word := regexp.MustCompile(`^[a-z]+$`)
	slices.Sort(code)
	for _, text := range slices.Compact(code) {
		if !word.MatchString(text) {
			continue
		}
		if status, _, _ := c.request("POST", before+text, ""); status != http.StatusNotFound {
			all = append(all, before+text)
		}
	}
	return all
}

// methods returns the HTTP methods, other than HEAD, that the first server accepts for a path.
func (c *cluster) methods(path string) []string {
	allowed := c.allowed(path)
	method := "GET"
	if strings.HasPrefix(path, "/v1/admin/") {
		method = "POST"
	} else if allowed != c.allowed("/nowhere") { // a server with a page allows GET for any path
		method = ""
	}
	if method != "" {
		if status, _, _ := c.request(method, path, ""); status == http.StatusNotFound {
			return nil
		}
	}
	return strings.Fields(strings.NewReplacer("HEAD", "", ",", "").Replace(allowed))
}

// allowed sends an unsupported method to path, and returns the Allow header of the response.
func (c *cluster) allowed(path string) string {
	_, header, _ := c.request("BREW", path, "")
	return header.Get("Allow")
}

// checkRoutesDocumented compares the routes with the tables in docs/http-api.md.
func checkRoutesDocumented(t *testing.T, routes []string) {
	page, err := os.ReadFile("../../docs/http-api.md")
	if err != nil {
		t.Fatal(err)
	}
	var there []string
	row := regexp.MustCompile("(?m)^\\| `([A-Z]+ /[^` ]*)`")
	for _, m := range row.FindAllStringSubmatch(string(page), -1) {
		there = append(there, m[1])
	}
	routes = slices.Clone(routes)
	for i, route := range routes {
		_, routes[i], _ = strings.Cut(route, " ") // remove the command name
		if !slices.Contains(there, routes[i]) {
			t.Errorf("docs/http-api.md has no row for %s", routes[i])
		}
	}
	for _, route := range there {
		if !slices.Contains(routes, route) {
			t.Errorf("docs/http-api.md has a row for %s, which no program takes", route)
		}
	}
}

// checkClientRoutesForwarded checks that 'raftarium run' accepts the routes that a server has for
// its clients.
func checkClientRoutesForwarded(t *testing.T, routes []string) {
	source := readFile(t, checkout+"/server/internal/node/api/routes.go")
	found := regexp.MustCompile(`client\("([A-Z]+ /v1/[^"]+)",`).FindAllStringSubmatch(source, -1)
	if len(found) == 0 {
		t.Fatal("found no client route in server/internal/node/api/routes.go")
	}
	for _, m := range found {
		if !slices.Contains(routes, "run "+m[1]) {
			t.Errorf("'raftarium run' lacks %s; forward it in server/internal/tools/supervisor/front.go", m[1])
		}
	}
}

// headers returns the names of Raftarium's own HTTP headers, which it finds in the source code.
func headers(t *testing.T) (all []string) {
	own := regexp.MustCompile(`^(X-)?Raftarium-\w+$`)
	for _, text := range stringLiterals(t) {
		if own.MatchString(text) {
			all = append(all, text)
		}
	}
	return all
}
