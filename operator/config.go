package operator

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/traces"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// Config is an operator's YAML file, config-files/operator.yaml. Relative paths are relative to that file. It holds no
// secret: keys and passwords are named by path.
type Config struct {
	Name    string `yaml:"name"`
	DataDir string `yaml:"data_dir"`
	// cases against operators; "": evidence in the data directory
	EvidenceFile string   `yaml:"evidence_file,omitempty"`
	Deployment   string   `yaml:"deployment"`
	L1RPC        []string `yaml:"l1_rpc"`
	Key          KeyFiles `yaml:"key"`
	// the process that holds the key in this node's stead (`espresso signer run`)
	Signer    remote.Files `yaml:"signer"`
	P2P       P2P          `yaml:"p2p"`
	Relays    []string     `yaml:"relays"` // Cocoa relays, the preferred one first; nobody has to trust them
	Builders  Builders     `yaml:"builders"`
	API       API          `yaml:"api"`
	Consensus Timing       `yaml:"consensus"`
	Payload   Payload      `yaml:"payload"`
	Storage   Storage      `yaml:"storage"`
	LogLevel  string       `yaml:"log_level"`
	// the way of transactions and views, for a collector of OpenTelemetry
	Traces traces.Settings `yaml:"traces"`
}

// KeyFiles name the BLS keystore, its password and the vault's directory.
type KeyFiles struct {
	Keystore     string `yaml:"keystore"`
	PasswordFile string `yaml:"password_file"`
	Vault        string `yaml:"vault"`
	// Doppelganger is how long a starting node listens, connected, for somebody else who signs with its key, before it
	// signs.
	Doppelganger time.Duration `yaml:"doppelganger"`
}

// P2P is where other operators reach this one.
type P2P struct {
	Listen  []string      `yaml:"listen"`  // multiaddrs
	Refresh time.Duration `yaml:"refresh"` // between two looks at L1 for operators that joined or moved
}

// Builders are asked for payloads when this node leads (docs/market.md); without them it makes its own.
type Builders struct {
	URLs     []string      `yaml:"urls"`
	Patience time.Duration `yaml:"patience"` // for their offers, and again for the payload
}

// API is the rollup and node HTTP server.
type API struct {
	Listen       string      `yaml:"listen"`
	RatePerSec   float64     `yaml:"rate_per_second"`
	Burst        int         `yaml:"burst"`
	Streams      int         `yaml:"streams"`
	MaxBodyBytes int64       `yaml:"max_body_bytes"`
	Origins      api.Origins `yaml:"origins"` // of web pages that may read it; ["*"]: all
	// NamespaceNames are the names that the web page shows for namespaces.
	NamespaceNames api.NamespaceNames `yaml:"namespace_names,omitempty"`
}

// limits are the server's. A proxy in front is one client, so whoever allows it many streams gives it the connections
// for them.
func (a API) limits() api.Limits {
	l := api.DefaultLimits()
	l.Rate, l.Burst, l.Streams, l.BodyBytes = a.RatePerSec, a.Burst, a.Streams, a.MaxBodyBytes
	l.AllStreams, l.ClientConns = max(l.AllStreams, l.Streams), max(l.ClientConns, 2*l.Streams)
	l.Conns = max(l.Conns, l.ClientConns)
	l.Origins = a.Origins
	return l
}

// Timing is the pacemaker's; all operators of a chain should agree on the view timeout.
type Timing struct {
	ViewTimeout time.Duration `yaml:"view_timeout"` // tau (Rule R4)
	// a leader waits so long since the last proposal to batch; 0: never
	MinBlockInterval time.Duration `yaml:"min_block_interval"`
	// how long a leader has seen an L1 block final before it names it
	L1Delay time.Duration `yaml:"l1_delay"`
}

// Payload bounds what this node proposes and queues.
type Payload struct {
	MaxBytes        int `yaml:"max_bytes"`        // of one block
	MempoolBytes    int `yaml:"mempool_bytes"`    // all namespaces
	NamespaceBytes  int `yaml:"namespace_bytes"`  // one namespace
	MaxTransaction  int `yaml:"max_transaction"`  // one transaction
	RememberDecided int `yaml:"remember_decided"` // hashes in memory; the index knows older ones
}

// Storage bounds the disk.
type Storage struct {
	CacheMB   int    `yaml:"cache_mb"`
	Retention uint64 `yaml:"retention_l1_blocks"` // data of older blocks is pruned; 0: the slashable window
	Archive   bool   `yaml:"archive"`             // keep everything
}

