package devnet

import (
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Config is config-files/devnet.yaml. Every key is also a flag of `espresso devnet`, which wins.
type Config struct {
	Operators  int           `yaml:"operators"`
	BlockTime  time.Duration `yaml:"l1_block_time"`
	Finality   uint64        `yaml:"l1_finality"` // L1 blocks that the finalized one is behind the head
	Amsterdam  bool          `yaml:"amsterdam"`   // run L1 under the Amsterdam rules instead of Osaka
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
	Signers    bool          `yaml:"signers"`
	KillEvery  time.Duration `yaml:"kill_every"`
	DoubleSign bool          `yaml:"double_sign"`
	Churn      bool          `yaml:"churn"`
	Fork       bool          `yaml:"fork"`
	Bribed     bool          `yaml:"bribed_leaders"`
	Epoch      uint64        `yaml:"epoch_blocks"`
	JSON       bool          `yaml:"json"`
	// UpgradeFrom is an older release's program.
	UpgradeFrom string        `yaml:"upgrade_from"`
	LogLevel    string        `yaml:"log_level"`
	Timeout     time.Duration `yaml:"view_timeout"`
	Interval    time.Duration `yaml:"min_block_interval"`
	EveryN      uint64        `yaml:"checkpoint_blocks"`
	EveryT      time.Duration `yaml:"checkpoint_time"`
	// End ends it as For does, when a program that runs the devnet has seen enough.
	End <-chan time.Time `yaml:"-"`
}

// DefaultConfig is what counts when neither file nor flags say anything else.
func DefaultConfig() Config {
	return Config{Operators: 4, BlockTime: time.Second, Finality: devl1.DefaultFinality, TxBytes: 256, LogLevel: "warn",
		Timeout:  2 * time.Second,
		Interval: 20 * time.Millisecond,
		EveryN:   1000, EveryT: 5 * time.Second, Payload: 4 << 20, Draws: int(types.DefaultParams().DADraws)}
}

// LoadConfig reads a strict file over the defaults.
func LoadConfig(path string) (Config, error) {
	cfg := DefaultConfig()
	err := configfile.Load(path, "config-files/devnet.yaml", &cfg, cfg.Validate, &cfg.DataDir)
	return cfg, err
}

// Validate lists every fault, one a line.
func (c *Config) Validate() error {
	var faults []error
	check := func(ok bool, text string) {
		if !ok {
			faults = append(faults, errors.New(text))
		}
	}
	check(c.Operators >= 1 && c.Operators <= 50, "operators: 1 to 50")
	check(c.BlockTime >= 100*time.Millisecond, "l1-block-time: at least 100ms")
	check(c.Finality >= 1 && c.Finality <= 128, "l1-finality: 1 to 128 blocks")
	check(c.Load >= 0 && c.Load <= 1e6, "load: 0 to 1,000,000 transactions a second")
	check(c.TxBytes >= 16 && c.TxBytes <= 1<<20, "tx-bytes: 16 to 1,048,576; the first bytes make it unique")
	check(c.For >= 0, "for: not negative")
	check(!c.DoubleSign || c.Operators >= 4,
		"double-sign: needs at least 4 operators, so that the others go on without the slashed one")
	check(c.Payload >= 4<<20 && c.Payload <= int(types.DefaultParams().MaxPayload),
		"payload-bytes: 4 MiB, which every leader makes room for, to 16 MiB")
	check(c.Kill == "" || c.Processes && (c.For > 0 || c.absent() > 0),
		"kill: needs processes, and for: it ends with a proof")
	check(c.Kill == "" || c.Kill == killCocoa && c.Cocoa || c.Kill == killCommittee ||
		c.absent() > 0 && c.absent() <= (c.Operators-1)/3,
		"kill: cocoa (with --cocoa), committee, or a number of operators below a third")
	check(c.absent() == 0 || c.Load > 0, "kill: operators are killed under load, to see what it costs")
	check(!c.Signers || c.Processes, "signers: needs processes")
	check(c.KillEvery == 0 || c.Processes && c.For > 0, "kill-every: needs processes, and for: it ends with a proof")
	check(!c.Churn || c.Operators >= 4, "churn: needs at least 4 operators: one leaves, one is slashed")
	check(!c.Churn || !c.DoubleSign, "churn: has a double signer already")
	check(!c.Fork || c.Operators == forkOperators,
		"fork: needs operators to be 7: two honest ones on each side, and three forged")
	check(!c.Fork || !c.Processes && !c.Churn && !c.DoubleSign && c.Load == 0 && c.For == 0,
		"fork: runs alone: no processes, churn, double-sign, load or for")
	check(!c.Rollup || !c.Fork && c.UpgradeFrom == "", "rollup: not with fork or upgrade-from")
	check(!c.Halt || c.Rollup && c.BlockTime >= time.Second,
		"halt: needs rollup, and an l1-block-time of a second or more: Ethereum's clock would run ahead")
	check(!c.Partner || c.Rollup, "partner: needs rollup")
	check(!c.Censor || c.Rollup && !c.Processes,
		"censor: needs rollup, and not processes: an operator's own program leaves nothing out")
	check(!c.Bribed || !c.Processes, "bribed-leaders: not with processes: an operator's own program cannot be bribed")
	check(!c.Bribed || c.Operators >= 4 && !c.Fork, "bribed-leaders: needs at least 4 operators, and no fork")
	check(c.UpgradeFrom == "" || c.Processes && c.Operators >= 4,
		"upgrade-from: needs processes, and at least 4 operators, so that the others go on")
	check(c.UpgradeFrom == "" || !c.Churn && !c.DoubleSign && !c.Fork && !c.Bribed && !c.Market && !c.Cocoa &&
		c.KillEvery == 0 && c.Kill == "",
		"upgrade-from: runs alone: no churn, double-sign, fork, bribed-leaders, market, cocoa or kills")
	params := c.params()
	if err := params.Validate(); err != nil {
		faults = append(faults, fmt.Errorf("epoch-blocks: %w", err))
	}
	check(c.Timeout >= 50*time.Millisecond, "view-timeout: at least 50ms")
	check(c.Interval >= 0 && c.Interval < c.Timeout/2, "min-block-interval: below half the view timeout")
	check(c.EveryN > 0 && c.EveryT > 0, "checkpoint-blocks and checkpoint-time: positive")
	check(c.L1Port >= 0 && c.L1Port < 65536 && c.APIPort >= 0 && c.APIPort+c.Operators < 65536, "ports: 0 to 65535")
	return errors.Join(faults...)
}

// operatorsPerCore is how many operators a core carries at the default pace. All of them verify what each of them
// sends, and read the devnet's own Ethereum, which shares the machine with them.
const operatorsPerCore = 8

// CheckMachine refuses more operators than the cores carry, unless somebody chose a pace for them.
func (c *Config) CheckMachine(cores int) error {
	usual, most := DefaultConfig(), operatorsPerCore*cores
	if c.Operators <= most || c.Timeout > usual.Timeout {
		return nil
	}
	return fmt.Errorf("operators: the %d cores of this machine carry %d, not %d; take fewer, or try a slower network "+
		"with --view-timeout 30s --l1-block-time 12s", cores, most, c.Operators)
}

// Blocks of a churn's epochs, when nobody chose: an idle chain makes one in 3/8 of the view timeout, one under load
// dozens a second.
const (
	churnIdle   = types.MinEpochBlocks
	churnLoaded = 256
	// joinable lets who joins an idle chain vote within some three minutes, which are two epochs
	joinable = 128
)

// params are those of a new chain; a resumed one keeps its own.
func (c *Config) params() types.Params {
	p := types.DefaultParams()
	p.DADraws = uint32(max(c.Draws, 0))
	switch {
	case c.Epoch > 0:
		p.EpochBlocks = c.Epoch
	case c.Churn && c.Load > 0, c.UpgradeFrom != "":
		p.EpochBlocks = churnLoaded
	case c.Churn:
		p.EpochBlocks = churnIdle
	case c.Load == 0 && !c.Fork:
		p.EpochBlocks = joinable
	}
	return p
}

// chain is what to deploy: EigenLayer's windows are as long as two epochs of an idle chain need, so that no table
// expires in use.
func (c *Config) chain() deploy.DevConfig {
	block := c.Timeout / 2
	if c.Fork {
		block = 4 * c.Timeout // leaders of the other side are missing
	}
	return deploy.DevConfig{Params: c.params(), Delays: deploy.DelaysFor(c.params(),
		deploy.ChainTiming{Block: block, L1Block: c.BlockTime, Finality: c.Finality})}
}

// l1Age is how far in the past Ethereum begins: each block that is made in advance takes a second of its time, and the
// chain's first block must not lie in the future.
func (c *Config) l1Age() time.Duration {
	made := time.Duration(c.chain().Delays.Withdrawal) + time.Duration(c.Finality)
	return made*time.Second + devl1.GenesisAge
}

// operatorDirs are the operators that get a directory: the churn's joiner is one more.
func (c *Config) operatorDirs() int {
	if c.Churn {
		return c.Operators + 1
	}
	return c.Operators
}
