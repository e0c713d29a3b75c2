package main

import (
	"cmp"
	"os"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
)

// tokenVariables maps each product to the environment variable from which its own CLI reads a
// token.
var tokenVariables = map[string]string{"Consul": "CONSUL_HTTP_TOKEN", "Nomad": "NOMAD_TOKEN",
	"Vault": "VAULT_TOKEN"}

// attachToken returns the function for attach.Config.Token. It returns the contents of the file at
// path, or else the product's environment variable. The file is read again at each call, unless it
// is a pipe. While it is missing or empty, its previous contents apply.
func attachToken(path string) (func(product string) string, error) {
	var mu sync.Mutex
	var token string
	read := func() error {
		text, err := boundedfile.ReadText(path, maxPasswordBytes)
		token = cmp.Or(strings.TrimSpace(string(text)), token)
		return err
	}
	if path != "" {
		if err := read(); err != nil {
			return nil, err
		}
	}
	return func(product string) string {
		mu.Lock()
		defer mu.Unlock()
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			_ = read() // the previous token stays
		}
		return cmp.Or(token, strings.TrimSpace(os.Getenv(tokenVariables[product])))
	}, nil
}
