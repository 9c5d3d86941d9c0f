package operator

import (
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/traces"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// Config is an operator's YAML configuration, as documented in config-files/operator.yaml. Relative paths are resolved
// against the file's directory. It contains no secrets, only the paths of key and password files.
type Config struct {
	Name    string `yaml:"name"`
	DataDir string `yaml:"data_dir"`
	// EvidenceFile stores slashing evidence against operators. The default is "evidence" in the data directory.
	EvidenceFile string   `yaml:"evidence_file,omitempty"`
	Deployment   string   `yaml:"deployment"`
	L1RPC        []string `yaml:"l1_rpc"`
	Key          KeyFiles `yaml:"key"`
	// Signer configures a remote signer (`espresso signer run`) that holds the key instead of this node.
	Signer remote.Files `yaml:"signer"`
	P2P    P2P          `yaml:"p2p"`
	// The untrusted relays that speed up payload distribution, in order of preference.
	Relays    []string `yaml:"relays"`
	Builders  Builders `yaml:"builders"`
	API       API      `yaml:"api"`
	Consensus Timing   `yaml:"consensus"`
	Payload   Payload  `yaml:"payload"`
	Storage   Storage  `yaml:"storage"`
	Blobs     Blobs    `yaml:"blobs,omitempty"`
	LogLevel  string   `yaml:"log_level"`
	// Reservations are the rates that this operator sells or grants to rollups.
	Reservations Reservations `yaml:"reservations,omitempty"`
	// StartFrom is where a node with an empty store starts: FromCheckpoint, which is the default, or FromGenesis.
	StartFrom string `yaml:"start_from,omitempty"`
	// Traces exports traces of transactions and views to an OpenTelemetry collector.
	Traces traces.Settings `yaml:"traces"`
	// Account is only used by the operator commands. The node never opens its files.
	Account Account `yaml:"account,omitempty"`
}

// Account describes the operator's Ethereum account. All fields are optional.
type Account struct {
	Address      string `yaml:"address,omitempty"`
	Keystore     string `yaml:"keystore,omitempty"`
	PasswordFile string `yaml:"password_file,omitempty"`
	Beacon       string `yaml:"beacon,omitempty"` // The URL of the beacon node for the account's EigenPod.
}

// KeyFiles holds the paths of the BLS keystore, its password file and the slashing protection database.
type KeyFiles struct {
	Keystore     string `yaml:"keystore"`
	PasswordFile string `yaml:"password_file"`
	Vault        string `yaml:"vault"`
	// Doppelganger is how long a node listens for another instance that uses its key, after it has connected and before
	// it starts signing.
	Doppelganger time.Duration `yaml:"doppelganger"`
}

// P2P configures the connections to other operators.
type P2P struct {
	Listen  []string      `yaml:"listen"`  // The multiaddrs to listen on.
	Refresh time.Duration `yaml:"refresh"` // How often L1 is polled for operators that joined or changed their socket.
	// UplinkMbit is the upload speed in Mbit/s that the node may use. If it is 0, the node estimates the speed.
	UplinkMbit float64 `yaml:"uplink_mbit,omitempty"`
	// PortMapping makes the node ask the router to forward its port, with NAT-PMP or UPnP.
	PortMapping bool `yaml:"port_mapping,omitempty"`
	// Socket is the public address with which `espresso operator register` joins. The node does not use it.
	Socket string `yaml:"socket,omitempty"`
}

// Builders lists the block builders that this node requests payloads from when it leads (docs/markets/builders.md).
// Without builders, the node builds its own payloads.
type Builders struct {
	URLs     []string      `yaml:"urls"`
	Patience time.Duration `yaml:"patience"` // The timeout for offers, and separately for the payload.
	// PricePerKiBGwei is the lowest fee that this operator accepts for each KiB of a builder's data.
	PricePerKiBGwei uint64 `yaml:"price_per_kib_gwei,omitempty"`
}

// API configures the HTTP server for rollups and node operators.
type API struct {
	Listen       string      `yaml:"listen"`
	RatePerSec   float64     `yaml:"rate_per_second"`
	Burst        int         `yaml:"burst"`
	Streams      int         `yaml:"streams"`
	MaxBodyBytes int64       `yaml:"max_body_bytes"`
	Origins      api.Origins `yaml:"origins"` // The allowed CORS origins. ["*"] allows all.
	// NamespaceNames are the names that the web page shows for namespaces.
	NamespaceNames api.NamespaceNames `yaml:"namespace_names,omitempty"`
	// EigenServices is the shape of /eigen/node/services: "array", which is the default, or "object".
	EigenServices string `yaml:"eigen_services,omitempty"`
}

// limits returns the server's limits. A reverse proxy counts as one client, so raising the per-client stream limit also
// raises the connection limits to match.
func (a API) limits() api.Limits {
	l := api.DefaultLimits().WithStreams(a.Streams)
	l.Rate, l.Burst, l.BodyBytes, l.Origins = a.RatePerSec, a.Burst, a.MaxBodyBytes, a.Origins
	return l
}

// Timing configures the consensus pacemaker. All operators of a chain should use the same view timeout.
type Timing struct {
	ViewTimeout time.Duration `yaml:"view_timeout"` // How long to wait for progress in a view (tau in Rule R4).
	// MinBlockInterval is how long a leader collects transactions after the previous proposal. Zero disables the wait.
	MinBlockInterval time.Duration `yaml:"min_block_interval"`
	// L1Delay is how long a leader must have seen an L1 block as finalized before it references that block.
	L1Delay time.Duration `yaml:"l1_delay"`
	// NoVoteBroadcast sends this node's votes only to the leaders, which saves upload traffic (Rule R3).
	NoVoteBroadcast bool `yaml:"no_vote_broadcast,omitempty"`
}

// exchangeUpTo returns the value of hotshot.Config.ExchangeUpTo.
func (t Timing) exchangeUpTo() int {
	if t.NoVoteBroadcast {
		return -1
	}
	return 0
}

// Payload limits the data that this node proposes and queues.
type Payload struct {
	MaxBytes        int `yaml:"max_bytes"`        // The maximum payload size of a block.
	MempoolBytes    int `yaml:"mempool_bytes"`    // The mempool capacity for all namespaces.
	NamespaceBytes  int `yaml:"namespace_bytes"`  // The mempool capacity for one namespace.
	MaxTransaction  int `yaml:"max_transaction"`  // The maximum transaction size in bytes.
	RememberDecided int `yaml:"remember_decided"` // How many decided transaction hashes are cached in memory.
}

// Storage configures the store's cache and retention.
type Storage struct {
	CacheMB   int    `yaml:"cache_mb"`
	Retention uint64 `yaml:"retention_l1_blocks"` // Extends the retention period beyond the slashable window.
	Archive   bool   `yaml:"archive"`             // Disables pruning.
	// ArchiveFrom is the first height whose absence an archive reports as a problem.
	ArchiveFrom uint64 `yaml:"archive_from,omitempty"`
	// PruneBlocks deletes the blocks that are past the retention period, and not only their payloads and shares.
	PruneBlocks bool `yaml:"prune_blocks,omitempty"`
	// SharesOnly deletes whole payloads after RecentPayloads, and keeps only this node's shares of them. It does not
	// apply to an archive, or to the epochs in which the node is on the DA committee.
	SharesOnly     bool          `yaml:"shares_only"`
	RecentPayloads time.Duration `yaml:"recent_payloads"`
	// FetchMBPerSec limits how fast the API fetches deleted payloads from peers, in MiB per second.
	FetchMBPerSec int `yaml:"fetch_mb_per_second"`
}

// sharesOnly reports whether the node deletes whole payloads before the end of the retention period.
func (s Storage) sharesOnly() bool { return s.SharesOnly && !s.Archive }

// DefaultConfig returns the default settings.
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
		Storage:  Storage{CacheMB: 32, RecentPayloads: 10 * time.Minute, FetchMBPerSec: 8},
		LogLevel: "info",
		Traces:   traces.DefaultSettings(),
	}
}

