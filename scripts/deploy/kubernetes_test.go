package deploy

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/raftarium/raftarium/internal/testenv"
)

// manifest holds the fields of a Kubernetes object that the tests inspect.
type manifest struct {
	Kind     string
	Metadata struct{ Name string }
	Spec     struct {
		ClusterIP                string `yaml:"clusterIP"`
		PublishNotReadyAddresses bool   `yaml:"publishNotReadyAddresses"`
		ServiceName              string `yaml:"serviceName"`
		Replicas                 int
		Ordinals                 struct{ Start int }
		PodManagementPolicy      string `yaml:"podManagementPolicy"`
		Template                 struct {
			Spec struct {
				Containers []struct {
					Args []string
					Env  []struct {
						Name, Value string
						ValueFrom   map[string]map[string]string `yaml:"valueFrom"`
					}
				}
			}
		}
	}
}

// manifests returns the parsed objects in kubernetes.yaml, and the YAML text of the StatefulSet.
func manifests(t *testing.T) (all map[string]manifest, set string) {
	all = map[string]manifest{}
	for part := range strings.SplitSeq(read(t, "kubernetes.yaml"), "\n---\n") {
		var m manifest
		if err := yaml.Unmarshal([]byte(part), &m); err != nil {
			t.Fatalf("kubernetes.yaml: %v", err)
		}
		if all[m.Kind+" "+m.Metadata.Name] = m; m.Kind == "StatefulSet" {
			set = part
		}
	}
	return all, set
}

// TestPodsFormACluster starts the servers of three pods, restarts them, and adds two more.
func TestPodsFormACluster(t *testing.T) {
	t.Parallel()
	all, _ := manifests(t)
	set := all["StatefulSet raftarium"].Spec
	// Without these settings startup would deadlock: no pod is ready until its peers are running
	// and resolvable.
	names := all["Service "+set.ServiceName].Spec
	if set.PodManagementPolicy != "Parallel" || set.Ordinals.Start != 1 || set.Replicas != 3 ||
		names.ClusterIP != "None" || !names.PublishNotReadyAddresses {
		t.Errorf("the pods cannot found a cluster: %+v\n%+v", set, names)
	}
	c := newCluster(t)
	pod := func(id int) {
		p := serverSpec{command: append([]string{program}, set.Template.Spec.Containers[0].Args...)}
		for _, e := range set.Template.Spec.Containers[0].Env {
			switch {
			case e.ValueFrom == nil:
			case e.ValueFrom["fieldRef"]["fieldPath"] ==
				"metadata.labels['apps.kubernetes.io/pod-index']":
				e.Value = fmt.Sprint(id)
			case e.ValueFrom["secretKeyRef"]["key"] == "cluster":
				e.Value = "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11"
			default:
				t.Fatalf("%s comes from %v", e.Name, e.ValueFrom)
			}
			p.env = append(p.env, e.Name+"="+e.Value)
		}
		var pairs []string
		for i, address := range c.addresses {
			pairs = append(pairs, fmt.Sprintf("raftarium-%d.%s:7001", i+1, set.ServiceName), address)
		}
		c.start(p, append(pairs, "127.0.0.1:7001", c.addresses[id-1], ":7001", c.addresses[id-1],
			"/data", c.path(fmt.Sprint(id)), "/etc/raftarium", c.dir)...)
	}
	for id := 1; id <= 3; id++ {
		pod(id)
	}
	c.upgrade()
	for id := 4; id <= 5; id++ {
		pod(id)
		c.run(1, "members", "add", fmt.Sprintf("%d=%s", id, c.addresses[id-1]))
	}
	if got := c.run(5, "get", "colour"); got != "blue" {
		t.Errorf("at a new server the colour is %q", got)
	}
}

// TestKubectlKnowsEachField round-trips the StatefulSet through kubectl, which drops unknown
// fields. This needs no Kubernetes cluster.
func TestKubectlKnowsEachField(t *testing.T) {
	kubectl := testenv.Program(t, "kubectl")
	_, set := manifests(t)
	cmd := exec.Command(kubectl, "set", "image", "--local", "-f", "-", "-o", "json", "raftarium=x")
	// Some builds of kubectl ask the server for its version first, by default at localhost:8080.
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	cmd.Args = append(cmd.Args, "--server", server.URL)
	cmd.Env = []string{"KUBECONFIG=/dev/null", "HOME=" + t.TempDir()}
	cmd.Stdin = strings.NewReader(set)
	var written, known any
	if err := json.Unmarshal([]byte(output(t, cmd)), &known); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte(set), &written); err != nil {
		t.Fatal(err)
	}
	reportDropped(t, "StatefulSet", written, known)
}

// reportDropped fails the test for each field that is in written but missing from known.
func reportDropped(t *testing.T, path string, written, known any) {
	switch w := written.(type) {
	case map[string]any:
		k, _ := known.(map[string]any)
		for name, value := range w {
			if _, ok := k[name]; !ok && value != false {
				t.Errorf("%s has no field %v", path, name)
				continue
			}
			reportDropped(t, path+"."+name, value, k[name])
		}
	case []any:
		k, _ := known.([]any)
		for i := range w {
			if i < len(k) {
				reportDropped(t, fmt.Sprint(path, "[", i, "]"), w[i], k[i])
			}
		}
	}
}
