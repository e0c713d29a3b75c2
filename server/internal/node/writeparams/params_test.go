package writeparams

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

func request(method, query string, headers ...string) *http.Request {
	r := &http.Request{Method: method, URL: &url.URL{RawQuery: query}, Header: http.Header{}}
	for _, name := range headers {
		r.Header.Set(name, "x")
	}
	return r
}

func expectRejection(t *testing.T, what string, err error, says string) {
	t.Helper()
	if err == nil || respond.ProblemOf(err).Status != http.StatusBadRequest ||
		!strings.Contains(err.Error(), says) {
		t.Errorf("%s: got %v, want status 400 and %q", what, err, says)
	}
}

func TestKnownParametersAreParsed(t *testing.T) {
	absent := Params{If: machine.IfAbsent}
	for query, want := range map[string]Params{
		"": {}, "if-absent": absent, "if-absent=": absent, "if-absent=True": absent,
		"if-absent=1": absent, "&if%2Dabsent&": absent,
		"if-value=":                {If: machine.IfEquals},
		"if-value=a+%26?ttl=1s":    {If: machine.IfEquals, Expect: "a &?ttl=1s"},
		"TTL=1D":                   {TTL: 24 * 3600 * raft.Second},
		"ttl=1s&if-value=ifAbsent": {machine.IfEquals, "ifAbsent", raft.Second},
	} {
		if got, err := Parse(request("PUT", query)); got != want || err != nil {
			t.Errorf("%s: got %+v, %v; want %+v", query, got, err, want)
		}
	}
}

func TestUnknownParametersAreRejectedOnEveryRoute(t *testing.T) {
	for query := range strings.FieldsSeq(`x=1 _=123 overwrite=false dry-run =1 ifAbsent If-Absent
		+if-absent if-absent[] if-value%3Da prevExist ttl_ms=1 a=%zz a=1;b=2 ?if-absent`) {
		says := "is not supported here"
		if strings.Contains(query, "%zz") || strings.Contains(query, ";") {
			says = "malformed"
		}
		for _, method := range []string{"PUT", "PATCH", "DELETE"} {
			_, err := Parse(request(method, "if-value=a&"+query))
			expectRejection(t, method+" "+query, err, says)
		}
		for _, route := range []Route{Plain, Batch, EncodedRead, Change} {
			expectRejection(t, query, route.Check(request("POST", query)), says)
		}
	}

	_, err := Parse(request("PUT", "group=orders"))
	expectRejection(t, "group", err, "/v1/groups/NAME/")
}

func TestConditionsInHeadersAreRejected(t *testing.T) {
	for header, says := range map[string]string{"If-Match": "?if-value", "if-none-match": "?if-absent",
		"If-Unmodified-Since": "?if-value", "If-Absent": "?if-absent", "ifAbsent": "?if-absent",
		"X-Raftarium-If-Value": "?if-value", "X-Raftarium-TTL": "?ttl", "TTL": "?ttl"} {
		_, err := Parse(request("PUT", "if-absent", header))
		expectRejection(t, header, err, says)
		expectRejection(t, header, Plain.Check(request("POST", "", header)), says)
	}
}

func TestMisusedParametersAreRejected(t *testing.T) {
	for target, says := range map[string]string{
		"PUT if-absent=false":                           "leave it out",
		"PUT if-absent=0":                               "leave it out",
		"PUT if-absent&if-absent":                       "one condition",
		"PUT if-value=a&if-value=b":                     "one condition",
		"PUT if-value=a&if-absent":                      "one condition",
		"PUT ttl=1s&TTL=1s":                             "one TTL",
		"PUT if-value=%zz":                              "malformed",
		"PUT if-value=a;b":                              "malformed",
		"PUT if-absent;ttl=1s":                          "malformed",
		"PUT a=1;if-absent":                             "separate parameters with &",
		"PUT a=1&amp;ttl=1s":                            "separate parameters with &",
		"PUT ttl=1s?if-absent":                          "not a duration",
		"PATCH if-absent":                               "only condition",
		"PATCH if-value=":                               "not empty",
		"DELETE if-value=a&ttl=1s":                      "cannot have a TTL",
		"POST if-absent":                                `"ifAbsent":true`,
		"POST if-value=a":                               `"ifValue"`,
		"POST ttl=1s":                                   "belongs in the JSON",
		"POST " + strings.Repeat("&", 20000) + "ttl=1s": "malformed",
	} {
		method, query, _ := strings.Cut(target, " ")
		_, err := Parse(request(method, query))
		if method == "POST" {
			err = Batch.Check(request(method, query))
		}
		expectRejection(t, respond.Truncate(target), err, says)
	}
	for _, body := range []string{"if-value=a", "if-absent", "a=1&prevValue=b", `{"ifValue": "a"}`,
		`{"dryRun":true}`, "the old value"} {
		expectRejection(t, body, CheckDeleteBody([]byte(body)), "?if-value=VALUE")
	}
}

func TestUnrelatedHeadersAndEmptyBodiesAreAccepted(t *testing.T) {
	r := request("PUT", "", "If-Modified-Since", "If-Range", "Expires", "Expect", "X-Iframe",
		"X-Raftarium-Session", "Traceparent", "X-Request-Id")
	if got, err := Parse(r); got != (Params{}) || err != nil || Batch.Check(r) != nil {
		t.Errorf("got %+v, %v", got, err)
	}
	for _, body := range []string{"", "\n", "{}", "{ }\n"} {
		if err := CheckDeleteBody([]byte(body)); err != nil {
			t.Errorf("%q: %v", body, err)
		}
	}
}
