package rollup

import (
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Config is the configuration of a rollup node. config-files/rollup.yaml documents each key.
type Config struct {
	Genesis    string    `yaml:"genesis"` // path of the Genesis file
	DataDir    string    `yaml:"data_dir"`
	Listen     string    `yaml:"listen"` // host:port for JSON-RPC over HTTP and WebSocket
	RPC        RPCConfig `yaml:"rpc"`
	Deployment string    `yaml:"deployment"`
	L1RPC      []string  `yaml:"l1_rpc"`
	Operators  []string  `yaml:"operators"` // APIs that the node reads from and submits to
	SyncFrom   []string  `yaml:"sync_from"` // JSON-RPC URLs of rollup nodes, see SyncState
	Gateway    string    `yaml:"gateway"`   // JSON-RPC URL of a node that may submit batches, if this one may not
	LogLevel   string    `yaml:"log_level"`
	// Account posts the sequencer's checkpoints to Ethereum if no aggregator does. It also signs transaction batches if
	// the genesis restricts who may submit them. If it is empty, the node holds no key.
	Account poster.Settings `yaml:"account"`
	// Preconfirmations only applies to a rollup that sells sequencing rights.
	Preconfirmations PreconfirmationConfig `yaml:"preconfirmations"`
	// Reservation is the rate that `espresso rollup run` buys. Open only uses it through Sources.Nodes.
	Reservation reservation.Settings `yaml:"reservation,omitempty"`
}

// RPCConfig controls who can use the node's JSON-RPC endpoint, and how much. A zero field means its default.
type RPCConfig = evmnode.Endpoint

// HasAccount reports whether the node has an Ethereum account.
func (c *Config) HasAccount() bool { return c.Account != poster.Settings{} }

// DefaultConfig returns the values of the keys that a file omits.
func DefaultConfig() Config {
	return Config{DataDir: "rollup-data", Listen: "127.0.0.1:8645", RPC: evmnode.DefaultEndpoint(), LogLevel: "info",
		Preconfirmations: PreconfirmationConfig{MinCoverGwei: 1}}
}

// LoadConfig reads and validates a configuration file.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	if err := configfile.Load(path, "config-files/rollup.yaml", &c, c.Validate, &c.Genesis, &c.DataDir,
		&c.Deployment, &c.Account.Keystore, &c.Account.PasswordFile,
		&c.Reservation.Keystore, &c.Reservation.PasswordFile); err != nil {
		return Config{}, err
	}
	return c, nil
}

// Validate returns all errors in the configuration, one per line.
func (c *Config) Validate() error {
	var faults configfile.Faults
	faults.Check(c.Genesis != "", "genesis: set the path of the rollup's genesis file")
	faults.Check(c.DataDir != "", "data_dir: set a directory for the rollup's chain")
	faults.Listen("listen", c.Listen, "127.0.0.1:8645")
	if c.Preconfirmations.Listen != "" {
		faults.Listen("preconfirmations.listen", c.Preconfirmations.Listen, "127.0.0.1:8745")
	}
	c.RPC.Check(&faults)
	sites := slices.DeleteFunc(slices.Clone(c.RPC.Origins), func(o string) bool { return o == evmnode.LocalOrigins })
	if err := httpx.Origins(sites).Check(); err != nil {
		faults.Check(false, "rpc.origins: %w", err)
	}
	faults.Deployment(c.Deployment)
	faults.L1(c.L1RPC)
	faults.Check(len(c.Operators) > 0, "operators: list the API of at least one operator, and preferably several")
	faults.Operators(c.Operators)
	for i, source := range c.SyncFrom {
		_, err := httpx.Parse(source)
		faults.Check(err == nil, "sync_from: entry %d is not an http:// or https:// URL", i+1)
	}
	faults.LogLevel(c.LogLevel)
	if c.HasAccount() {
		c.Account.Check(&faults)
	}
	return errors.Join(faults.Err(), c.Reservation.Validate())
}
