package etcdctl

import "fmt"

// Presets lists the Kubernetes distributions that Preset supports.
var Presets = []string{"kubeadm", "k3s", "rke2"}

// presetSource is the prefix of Setting.Source for settings that come from a preset.
const presetSource = "--preset "

// Preset returns the etcd endpoint, metrics URL and certificate paths on a control plane node of
// the named Kubernetes distribution. It returns nil if the name is not in Presets.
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
		// kubeadm (cmd/kubeadm/app/phases/etcd) and k3s (pkg/etcd), on which RKE2 is built, all
		// pass this URL to --listen-metrics-urls.
		MetricsURLs: {"http://127.0.0.1:2381", source},
		CACert:      {dir + ca + ".crt", source},
		Cert:        {dir + client + ".crt", source},
		Key:         {dir + client + ".key", source},
	}
}
