// Package deployconfig reads the configuration file of `espresso deploy`, and converts it to the arguments of the
// contracts and the chain's consensus parameters.
package deployconfig

import (
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator"
)

// Config is the configuration of `espresso deploy`. config-files/deploy.yaml describes each key.
type Config struct {
	Proposer       common.Address   `yaml:"proposer"`
	Delay          time.Duration    `yaml:"delay"`
	Steward        common.Address   `yaml:"steward"`
	Strategies     []StrategyWeight `yaml:"strategies"`
	Redistributing []StrategyWeight `yaml:"redistributing"`
	MinimumStake   string           `yaml:"minimum_stake"`
	Capacity       uint32           `yaml:"capacity"`
	Share          string           `yaml:"share"`
	EjectionDelay  uint32           `yaml:"ejection_delay"`
	MetadataURI    string           `yaml:"metadata_uri"`
	Marketplace    bool             `yaml:"marketplace" json:",omitempty"` // Omitted, so that older runs can resume.
	Chain          struct {
		EpochBlocks uint64 `yaml:"epoch_blocks"`
		RootLag     uint64 `yaml:"root_lag"`
		BeaconSteps uint64 `yaml:"beacon_steps"`
		MinWeight   uint64 `yaml:"min_weight"`
		MaxPayload  uint64 `yaml:"max_payload"`
		DADraws     uint32 `yaml:"da_draws"`
		DAPercent   uint32 `yaml:"da_percent"`
		// ViewTimeout and L1Delay are the values that operators will use in their consensus section. The other
		// parameters are checked against them.
		ViewTimeout time.Duration `yaml:"view_timeout"`
		L1Delay     time.Duration `yaml:"l1_delay"`
	} `yaml:"chain"`

	StrictCheckpoints bool `yaml:"strict_checkpoints" json:",omitempty"` // Omitted like Marketplace.
}

// StrategyWeight is an EigenLayer strategy and the stake weight of one of its shares, in ETH.
type StrategyWeight struct {
	Strategy common.Address `yaml:"strategy"`
	Weight   string         `yaml:"weight"`
}

// Load reads a configuration file. It rejects unknown keys, and leaves all other checks to AVS and Parameters.
func Load(file string) (Config, error) {
	var c Config
	timing := operator.DefaultConfig().Consensus
	c.Chain.ViewTimeout, c.Chain.L1Delay = timing.ViewTimeout, timing.L1Delay
	err := configfile.Read(file, "config-files/deploy.yaml", &c)
	return c, err
}

// AVS converts the configuration to the units of the contracts, for the EigenLayer deployment in core. It reports all
// errors at once.
func (c *Config) AVS(core *deploy.Deployment) (deploy.AVSConfig, error) {
	var errs []error
	units := func(name, text string, decimals uint8) *big.Int {
		v, err := enroll.ParseUnits(text, decimals)
		if err != nil {
			errs = append(errs, fmt.Errorf("  %s: %w", name, err))
			return new(big.Int)
		}
		return v
	}
	if c.Proposer == (common.Address{}) {
		errs = append(errs,
			errors.New("  proposer: must be set to the account that can propose timelock operations, ideally a "+
				"multisig"))
	}
	if c.Steward == (common.Address{}) || c.Steward == c.Proposer {
		errs = append(errs,
			errors.New("  steward: must be set to the AVS admin's account, which must differ from the proposer"))
	}
	out := deploy.AVSConfig{
		Core: core.CoreAddresses, Timelock: deploy.TimelockConfig{Proposer: c.Proposer, Delay: c.Delay},
		Steward: c.Steward, Capacity: c.Capacity, StrictCheckpoints: c.StrictCheckpoints,
		EjectionDelay: c.EjectionDelay, MetadataURI: c.MetadataURI, Share: units("share", c.Share, 18),
	}
	if c.Marketplace {
		out.Marketplace = &deploy.MarketplaceConfig{Padded: true}
	}
	minimum := units("minimum_stake", c.MinimumStake, 9)
	if !minimum.IsUint64() {
		errs = append(errs, errors.New("  minimum_stake: the amount is too large"))
	}
	out.MinimumStake = minimum.Uint64()
	if core.PrivateCore() && len(c.Strategies)+len(c.Redistributing) == 0 {
		out.Strategies, out.Redistributing = core.Strategies, core.Redistributing
	}
	for _, s := range c.Strategies {
		out.Strategies, out.Multipliers = append(out.Strategies, s.Strategy),
			append(out.Multipliers, units("strategies", s.Weight, 18))
	}
	for _, s := range c.Redistributing {
		out.Redistributing = append(out.Redistributing, s.Strategy)
		out.RedistributingMultipliers = append(out.RedistributingMultipliers, units("redistributing", s.Weight, 18))
	}
	if len(errs) > 0 {
		return out, fmt.Errorf("invalid deployment configuration:\n%w", errors.Join(errs...))
	}
	return out, nil
}

// Parameters returns the chain's permanent parameters. It derives omitted values from the measured conditions, and
// returns an error if a configured value does not fit them.
func (c *Config) Parameters(on deploy.Conditions) (types.Params, error) {
	on.ViewTimeout, on.L1Delay = c.Chain.ViewTimeout, c.Chain.L1Delay
	p := types.Params{EpochBlocks: c.Chain.EpochBlocks, RootLag: c.Chain.RootLag, BeaconSteps: c.Chain.BeaconSteps,
		MinWeight: types.Weight(c.Chain.MinWeight), MaxPayload: c.Chain.MaxPayload, DADraws: c.Chain.DADraws,
		DAPercent: c.Chain.DAPercent}
	if on.ViewTimeout < 50*time.Millisecond || on.L1Delay < 0 {
		return p, errors.New("chain: view_timeout must be at least 50ms and l1_delay must not be negative, as in " +
			"operator.yaml")
	}
	on.Fill(&p)
	if err := errors.Join(p.Validate(), on.Check(p)); err != nil {
		return p, fmt.Errorf("invalid chain parameters (they cannot be changed after deployment):\n%w", err)
	}
	return p, nil
}
