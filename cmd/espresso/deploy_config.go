package main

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

// deployConfig is config-files/deploy.yaml: what `espresso deploy` puts on a chain that has EigenLayer.
type deployConfig struct {
	Proposer       common.Address   `yaml:"proposer"`
	Delay          time.Duration    `yaml:"delay"`
	Steward        common.Address   `yaml:"steward"`
	Strategies     []strategyWeight `yaml:"strategies"`
	Redistributing []strategyWeight `yaml:"redistributing"`
	MinimumStake   string           `yaml:"minimum_stake"`
	Capacity       uint32           `yaml:"capacity"`
	Share          string           `yaml:"share"`
	EjectionDelay  uint32           `yaml:"ejection_delay"`
	MetadataURI    string           `yaml:"metadata_uri"`
	Chain          struct {
		EpochBlocks uint64 `yaml:"epoch_blocks"`
		RootLag     uint64 `yaml:"root_lag"`
		BeaconSteps uint64 `yaml:"beacon_steps"`
		MinWeight   uint64 `yaml:"min_weight"`
		MaxPayload  uint64 `yaml:"max_payload"`
		DADraws     uint32 `yaml:"da_draws"`
		DAPercent   uint32 `yaml:"da_percent"`
		// What the operators' consensus section will say; the other values must fit it.
		ViewTimeout time.Duration `yaml:"view_timeout"`
		L1Delay     time.Duration `yaml:"l1_delay"`
	} `yaml:"chain"`
}

// strategyWeight is a strategy and what one of its shares weighs, in ether.
type strategyWeight struct {
	Strategy common.Address `yaml:"strategy"`
	Weight   string         `yaml:"weight"`
}

func loadDeploy(file string) (deployConfig, error) {
	var d deployConfig
	timing := operator.DefaultConfig().Consensus
	d.Chain.ViewTimeout, d.Chain.L1Delay = timing.ViewTimeout, timing.L1Delay
	err := configfile.Read(file, "config-files/deploy.yaml", &d)
	return d, err
}

// avs is the configuration in the units of the contracts, on the EigenLayer of a deployment file. All faults are listed
// at once.
func (d *deployConfig) avs(core *deploy.Deployment) (deploy.AVSConfig, error) {
	var faults []error
	units := func(name, text string, decimals uint8) *big.Int {
		v, err := enroll.ParseUnits(text, decimals)
		if err != nil {
			faults = append(faults, fmt.Errorf("  %s: %w", name, err))
			return new(big.Int)
		}
		return v
	}
	if d.Proposer == (common.Address{}) {
		faults = append(faults,
			errors.New("  proposer: name the account that may propose changes to the timelock, a multisig"))
	}
	if d.Steward == (common.Address{}) || d.Steward == d.Proposer {
		faults = append(faults,
			errors.New("  steward: name an account of its own for ejections, rewards and release notices"))
	}
	out := deploy.AVSConfig{
		Core: core.CoreAddresses, Timelock: deploy.TimelockConfig{Proposer: d.Proposer, Delay: d.Delay},
		Steward: d.Steward, Capacity: d.Capacity,
		EjectionDelay: d.EjectionDelay, MetadataURI: d.MetadataURI, Share: units("share", d.Share, 18),
	}
	minimum := units("minimum_stake", d.MinimumStake, 9)
	if !minimum.IsUint64() {
		faults = append(faults, errors.New("  minimum_stake: more ether than there is"))
	}
	out.MinimumStake = minimum.Uint64()
	if core.PrivateCore() && len(d.Strategies)+len(d.Redistributing) == 0 {
		out.Strategies, out.Redistributing = core.Strategies, core.Redistributing
	}
	for _, s := range d.Strategies {
		out.Strategies, out.Multipliers = append(out.Strategies, s.Strategy),
			append(out.Multipliers, units("strategies", s.Weight, 18))
	}
	for _, s := range d.Redistributing {
		out.Redistributing = append(out.Redistributing, s.Strategy)
		out.RedistributingMultipliers = append(out.RedistributingMultipliers, units("redistributing", s.Weight, 18))
	}
	if len(faults) > 0 {
		return out, fmt.Errorf("the configuration of the deployment:\n%w", errors.Join(faults...))
	}
	return out, nil
}

// parameters are the chain's, for good: what the file leaves out is chosen to fit the conditions, and what does not fit
// is refused.
func (d *deployConfig) parameters(on deploy.Conditions) (types.Params, error) {
	on.ViewTimeout, on.L1Delay = d.Chain.ViewTimeout, d.Chain.L1Delay
	p := types.Params{EpochBlocks: d.Chain.EpochBlocks, RootLag: d.Chain.RootLag, BeaconSteps: d.Chain.BeaconSteps,
		MinWeight: types.Weight(d.Chain.MinWeight), MaxPayload: d.Chain.MaxPayload, DADraws: d.Chain.DADraws,
		DAPercent: d.Chain.DAPercent}
	if on.ViewTimeout < 50*time.Millisecond || on.L1Delay < 0 {
		return p, errors.New("chain: view_timeout must be at least 50ms and l1_delay not negative, as in operator.yaml")
	}
	on.Fill(&p)
	if err := errors.Join(p.Validate(), on.Check(p)); err != nil {
		return p, fmt.Errorf("the chain's parameters, which nobody can change later:\n%w", err)
	}
	return p, nil
}
