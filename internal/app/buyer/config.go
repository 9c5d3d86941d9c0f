package buyer

import (
	"errors"

	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Config is the file of `espresso client submit --reservation`. config-files/reservation.yaml documents each key.
type Config struct {
	Deployment  string               `yaml:"deployment"`
	DataDir     string               `yaml:"data_dir"`
	Reservation reservation.Settings `yaml:"reservation"`
}

// LoadConfig reads and validates a configuration file.
func LoadConfig(path string) (Config, error) {
	c := Config{DataDir: "client-data"}
	err := configfile.Load(path, "config-files/reservation.yaml", &c, c.Validate, &c.Deployment, &c.DataDir,
		&c.Reservation.Keystore, &c.Reservation.PasswordFile)
	return c, err
}

// Validate returns all errors in the configuration, one per line.
func (c *Config) Validate() error {
	var faults configfile.Faults
	faults.Deployment(c.Deployment)
	faults.Check(c.DataDir != "", "data_dir: name a directory for the record of payments")
	err := c.Reservation.Validate()
	faults.Check(err != nil || c.Reservation.Enabled(), "reservation: this section is required")
	return errors.Join(faults.Err(), err)
}
