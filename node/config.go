package node

import (
	"cmp"
	"os"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/api"
)

// Config is config-files/node.yaml.
type Config struct {
	Name       string   `yaml:"name"`
	DataDir    string   `yaml:"data_dir"`
	Deployment string   `yaml:"deployment"`
	L1RPC      []string `yaml:"l1_rpc"`
	Table      string   `yaml:"stake_table"` // the genesis table in a file, in the place of deployment and l1_rpc
	Operators  []string `yaml:"operators"`   // APIs that are followed and submitted to
	Keep       Keep     `yaml:"keep"`
	Postgres   Postgres `yaml:"postgres"`
	API        API      `yaml:"api"`
	LogLevel   string   `yaml:"log_level"`
}

// Keep says of which blocks the payloads are fetched and kept. Blocks themselves are always kept, all of them.
type Keep struct {
	Namespaces []types.NamespaceID `yaml:"namespaces"` // none: all
	From       types.Height        `yaml:"from"`
	Blocks     uint64              `yaml:"blocks"` // the newest so many; 0: all
	Gaps       bool                `yaml:"gaps"`   // go on without payloads that no operator has any more
}

// Postgres is a database in the place of the one in DataDir.
type Postgres struct {
	Enabled bool   `yaml:"enabled"`
	URLFile string `yaml:"url_file"` // with the connection string; empty: it is in ESPRESSO_POSTGRES_URL
}

// API is where the node is asked, and how often by one client.
type API struct {
	Listen     string      `yaml:"listen"`
	RatePerSec float64     `yaml:"rate_per_second"`
	Burst      int         `yaml:"burst"`
	Streams    int         `yaml:"streams"`
	Origins    api.Origins `yaml:"origins"`
	// NamespaceNames are the names that the web page shows for namespaces.
	NamespaceNames api.NamespaceNames `yaml:"namespace_names,omitempty"`
}

func (a API) limits() api.Limits {
	l := api.DefaultLimits()
	l.Rate, l.Burst, l.Streams, l.Origins = a.RatePerSec, a.Burst, a.Streams, a.Origins
	l.AllStreams, l.ClientConns = max(l.AllStreams, l.Streams), max(l.ClientConns, 2*l.Streams)
	return l
}

// DefaultConfig is what a file that names only operators and whom to trust gets.
func DefaultConfig() Config {
	name, err := os.Hostname()
	if err != nil {
		name = ""
	}
	return Config{Name: cmp.Or(name, "node"), DataDir: "node-data", LogLevel: "info",
		API: API{Listen: "127.0.0.1:8780", RatePerSec: 500, Burst: 2000, Streams: 32, Origins: api.Origins{},
			NamespaceNames: api.NamespaceNames{}}}
}

// LoadConfig reads a file over the defaults.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	if err := configfile.Load(path, "config-files/node.yaml", &c, c.Validate, &c.DataDir, &c.Deployment,
		&c.Table, &c.Postgres.URLFile); err != nil {
		return Config{}, err
	}
	return c, nil
}

// Validate lists every fault, one a line.
func (c *Config) Validate() error {
	var faults configfile.Faults
	faults.Check(c.DataDir != "", "data_dir: name a directory for the chain")
	faults.Check(len(c.Operators) > 0, "operators: give at least one operator's API, better several")
	faults.Operators(c.Operators)
	if c.Table == "" {
		faults.Deployment(c.Deployment)
		faults.L1(c.L1RPC)
	} else {
		faults.Check(c.Deployment == "" && len(c.L1RPC) == 0,
			"stake_table: it takes the place of deployment and l1_rpc; leave those out")
	}
	faults.Check(len(c.Keep.Namespaces) <= schema.MaxParts, "keep.namespaces: name at most %d, or none to keep all",
		schema.MaxParts)
	faults.Listen("api.listen", c.API.Listen, "127.0.0.1:8780")
	faults.Check(c.API.RatePerSec > 0 && c.API.Burst > 0 && c.API.Streams > 0,
		"api: rate_per_second, burst and streams must be positive")
	if err := c.API.Origins.Check(); err != nil {
		faults.Check(false, "api.origins: %w", err)
	}
	if err := c.API.NamespaceNames.Check(); err != nil {
		faults.Check(false, "api.namespace_names: %w", err)
	}
	faults.LogLevel(c.LogLevel)
	return faults.Err()
}