// DefaultConfig is what a file that sets only names and paths gets.
func DefaultConfig() Config {
	return Config{
		Name: "operator", DataDir: "data", L1RPC: nil,
		Key:      KeyFiles{Doppelganger: 5 * time.Second},
		P2P:      P2P{Listen: []string{"/ip4/0.0.0.0/tcp/9470"}, Refresh: 30 * time.Second},
		Builders: Builders{Patience: 100 * time.Millisecond},
		API: API{Listen: "127.0.0.1:8770", RatePerSec: 500, Burst: 2000, Streams: 32, MaxBodyBytes: 2 << 20,
			Origins:        api.Origins{},
			NamespaceNames: api.NamespaceNames{}},
		Consensus: Timing{ViewTimeout: 2 * time.Second, MinBlockInterval: 20 * time.Millisecond,
			L1Delay: 30 * time.Second},
		Payload: Payload{MaxBytes: 4 << 20, MempoolBytes: 256 << 20, NamespaceBytes: 64 << 20, MaxTransaction: 1 << 20,
			RememberDecided: 1 << 13},
		Storage:  Storage{CacheMB: 32},
		LogLevel: "info",
		Traces:   traces.DefaultSettings(),
	}
}

// LoadConfig reads a file over the defaults.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	if err := configfile.Load(path, "config-files/operator.yaml", &c, c.Validate, &c.DataDir, &c.Deployment,
		&c.Key.Keystore, &c.Key.PasswordFile, &c.Key.Vault,
		&c.EvidenceFile, &c.Signer.Certificate, &c.Signer.Key, &c.Signer.Signer); err != nil {
		return Config{}, err
	}
	if err := c.place(); err != nil {
		return Config{}, fmt.Errorf("configuration %s: %w", path, err)
	}
	return c, nil
}

// Validate lists every fault, one a line; each says what to write instead.
func (c *Config) Validate() error {
	var faults configfile.Faults
	check := faults.Check
	check(c.DataDir != "", "data_dir: name a directory that this node alone uses")
	faults.Deployment(c.Deployment)
	faults.L1(c.L1RPC)
	if !c.Signer.Set() {
		check(c.Key.Keystore != "", "key.keystore: name the BLS keystore that `espresso keys new` wrote, or a signer")
		check(c.Key.PasswordFile != "", "key.password_file: name the file that holds the keystore's password")
	} else {
		for _, fault := range c.Signer.Validate() {
			check(false, "signer.%w", fault)
		}
		check(c.Key.Keystore == "",
			"key.keystore: leave it out, the signer has the key: two places that can sign are one too many")
	}
	check(c.Key.Doppelganger >= 0, "key.doppelganger: must not be negative")
	check(len(c.P2P.Listen) > 0, "p2p.listen: give at least one multiaddr such as /ip4/0.0.0.0/tcp/9470")
	check(c.P2P.Refresh >= 100*time.Millisecond, "p2p.refresh: must be at least 100ms")
	check(len(c.Builders.URLs) == 0 || c.Builders.Patience > 0 && c.Builders.Patience <= c.Consensus.ViewTimeout/8,
		"builders.patience: must be positive, and at most an eighth of the view timeout")
	faults.Listen("api.listen", c.API.Listen, "127.0.0.1:8770")
	check(c.API.RatePerSec > 0 && c.API.Burst > 0 && c.API.Streams > 0 && c.API.MaxBodyBytes > 0,
		"api: rate_per_second, burst, streams and max_body_bytes must be positive")
	if err := c.API.Origins.Check(); err != nil {
		check(false, "api.origins: %w", err)
	}
	if err := c.API.NamespaceNames.Check(); err != nil {
		check(false, "api.namespace_names: %w", err)
	}
	check(c.Consensus.ViewTimeout >= 50*time.Millisecond, "consensus.view_timeout: must be at least 50ms")
	check(c.Consensus.MinBlockInterval >= 0 && c.Consensus.MinBlockInterval < c.Consensus.ViewTimeout/2,
		"consensus.min_block_interval: must be below half the view timeout")
	check(c.Consensus.L1Delay >= 0, "consensus.l1_delay: must not be negative")
	check(c.Payload.MaxBytes > 0 && c.Payload.MaxTransaction > 0 && c.Payload.MaxTransaction <= c.Payload.MaxBytes,
		"payload: max_bytes and max_transaction must be positive, a transaction must fit into a block")
	check(c.Payload.NamespaceBytes > 0 && c.Payload.MempoolBytes >= c.Payload.NamespaceBytes &&
		c.Payload.RememberDecided > 0,
		"payload: mempool_bytes must be at least namespace_bytes, remember_decided positive")
	check(c.Storage.CacheMB > 0, "storage.cache_mb: must be positive")
	faults.LogLevel(c.LogLevel)
	if fault := c.Traces.Fault(); fault != "" {
		check(false, "traces.%s", fault)
	}
	return faults.Err()
}
