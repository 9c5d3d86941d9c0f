package devnet

import (
	"fmt"
	"net"
	"strconv"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator"
)

// The default ports, which config-files and the docs use.
const (
	defaultL1Port     = 8545
	defaultAPIPort    = 8770
	defaultRollupPort = 8645
)

// ChoosePorts sets the ports that are 0. It prefers the ports of the devnet in the data directory, and then the default
// ports, so that the documented commands work unchanged. If those are in use, the ports stay 0 and any free ones are
// used.
func (c *Config) ChoosePorts() error {
	c.RollupPort = defaultRollupPort
	if c.DataDir != "" {
		c.reusePorts(c.DataDir)
	}
	if c.L1Port == 0 && portsFree(defaultL1Port, 1) {
		c.L1Port = defaultL1Port
	}
	switch {
	case c.APIPort > 0 && !portsFree(c.APIPort, c.operatorDirs()):
		return fmt.Errorf("api-port: one of the %d ports starting at %d is in use; choose another port, or 0 for any "+
			"free ones",
			c.operatorDirs(), c.APIPort)
	// If the default L1 port is in use, another devnet may be about to use the default API ports.
	case c.APIPort == 0 && c.L1Port != 0 && portsFree(defaultAPIPort, c.operatorDirs()):
		c.APIPort = defaultAPIPort
	}
	return nil
}

// portsFree reports whether n consecutive local ports are free, starting with first.
func portsFree(first, n int) bool {
	for port := first; port < first+n; port++ {
		l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil || l.Close() != nil {
			return false
		}
	}
	return true
}

// reusePorts sets the ports that are 0 to those of the devnet in dir, because other services may have those addresses
// in their configuration.
func (c *Config) reusePorts(dir string) {
	kept, err := operator.LoadConfig(operatorFile(dir, 0))
	if err != nil || len(kept.L1RPC) == 0 {
		return
	}
	l1, err := httpx.Parse(kept.L1RPC[0], "http", "ws")
	if err != nil {
		return
	}
	if port, err := strconv.Atoi(l1.Port()); err == nil && c.L1Port == 0 && portsFree(port, 1) {
		c.L1Port = port
	}
	if c.APIPort == 0 {
		c.APIPort = firstAPIPort(dir, c.Operators)
	}
}

// firstAPIPort returns the first operator's API port in dir. It returns 0 unless the operators' ports are consecutive
// and free.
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
	if !portsFree(first, operators) {
		return 0
	}
	return first
}

// portOf returns the port of a host:port address.
func portOf(address string) (int, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(port)
}