// LoadConfig reads and validates a configuration file. Settings that the file omits keep their defaults.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	if err := configfile.Load(path, "config-files/operator.yaml", &c, c.Validate, &c.DataDir, &c.Deployment,
		&c.Key.Keystore, &c.Key.PasswordFile, &c.Key.Vault, &c.Account.Keystore, &c.Account.PasswordFile,
		&c.EvidenceFile, &c.Signer.Certificate, &c.Signer.Key, &c.Signer.Signer); err != nil {
		return Config{}, err
	}
	if err := c.resolvePaths(); err != nil {
		return Config{}, fmt.Errorf("configuration %s: %w", path, err)
	}
	return c, nil
}

// Validate returns all errors in the configuration, one per line, each with a suggested fix.
func (c *Config) Validate() error {
	var errs configfile.Faults
	check := errs.Check
	check(c.DataDir != "", "data_dir: set a directory that only this node uses")
	errs.Deployment(c.Deployment)
	errs.L1(c.L1RPC)
	if !c.Signer.Set() {
		check(c.Key.Keystore != "",
			"key.keystore: set the path of the BLS keystore that `espresso keys new` wrote, or configure a signer")
		check(c.Key.PasswordFile != "",
			"key.password_file: set the path of the file that holds the keystore's password")
	} else {
		for _, err := range c.Signer.Validate() {
			check(false, "signer.%w", err)
		}
		check(c.Key.Keystore == "",
			"key.keystore: must be empty if a signer is configured, because two copies of the key risk double signing")
	}
	check(c.Key.Doppelganger >= 0, "key.doppelganger: must not be negative")
	check(c.P2P.Refresh >= 100*time.Millisecond, "p2p.refresh: must be at least 100ms")
	check(c.P2P.UplinkMbit == 0 || c.P2P.UplinkMbit >= 1 && c.P2P.UplinkMbit <= 1e6,
		"p2p.uplink_mbit: give the upload speed in Mbit/s, from 1 to 1000000, or 0 to let the node estimate it")
	check(len(c.Builders.URLs) == 0 || c.Builders.Patience > 0 && c.Builders.Patience <= c.Consensus.ViewTimeout/8,
		"builders.patience: must be positive, and at most an eighth of the view timeout")
	check(c.Builders.PricePerKiBGwei <= bundles.MaxGweiPerKiB, "builders.price_per_kib_gwei: must be at most %d",
		bundles.MaxGweiPerKiB)
	errs.Listen("api.listen", c.API.Listen, "127.0.0.1:8770")
	check(c.API.RatePerSec > 0 && c.API.Burst > 0 && c.API.Streams > 0 && c.API.MaxBodyBytes > 0,
		"api: rate_per_second, burst, streams and max_body_bytes must be positive")
	if err := c.API.Origins.Check(); err != nil {
		check(false, "api.origins: %w", err)
	}
	if err := c.API.NamespaceNames.Check(); err != nil {
		check(false, "api.namespace_names: %w", err)
	}
	check(slices.Contains([]string{"", "array", "object"}, c.API.EigenServices),
		"api.eigen_services: %q is not valid; use object or array", c.API.EigenServices)
	check(c.Consensus.ViewTimeout >= 50*time.Millisecond, "consensus.view_timeout: must be at least 50ms")
	check(c.Consensus.MinBlockInterval >= 0 && c.Consensus.MinBlockInterval < c.Consensus.ViewTimeout/2,
		"consensus.min_block_interval: must be below half the view timeout")
	check(c.Consensus.L1Delay >= 0, "consensus.l1_delay: must not be negative")
	check(c.Payload.MaxBytes > 0 && c.Payload.MaxTransaction > 0 && c.Payload.MaxTransaction <= c.Payload.MaxBytes,
		"payload: max_bytes and max_transaction must be positive, and max_transaction must not exceed max_bytes")
	check(c.Payload.NamespaceBytes > 0 && c.Payload.MempoolBytes >= c.Payload.NamespaceBytes &&
		c.Payload.RememberDecided > 0,
		"payload: mempool_bytes must be at least namespace_bytes, and namespace_bytes and remember_decided must be "+
			"positive")
	c.Blobs.validate(&errs)
	c.Storage.validate(&errs)
	c.Reservations.validate(&errs)
	errs.LogLevel(c.LogLevel)
	errs.Check(c.StartFrom == "" || c.StartFrom == FromCheckpoint || c.StartFrom == FromGenesis,
		"start_from: %q is not valid; use checkpoint or genesis", c.StartFrom)
	if fault := c.Traces.Fault(); fault != "" {
		check(false, "traces.%s", fault)
	}
	return errs.Err()
}

func (s Storage) validate(errs *configfile.Faults) {
	errs.Check(!s.PruneBlocks || !s.Archive, "storage.prune_blocks: cannot be combined with storage.archive")
	errs.Check(s.CacheMB > 0, "storage.cache_mb: must be positive")
	if s.SharesOnly {
		errs.Check(s.RecentPayloads >= time.Second, "storage.recent_payloads: must be at least 1s")
		errs.Check(s.FetchMBPerSec > 0 && s.FetchMBPerSec <= 1<<20,
			"storage.fetch_mb_per_second: must be between 1 and 1048576")
	}
}
