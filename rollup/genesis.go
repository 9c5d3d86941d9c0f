package rollup

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// DefaultGasLimit is the gas limit of a block if GenesisParams does not set one.
const DefaultGasLimit = 60_000_000

// Terms are the parameters that connect a rollup to the sequencer and to Ethereum.
type Terms struct {
	// Namespace holds the rollup's transactions on the sequencer.
	Namespace types.NamespaceID `json:"namespace"`
	// Contract is the bridge contract on Ethereum, or zero if there is none. It must have been deployed after the L1
	// block at which the rollup starts.
	Contract common.Address `json:"contract"`
	// L1Chain is the chain id of Ethereum.
	L1Chain uint64 `json:"l1_chain"`
	// Partners are the rollups to which ETH can move within one block, without going through Ethereum.
	Partners []Partner `json:"partners,omitempty"`
	derive.Rules
}

// Partner identifies another rollup with which this one exchanges ETH directly. Its genesis must list this rollup as a
// partner too.
type Partner struct {
	ChainID  uint64         `json:"chain_id"`
	Contract common.Address `json:"contract"` // the partner's bridge contract on Ethereum
	Genesis  string         `json:"genesis"`  // the path of its genesis file, relative to this one
}

// Genesis defines a rollup. Its file is a go-ethereum genesis file with one additional object for the Terms. The
// extraData is the derive.Cursor after which the rollup starts.
type Genesis struct {
	Ethereum *core.Genesis
	Terms    Terms
	Partners []*Genesis // in the order of Terms.Partners; set by LoadGenesis and LinkPartners
}

// GenesisParams are the inputs of BuildGenesis.
type GenesisParams struct {
	ChainID uint64
	// Terms connect the rollup to the sequencer and to Ethereum. They must include a FeeRecipient. Set the Version
	// to derive.Version4 for a new rollup. BuildGenesis selects version 2 by default.
	Terms Terms
	// StartHeight and StartL1Block are the sequencer block and the L1 block after which the rollup starts.
	StartHeight  types.Height
	StartL1Block uint64
	// Timestamp is the time of the genesis block, in Unix seconds.
	Timestamp uint64
	// GasLimit is the gas limit of every block. Zero selects DefaultGasLimit.
	GasLimit uint64
	// Balances are initial balances in wei. No ETH on Ethereum backs them.
	Balances map[common.Address]*big.Int
}

// BuildGenesis returns a genesis that includes the system contracts. It returns an error that lists all invalid
// parameters. The result must not be modified, because its mixHash commits to the parameters.
func BuildGenesis(p GenesisParams) (*Genesis, error) {
	p.Terms.Version = max(p.Terms.Version, derive.Version2)
	g, err := NewGenesis(p.ChainID, p.Terms, derive.Cursor{Height: p.StartHeight, L1: p.StartL1Block}, p.Timestamp,
		p.Balances)
	if err != nil {
		return nil, err
	}
	g.Ethereum.GasLimit = cmp.Or(p.GasLimit, DefaultGasLimit)
	if err := g.Validate(); err != nil {
		return nil, err
	}
	return g, nil
}

// NewGenesis returns the genesis of a rollup that starts after the sequencer block and L1 block in at, with the rules
// that terms.Version selects. No ETH on Ethereum backs the balances. Use BuildGenesis for a new rollup, because it also
// validates the parameters.
func NewGenesis(chainID uint64, terms Terms, at derive.Cursor, seconds uint64,
	balances map[common.Address]*big.Int) (*Genesis, error) {
	alloc, err := systemContracts(&terms)
	if err != nil {
		return nil, err
	}
	for account, balance := range balances {
		if balance == nil || balance.Sign() < 0 || balance.BitLen() > 128 {
			return nil, errors.New("an initial balance must be between 0 and 2^128 wei")
		}
		if _, taken := alloc[account]; taken {
			return nil, fmt.Errorf("%s cannot have an initial balance, because it is a system contract", account)
		}
		alloc[account] = gethtypes.Account{Balance: balance}
	}
	g := &Genesis{Terms: terms, Ethereum: &core.Genesis{
		Config:     evmnode.OsakaRules(chainID),
		Timestamp:  seconds,
		ExtraData:  at.Extra(),
		GasLimit:   DefaultGasLimit,
		Difficulty: common.Big0,
		BaseFee:    big.NewInt(params.InitialBaseFee),
		Alloc:      alloc,
	}}
	if terms.Version >= derive.Version2 {
		g.Ethereum.Coinbase, g.Ethereum.Mixhash = terms.FeeRecipient, g.parametersHash()
	}
	return g, nil
}

func (g *Genesis) chainID() uint64 { return g.Ethereum.Config.ChainID.Uint64() }

// withPartners returns this genesis, followed by those of the rollups with which it exchanges ETH directly.
func (g *Genesis) withPartners() []*Genesis { return append([]*Genesis{g}, g.Partners...) }
