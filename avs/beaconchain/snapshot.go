package beaconchain

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

// Spec contains the network parameters that decide whether the beacon chain accepts a request.
type Spec struct {
	SlotsPerEpoch uint64 `json:"SLOTS_PER_EPOCH,string"`
	// MinActiveEpochs is how long a validator must have been active before it may exit.
	MinActiveEpochs         uint64 `json:"SHARD_COMMITTEE_PERIOD,string"`
	WithdrawalQueueLimit    uint64 `json:"PENDING_PARTIAL_WITHDRAWALS_LIMIT,string"`
	ConsolidationQueueLimit uint64 `json:"PENDING_CONSOLIDATIONS_LIMIT,string"`
	// GloasEpoch is the epoch of Ethereum's Gloas fork, or the constant Never if that fork is not scheduled.
	GloasEpoch uint64 `json:"GLOAS_FORK_EPOCH,string"`
}

// MainnetSpec returns the parameters of Ethereum's public networks, without a date for the Gloas fork.
func MainnetSpec() Spec {
	return Spec{
		SlotsPerEpoch:           32,
		MinActiveEpochs:         256,
		WithdrawalQueueLimit:    1 << 27,
		ConsolidationQueueLimit: 1 << 18,
		GloasEpoch:              Never,
	}
}

// PartialWithdrawal is an entry in the beacon chain's queue of partial withdrawals.
type PartialWithdrawal struct {
	Validator uint64 `json:"validator_index,string"`
	Gwei      uint64 `json:"amount,string"`
	Epoch     uint64 `json:"withdrawable_epoch,string"`
}

// Consolidation is an entry in the beacon chain's queue of consolidations. Its fields are validator indices.
type Consolidation struct {
	Source uint64 `json:"source_index,string"`
	Target uint64 `json:"target_index,string"`
}

// Snapshot contains some validators and all queues of the beacon state at one slot.
type Snapshot struct {
	Spec           Spec
	Slot           uint64
	Validators     []Listed
	Deposits       []Deposit
	Withdrawals    []PartialWithdrawal
	Consolidations []Consolidation
}

// Epoch returns the epoch of the snapshot's slot.
func (s *Snapshot) Epoch() uint64 { return s.Slot / s.Spec.SlotsPerEpoch }

// Validator returns the validator with the given key, or nil if the snapshot does not contain it.
func (s *Snapshot) Validator(key Pubkey) *Listed {
	for i := range s.Validators {
		if s.Validators[i].Pubkey == key {
			return &s.Validators[i]
		}
	}
	return nil
}

// PendingWithdrawal returns the sum of a validator's queued partial withdrawals, in gwei.
func (s *Snapshot) PendingWithdrawal(index uint64) (gwei uint64) {
	for _, w := range s.Withdrawals {
		if w.Validator == index {
			gwei += w.Gwei
		}
	}
	return gwei
}

// Snapshot reads the given validators and the queues at a slot. All requests name that slot, because an entry that
// leaves a queue between two requests for "head" would be counted twice or not at all.
func (n *Node) Snapshot(ctx context.Context, slot uint64, keys ...Pubkey) (s *Snapshot, err error) {
	s, state := &Snapshot{Slot: slot}, strconv.FormatUint(slot, 10)
	if s.Spec, err = n.Spec(ctx); err != nil {
		return nil, err
	}
	if s.Validators, err = n.validatorsByKey(ctx, state, keys); err != nil {
		return nil, err
	}
	if s.Deposits, err = n.pendingDeposits(ctx, state); err != nil {
		return nil, err
	}
	if s.Withdrawals, err = stateList[PartialWithdrawal](ctx, n, state, "pending_partial_withdrawals"); err != nil {
		return nil, err
	}
	if s.Consolidations, err = stateList[Consolidation](ctx, n, state, "pending_consolidations"); err != nil {
		return nil, err
	}
	return s, nil
}

// Spec reads the node's parameters. Clients omit different ones, and those keep their mainnet values.
func (n *Node) Spec(ctx context.Context) (Spec, error) {
	reply := struct {
		Data Spec `json:"data"`
	}{MainnetSpec()}
	err := n.json(ctx, "/eth/v1/config/spec", &reply)
	if err == nil && reply.Data.SlotsPerEpoch == 0 {
		err = errors.New("SLOTS_PER_EPOCH is 0")
	}
	if err != nil {
		return Spec{}, fmt.Errorf("read the beacon chain's parameters: %w", err)
	}
	return reply.Data, nil
}

// stateList reads one list of a beacon state. A response without a list is an error, not an empty list.
func stateList[T any](ctx context.Context, n *Node, state, name string) ([]T, error) {
	var reply struct {
		Data []T `json:"data"`
	}
	err := n.json(ctx, "/eth/v1/beacon/states/"+state+"/"+name, &reply)
	if err == nil && reply.Data == nil {
		err = errNoData
	}
	if err != nil {
		return nil, fmt.Errorf("read %s from the beacon node: %w", name, err)
	}
	return reply.Data, nil
}
