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

	"github.com/espresso-avs/espresso/internal/evmnode"
)

// genesisInputs is what must be the same at every start of one data directory; genesis follows from it.
type genesisInputs struct {
	Version  int    `json:"version,omitempty"` // of what follows from it; left out: the first
	ChainID  uint64 `json:"chain_id"`
	Time     uint64 `json:"genesis_time"`
	Seed     string `json:"seed"`
	Accounts int    `json:"accounts"`
	// Amsterdam activates that fork at the genesis block.
	Amsterdam bool `json:"amsterdam,omitempty"`
}

const genesisInputsFile = "l1.json"

// Versions of genesisInputs. A release rejects a version that it does not know, so a chain is stored with the lowest
// version that describes it.
const (
	// versionDeposits adds the deposit contract, which native restaking needs.
	versionDeposits = 2
	// versionAmsterdam adds the Amsterdam field. A release that ignored it would run the chain under the wrong rules.
	versionAmsterdam = 3
	// genesisInputsVersion is the highest version that this release reads.
	genesisInputsVersion = versionAmsterdam
)

// loadGenesis reads the origin of the chain in the data directory, or writes the one of a new chain.
func loadGenesis(cfg Config) (*core.Genesis, error) {
	fresh := genesisInputs{Version: versionDeposits, ChainID: cfg.ChainID, Seed: cfg.Seed, Accounts: cfg.Accounts,
		Time: uint64(time.Now().Add(-cfg.Age).Unix())}
	if cfg.Amsterdam {
		fresh.Version, fresh.Amsterdam = versionAmsterdam, true
	}
	if cfg.DataDir == "" {
		return fresh.genesis(), nil
	}
	path := filepath.Join(cfg.DataDir, genesisInputsFile)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return fresh.genesis(), fresh.write(path)
	}
	if err != nil {
		return nil, fmt.Errorf("read the devnet's origin: %w", err)
	}
	var kept genesisInputs
	if err := json.Unmarshal(raw, &kept); err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): remove the data directory to begin a new devnet", path, err)
	}
	if kept.Version > genesisInputsVersion {
		return nil, fmt.Errorf("a newer release of this program wrote the devnet in %s (version %d, this one reads "+
			"%d): start that release again, or begin another devnet elsewhere", cfg.DataDir, kept.Version,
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
	return kept.genesis(), nil
}

func (o genesisInputs) write(path string) error {
	raw, err := json.MarshalIndent(o, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the devnet's origin: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("make the devnet's data directory: %w", err)
	}
	tmp := path + ".tmp"
	if err := os.WriteFile(tmp, raw, 0o600); err != nil {
		return fmt.Errorf("write the devnet's origin: %w", err)
	}
	if err := os.Rename(tmp, path); err != nil {
		return fmt.Errorf("write the devnet's origin: %w", err)
	}
	return nil
}

func (o genesisInputs) genesis() *core.Genesis {
	alloc := core.SystemContractAllocs()
	for i := range o.Accounts {
		alloc[NewAccount(o.Seed, i).Address] = types.Account{Balance: Balance}
	}
	config := evmnode.OsakaRules(o.ChainID)
	if o.Amsterdam {
		config.AmsterdamTime = new(uint64)
	}
	if o.Version >= versionDeposits {
		alloc[DepositContract] = core.DefaultHoodiGenesisBlock().Alloc[DepositContract] // as it stands on every network
		config.DepositContractAddress = DepositContract
	}
	return &core.Genesis{
		Config:     config,
		Timestamp:  o.Time,
		GasLimit:   ethconfig.Defaults.Miner.GasCeil,
		Difficulty: common.Big0,
		BaseFee:    big.NewInt(params.InitialBaseFee),
		Alloc:      alloc,
	}
}
