package etcdctl

import (
	"io/fs"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
)

type values = map[string]string

func resolve(flags, env values) (Connection, error) {
	s := Settings{}
	for name, value := range flags {
		s[name] = Setting{value, "--" + name}
	}
	return s.Over(FromEnvironment(func(name string) string { return env[name] })).Resolve()
}

func TestSettingsMeanWhatTheyMeanToEtcdctl(t *testing.T) {
	for name, c := range map[string]struct {
		flags, env values
		want       Connection
	}{
		"harmless variables": {nil, values{"ETCDCTL_API": "3", "ETCDCTL_WRITE_OUT": "table",
			"ETCDCTL_CERT": ""}, Connection{}},
		"endpoints": {nil, values{"ETCDCTL_ENDPOINTS": "a:1, https://b:2,\r"},
			Connection{Endpoints: []string{"a:1", "https://b:2"}}},
		"flags win": {values{Endpoints: "a:1", DialTimeout: "1s", SkipVerify: "false"},
			values{"ETCDCTL_ENDPOINTS": "b:2", "ETCDCTL_DIAL_TIMEOUT": "9s",
				"ETCDCTL_COMMAND_TIMEOUT": "7s", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY": "true",
				"ETCDCTL_DISCOVERY_SRV": "example.invalid"},
			Connection{Endpoints: []string{"a:1"}, DialTimeout: time.Second,
				CommandTimeout: 7 * time.Second}},
		"secure transport":     {values{InsecureTransport: "false"}, nil, Connection{Secure: true}},
		"skipped verification": {values{SkipVerify: "true"}, nil, Connection{Secure: true}},
		"server name":          {values{ServerName: "etcd"}, nil, Connection{Secure: true}},
		"cluster":              {nil, values{"ETCDCTL_CLUSTER": "TRUE"}, Connection{Cluster: true}},
		"colon in a password": {nil, values{"ETCDCTL_USER": "u:p:q \r"},
			Connection{User: "u", Password: "p:q "}},
		"colon in a name": {values{User: "u:v", Password: "p"}, nil,
			Connection{User: "u:v", Password: "p"}},
		"no password":    {values{User: "u"}, nil, Connection{User: "u", AskPassword: true}},
		"empty password": {values{User: "u:"}, nil, Connection{}},
		"no user":        {nil, values{"ETCDCTL_PASSWORD": "p"}, Connection{}},
		"password from a variable": {values{User: "u"}, values{"ETCDCTL_PASSWORD": "p"},
			Connection{User: "u", Password: "p"}},
		"password in the user flag wins": {values{User: "u:p"}, values{"ETCDCTL_PASSWORD": "old"},
			Connection{User: "u", Password: "p"}},
		"password flag wins": {values{Password: "p"}, values{"ETCDCTL_USER": "u:old"},
			Connection{User: "u", Password: "p"}},
		"empty flag wins": {values{User: ""}, values{"ETCDCTL_USER": "u:p"}, Connection{}},
	} {
		got, err := resolve(c.flags, c.env)
		if got.TLS = nil; len(got.Endpoints) == 0 {
			got.Endpoints = nil
		}
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, c.want)
		}
	}
}

func TestCertificatesTurnOnTLS(t *testing.T) {
	ca := tlstest.Authority(t)
	client := ca.Issue(t)
	c, err := resolve(values{Cert: client.Cert, InsecureTransport: "true", ServerName: "etcd"},
		values{"ETCDCTL_CACERT": ca.Cert + "\r", "ETCDCTL_KEY": client.Key})
	if err != nil {
		t.Fatal(err)
	}
	if !c.Secure || c.TLS.RootCAs == nil || len(c.TLS.Certificates) != 1 ||
		c.TLS.ServerName != "etcd" || c.TLS.InsecureSkipVerify {
		t.Errorf("got %+v with %+v", c, c.TLS)
	}
}

func TestErrorsNameTheSourceAndNoSecret(t *testing.T) {
	for _, c := range []struct{ variable, value, want string }{
		{"DIAL_TIMEOUT", "5", `ETCDCTL_DIAL_TIMEOUT "5": must be a positive number with a unit`},
		{"COMMAND_TIMEOUT", "-1s", `ETCDCTL_COMMAND_TIMEOUT "-1s": must be a positive`},
		{"INSECURE_TRANSPORT", "no", `ETCDCTL_INSECURE_TRANSPORT "no": must be true or false`},
		{"CERT", "a.crt", "ETCDCTL_KEY is missing"},
		{"KEY", "a.key", "ETCDCTL_CERT is missing"},
		{"CACERT", "none.crt", "ETCDCTL_CACERT none.crt: "},
		{"ENDPOINTS", "unix://etcd.sock", "Unix sockets are not supported"},
		{"DISCOVERY_SRV", "example.invalid", "ETCDCTL_DISCOVERY_SRV is not supported"},
		{"AUTH_JWT_TOKEN", "secret", "ETCDCTL_AUTH_JWT_TOKEN is not supported"},
		{"USER", ":secret", "ETCDCTL_USER has no name before the colon"},
	} {
		_, err := resolve(nil, values{"ETCDCTL_" + c.variable: c.value})
		if err == nil || !strings.Contains(err.Error(), c.want) ||
			strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v, want %q", c.variable, err, c.want)
		}
	}
}

func TestPresetsKnowTheirFiles(t *testing.T) {
	want := map[string][]string{
		"kubeadm": {"/etc/kubernetes/pki/etcd/", "ca.crt", "healthcheck-client"},
		"k3s":     {"/var/lib/rancher/k3s/server/tls/etcd/", "server-ca.crt", "client"},
		"rke2":    {"/var/lib/rancher/rke2/server/tls/etcd/", "server-ca.crt", "client"},
	}
	for _, name := range Presets {
		s, dir, ca, client := Preset(name), want[name][0], want[name][1], want[name][2]
		if s[Endpoints].Value != "https://127.0.0.1:2379" || s[CACert].Value != dir+ca ||
			s[Cert].Value != dir+client+".crt" || s[Key].Value != dir+client+".key" {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestAnUnreadableFileSaysWhatToDo(t *testing.T) {
	env := Settings{Key: {"k", "ETCDCTL_KEY"}}
	for _, c := range []struct {
		settings Settings
		cause    error
		want     string
	}{
		{Preset("k3s"), fs.ErrPermission, "--preset k3s: k: permission denied; run the command " +
			"with sudo"},
		{Preset("k3s"), fs.ErrNotExist, "run this on a control plane node"},
		{env, fs.ErrPermission, "ETCDCTL_KEY k: permission denied; run the command with sudo -E"},
	} {
		err := c.settings.explain(&tlsconfig.FileError{Part: "key", Path: "k", Err: c.cause})
		if !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %q, want %q", err, c.want)
		}
	}
}
