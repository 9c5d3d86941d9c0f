package devl1

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/eth/ethconfig"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

// genesisInputs are the values from which the genesis block is derived. They must be the same at every start with one
// data directory.
type genesisInputs struct {
	Version  int    `json:"version,omitempty"` // Omitted for the first version.
	ChainID  uint64 `json:"chain_id"`
	Time     uint64 `json:"genesis_time"`
	Seed     string `json:"seed"`
	Accounts int    `json:"accounts"`
	// Amsterdam activates that fork at the genesis block.
	Amsterdam bool `json:"amsterdam,omitempty"`
	// SlotSeconds is the length of a beacon chain slot, or 0 if each block is a slot.
	SlotSeconds uint8 `json:"slot_seconds,omitempty"`
	// GloasBlock is the first block of the Gloas fork. It is added when the chain forks.
	GloasBlock uint64 `json:"gloas_block,omitempty"`
}

const genesisInputsFile = "l1.json"

// Versions of genesisInputs. A release rejects a version that it does not know, so a chain is stored with the lowest
// version that describes it.
const (
	// versionDeposits adds the deposit contract, which native restaking needs.
	versionDeposits = 2
	// versionAmsterdam adds the field that activates Ethereum's Amsterdam fork. A release that ignored it would run the
	// chain under the wrong rules.
	versionAmsterdam = 3
	// versionSlots adds beacon chain slots that follow the clock.
	versionSlots = 4
	// versionGloas adds the beacon chain's fork to Gloas.
	versionGloas = 5
	// genesisInputsVersion is the highest version that this release reads.
	genesisInputsVersion = versionGloas
)

// loadGenesis returns the inputs of the chain in the data directory. For a new chain, it stores them first.
func loadGenesis(cfg Config) (*genesisInputs, error) {
	fresh := genesisInputs{Version: versionDeposits, ChainID: cfg.ChainID, Seed: cfg.Seed, Accounts: cfg.Accounts,
		Time: uint64(time.Now().Add(-cfg.Age).Unix())}
	if cfg.Amsterdam {
		fresh.Version, fresh.Amsterdam = versionAmsterdam, true
	}
	if cfg.SlotSeconds != 0 {
		fresh.Version, fresh.SlotSeconds = versionSlots, cfg.SlotSeconds
	}
	if cfg.DataDir == "" {
		return &fresh, nil
	}
	path := filepath.Join(cfg.DataDir, genesisInputsFile)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &fresh, fresh.write(path)
	}
	if err != nil {
		return nil, fmt.Errorf("read the devnet's genesis settings: %w", err)
	}
	var kept genesisInputs
	if err := json.Unmarshal(raw, &kept); err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): remove the data directory to start a new devnet", path, err)
	}
	if kept.Version > genesisInputsVersion {
		return nil, fmt.Errorf("a newer release wrote the devnet in %s (it has version %d, and this binary reads "+
			"version %d): start that release again, or use a different data directory", cfg.DataDir, kept.Version,
			genesisInputsVersion)
	}
	if kept.ChainID != cfg.ChainID || kept.Seed != cfg.Seed || kept.Accounts != cfg.Accounts {
		return nil, fmt.Errorf("%s holds a devnet with chain id %d, seed %q and %d accounts, not %d, %q and %d: "+
			"use the same settings, or another data directory",
			cfg.DataDir, kept.ChainID, kept.Seed, kept.Accounts, cfg.ChainID, cfg.Seed, cfg.Accounts)
	}
	if cfg.Amsterdam && !kept.Amsterdam {
		return nil, fmt.Errorf("%s holds a chain with the Osaka rules, and the fork of an existing chain cannot be "+
			"changed: use another data directory for Amsterdam", cfg.DataDir)
	}
	return &kept, nil
}

func (g genesisInputs) write(path string) error {
	raw, err := json.MarshalIndent(g, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the devnet's genesis settings: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("create the devnet's data directory: %w", err)
	}
	if err := atomicfile.Write(path, raw, 0o600); err != nil {
		return fmt.Errorf("write the devnet's genesis settings: %w", err)
	}
	return nil
}

func (g genesisInputs) genesis() *core.Genesis {
	alloc := core.SystemContractAllocs()
	for i := range g.Accounts {
		alloc[NewAccount(g.Seed, i).Address] = types.Account{Balance: Balance}
	}
	config := evmnode.OsakaRules(g.ChainID)
	if g.Amsterdam {
		config.AmsterdamTime = new(uint64)
	}
	if g.Version >= versionDeposits {
		// The code is the same on every network.
		alloc[DepositContract] = core.DefaultHoodiGenesisBlock().Alloc[DepositContract]
		config.DepositContractAddress = DepositContract
	}
	var extra []byte
	if g.SlotSeconds != 0 {
		extra = []byte{g.SlotSeconds} // The beacon chain reads it from the genesis block.
	}
	return &core.Genesis{
		ExtraData:  extra,
		Config:     config,
		Timestamp:  g.Time,
		GasLimit:   ethconfig.Defaults.Miner.GasCeil,
		Difficulty: common.Big0,
		BaseFee:    big.NewInt(params.InitialBaseFee),
		Alloc:      alloc,
	}
}
