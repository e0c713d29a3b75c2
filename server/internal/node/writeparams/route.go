package writeparams

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// Route describes the query parameters of one write route.
type Route struct {
	names  []string // the parameters that the route takes
	advice string   // what an error says that the client can send instead
}

// The routes other than those for a single key, which Parse checks.
var (
	// Plain is a route without parameters.
	Plain = Route{advice: "this request takes no parameters; only writes of keys take a " +
		"condition or a TTL, as in ?if-absent, ?if-value=VALUE or ?ttl=10s"}

	// Batch is POST /v1/kv.
	Batch = Route{advice: `a batch takes "ifAbsent":true or "ifValue":"VALUE" in the JSON of ` +
		`each write, and its TTL belongs in the JSON too, as in {"ttl":"10s","writes":[...]}`}

	// EncodedRead is POST /v1/kv with a read in the binary encoding.
	EncodedRead = Route{names: []string{"stale"}, advice: "a read takes only ?stale"}

	// Change is POST /v1/admin/change.
	Change = Route{names: []string{"brief"}, advice: "a change takes only ?brief; everything " +
		"else belongs in the JSON"}
)

// Check returns a status 400 error if a request's query is malformed or has a parameter that the
// route does not take, or if the request has a condition or a TTL in a header.
func (route Route) Check(r *http.Request) error {
	_, err := route.parse(r)
	return err
}

// parse is like Check, and also returns the query. The name "ttl" is converted to lower case.
func (route Route) parse(r *http.Request) (url.Values, error) {
	if err := route.checkHeaders(r.Header); err != nil {
		return nil, err
	}
	if r.URL.RawQuery == "" {
		return nil, nil
	}

	// URL.Query would drop the parameters that it cannot parse.
	given, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, respond.BadRequest("the query of the request is malformed: " + err.Error() +
			"; separate parameters with &, and percent-encode their values")
	}

	query := url.Values{}
	for _, written := range slices.Sorted(maps.Keys(given)) {
		name := written
		if isTTL(name) {
			name = ttlName
		}
		if !slices.Contains(route.names, name) {
			return nil, route.unsupported("parameter", written)
		}
		query[name] = append(query[name], given[written]...)
	}
	return query, nil
}

// conditionHeader matches the canonical names of HTTP's conditional headers, and of the query
// parameters sent as headers.
var conditionHeader = regexp.MustCompile(
	`^(X-)?(Raftarium-)?(If([^a-z]|$|absent|value|match|no)|Ttl)`)

// checkHeaders returns an error for a header that states a condition or a TTL. All other headers
// are allowed, because proxies and libraries add their own.
func (route Route) checkHeaders(h http.Header) error {
	for name := range h {
		if name == "If-Modified-Since" || name == "If-Range" {
			continue // RFC 9110 defines these only for reads
		}
		if conditionHeader.MatchString(name) {
			return route.unsupported("header", name)
		}
	}
	return nil
}

func (route Route) unsupported(what, name string) error {
	text := "the " + what + " " + respond.Quote(name) + " is not supported here: "
	if name == "group" {
		return respond.BadRequest(text + "name a group in the path, as in /v1/groups/NAME/kv/KEY")
	}
	return respond.BadRequest(text + route.advice)
}
