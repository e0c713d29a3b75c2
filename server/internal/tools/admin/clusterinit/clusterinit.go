// Package clusterinit implements 'raftarium init'. It creates the files for a new cluster:
//
//	DIR/ca      the certificate authority and its key, in the layout of 'raftarium certs'
//	DIR/s1 ...  for each server: its settings, the secret, the token, its certificate and its key
//	DIR/client  the settings of clients, the token and the CA certificate
//
// The folders of servers and clients do not refer to anything outside themselves.
package clusterinit

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/tools/admin/certnames"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// The names of the folders and files that Create makes.
const (
	AuthorityFolder = "ca"
	ClientFolder    = "client"
	SettingsFile    = "raftarium.yaml"
)

// Plan describes a new cluster.
type Plan struct {
	Dir         string
	UUID        uuid.UUID
	Addresses   []string // of S1, S2 and so on, as ParseAddresses returns them
	Store       string
	AllowFaults bool
	Validity    time.Duration // of the servers' certificates
}

// ServerFolder returns the name of the folder for Plan.Addresses[i].
func ServerFolder(i int) string { return "s" + strconv.Itoa(i+1) }

// Create writes the cluster's files. Dir must be missing or empty. After an error, everything that
// Create has made in it is removed again.
func (p *Plan) Create() (err error) {
	if err := p.checkDir(); err != nil {
		return err
	}
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return fmt.Errorf("%w; name a directory in which you can create files", err)
	}
	folders := []string{AuthorityFolder, ClientFolder}
	for i := range p.Addresses {
		folders = append(folders, ServerFolder(i))
	}
	for _, name := range folders {
		path := filepath.Join(p.Dir, name)
		if err := os.Mkdir(path, 0o700); err != nil { // also stops a second, concurrent command
			return fmt.Errorf("%w; name a new directory in which you can create files", err)
		}
		defer func() {
			if err != nil {
				_ = inuse.RemoveAll(path) // the first error is the one to report
			}
		}()
	}
	return p.fill()
}

func (p *Plan) checkDir() error {
	entries, err := os.ReadDir(p.Dir)
	switch info, statErr := os.Stat(p.Dir); {
	case errors.Is(statErr, fs.ErrNotExist):
		return nil
	case statErr == nil && !info.IsDir():
		return fmt.Errorf("%s is a file; name a new directory for the cluster", p.Dir)
	case err != nil:
		return fmt.Errorf("%w; name a new directory for the cluster", err)
	case len(slices.DeleteFunc(entries, hints.IsSystemFile)) > 0:
		return fmt.Errorf("%s is not empty, and nothing in it was changed; name a new directory "+
			"for the cluster, or move this one aside", p.Dir)
	}
	return nil
}

// fill writes the files into the empty folders.
func (p *Plan) fill() error {
	authorityDir := filepath.Join(p.Dir, AuthorityFolder)
	authority, _, err := tlsconfig.OpenAuthority(authorityDir)
	if err != nil {
		return err
	}
	caCert, err := os.ReadFile(filepath.Join(authorityDir, "ca.crt"))
	if err != nil {
		return err
	}

	secret, token := rand.Text()+"\n", rand.Text()+"\n"
	for i, addr := range p.Addresses {
		folder := filepath.Join(p.Dir, ServerFolder(i))
		names := []string{address.Host(addr)}
		if err := certnames.Record(authorityDir, names); err != nil {
			return err
		}
		name, err := authority.Issue(folder, names, p.Validity)
		if err != nil {
			return err
		}
		if err := writeFiles(folder, map[string]string{SettingsFile: p.serverSettings(i, name),
			"ca.crt": string(caCert), "secret": secret, "token": token}); err != nil {
			return err
		}
	}

	return writeFiles(filepath.Join(p.Dir, ClientFolder), map[string]string{
		SettingsFile: p.clientSettings(), "ca.crt": string(caCert), "token": token})
}

// writeFiles writes durable files that only their owner can read.
func writeFiles(folder string, contents map[string]string) error {
	for name, text := range contents {
		path := filepath.Join(folder, name)
		if err := logstore.WriteWhole(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
