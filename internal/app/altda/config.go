package altda

import (
	"errors"
	"time"

	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Config is config-files/altda.yaml, which documents the keys.
type Config struct {
	Listen        string            `yaml:"listen"`
	Namespace     types.NamespaceID `yaml:"namespace"`
	ReadOnly      bool              `yaml:"read_only"`
	Blobs         bool              `yaml:"blobs,omitempty"`
	Operators     []string          `yaml:"operators"`
	Deployment    string            `yaml:"deployment"`
	L1RPC         []string          `yaml:"l1_rpc"`
	Table         string            `yaml:"stake_table"`
	DataDir       string            `yaml:"data_dir"`
	MaxInputBytes int64             `yaml:"max_input_bytes"`
	MaxRequests   int               `yaml:"max_requests"`
	Timeout       time.Duration     `yaml:"timeout"`
	LogLevel      string            `yaml:"log_level"`

	Reservation reservation.Settings `yaml:"reservation,omitempty"`
}

// DefaultConfig returns the values of the keys that a file may omit.
func DefaultConfig() Config {
	return Config{
		Listen:        "127.0.0.1:3100",
		DataDir:       "altda-data",
		MaxInputBytes: transactionBytes,
		MaxRequests:   16,
		Timeout:       time.Minute,
		LogLevel:      "info",
	}
}

// LoadConfig reads and validates a configuration file.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	err := configfile.Load(path, "config-files/altda.yaml", &c, c.Validate, &c.DataDir, &c.Deployment, &c.Table,
		&c.Reservation.Keystore, &c.Reservation.PasswordFile)
	return c, err
}

// Validate returns all errors in the configuration, one per line.
func (c *Config) Validate() error {
	var faults configfile.Faults
	faults.Listen("listen", c.Listen, "127.0.0.1:3100")
	faults.Check(c.Namespace != 0 || c.ReadOnly,
		"namespace: choose a positive number, such as your chain id, or set read_only")
	faults.Check(len(c.Operators) > 0, "operators: list the API of at least one operator or full node")
	faults.Operators(c.Operators)
	if c.Table == "" {
		faults.Deployment(c.Deployment)
		faults.L1(c.L1RPC)
		faults.Check(c.DataDir != "", "data_dir: name a directory for the genesis stake table")
	} else {
		faults.Check(c.Deployment == "" && len(c.L1RPC) == 0,
			"stake_table: remove deployment and l1_rpc, because stake_table replaces them")
	}
	faults.Check(c.MaxInputBytes > 0, "max_input_bytes: must be positive")
	faults.Check(c.MaxRequests > 0, "max_requests: must be positive")
	faults.Check(c.Timeout > 0, "timeout: must be positive, for example 1m")
	faults.LogLevel(c.LogLevel)
	faults.Check(!c.ReadOnly || !c.Reservation.Enabled(), "reservation: remove it, because read_only is set")
	return errors.Join(faults.Err(), c.Reservation.Validate())
}
