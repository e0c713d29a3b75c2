package sim

import "testing"

func TestASeedWithLeadingZerosIsDecimal(t *testing.T) {
	for text, want := range map[string]uint64{"010": 10, "08": 8, "0": 0, "0x10": 16} {
		if c, err := ParseURI("sim:?seed=" + text); err != nil || c.Seed != want {
			t.Errorf("seed=%s is %d, %v; want %d", text, c.Seed, err, want)
		}
	}
}
