package attach

// This file explains why the cluster at a typed address cannot be shown. A typed address never gets
// credentials, so the remedy is often the command 'raftarium attach', which can send them.

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/tools/attach/attachpage"
	"github.com/raftarium/raftarium/server/internal/tools/attach/upstream"
)

// diagnosis is the JSON response to POST /v1/attach.
type diagnosis struct {
	Standing
	Command string `json:"command,omitempty"` // shows the cluster if the page cannot
}

// raftariumError reports that Raftarium servers were found, but cannot be shown.
type raftariumError struct {
	error
	arguments []string // for 'raftarium attach', if credentials are the reason
}

// diagnose describes the result of attaching to the URL at. s is not used if err is set.
func diagnose(at string, s *session, err error) diagnosis {
	own, isRaftarium := errors.AsType[raftariumError](err)
	switch {
	case err == nil && s.own != nil:
		return diagnosis{Kind: "raftarium"}
	case err == nil && s.cluster.etcd == nil:
		return diagnosis{Kind: "program"}
	case err == nil:
		return diagnosis{Kind: "etcd"}
	case isRaftarium:
		return diagnosis{Standing{"raftarium", own.Error() + "."}, attachCommand(own.arguments...)}
	case isUnreachable(err):
		return diagnosis{}
	case strings.Contains(err.Error(), " --"):
		why := err.Error() + ". The flags are those of 'raftarium attach'."
		return diagnosis{Standing{Why: why}, attachCommand(at)}
	}
	return diagnosis{Why: err.Error() + "."}
}

func isUnreachable(err error) bool {
	return hints.Refused(err) || errors.Is(err, context.DeadlineExceeded) ||
		errors.As(err, new(*net.DNSError))
}

// attachCommand returns a 'raftarium attach' command that listens on a free port, because the
// current page often occupies the default one. If there are no arguments, it returns "".
func attachCommand(arguments ...string) string {
	if len(arguments) == 0 {
		return ""
	}
	listen := "127.0.0.1:0"
	if free, err := childproc.FreeAddresses(1); err == nil {
		listen = free[0]
	}
	return "raftarium attach " + humanize.Shell(arguments...) + " --listen " + listen
}

// openRaftarium connects to Raftarium servers at a URL, without credentials. It returns notFound if
// there are none.
func openRaftarium(ctx context.Context, at string, notFound error) (*upstream.Cluster, error) {
	_, host, _ := strings.Cut(at, "://")
	var flags []string
	found := upstream.Detect(ctx, []string{at}, nil)
	if !found.Found && attachpage.IsAt(ctx, at) {
		return nil, raftariumError{error: errors.New(host + " is the page of another 'raftarium " +
			"attach', not a server. Open it in a new tab, or enter the address of a server")}
	}

	if !found.Found {
		at = "https://" + host
		found = upstream.Detect(ctx, []string{at}, nil)
	}
	if !found.Found {
		// The certificate is not verified here, because the response only chooses the advice.
		found = upstream.Detect(ctx, []string{at}, &tls.Config{InsecureSkipVerify: true})
		flags = []string{"--tls-ca", "ca.crt"}
	}

	if found.NeedsToken {
		flags = append(flags, "--token-file", "token")
	}
	switch {
	case !found.Found:
		return nil, notFound
	case len(flags) > 0:
		return nil, raftariumError{errors.New("the Raftarium server at " + host + " needs a " +
			"certificate or a token, and this page sends no credentials to an address entered " +
			"here. Run this command in a folder with the files that it names, such as the folder " +
			"'client' that 'raftarium init' creates"), append([]string{at}, flags...)}
	}

	cluster, err := upstream.Connect(ctx, upstream.Config{URLs: []string{at}, Typed: true})
	if err != nil {
		return nil, raftariumError{error: err}
	}
	return cluster, nil
}
