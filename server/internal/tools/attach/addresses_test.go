package attach

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

func TestAddressesAreReadAsPeopleWriteThem(t *testing.T) {
	for _, test := range []struct {
		written string
		secure  bool
		want    string // the expected URL; a value with a space is part of the expected error
	}{
		{"http://127.0.0.1:2379", false, "http://127.0.0.1:2379"},
		{" HTTPS://etcd.example:2379/ ", false, "https://etcd.example:2379"},
		{"2379", false, "http://127.0.0.1:2379"},
		{"etcd.example", true, "https://etcd.example:2379"},
		{"[::1]:2379", false, "http://[::1]:2379"},
		{"", false, "is not the URL of an etcd"},
		{"http://", false, "is not the URL of an etcd"},
		{"unix:///run/etcd", false, "by http or https"},
		{"http://ann:x@127.0.0.1:2379", false, "hold no password"},
		{"http://127.0.0.1:2379/v3", false, "leave out what follows the port"},
	} {
		got, err := ReadURL(test.written, test.secure)
		if err != nil {
			got = err.Error()
		}
		if got != test.want && (!strings.Contains(test.want, " ") || !strings.Contains(got, test.want)) {
			t.Errorf("%q is %s; want %s", test.written, got, test.want)
		}
	}
}

// TestMembersCannotSendUsElsewhere checks which of the URLs that members advertise are polled.
func TestMembersCannotSendUsElsewhere(t *testing.T) {
	a := addresses{named: []string{"http://10.0.0.1:2379"}, responded: map[etcd.ID]string{
		5: "http://10.0.0.1:2379"}, mapped: map[string]string{"infra4": "http://127.0.0.1:12379"}}
	near := addresses{named: []string{"http://127.0.0.1:2379"}}
	for _, test := range []struct {
		by        addresses
		name      string
		id        etcd.ID
		announced string
		want      string
	}{
		{a, "infra1", 1, "http://10.0.0.1:3379", "http://10.0.0.1:3379"},
		{a, "infra2", 2, "http://10.0.0.2:2379", ""},
		{a, "infra3", 3, "http://127.0.0.1:2379", ""},
		{a, "infra4", 4, "http://10.0.0.4:2379", "http://127.0.0.1:12379"},
		{a, "infra5", 5, "http://10.9.9.9:2379", "http://10.0.0.1:2379"},
		{a, "infra6", 6, "http://10.0.0.1.evil.example:2379", ""},
		{a, "infra7", 7, "unix:///run/etcd", ""},
		{near, "infra1", 1, "http://localhost:3379", "http://localhost:3379"},
		{near, "infra2", 2, "http://elsewhere.example:2379", ""},
	} {
		at, others := test.by.urlFor(&etcd.Member{ID: test.id, Name: test.name,
			Clients: []string{test.announced}})
		if at != test.want || at == "" && (len(others) != 1 || others[0] != test.announced) {
			t.Errorf("%s, which announces %s, is asked at %q; want %q (others: %v)", test.name,
				test.announced, at, test.want, others)
		}
	}
}
