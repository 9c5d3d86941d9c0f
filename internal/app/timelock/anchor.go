package timelock

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Anchor is a finalized block at which a new light client starts if the state of its predecessor cannot be trusted.
type Anchor struct {
	Height    uint64      `json:"height"`
	BlockHash common.Hash `json:"block_hash"`
	Table     AnchorTable `json:"table"`      // the stake table of the block's epoch
	NextTable AnchorTable `json:"next_table"` // the stake table of the epoch after it
	// TrustedEpochs is the number of epochs, from the first, whose stake tables are still read from the predecessor.
	TrustedEpochs uint64 `json:"trusted_epochs"`
}

// AnchorTable identifies a stake table.
type AnchorTable struct {
	Commitment common.Hash `json:"commitment"`
	L1Block    uint64      `json:"l1_block"` // the L1 block at which the stake was read
}

// GenesisTable identifies the genesis stake table, which has the given commitment. It reads the table's L1 block from
// the network's first light client.
func GenesisTable(ctx context.Context, l1 bind.ContractCaller, d *deploy.Deployment,
	commitment types.Hash) (AnchorTable, error) {
	first, err := bindings.NewLightClientCaller(d.LightClient, l1)
	if err != nil {
		return AnchorTable{}, err
	}
	age, err := first.EpochAge(&bind.CallOpts{Context: ctx}, 0)
	if err != nil {
		return AnchorTable{}, fmt.Errorf("read the L1 block of the genesis stake table: %w", err)
	}
	return AnchorTable{Commitment: common.Hash(commitment), L1Block: age.L1Block}, nil
}

// NewAnchor returns the anchor at the first block of an epoch. genesis is the stake table of epochs 0 and 1, and block
// must return a block that it has verified to be final.
func NewAnchor(params types.Params, genesis AnchorTable, epoch types.Epoch,
	block func(types.Height) (*types.Words, error)) (*Anchor, error) {
	tableOf := func(e types.Epoch) (AnchorTable, error) {
		for ; e >= 2; e-- { // An epoch root that commits to no table leaves the previous one in use.
			root, err := block(params.Root(e - 2))
			if err != nil {
				return AnchorTable{}, fmt.Errorf("read the root of epoch %d: %w", e-2, err)
			}
			if h := root.Header; !h.NextTable.IsZero() {
				return AnchorTable{Commitment: common.Hash(h.NextTable), L1Block: h.L1.Number}, nil
			}
		}
		return genesis, nil
	}
	first, err := block(params.First(epoch))
	if err != nil {
		return nil, fmt.Errorf("read the first block of epoch %d: %w", epoch, err)
	}
	a := &Anchor{Height: uint64(first.Height), BlockHash: common.Hash(first.Hash())}
	a.TrustedEpochs = min(1, uint64(epoch)) // Only the genesis table, which no checkpoint can have changed.
	if a.Table, err = tableOf(epoch); err != nil {
		return nil, err
	}
	a.NextTable, err = tableOf(epoch + 1)
	return a, err
}

// LoadAnchor reads an anchor from a JSON file.
func LoadAnchor(path string) (*Anchor, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	file, err := configfile.ParseJSON(raw)
	if err != nil {
		return nil, err
	}
	a := new(Anchor)
	if err := file.Decode(a); err != nil {
		return nil, err
	}
	if zero := (common.Hash{}); a.Height == 0 || a.BlockHash == zero || a.Table.Commitment == zero ||
		a.NextTable.Commitment == zero || a.Table.L1Block == 0 || a.NextTable.L1Block == 0 {
		return nil, errors.New("a field is missing; create the file with `espresso timelock anchor`")
	}
	return a, nil
}

func (a *Anchor) argument() bindings.LightClientAnchor {
	return bindings.LightClientAnchor{
		Height:           a.Height,
		BlockHash:        a.BlockHash,
		Table:            a.Table.Commitment,
		TableL1Block:     a.Table.L1Block,
		NextTable:        a.NextTable.Commitment,
		NextTableL1Block: a.NextTable.L1Block,
		TrustedEpochs:    a.TrustedEpochs,
	}
}
