package bridge

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

const (
	// minLookback is the least number of L1 blocks that an attester reads at its start. This is about 6 hours.
	minLookback = 1800
	// rereadBlocks is how many L1 blocks are read again in each poll, because of reorgs and lagging endpoints.
	rereadBlocks = 16
	// maxOpen is how many attestations are remembered per attester, so that one attester cannot exhaust the memory.
	maxOpen = 64
)

// observer follows the contract's events. They only suggest which blocks to check. Every decision is verified against
// the contract's state and the attester's own node, so a missing or reorged log cannot cause a wrong attestation.
type observer struct {
	contract *Contract
	next     uint64 // the first L1 block that has not been read
	started  bool

	head uint64                           // the newest L1 block
	open map[common.Address][]attestation // each attester's most recent attestations, oldest first
	// accepted maps each rollup block whose root the contract has accepted, but could still drop, to the L1 block from
	// which that root is irreversible.
	accepted map[uint64]uint64
	settled  uint64 // the highest rollup block whose root is known to be irreversible
	// unchecked has the rollup blocks whose accepted roots have not been compared with the node's.
	unchecked map[uint64]bool
}

type attestation struct {
	number uint64
	root   common.Hash
}

// newObserver returns an observer for a contract that was deployed after the L1 block start.
func newObserver(contract *Contract, start uint64) *observer {
	return &observer{
		contract:  contract,
		next:      start,
		open:      map[common.Address][]attestation{},
		accepted:  map[uint64]uint64{},
		unchecked: map[uint64]bool{},
	}
}

// update reads the events since the last call. If the provider lacks some of these blocks, it reads the newest ones.
func (o *observer) update(ctx context.Context) (err error) {
	if o.head, err = o.contract.l1.BlockNumber(ctx); err != nil {
		return fmt.Errorf("read the newest L1 block: %w", err)
	}
	if !o.started {
		delay, err := asUint64(o.contract.shared.EXITDELAY(at(ctx)))
		if err != nil {
			return fmt.Errorf("read the exit delay: %w", err)
		}
		o.next, o.started = max(o.next, o.head-min(o.head, max(delay, minLookback))), true
	}
	parsed, err := bindings.RollupMetaData.GetAbi()
	if err != nil {
		return err
	}
	topics := []common.Hash{parsed.Events["Attested"].ID, parsed.Events["RootAccepted"].ID}
	start := min(o.next, o.head)
	logs, first, err := ethlogs.Newest(ctx, start, o.head, func(from, to uint64) ([]gethtypes.Log, error) {
		return o.contract.l1.FilterLogs(ctx, ethereum.FilterQuery{
			FromBlock: new(big.Int).SetUint64(from),
			ToBlock:   new(big.Int).SetUint64(to),
			Addresses: []common.Address{o.contract.address},
			Topics:    [][]common.Hash{topics},
		})
	})
	if first > o.head {
		return fmt.Errorf("read the contract's events: %w", err)
	}
	for _, log := range logs {
		o.apply(log)
	}
	o.next = max(o.next, o.head-min(o.head, rereadBlocks))
	return o.updateSettled(ctx)
}

func (o *observer) apply(log gethtypes.Log) {
	if e, err := o.contract.shared.ParseAttested(log); err == nil {
		list := slices.DeleteFunc(o.open[e.Operator], func(a attestation) bool { return a.number == e.Number })
		if e.StateRoot != (common.Hash{}) {
			list = append(list, attestation{number: e.Number, root: e.StateRoot})
		}
		o.open[e.Operator] = list[max(0, len(list)-maxOpen):]
	} else if e, err := o.contract.shared.ParseRootAccepted(log); err == nil {
		o.accepted[e.Number], o.unchecked[e.Number] = e.ExitsFrom.Uint64(), true
	}
}

// updateSettled advances settled past the accepted roots whose retraction period (the exit delay) has ended, unless the
// contract has dropped them.
func (o *observer) updateSettled(ctx context.Context) error {
	for number, exitsFrom := range o.accepted {
		if exitsFrom > o.head {
			continue
		}
		if number > o.settled {
			settled, err := o.contract.settledBy(ctx, number, o.head)
			if err != nil {
				return err
			}
			if settled {
				o.settled = number
			}
		}
		delete(o.accepted, number)
	}
	return nil
}
