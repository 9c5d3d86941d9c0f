//go:build unix

package launchtest

import (
	"fmt"
	"net"
	"net/netip"
	"testing"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// A guide opens some ports minutes after the test has chosen them. These ports are therefore above the range in which a
// devnet chooses its own, and below the range of outgoing connections.
const (
	firstPort     = 32_000
	lastPort      = 32_767
	portsPerGroup = 20
)

// freePorts returns the first of portsPerGroup consecutive free ports. It listens on the port after them until the test
// ends, which keeps other tests and processes from choosing the same group.
func freePorts(t *testing.T) int {
	t.Helper()
	listen := func(port int) (net.Listener, error) {
		return new(net.ListenConfig).Listen(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", port))
	}
	isFree := func(port int) bool {
		listener, err := listen(port)
		return err == nil && listener.Close() == nil
	}
	for first := firstPort; first+portsPerGroup <= lastPort; first += portsPerGroup + 1 {
		lock, err := listen(first + portsPerGroup)
		if err != nil {
			continue
		}
		t.Cleanup(func() { _ = lock.Close() })
		free := 0
		for free < portsPerGroup && isFree(first+free) {
			free++
		}
		if free == portsPerGroup {
			return first
		}
	}
	t.Fatal("found no free ports")
	return 0
}

func TestGuidesDoNotSharePorts(t *testing.T) {
	if a, b := freePorts(t), freePorts(t); max(a, b)-min(a, b) < portsPerGroup {
		t.Errorf("the groups at %d and %d overlap", a, b)
	}
}

func TestDevnetsDoNotChooseThePortsOfGuides(t *testing.T) {
	for range 100 {
		address, err := p2p.Loopback()
		must(t, err)
		if netip.MustParseAddrPort(address).Port() >= firstPort {
			t.Fatalf("a devnet may listen on %s, but guides use the ports from %d", address, firstPort)
		}
	}
}
