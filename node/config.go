package node

import (
	"cmp"
	"math"
	"os"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/api"
)

// Config is the configuration of a full node. The sample config-files/node.yaml describes every key.
type Config struct {
	Name       string   `yaml:"name"`
	DataDir    string   `yaml:"data_dir"`
	Deployment string   `yaml:"deployment"`
	L1RPC      []string `yaml:"l1_rpc"`
	Table      string   `yaml:"stake_table"` // genesis stake table file, instead of deployment and l1_rpc
	Operators  []string `yaml:"operators"`   // API URLs to sync from and to submit transactions to
	// StartFrom is where a node with an empty archive starts: FromCheckpoint, which is the default, or FromGenesis.
	StartFrom string   `yaml:"start_from,omitempty"`
	Keep      Keep     `yaml:"keep"`
	Postgres  Postgres `yaml:"postgres"`
	API       API      `yaml:"api"`
	LogLevel  string   `yaml:"log_level"`
}

// Keep selects which payloads the node fetches and retains.
type Keep struct {
	Namespaces []types.NamespaceID `yaml:"namespaces"` // empty for all namespaces
	From       types.Height        `yaml:"from"`
	Blocks     uint64              `yaml:"blocks"` // retain this many recent payloads, or all if 0
	// continue without payloads that all operators have pruned, instead of waiting
	Gaps bool `yaml:"gaps"`
	// also delete the blocks that are older than Blocks, and not only their payloads
	PruneBlocks bool `yaml:"prune_blocks,omitempty"`
	// also store the blobs that the retained payloads refer to
	Blobs bool `yaml:"blobs,omitempty"`
}

// Postgres configures a PostgreSQL archive, which replaces the one in DataDir.
type Postgres struct {
	Enabled bool   `yaml:"enabled"`
	URLFile string `yaml:"url_file"` // holds the connection string, or empty to use ESPRESSO_POSTGRES_URL
}

// API configures the listening address and the per-client limits of the node's API.
type API struct {
	Listen     string      `yaml:"listen"`
	RatePerSec float64     `yaml:"rate_per_second"`
	Burst      int         `yaml:"burst"`
	Streams    int         `yaml:"streams"`
	Origins    api.Origins `yaml:"origins"`
	// NamespaceNames are the names that the web page shows for namespaces.
	NamespaceNames api.NamespaceNames `yaml:"namespace_names,omitempty"`
	// EigenServices is the shape of /eigen/node/services: "array", which is the default, or "object".
	EigenServices string `yaml:"eigen_services,omitempty"`
}

func (a API) limits() api.Limits {
	l := api.DefaultLimits().WithStreams(a.Streams)
	l.Rate, l.Burst, l.Origins = a.RatePerSec, a.Burst, a.Origins
	return l
}

// DefaultConfig returns the default values. The operators and the source of the genesis stake table have no default.
func DefaultConfig() Config {
	name, err := os.Hostname()
	if err != nil {
		name = ""
	}
	return Config{Name: cmp.Or(name, "node"), DataDir: "node-data", LogLevel: "info",
		API: API{Listen: "127.0.0.1:8780", RatePerSec: 500, Burst: 2000, Streams: 32, Origins: api.Origins{},
			NamespaceNames: api.NamespaceNames{}}}
}

// LoadConfig reads and validates a configuration file. Missing keys get their default values.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	c.Keep.From = math.MaxUint64 // This shows whether the file has the key.
	if err := configfile.Load(path, "config-files/node.yaml", &c, c.Validate, &c.DataDir, &c.Deployment,
		&c.Table, &c.Postgres.URLFile); err != nil {
		return Config{}, err
	}
	if c.Keep.From == math.MaxUint64 {
		c.Keep.From = 0
	} else if c.StartFrom == "" {
		c.StartFrom = FromGenesis // Files from before start_from existed request the history with keep.from.
	}
	return c, nil
}

// Validate returns an error that lists every invalid setting, one per line.
func (c *Config) Validate() error {
	var errs configfile.Faults
	errs.Check(c.DataDir != "", "data_dir: set a directory for the chain data")
	errs.Check(len(c.Operators) > 0, "operators: list at least one operator API URL, preferably several")
	errs.Operators(c.Operators)
	if c.Table == "" {
		errs.Deployment(c.Deployment)
		errs.L1(c.L1RPC)
	} else {
		errs.Check(c.Deployment == "" && len(c.L1RPC) == 0,
			"stake_table: cannot be combined with deployment or l1_rpc; remove those")
	}
	errs.Check(len(c.Keep.Namespaces) <= schema.MaxParts, "keep.namespaces: list at most %d, or none to retain all",
		schema.MaxParts)
	errs.Check(c.StartFrom == "" || c.StartFrom == FromCheckpoint || c.StartFrom == FromGenesis,
		"start_from: %q is not valid; use checkpoint or genesis", c.StartFrom)
	errs.Check(!c.Keep.PruneBlocks || c.Keep.Blocks > 0,
		"keep.prune_blocks: also set keep.blocks to the number of recent blocks to retain")
	errs.Listen("api.listen", c.API.Listen, "127.0.0.1:8780")
	errs.Check(c.API.RatePerSec > 0 && c.API.Burst > 0 && c.API.Streams > 0,
		"api: rate_per_second, burst and streams must be positive")
	if err := c.API.Origins.Check(); err != nil {
		errs.Check(false, "api.origins: %w", err)
	}
	if err := c.API.NamespaceNames.Check(); err != nil {
		errs.Check(false, "api.namespace_names: %w", err)
	}
	errs.Check(slices.Contains([]string{"", "array", "object"}, c.API.EigenServices),
		"api.eigen_services: %q is not valid; use object or array", c.API.EigenServices)
	errs.LogLevel(c.LogLevel)
	return errs.Err()
}
