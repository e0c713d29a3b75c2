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

// texts returns all string literals in the code of the servers, without tests.
func texts(t *testing.T) (all []string) {
	t.Helper()
	for _, dir := range []string{"server", "server/internal/*/*", "server/wire", "server/hub",
		"server/supervisor", "server/cmd/raftarium"} {
		paths, err := filepath.Glob("../../" + dir + "/*.go")
		if err != nil || len(paths) == 0 {
			t.Fatalf("no code in %s: %v", dir, err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
					text, _ := strconv.Unquote(l.Value) // the parser has accepted it
					all = append(all, text)
				}
				return true
			})
		}
	}
	return all
}

var (
	// pattern is a path that a handler is registered for, with or without a method.
	pattern = regexp.MustCompile(`^(?:[A-Z]+ )?(/(?:v1|debug)/[^ ?%]*|/healthz|/readyz|/metrics)$`)
	hole    = regexp.MustCompile(`\{\w+\}`)
)

// routes returns the method and path of each request that the programs take. The paths come from
// the code, and the methods from the programs: they name them when they are asked with another one.
func routes(t *testing.T, programs map[string]*cluster) (all []string) {
	code := texts(t)
	paths := []string{"/v1/kv/{key}"} // no pattern: keys may have slashes
	for _, text := range code {
		if m := pattern.FindStringSubmatch(text); m != nil && m[1] != "/v1/kv/" {
			paths = append(paths, m[1])
		}
	}
	for name, c := range programs {
		for _, path := range paths {
			for _, full := range c.filled(path, code) {
				for _, method := range c.methods(hole.ReplaceAllString(full, "1")) {
					if method+" "+full == "GET /v1/ledger/batch" {
						continue // this is GET /v1/ledger/{index}, which refuses it
					}
					all = append(all, name+" "+method+" "+full)
				}
			}
		}
	}
	return all
}

// filled returns the paths that stand for one with {what}: with each word of the code for which
// there is an answer.
func (c *cluster) filled(path string, code []string) (all []string) {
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
		if status, _, _ := c.ask("POST", before+text, ""); status != http.StatusNotFound {
			all = append(all, before+text)
		}
	}
	return all
}

// methods returns the methods that the first server takes for a path; HEAD goes without saying.
func (c *cluster) methods(path string) []string {
	allowed := c.allowed(path)
	method := "GET"
	if strings.HasPrefix(path, "/v1/admin/") {
		method = "POST"
	} else if allowed != c.allowed("/nowhere") { // with a page, any path may be one of its files
		method = ""
	}
	if method != "" {
		if status, _, _ := c.ask(method, path, ""); status == http.StatusNotFound {
			return nil
		}
	}
	return strings.Fields(strings.NewReplacer("HEAD", "", ",", "").Replace(allowed))
}

// allowed returns what a server says it takes when it is asked with another method.
func (c *cluster) allowed(path string) string {
	_, header, _ := c.ask("BREW", path, "")
	return header.Get("Allow")
}

// described compares the routes with the tables of docs/http-api.md.
func described(t *testing.T, routes []string) {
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
		_, routes[i], _ = strings.Cut(route, " ") // without the program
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

// headers returns the names of our own HTTP headers, as they stand in the code.
func headers(t *testing.T) (all []string) {
	own := regexp.MustCompile(`^(X-)?Raftarium-\w+$`)
	for _, text := range texts(t) {
		if own.MatchString(text) {
			all = append(all, text)
		}
	}
	return all
}
