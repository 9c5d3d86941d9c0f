package cocoa

import (
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Config is the configuration of a relay. The sample config-files/cocoa.yaml describes every key.
type Config struct {
	// URL is the relay's public URL, which operators sign when they log in. It defaults to http:// and the listening
	// address.
	URL        string   `yaml:"url"`
	Listen     string   `yaml:"listen"` // host:port
	DataDir    string   `yaml:"data_dir"`
	Deployment string   `yaml:"deployment"`
	L1RPC      []string `yaml:"l1_rpc"`
	Operators  []string `yaml:"operators"`   // API URLs for stake tables, which are checked against L1
	MaxPayload uint64   `yaml:"max_payload"` // maximum payload size in bytes
	Storage    Storage  `yaml:"storage"`
	Writers    Writers  `yaml:"writers"`
	Readers    Readers  `yaml:"readers"`
	Time       Time     `yaml:"time"`
	LogLevel   string   `yaml:"log_level"`
}

// Storage limits the relay's disk and memory use.
type Storage struct {
	DiskBytes  int64 `yaml:"disk_bytes"`  // payloads on disk, shared in proportion to stake
	HotBytes   int64 `yaml:"hot_bytes"`   // payloads in memory
	QueueBytes int64 `yaml:"queue_bytes"` // shares and proposals queued for all subscribers
	Encodings  int   `yaml:"encodings"`   // concurrent encodings, each using about 5 times the payload size
	Uploads    int   `yaml:"uploads"`     // concurrent uploads
}

// Writers holds the limits for each logged-in operator.
type Writers struct {
	// BytesPerSecond is the upload rate. The burst is one second's worth, and at least two of the largest payloads.
	BytesPerSecond int64 `yaml:"bytes_per_second"`
	Requests       int   `yaml:"requests"` // per second, with a burst of two seconds' worth
	Uploads        int   `yaml:"uploads"`  // concurrent uploads
}

// Readers holds the limits for each client address (an IPv4 address or an IPv6 /64) without a session.
type Readers struct {
	Requests    int `yaml:"requests"`    // per second, with a burst of two seconds' worth
	Connections int `yaml:"connections"` // per address
	All         int `yaml:"all"`         // connections in total
}

// Time holds the relay's timeouts.
type Time struct {
	Header   time.Duration `yaml:"header"`    // timeout for reading a request header
	Request  time.Duration `yaml:"request"`   // timeout for small requests and responses
	MinSpeed int64         `yaml:"min_speed"` // minimum bytes per second, which extends Request
	Beat     time.Duration `yaml:"beat"`      // heartbeat interval of the push stream
}

// DefaultConfig returns the default values. The deployment file and the URLs have no default.
func DefaultConfig() Config {
	return Config{
		Listen: "127.0.0.1:8790", DataDir: "data/cocoa", MaxPayload: 16 << 20,
		Storage:  Storage{DiskBytes: 64 << 30, HotBytes: 128 << 20, QueueBytes: 512 << 20, Encodings: 2, Uploads: 8},
		Writers:  Writers{BytesPerSecond: 64 << 20, Requests: 200, Uploads: 2},
		Readers:  Readers{Requests: 50, Connections: 64, All: 4096},
		Time:     Time{Header: 5 * time.Second, Request: 5 * time.Second, MinSpeed: 1 << 20, Beat: 5 * time.Second},
		LogLevel: "info",
	}
}

// LoadConfig reads and validates a configuration file. Missing keys get their default values. Unlike Validate, it also
// requires deployment and l1_rpc, because a standalone relay reads its stake tables from L1.
func LoadConfig(path string) (Config, error) {
	c := DefaultConfig()
	validate := func() error {
		var errs configfile.Faults
		errs.Deployment(c.Deployment)
		errs.L1(c.L1RPC)
		return errors.Join(c.Validate(), errs.Err())
	}
	if err := configfile.Load(path, "config-files/cocoa.yaml", &c, validate, &c.DataDir, &c.Deployment); err != nil {
		return Config{}, err
	}
	return c, nil
}

// Validate returns an error that lists every invalid setting that New uses, one per line.
func (c *Config) Validate() error {
	var errs configfile.Faults
	check := errs.Check
	errs.Listen("listen", c.Listen, "127.0.0.1:8790")
	if c.URL != "" {
		_, err := wire.Canonical(c.URL)
		check(err == nil,
			"url: %v; use the URL at which operators reach this relay, for example https://cocoa.example.org", err)
	}
	errs.Operators(c.Operators)
	check(c.DataDir != "", "data_dir: set a directory that only this relay uses")
	check(c.MaxPayload > 0 && c.MaxPayload <= savoiardi.MaxPayload, "max_payload: must be between 1 and %d bytes",
		savoiardi.MaxPayload)
	check(c.Storage.DiskBytes > 2*wire.MaxDocument(c.MaxPayload),
		"storage.disk_bytes: must hold more than two of the largest payloads")
	check(c.Storage.HotBytes >= 0 && c.Storage.QueueBytes > 0,
		"storage: queue_bytes must be positive, and hot_bytes must not be negative")
	check(c.Storage.Encodings > 0 && c.Storage.Uploads > 0, "storage: encodings and uploads must be positive")
	check(c.Writers.BytesPerSecond > 0 && c.Writers.Requests > 0 && c.Writers.Uploads > 0,
		"writers: all limits must be positive")
	check(c.Readers.Requests > 0 && c.Readers.Connections > 0 && c.Readers.All > 0,
		"readers: all limits must be positive")
	check(c.Time.Header > 0 && c.Time.Request > 0 && c.Time.MinSpeed > 0 && c.Time.Beat > 0,
		"time: all values must be positive, with durations written like 5s")
	errs.LogLevel(c.LogLevel)
	return errs.Err()
}

// timeout returns the time that is allowed for a transfer of n bytes.
func (t *Time) timeout(n int64) time.Duration {
	return t.Request + time.Duration(float64(n)/float64(t.MinSpeed)*float64(time.Second))
}
