package connect

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/etcdctl"
)

func planWithMetrics(urls string) (Plan, error) {
	flags := etcdctl.Settings{etcdctl.Endpoints: {Value: "https://a:1"}, etcdctl.MetricsURLs: {Value: urls}}
	return new(Options).Plan(flags, false, func(string) string { return "" })
}

func TestMetricsURLsAreReadAsPeopleTypeThem(t *testing.T) {
	p, err := planWithMetrics(" a:2381, HTTP://b:2381/metrics\r\nhttps://[::1]:9979/,2381,http://a:2381/metrics/")
	want := []string{"http://a:2381", "http://b:2381", "https://[::1]:9979", "http://127.0.0.1:2381"}
	if err != nil || !slices.Equal(p.Chosen.Config.MetricsURLs, want) || !p.Chosen.Config.EtcdOnly {
		t.Errorf("got %q and %v, want %q for etcd only", p.Chosen.Config.MetricsURLs, err, want)
	}
}

func TestBadMetricsURLsAreRefused(t *testing.T) {
	for written, want := range map[string]string{
		"http://root:hunter2@a:2381": "remove the user and the password",
		"10.0.0.1":                   "add the port",
		"unix:///run/etcd":           "pass the scheme, the host and the port",
		"http://a:2381/health":       "pass the scheme, the host and the port",
	} {
		_, err := planWithMetrics(written)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q", written, err, want)
		}
	}
}

func TestTheFlagOverridesThePresetsMetricsURL(t *testing.T) {
	for _, preset := range etcdctl.Presets {
		for flag, want := range map[string]string{"": "http://127.0.0.1:2381", "b:1": "http://b:1"} {
			flags := etcdctl.Settings{}
			if flag != "" {
				flags[etcdctl.MetricsURLs] = etcdctl.Setting{Value: flag}
			}
			// The error is about the preset's certificate files, which do not exist here.
			p, _ := (&Options{Preset: preset}).Plan(flags, false, func(string) string { return "" })
			if got := p.Chosen.Config.MetricsURLs; !slices.Equal(got, []string{want}) {
				t.Errorf("%s with %q: got %q, want %s", preset, flag, got, want)
			}
		}
	}
}
