// Package posting holds what the aggregator and the slasher have in common: the configuration of Ethereum endpoints,
// operators and the paying account, and the health and metrics routes.
package posting

import (
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Config is the part of the configuration file that the aggregator and the slasher share.
type Config struct {
	DataDir    string          `yaml:"data_dir"`
	Deployment string          `yaml:"deployment"`
	L1RPC      []string        `yaml:"l1_rpc"`
	Operators  []string        `yaml:"operators"`
	Account    poster.Settings `yaml:"account"`
	Poll       time.Duration   `yaml:"poll"`
	Timeout    time.Duration   `yaml:"timeout"`
	LogLevel   string          `yaml:"log_level"`
}

// Default returns the default values for keys that the file omits.
func Default() Config {
	return Config{Poll: 2 * time.Second, Timeout: 5 * time.Second, LogLevel: "info"}
}

// Paths returns the fields that hold paths, so that they can be resolved relative to the configuration file.
func (c *Config) Paths() []*string {
	return []*string{&c.DataDir, &c.Deployment, &c.Account.Keystore, &c.Account.PasswordFile}
}

// Check adds every problem with the shared settings to f. It allows the list of operators to be empty.
func (c *Config) Check(f *configfile.Faults) {
	f.Check(c.DataDir != "", "data_dir: set it to a directory for state that must survive a restart")
	f.Deployment(c.Deployment)
	f.L1(c.L1RPC)
	f.Operators(c.Operators)
	f.Check(c.Poll > 0 && c.Timeout > 0, "poll and timeout: must be positive durations such as 1s")
	f.LogLevel(c.LogLevel)
	c.Account.Check(f)
}

// Journal returns the path of the transaction journal.
func (c *Config) Journal() string { return filepath.Join(c.DataDir, "posts.json") }

// Nodes returns an API client for each configured operator.
func (c *Config) Nodes() []*operatorapi.Node {
	client := httpx.NewClient(httpx.ClientOptions{Timeout: c.Timeout})
	out := make([]*operatorapi.Node, 0, len(c.Operators))
	for _, u := range c.Operators {
		out = append(out, &operatorapi.Node{URL: u, Client: client})
	}
	return out
}
