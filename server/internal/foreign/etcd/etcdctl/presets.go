package etcdctl

import "fmt"

// Presets lists the Kubernetes distributions that Preset knows.
var Presets = []string{"kubeadm", "k3s", "rke2"}

// presetSource is the beginning of the Source of a preset's settings.
const presetSource = "--preset "

// Preset returns the endpoint and the certificates with which etcd is reached on a control plane
// node of a distribution in Presets. It returns nil for any other name.
func Preset(name string) Settings {
	var dir, ca, client string
	switch name {
	case "kubeadm":
		dir, ca, client = "/etc/kubernetes/pki/etcd/", "ca", "healthcheck-client"
	case "k3s", "rke2":
		dir, ca, client = fmt.Sprintf("/var/lib/rancher/%s/server/tls/etcd/", name), "server-ca",
			"client"
	default:
		return nil
	}
	source := presetSource + name
	return Settings{
		Endpoints: {"https://127.0.0.1:2379", source},
		CACert:    {dir + ca + ".crt", source},
		Cert:      {dir + client + ".crt", source},
		Key:       {dir + client + ".key", source},
	}
}
