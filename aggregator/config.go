package aggregator

import (
	"math/big"
	"path/filepath"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Config is the aggregator's configuration file. config-files/aggregator.yaml documents each key.
type Config struct {
	posting.Config `yaml:",inline"`
	Every          struct {
		Blocks uint64        `yaml:"blocks"`
		Time   time.Duration `yaml:"time"`
	} `yaml:"every"`
	Freshness struct {
		Gwei    uint64        `yaml:"gwei"`
		Longest time.Duration `yaml:"longest"`
	} `yaml:"freshness"`
	Peers struct {
		Accounts []string      `yaml:"accounts"`
		Turn     time.Duration `yaml:"turn"`
	} `yaml:"peers"`
	Listen string `yaml:"listen"`
}

// LoadConfig reads and validates a configuration file.
func LoadConfig(path string) (*Config, error) {
	c := &Config{Config: posting.Default()}
	if err := configfile.Load(path, "config-files/aggregator.yaml", c, c.Validate, c.Paths()...); err != nil {
		return nil, err
	}
	return c, nil
}

// Validate returns all problems with the configuration in one error.
func (c *Config) Validate() error {
	var f configfile.Faults
	c.Check(&f)
	f.Check(len(c.Operators) > 0, "operators: provide the API URL of at least one operator")
	f.Check(c.Every.Blocks > 0 && c.Every.Time > 0,
		"every.blocks and every.time: must be positive; a checkpoint is posted when either is reached")
	f.Check(c.Freshness.Longest >= 0 && c.Peers.Turn >= 0, "freshness.longest and peers.turn: must not be negative")
	for _, a := range c.Peers.Accounts {
		f.Check(common.IsHexAddress(a), "peers.accounts: %q is not a valid Ethereum address", a)
	}
	return f.Err()
}

// Settings returns the values to pass to New.
func (c *Config) Settings() Settings {
	s := Settings{
		Policy: Policy{
			Blocks: types.Height(c.Every.Blocks), Time: c.Every.Time, Longest: c.Freshness.Longest, Turn: c.Peers.Turn,
			Value: new(big.Int).Mul(new(big.Int).SetUint64(c.Freshness.Gwei), big.NewInt(1e9)),
		},
		Poll: c.Poll, Timeout: c.Timeout, State: filepath.Join(c.DataDir, "checkpoints.json"),
	}
	for _, a := range c.Peers.Accounts {
		s.Peers = append(s.Peers, common.HexToAddress(a))
	}
	return s
}

// Endorsers returns the configured operators as sources of the signatures that resume a light client whose stake tables
// have expired (see Recovery).
func (c *Config) Endorsers() []Endorser {
	var out []Endorser
	for _, n := range c.Nodes() {
		out = append(out, Node{n})
	}
	return out
}

// Sources returns the configured operators as sources of checkpoints.
func (c *Config) Sources() []Source {
	var out []Source
	for _, n := range c.Nodes() {
		out = append(out, Node{n})
	}
	return out
}
