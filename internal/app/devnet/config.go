package devnet

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Config holds the settings of config-files/devnet.yaml. Each key is also a flag of `espresso devnet`, which overrides
// it.
type Config struct {
	Operators  int           `yaml:"operators"`
	BlockTime  time.Duration `yaml:"l1_block_time"`
	Finality   uint64        `yaml:"l1_finality"` // number of blocks until an L1 block is final
	Amsterdam  bool          `yaml:"amsterdam"`   // run L1 under the Amsterdam rules instead of Osaka
	L1Prune    bool          `yaml:"l1_prune"`    // hide old state, as Ethereum's clients do by default
	L1Port     int           `yaml:"l1_port"`
	APIPort    int           `yaml:"api_port"`
	Load       float64       `yaml:"load"`
	TxBytes    int           `yaml:"tx_bytes"`
	For        time.Duration `yaml:"for"`
	DataDir    string        `yaml:"data_dir"`
	Processes  bool          `yaml:"processes"`
	Cocoa      bool          `yaml:"cocoa"`
	Payload    int           `yaml:"payload_bytes"`
	Draws      int           `yaml:"da_draws"`
	Kill       string        `yaml:"kill"`
	Market     bool          `yaml:"market"`
	Rollup     bool          `yaml:"rollup"`
	Halt       bool          `yaml:"halt"`
	Partner    bool          `yaml:"partner"`
	Censor     bool          `yaml:"censor"`
	Encrypted  bool          `yaml:"encrypted"`
	FairOrder  bool          `yaml:"fair_order"`
	FrontRun   bool          `yaml:"front_run"`
	Flood      bool          `yaml:"flood"`
	Hubs       bool          `yaml:"hubs"`
	Signers    bool          `yaml:"signers"`
	KillEvery  time.Duration `yaml:"kill_every"`
	DoubleSign bool          `yaml:"double_sign"`
	Churn      bool          `yaml:"churn"`
	Fork       bool          `yaml:"fork"`
	Bribed     bool          `yaml:"bribed_leaders"`
	Epoch      uint64        `yaml:"epoch_blocks"`
	// Builder is the URL of a block builder that the user runs. DataPrice is what operators charge builders per KiB.
	Builder   string `yaml:"builder"`
	DataPrice uint64 `yaml:"data_price_gwei"`
	// Retention is the number of L1 blocks for which the operators that prune keep their data. 0 selects the slashable
	// window.
	Retention uint64 `yaml:"retention_l1_blocks"`
	JSON      bool   `yaml:"json"`
	// SampleSets deploys the operator sets of config-files/deploy.yaml.
	SampleSets bool `yaml:"sample_sets"`
	// SecondChain also posts checkpoints to a second EVM chain.
	SecondChain bool `yaml:"second_chain"`
	// UpgradeFrom is the path of an older release's binary.
	UpgradeFrom string        `yaml:"upgrade_from"`
	LogLevel    string        `yaml:"log_level"`
	Timeout     time.Duration `yaml:"view_timeout"`
	Interval    time.Duration `yaml:"min_block_interval"`
	EveryN      uint64        `yaml:"checkpoint_blocks"`
	EveryT      time.Duration `yaml:"checkpoint_time"`
	// UntilFile is the path of a file whose creation stops the devnet, just as the end of the For duration does.
	UntilFile string `yaml:"until_file"`
	// End stops the devnet when it receives a value, just as the end of the For duration does. It lets a test choose
	// the moment.
	End <-chan time.Time `yaml:"-"`
	// DemoAttesters stops the services that report the rollup's state roots after the devnet's own withdrawal, so that
	// a test can use their accounts.
	DemoAttesters bool `yaml:"-"`
	// BeaconSteps replaces beaconSteps unless it is 0. It saves CPU time in tests, whose epochs are very short.
	BeaconSteps uint64 `yaml:"-"`
	// Seed selects the accounts, and therefore their order in the stake table. Tests use it to vary the network.
	Seed string `yaml:"-"`
	// RollupPort is the rollup node's port, if that is free. Only ChoosePorts sets it, so that the devnets of parallel
	// tests do not compete for one port.
	RollupPort int `yaml:"-"`
}

