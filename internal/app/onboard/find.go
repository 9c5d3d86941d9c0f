package onboard

import (
	"path/filepath"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator"
)

const sampleConfig = "config-files/operator.yaml"

// FindConfig returns the path of the configuration in the working directory, or else that of the Debian package. If
// neither exists, it returns configfile.NoFile if the environment has settings for an operator, and otherwise "".
func FindConfig() string {
	for _, path := range []string{configName, filepath.Join(serviceDir, configName)} {
		if !isMissing(path) {
			return path
		}
	}
	if configfile.HasVariables(sampleConfig) {
		return configfile.NoFile
	}
	return ""
}

// ReadConfig reads a configuration for an operator command. Unlike the node, it does not require a BLS key, so a
// workstation can have a file with only deployment, l1_rpc and account.
func ReadConfig(path string) (*operator.Config, error) {
	c := operator.DefaultConfig()
	validate := func() error {
		var errs configfile.Faults
		errs.Deployment(c.Deployment)
		errs.L1(c.L1RPC)
		errs.Listen("api.listen", c.API.Listen, "127.0.0.1:8770")
		errs.Check(c.Account.Address == "" || common.IsHexAddress(c.Account.Address),
			"account.address: must be an Ethereum address")
		return errs.Err()
	}
	if err := configfile.Load(path, sampleConfig, &c, validate, &c.Deployment, &c.Key.Keystore, &c.Key.PasswordFile,
		&c.Account.Keystore, &c.Account.PasswordFile, &c.DataDir, &c.EvidenceFile); err != nil {
		return nil, err
	}
	doctor.ResolveCredentials(path, &c)
	return &c, nil
}

// ReadVariables returns only those settings that environment variables provide, or nil if there are none.
func ReadVariables() (*operator.Config, error) {
	if !configfile.HasVariables(sampleConfig) {
		return nil, nil
	}
	c := new(operator.Config)
	if err := configfile.Load(configfile.NoFile, sampleConfig, c, func() error { return nil }); err != nil {
		return nil, err
	}
	return c, nil
}
