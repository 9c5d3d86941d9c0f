package slasher

import (
	"path/filepath"

	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Config is config-files/slasher.yaml.
type Config struct {
	posting.Config `yaml:",inline"`
	Broadcast      bool `yaml:"broadcast"`
	Reward         bool `yaml:"reward"`
	// Listen is the host and port of /healthz and /metrics. If it is empty, they are not served.
	Listen string `yaml:"listen"`
}

// LoadConfig reads a file. No operators is allowed: evidence may come by hand (submit).
func LoadConfig(path string) (*Config, error) {
	c := &Config{Config: posting.Default()}
	validate := func() error {
		var f configfile.Faults
		c.Check(&f)
		if c.Listen != "" {
			f.Listen("listen", c.Listen, "127.0.0.1:8783")
		}
		return f.Err()
	}
	if err := configfile.Load(path, "config-files/slasher.yaml", c, validate, c.Paths()...); err != nil {
		return nil, err
	}
	return c, nil
}

// DocketFile is where cases are kept.
func (c *Config) DocketFile() string { return filepath.Join(c.DataDir, "docket") }

// Settings are the values that New takes.
func (c *Config) Settings() Settings {
	return Settings{Broadcast: c.Broadcast, Reward: c.Reward, Poll: c.Poll, Timeout: c.Timeout}
}

// Sources are the configured operators.
func (c *Config) Sources() []Source {
	var out []Source
	for _, n := range c.Nodes() {
		out = append(out, Node{n})
	}
	return out
}