// DefaultConfig returns the settings that apply unless a file or a flag changes them.
func DefaultConfig() Config {
	return Config{Operators: 4, BlockTime: time.Second, Finality: devl1.DefaultFinality, TxBytes: 256, LogLevel: "warn",
		Timeout:  2 * time.Second,
		Interval: 20 * time.Millisecond,
		EveryN:   1000, EveryT: 5 * time.Second, Payload: 4 << 20, Draws: int(types.DefaultParams().DADraws)}
}

// LoadConfig reads a configuration file over the defaults. Unknown keys are errors.
func LoadConfig(path string) (Config, error) {
	cfg := DefaultConfig()
	err := configfile.Load(path, "config-files/devnet.yaml", &cfg, cfg.Validate, &cfg.DataDir, &cfg.UntilFile)
	return cfg, err
}

// Validate returns all configuration errors, one per line.
func (c *Config) Validate() error {
	var errs []error
	check := func(ok bool, text string) {
		if !ok {
			errs = append(errs, errors.New(text))
		}
	}
	check(c.Operators >= 1 && c.Operators <= 50, "operators: must be between 1 and 50")
	check(c.BlockTime >= 100*time.Millisecond, "l1-block-time: must be at least 100ms")
	check(c.Finality >= 1 && c.Finality <= 128, "l1-finality: must be between 1 and 128 blocks")
	check(c.Load >= 0 && c.Load <= 1e6, "load: must be between 0 and 1,000,000 transactions per second")
	check(c.TxBytes >= 16 && c.TxBytes <= 1<<20, "tx-bytes: must be between 16 and 1,048,576")
	check(c.UntilFile == "" || c.For == 0 && !c.Fork, "until-file: cannot be combined with --for or --fork")
	check(c.For >= 0, "for: must not be negative")
	check(c.Payload >= 4<<20 && c.Payload <= int(types.DefaultParams().MaxPayload),
		"payload-bytes: must be between 4 MiB and 16 MiB")
	check(c.Kill == "" || c.Processes && (c.For > 0 || c.offlineCount() > 0 || c.killsHubs()),
		"kill: requires --processes, and also --for unless the target is hubs or a number")
	check(c.Kill == "" || c.Kill == killCocoa && c.Cocoa || c.Kill == killCommittee || c.killsHubs() ||
		c.offlineCount() > 0 && c.offlineCount() <= (c.Operators-1)/3,
		"kill: must be cocoa (with --cocoa), committee, hubs, or a number below one third of the operators")
	check(!c.Signers || c.Processes, "signers: requires --processes")
	check(!c.Encrypted && !c.FairOrder || c.Rollup && !c.Censor,
		"encrypted and fair-order: require --rollup, and cannot be combined with --censor")
	check(c.KillEvery >= 0, "kill-every: must not be negative")
	check(!c.Flood || len(c.selectedScenarios()) == 1, "flood: cannot be combined with another scenario")
	check(!c.killsHubs() || len(c.selectedScenarios()) <= 2,
		"kill: the target hubs cannot be combined with another scenario")
	c.validateSampleSets(check)
	for _, s := range c.selectedScenarios() {
		if s.validate != nil {
			s.validate(c, check)
		}
	}
	if c.Builder != "" {
		_, err := wire.Canonical(c.Builder)
		check(err == nil, "builder: must be a URL such as http://127.0.0.1:8800")
	}
	check(c.DataPrice <= bundles.MaxGweiPerKiB, "data-price: must be at most 1000000000, which is 1 ETH")
	params := c.params()
	if err := params.Validate(); err != nil {
		errs = append(errs, fmt.Errorf("epoch-blocks: %w", err))
	}
	check(c.Timeout >= 50*time.Millisecond, "view-timeout: must be at least 50ms")
	check(c.Interval >= 0 && c.Interval < c.Timeout/2, "min-block-interval: must be less than half the view timeout")
	check(c.EveryN > 0 && c.EveryT > 0, "checkpoint-blocks and checkpoint-time: must be positive")
	check(c.L1Port >= 0 && c.L1Port < 65536 && c.APIPort >= 0 && c.APIPort+c.Operators < 65536,
		"ports: must be between 0 and 65535")
	return errors.Join(errs...)
}

