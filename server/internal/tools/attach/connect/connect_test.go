package connect

import (
	"errors"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/etcdctl"
)

func TestCredentialsFromTheEnvironmentAreOnlyForEtcd(t *testing.T) {
	getenv := func(name string) string { return map[string]string{"ETCDCTL_USER": "root:pw"}[name] }
	flags := etcdctl.Settings{etcdctl.Endpoints: {Value: "a:1", Source: "--endpoints"}}
	p, err := new(Options).Plan(flags, false, getenv)
	if err != nil || p.Chosen.Config.Password != "pw" || !p.Chosen.Config.EtcdOnly ||
		p.bare == nil || p.bare.Config.Password != "" {
		t.Errorf("got %+v, %v", p, err)
	}
}

func TestOnlyEtcdctlSyntaxEnablesTheDefaultEndpoint(t *testing.T) {
	for likeEtcdctl, want := range map[bool]error{true: nil, false: ErrNoAddress} {
		_, err := new(Options).Plan(etcdctl.Settings{}, likeEtcdctl, func(string) string { return "" })
		if !errors.Is(err, want) {
			t.Errorf("likeEtcdctl is %t: got %v, want %v", likeEtcdctl, err, want)
		}
	}
}
