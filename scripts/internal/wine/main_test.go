package wine

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestMain(m *testing.M) {
	if !testenv.LeftToCheck("wine") {
		m.Run()
	}
}
