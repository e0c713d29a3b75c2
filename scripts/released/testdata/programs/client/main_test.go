package client_test

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the examples of the client, or one of the servers that they start.
func TestMain(m *testing.M) {
	if os.Getenv(asServer) == "" {
		m.Run()
	} else if err := serve(); err != nil {
		log.Fatal(err)
	}
}
