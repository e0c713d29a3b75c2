package metrics

import (
	"net/http"
	"testing"
	"time"
)

func TestOnlyTheServersOwnFailuresAreCounted(t *testing.T) {
	for name, test := range map[string]struct {
		request Request
		want    string
	}{
		"success":             {Request{Status: http.StatusOK}, ""},
		"a missing key":       {Request{Status: http.StatusNotFound}, ""},
		"an unmet condition":  {Request{Status: http.StatusPreconditionFailed}, ""},
		"a wrong token":       {Request{Status: http.StatusUnauthorized}, ""},
		"an impatient client": {Request{Status: http.StatusGatewayTimeout, Canceled: true, Took: time.Millisecond}, ""},
		"a patient client":    {Request{Status: http.StatusGatewayTimeout, Canceled: true, Took: time.Second}, "Gateway Timeout"},
		"a shutdown":          {Request{Status: http.StatusServiceUnavailable, Response: []byte(`{"why":"stopping"}`)}, ""},
		"a refusal": {Request{Status: http.StatusServiceUnavailable, Response: []byte(`{"error":"there is no leader"}`)},
			"there is no leader"},
	} {
		var m Meter
		test.request.Kind = "put"
		m.countRequest(&test.request)
		writes, reads := m.TakeRequests()
		if writes.All != 1 || (writes.Failed == 1) != (test.want != "") || writes.Why != test.want || reads.All != 0 {
			t.Errorf("%s: the writes are %+v, and the reads %+v", name, writes, reads)
		}
	}
}
