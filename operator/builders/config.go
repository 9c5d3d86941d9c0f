package builders

import (
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Config is the configuration of a builder. The sample config-files/builder.yaml describes every key.
type Config struct {
	// URL is the builder's public URL, which operators include in their signatures. It defaults to http:// and the
	// listening address.
	URL        string   `yaml:"url"`
	Listen     string   `yaml:"listen"` // host:port
	Deployment string   `yaml:"deployment"`
	L1RPC      []string `yaml:"l1_rpc"`
	Operators  []string `yaml:"operators"` // API URLs for stake tables and finalized blocks
	Account    KeyFiles `yaml:"account"`
	Price      Price    `yaml:"price"`
	Bids       Bids     `yaml:"bids,omitempty"`
	Payload    Payload  `yaml:"payload"`
	LogLevel   string   `yaml:"log_level"`
}

// KeyFiles holds the paths of the keystore and password file of the Ethereum account whose escrow pays the fees.
type KeyFiles struct {
	Keystore     string `yaml:"keystore"`
	PasswordFile string `yaml:"password_file"`
}

// Bids holds the settings for bundles with a bid, which are paid with vouchers.
type Bids struct {
	VoucherDir    string `yaml:"voucher_dir"`    // where vouchers are stored; if it is empty, bids are rejected
	MarginPercent uint64 `yaml:"margin_percent"` // the part of each bid that the builder keeps
	FetchPending  bool   `yaml:"fetch_pending"`  // whether to fetch the data of the transactions that leaders list
	// MaxLossGwei limits what the builder has paid leaders and has not collected from submitters (see LossLimit).
	MaxLossGwei uint64 `yaml:"max_loss_gwei,omitempty"`
}

// Payload holds the size limits for payloads and pending transactions.
type Payload struct {
	MaxBytes       int `yaml:"max_bytes"`       // maximum size of one payload
	MempoolBytes   int `yaml:"mempool_bytes"`   // total size of pending transactions
	MaxTransaction int `yaml:"max_transaction"` // maximum size of one transaction, in bytes
	MaxBundles     int `yaml:"max_bundles"`     // maximum number of pending bundles
}

// DefaultConfig returns the default values. URLs and file paths have no default.
func DefaultConfig() Config {
	return Config{Listen: "127.0.0.1:8800", Price: Price{BaseGwei: 1000, PerKiBGwei: 10},
		Payload: Payload{MaxBytes: 4 << 20, MempoolBytes: 256 << 20, MaxTransaction: 1 << 20, MaxBundles: 4096},
		Bids:    Bids{MarginPercent: 10, MaxLossGwei: 100_000_000}, LogLevel: "info"}
}

// Limits returns the limits for the builder's mempool.
func (p Payload) Limits() mempool.Limits {
	return mempool.Limits{Bytes: p.MempoolBytes, NamespaceBytes: p.MempoolBytes, TxBytes: p.MaxTransaction,
		Decided: 1 << 17}
}

// LoadConfig reads and validates a configuration file. Missing keys get their default values.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	if err := configfile.Load(path, "config-files/builder.yaml", &c, c.Validate, &c.Deployment, &c.Account.Keystore,
		&c.Account.PasswordFile, &c.Bids.VoucherDir); err != nil {
		return Config{}, err
	}
	return c, nil
}

// Validate returns an error that lists every invalid setting, one per line.
func (c *Config) Validate() error {
	var errs configfile.Faults
	check := errs.Check
	errs.Listen("listen", c.Listen, "127.0.0.1:8800")
	if c.URL != "" {
		_, err := wire.Canonical(c.URL)
		check(err == nil,
			"url: %v; use the URL at which operators reach this builder, for example https://builder.example.org",
			err)
	}
	errs.Deployment(c.Deployment)
	errs.L1(c.L1RPC)
	check(len(c.Operators) > 0, "operators: list at least one operator API URL to read finalized blocks from")
	errs.Operators(c.Operators)
	check(c.Account.Keystore != "" && c.Account.PasswordFile != "",
		"account: set keystore and password_file for the Ethereum account whose escrow pays the fees")
	p := c.Payload
	check(p.MaxBytes > 0 && p.MaxBytes <= savoiardi.MaxPayload, "payload.max_bytes: must be between 1 and %d",
		savoiardi.MaxPayload)
	check(p.MaxTransaction > 0 && p.MaxTransaction <= p.MaxBytes && p.MempoolBytes >= p.MaxBytes,
		"payload: max_transaction must be positive and at most max_bytes, which must be at most mempool_bytes")
	check(p.MaxBundles > 0, "payload.max_bundles: must be positive")
	check(c.Bids.MarginPercent < 100, "bids.margin_percent: must be between 0 and 99")
	errs.LogLevel(c.LogLevel)
	return errs.Err()
}
