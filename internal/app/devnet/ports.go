package devnet

import (
	"fmt"
	"net"
	"net/url"
	"strconv"

	"github.com/espresso-avs/espresso/operator"
)

// The ports that config-files and docs name.
const (
	usualL1Port  = 8545
	usualAPIPort = 8770
)

// ChoosePorts fills in the ports that nobody chose: those of the network in the data directory, or else the ones that
// everybody expects, so that commands work as they stand in docs. When they are taken, by another devnet for example,
// any will do.
func (c *Config) ChoosePorts() error {
	if c.DataDir != "" {
		c.keepPorts(c.DataDir)
	}
	if c.L1Port == 0 && free(usualL1Port, 1) {
		c.L1Port = usualL1Port
	}
	switch {
	case c.APIPort > 0 && !free(c.APIPort, c.operatorDirs()):
		return fmt.Errorf("api-port: one of the %d ports from %d is in use; choose others, or 0 for free ones",
			c.operatorDirs(), c.APIPort)
	// another devnet that is starting has the port of its Ethereum already
	case c.APIPort == 0 && c.L1Port != 0 && free(usualAPIPort, c.operatorDirs()):
		c.APIPort = usualAPIPort
	}
	return nil
}

// free says that nobody listens on n ports of this machine.
func free(first, n int) bool {
	for port := first; port < first+n; port++ {
		l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil || l.Close() != nil {
			return false
		}
	}
	return true
}

// keepPorts lets a resumed devnet listen where it did, unless somebody chose ports: programs beside it have its
// addresses in their configuration.
func (c *Config) keepPorts(dir string) {
	kept, err := operator.LoadConfig(operatorFile(dir, 0))
	if err != nil || len(kept.L1RPC) == 0 {
		return
	}
	l1, err := url.Parse(kept.L1RPC[0])
	if err != nil {
		return
	}
	if port, err := strconv.Atoi(l1.Port()); err == nil && c.L1Port == 0 && free(port, 1) {
		c.L1Port = port
	}
	if c.APIPort == 0 {
		c.APIPort = firstAPIPort(dir, c.Operators)
	}
}

// firstAPIPort is that of the first operator when the others follow it and all are free; else 0.
func firstAPIPort(dir string, operators int) (first int) {
	for i := range operators {
		kept, err := operator.LoadConfig(operatorFile(dir, i))
		if err != nil {
			return 0
		}
		port, err := portOf(kept.API.Listen)
		if err != nil || i > 0 && port != first+i {
			return 0
		}
		if i == 0 {
			first = port
		}
	}
	if !free(first, operators) {
		return 0
	}
	return first
}

// portOf is the port of host:port.
func portOf(address string) (int, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(port)
}
