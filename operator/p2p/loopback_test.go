package p2p_test

import (
	"testing"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// With 22,000 ports, 1,000 independent draws would almost certainly repeat one.
func TestLoopbackNeverRepeatsAnAddress(t *testing.T) {
	seen := map[string]bool{}
	for range 1000 {
		address, err := p2p.Loopback()
		if err != nil || seen[address] {
			t.Fatalf("got %q again, or the error %v", address, err)
		}
		seen[address] = true
	}
}
