// Package etcdctl interprets etcdctl's connection flags and ETCDCTL_* variables in the same way as
// etcdctl. It also provides the certificate paths that common Kubernetes distributions use.
package etcdctl

import (
	"maps"
	"strings"
)

// The names of the settings. Each of them except ServerName and MetricsURLs is also the name of an
// etcdctl flag.
const (
	Endpoints         = "endpoints"
	Cluster           = "cluster"
	CACert            = "cacert"
	Cert              = "cert"
	Key               = "key"
	User              = "user"
	Password          = "password"
	SkipVerify        = "insecure-skip-tls-verify"
	InsecureTransport = "insecure-transport"
	DialTimeout       = "dial-timeout"
	CommandTimeout    = "command-timeout"
	DiscoverySRV      = "discovery-srv"
	JWT               = "auth-jwt-token"
	ServerName        = "tls-server-name"
	MetricsURLs       = "metrics-urls"
)

// Names lists the flags of etcdctl that affect the connection.
var Names = []string{Endpoints, Cluster, CACert, Cert, Key, User, Password, SkipVerify,
	InsecureTransport, DialTimeout, CommandTimeout, DiscoverySRV, JWT}

// Setting is the unparsed value of a flag or environment variable.
type Setting struct {
	Value  string
	Source string // the flag or variable, for error messages
}

// Settings maps the name of each setting that was given to its value.
type Settings map[string]Setting

// FromEnvironment returns the ETCDCTL_* variables that affect the connection. Others, such as
// ETCDCTL_API, are ignored, and an empty variable counts as unset.
func FromEnvironment(getenv func(string) string) Settings {
	s := Settings{}
	for _, name := range Names {
		variable := "ETCDCTL_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
		// the value may come from a file with CRLF line endings
		value := strings.TrimRight(getenv(variable), "\r\n")
		if name != User && name != Password {
			value = strings.TrimSpace(value)
		}
		if value != "" {
			s[name] = Setting{value, variable}
		}
	}
	return s
}

// Over merges s with defaults and returns the result. Settings in s take precedence.
func (s Settings) Over(defaults Settings) Settings {
	merged := Settings{}
	maps.Copy(merged, defaults)
	if _, ok := s[Endpoints]; ok {
		delete(merged, DiscoverySRV)
	}
	// The password comes from --password or from --user NAME:PASSWORD. Either form in s overrides
	// both forms in the defaults.
	if user, ok := merged[User]; ok && s[Password].Value != "" && merged[Password].Value == "" {
		user.Value, _, _ = strings.Cut(user.Value, ":")
		merged[User] = user
	}
	if strings.Contains(s[User].Value, ":") {
		delete(merged, Password)
	}
	if s[User].Value != "" {
		delete(merged, JWT)
	}
	maps.Copy(merged, s)
	return merged
}