// operatorsPerCore is the number of operators that one CPU core can run at the default speed. Each operator verifies
// the messages of all others and reads the devnet's Ethereum, which runs on the same machine.
const operatorsPerCore = 8

// CheckMachine returns an error if the cores cannot run the configured number of operators. It accepts any number if
// the view timeout is longer than the default.
func (c *Config) CheckMachine(cores int) error {
	usual, most := DefaultConfig(), operatorsPerCore*cores
	if c.Operators <= most || c.Timeout > usual.Timeout {
		return nil
	}
	return fmt.Errorf("operators: the %d cores of this machine can run %d operators, not %d; use fewer, or slow the "+
		"network down with --view-timeout 30s --l1-block-time 12s", cores, most, c.Operators)
}

// Default epoch lengths, in blocks. An idle chain produces a block every 3/8 of the view timeout, and a loaded one
// produces dozens per second.
const (
	churnIdleEpoch   = types.MinEpochBlocks
	churnLoadedEpoch = 256
	// idleEpoch is the epoch length without load. An operator that joins can vote after two epochs, which is then about
	// three minutes.
	idleEpoch = 128
)

// beaconSteps is the length of the verifiable delay function for leader election. It is short, because a devnet's
// epochs are brief and all of its operators share one machine.
const beaconSteps = 20_000

// params returns the parameters for a new chain. A resumed chain keeps the ones it was deployed with.
func (c *Config) params() types.Params {
	p := types.DefaultParams()
	p.DADraws, p.BeaconSteps = uint32(max(c.Draws, 0)), cmp.Or(c.BeaconSteps, beaconSteps)
	if c.Flood {
		p.MaxPayload = floodMaxPayload
	}
	switch {
	case c.Epoch > 0:
		p.EpochBlocks = c.Epoch
	case c.killsHubs():
		p.EpochBlocks = killHubsEpoch
	case c.upgradesToHubs():
		p.EpochBlocks = upgradeHubsEpoch
	case (c.Churn || c.Hubs) && c.Load > 0, c.UpgradeFrom != "", (c.Encrypted || c.FrontRun) && c.Load > 0:
		p.EpochBlocks = churnLoadedEpoch
	case c.Encrypted || c.FrontRun:
		p.EpochBlocks = encryptedEpoch
	case c.Churn || c.Hubs:
		p.EpochBlocks = churnIdleEpoch
	case c.SecondChain && c.Load == 0:
		p.EpochBlocks = secondChainEpoch
	case c.Load == 0 && !c.Fork:
		p.EpochBlocks = idleEpoch
	}
	return p
}

// chain returns what to deploy. EigenLayer's delays cover two epochs of an idle chain, so that no stake table expires
// while it is in use.
func (c *Config) chain() deploy.DevConfig {
	block := c.Timeout / 2
	if c.Fork || c.killsHubs() {
		// Blocks are slower in these scenarios, because the views of the unreachable leaders time out.
		block = 4 * c.Timeout
	}
	return deploy.DevConfig{Params: c.params(), StrictCheckpoints: true, Delays: deploy.DelaysFor(c.params(),
		deploy.ChainTiming{Block: block, L1Block: c.BlockTime, Finality: c.Finality})}
}

// l1Age returns how far in the past Ethereum's genesis is. Each block that is mined in advance adds one second to
// Ethereum's clock, which must not be in the future when the sequencer starts.
func (c *Config) l1Age() time.Duration {
	made := time.Duration(c.chain().Delays.Withdrawal) + time.Duration(c.Finality)
	return made*time.Second + devl1.GenesisAge
}

// operatorDirs returns the number of operator directories, including one for the operator that joins with --churn.
func (c *Config) operatorDirs() int {
	if c.Churn {
		return c.Operators + 1
	}
	return c.Operators
}
