package address

import (
	"strings"
	"testing"
)

func TestAHostIsANameOrAnIPAddress(t *testing.T) {
	for host := range strings.FieldsSeq(`localhost DB-1.example. raft_s1_1 10.0.0.1 [::1] 0.0.0.0
		raftarium-0.raftarium.default.svc xn--bcher-kva.example 3com 123456789012`) {
		if err := Check(host + ":7001"); err != nil {
			t.Errorf("%s: %v", host, err)
		}
	}
	if err := Check(":7001"); err != nil {
		t.Error(err)
	}

	for host := range strings.FieldsSeq(`<b>"x a'b a;b a,b $(id) a=b a&b *.example a..b .a
		bücher.example`) {
		addr := host + ":7001"
		if err := CheckServer(2, addr); err == nil || !strings.Contains(err.Error(), "not a host") {
			t.Errorf("%s: %v", host, err)
		}
		if err := CheckKnown(2, addr); err != nil {
			t.Errorf("%s, which an earlier release may have stored: %v", host, err)
		}
	}
}
