// Package operatorset lists the members of an operator set through one Ethereum client.
//
// EigenLayer's getMembers cannot return a part of a set, and needs about 40 million gas for 14,000 members. Many
// providers do not allow that, so this package can also derive the list from EigenLayer's events.
package operatorset

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// logRange is the number of blocks in one log request. Public providers reject ranges of more than 10,000.
const logRange = 5_000

// The events of AllocationManager. The operator is indexed, and the data holds the set's AVS and ID.
var (
	added   = crypto.Keccak256Hash([]byte("OperatorAddedToOperatorSet(address,(address,uint32))"))
	removed = crypto.Keccak256Hash([]byte("OperatorRemovedFromOperatorSet(address,(address,uint32))"))
)

// Client is the part of an Ethereum client that a Lister needs. *ethclient.Client implements it.
type Client interface {
	bind.ContractCaller
	ethlogs.Source
}

// Lister lists the members of a deployment's operator sets. It caches events, so it does not notice a reorg of the
// blocks that it has read. It is not safe for concurrent use.
type Lister struct {
	l1      Client
	d       *deployment.Deployment
	next    uint64 // The first block whose events are not in changes.
	changes []change
}

// change is an operator's registration for a set, or its removal.
type change struct {
	block    uint64
	set      uint32
	operator common.Address
	isMember bool
}

// NewLister returns a Lister. It makes no requests.
func NewLister(l1 Client, d *deployment.Deployment) *Lister {
	return &Lister{l1: l1, d: d, next: d.DeployedAtBlock}
}

// Members returns the members of a set at a block, sorted by address. A nil block selects the latest one. It fails if
// the provider neither allows getMembers nor has all logs that the list needs.
func (l *Lister) Members(ctx context.Context, id uint32, block *big.Int) ([]common.Address, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(l.d.AllocationManager, l.l1)
	if err != nil {
		return nil, err
	}
	set := AllocationManager.OperatorSet{Avs: l.d.EspressoAVS, Id: id}
	members, callErr := manager.GetMembers(&bind.CallOpts{Context: ctx, BlockNumber: block}, set)
	if callErr != nil {
		if members, err = l.fromEvents(ctx, manager, set, block); err != nil {
			return nil, fmt.Errorf("read the members of operator set %d: %w; and from the logs: %w", id, callErr, err)
		}
	}
	slices.SortFunc(members, common.Address.Cmp)
	return members, nil
}

// fromEvents replays a set's events. Providers prune the oldest logs first, and that can only leave out members, so the
// result is complete if it has the size of the set.
func (l *Lister) fromEvents(ctx context.Context, manager *AllocationManager.AllocationManagerCaller,
	set AllocationManager.OperatorSet, block *big.Int) ([]common.Address, error) {
	if block == nil {
		head, err := l.l1.HeaderByNumber(ctx, nil)
		if err != nil {
			return nil, fmt.Errorf("read the head block: %w", err)
		}
		block = head.Number
	}
	size, err := manager.GetMemberCount(&bind.CallOpts{Context: ctx, BlockNumber: block}, set)
	if err != nil {
		return nil, fmt.Errorf("read the size of the set: %w", err)
	}
	if err := l.readChanges(ctx, block.Uint64()); err != nil {
		return nil, err
	}
	members := map[common.Address]bool{}
	for _, c := range l.changes {
		if c.set == set.Id && c.block <= block.Uint64() {
			members[c.operator] = c.isMember
		}
	}
	maps.DeleteFunc(members, func(_ common.Address, isMember bool) bool { return !isMember })
	if size.Cmp(big.NewInt(int64(len(members)))) != 0 {
		return nil, ethlogs.Unreadable(l.d.DeployedAtBlock, block.Uint64(), fmt.Errorf("they have %d of %d members: "+
			"use an endpoint that keeps old logs, or that allows 50 million gas per call", len(members), size))
	}
	return slices.Collect(maps.Keys(members)), nil
}

// readChanges adds the events of this AVS up to a block to l.changes.
func (l *Lister) readChanges(ctx context.Context, until uint64) error {
	for l.next <= until {
		to := min(until, l.next+logRange-1)
		logs, err := l.l1.FilterLogs(ctx, ethereum.FilterQuery{
			FromBlock: new(big.Int).SetUint64(l.next), ToBlock: new(big.Int).SetUint64(to),
			Addresses: []common.Address{l.d.AllocationManager}, Topics: [][]common.Hash{{added, removed}},
		})
		if err != nil {
			return ethlogs.Unreadable(l.next, to, err)
		}
		for _, e := range logs {
			if len(e.Topics) != 2 || len(e.Data) != 64 || common.BytesToAddress(e.Data[:32]) != l.d.EspressoAVS {
				continue
			}
			l.changes = append(l.changes, change{
				block:    e.BlockNumber,
				set:      binary.BigEndian.Uint32(e.Data[60:]),
				operator: common.BytesToAddress(e.Topics[1][:]),
				isMember: e.Topics[0] == added,
			})
		}
		l.next = to + 1
	}
	return nil
}
