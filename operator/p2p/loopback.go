package p2p

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

// Operating systems do not use this port range for outgoing connections, so a port that is found free is likely to stay
// free until it is used.
const (
	firstPort = 10_000
	lastPort  = 32_000
	portTries = 100
)

// handedOut holds the addresses that Loopback has returned. Their owners may not be listening yet, or may be
// restarting.
var handedOut sync.Map

// Loopback returns a free TCP address on 127.0.0.1. It is for local multi-process networks, whose addresses must be
// known before they start. It never returns the same address twice.
func Loopback() (string, error) {
	last := errors.New("no unused port on 127.0.0.1")
	for range portTries {
		address := net.JoinHostPort("127.0.0.1", strconv.Itoa(firstPort+rand.IntN(lastPort-firstPort)))
		if _, taken := handedOut.LoadOrStore(address, true); taken {
			continue
		}
		l, err := net.Listen("tcp", address) //nolint:noctx // Binding a local port does not block.
		if err == nil {
			return address, l.Close()
		}
		last = errors.Join(errors.New("no free port on 127.0.0.1"), err)
	}
	return "", fmt.Errorf("after %d attempts: %w", portTries, last)
}
