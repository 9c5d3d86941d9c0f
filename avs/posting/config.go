// Package posting is the configuration that aggregator and slasher share: Ethereum, operators, and the account that
// pays.
package posting

import (
	"net/http"
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Config is the part of a configuration file that the programs have in common.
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

// Default is what a file that leaves them out gets.
func Default() Config {
	return Config{Poll: 2 * time.Second, Timeout: 5 * time.Second, LogLevel: "info"}
}

// Paths are relative to the file.
func (c *Config) Paths() []*string {
	return []*string{&c.DataDir, &c.Deployment, &c.Account.Keystore, &c.Account.PasswordFile}
}

// Check finds all faults of the common part. No operators is allowed here.
func (c *Config) Check(f *configfile.Faults) {
	f.Check(c.DataDir != "", "data_dir: name a directory; what must survive a restart is kept there")
	f.Deployment(c.Deployment)
	f.L1(c.L1RPC)
	f.Operators(c.Operators)
	f.Check(c.Poll > 0 && c.Timeout > 0, "poll and timeout: must be positive durations such as 1s")
	f.LogLevel(c.LogLevel)
	c.Account.Check(f)
}

// Journal is the poster's file.
func (c *Config) Journal() string { return filepath.Join(c.DataDir, "posts.json") }

// Nodes are the configured operators.
func (c *Config) Nodes() []*operatorapi.Node {
	client := &http.Client{Timeout: c.Timeout}
	out := make([]*operatorapi.Node, 0, len(c.Operators))
	for _, u := range c.Operators {
		out = append(out, &operatorapi.Node{URL: u, Client: client})
	}
	return out
}
