// Package convictions reads the offenses for which this AVS has slashed an operator.
package convictions

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// logRange is the number of blocks in one log request. Public providers reject ranges of more than 10,000.
const logRange = 5_000

// Conviction is an offense that a slasher contract has verified and slashed.
type Conviction struct {
	ID       types.Hash // The evidence ID.
	Kind     uint8
	Slot     types.Slot
	L1Block  uint64
	Tx       types.Hash
	Reporter common.Address
}

// Reader reads the convictions of one operator.
type Reader struct {
	Chain      *chain.Chain
	Deployment *deployment.Deployment
	Operator   types.Address
}

// Key returns the hash of the operator's key at a block, and the block in which the operator last joined. The contracts
// only slash for the registered key, so all convictions since that block are for this key.
func (r Reader) Key(ctx context.Context, at types.L1Ref) (key types.Hash, joined uint64, err error) {
	avs, err := bindings.NewEspressoAVSCaller(r.Deployment.EspressoAVS, r.Chain.At(at))
	if err != nil {
		return key, 0, err
	}
	opts, operator := &bind.CallOpts{Context: ctx}, common.Address(r.Operator)
	if key, err = avs.CurrentKey(opts, operator); err != nil {
		return key, 0, fmt.Errorf("read the operator's key: %w", err)
	}
	joining, err := avs.JoinedAt(opts, operator)
	if err != nil {
		return key, 0, fmt.Errorf("read when the operator joined: %w", err)
	}
	return key, joining.L1Block, nil
}

// Between returns the convictions in the blocks from to to, by all slasher contracts that the network has used up to
// the finalized block at.
func (r Reader) Between(ctx context.Context, from, to uint64, at types.L1Ref) (found []Conviction, err error) {
	slashers, err := r.slashers(ctx, at)
	if err != nil {
		return nil, fmt.Errorf("find the slasher contracts: %w", err)
	}
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, err
	}
	decoder, err := bindings.NewEquivocationSlasherFilterer(common.Address{}, nil)
	if err != nil {
		return nil, err
	}
	topics := [][]common.Hash{{contract.Events["Convicted"].ID}, nil, {common.BytesToHash(r.Operator[:])}}
	for ; from <= to; from += logRange {
		logs, err := r.Chain.Logs(ctx, ethereum.FilterQuery{Addresses: slashers, Topics: topics,
			FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(min(to, from+logRange-1))})
		if err != nil {
			return nil, err
		}
		for _, l := range logs {
			e, err := decoder.ParseConvicted(l)
			if err != nil {
				return nil, fmt.Errorf("decode a slash in block %d: %w", l.BlockNumber, err)
			}
			if e.Operator != common.Address(r.Operator) || !slices.Contains(slashers, l.Address) || l.Removed {
				return nil, fmt.Errorf("received a log that was not requested, in block %d", l.BlockNumber)
			}
			found = append(found, Conviction{ID: e.EvidenceId, Kind: e.Kind, L1Block: l.BlockNumber,
				Tx: types.Hash(l.TxHash), Reporter: e.Reporter,
				Slot: types.Slot{Epoch: types.Epoch(e.Slot.Epoch), Era: types.Era(e.Slot.Era),
					View: types.View(e.Slot.View), Lane: types.Lane(e.Slot.Lane)}})
		}
	}
	return found, nil
}

// slashers returns the current slasher contract and its predecessors.
func (r Reader) slashers(ctx context.Context, at types.L1Ref) (all []common.Address, err error) {
	opts, view := &bind.CallOpts{Context: ctx}, r.Chain.At(at)
	slasher, err := r.Deployment.CurrentSlasher(opts, view)
	for err == nil && slasher != (common.Address{}) && !slices.Contains(all, slasher) {
		if all = append(all, slasher); slasher != r.Deployment.Slasher {
			slasher, err = deployment.PreviousSlasher(opts, view, slasher)
		}
	}
	return all, err
}
