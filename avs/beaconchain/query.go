package beaconchain

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Genesis returns the genesis fork version, which deposits are signed for.
func (n *Node) Genesis(ctx context.Context) (fork [4]byte, err error) {
	var reply struct {
		Data struct {
			Fork string `json:"genesis_fork_version"`
		} `json:"data"`
	}
	if err = n.json(ctx, "/eth/v1/beacon/genesis", &reply); err == nil {
		err = decodeHex(fork[:], reply.Data.Fork)
	}
	if err != nil {
		err = fmt.Errorf("read the beacon node's genesis: %w", err)
	}
	return fork, err
}

// DepositContract returns the chain ID and the deposit contract of the node's execution layer.
func (n *Node) DepositContract(ctx context.Context) (chainID uint64, address [20]byte, err error) {
	var reply struct {
		Data struct {
			ChainID uint64 `json:"chain_id,string"`
			Address string `json:"address"`
		} `json:"data"`
	}
	if err = n.json(ctx, "/eth/v1/config/deposit_contract", &reply); err == nil {
		err = decodeHex(address[:], reply.Data.Address)
	}
	if err != nil {
		err = fmt.Errorf("read the beacon node's deposit contract: %w", err)
	}
	return reply.Data.ChainID, address, err
}

// Queued returns all pending deposits at the node's head, in order. The response has several MB if the queue is long.
func (n *Node) Queued(ctx context.Context) ([]Deposit, error) { return n.pendingDeposits(ctx, "head") }

func (n *Node) pendingDeposits(ctx context.Context, state string) ([]Deposit, error) {
	type entry struct {
		Pubkey      string `json:"pubkey"`
		Credentials string `json:"withdrawal_credentials"`
		Gwei        uint64 `json:"amount,string"`
		Signature   string `json:"signature"`
	}
	entries, err := stateList[entry](ctx, n, state, "pending_deposits")
	if err != nil {
		return nil, err
	}
	out := make([]Deposit, len(entries))
	for i, e := range entries {
		d := &out[i]
		d.Gwei = e.Gwei
		if err := errors.Join(decodeHex(d.Pubkey[:], e.Pubkey), decodeHex(d.Credentials[:], e.Credentials),
			decodeHex(d.Signature[:], e.Signature)); err != nil {
			return nil, fmt.Errorf("invalid pending deposit: %w", err)
		}
	}
	return out, nil
}

// Listed is a validator as the beacon node API lists it.
type Listed struct {
	Validator
	Index   uint64
	Balance uint64
	Status  string // such as active_ongoing or pending_queued
}

// Slashed returns the slashed validators whose balance is not withdrawable yet.
func (n *Node) Slashed(ctx context.Context) ([]Listed, error) {
	return n.validators(ctx, "head", "status=active_slashed,exited_slashed")
}

// Validators returns the validators with the given keys at the node's head. It omits keys that are not in the registry.
func (n *Node) Validators(ctx context.Context, keys ...Pubkey) (out []Listed, err error) {
	return n.validatorsByKey(ctx, "head", keys)
}

func (n *Node) validatorsByKey(ctx context.Context, state string, keys []Pubkey) (out []Listed, err error) {
	for batch := range slices.Chunk(keys, idsAtOnce) {
		ids := make([]string, len(batch))
		for i, key := range batch {
			ids[i] = "0x" + hex.EncodeToString(key[:])
		}
		found, err := n.validators(ctx, state, "id="+strings.Join(ids, ","))
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

// idsAtOnce is the number of validators in one query. The API allows 64, but Lodestar 1.44 rejects more than 20.
const idsAtOnce = 20

func (n *Node) validators(ctx context.Context, state, query string) ([]Listed, error) {
	var reply struct {
		Data []struct {
			Index     uint64 `json:"index,string"`
			Balance   uint64 `json:"balance,string"`
			Status    string `json:"status"`
			Validator struct {
				Pubkey       string `json:"pubkey"`
				Credentials  string `json:"withdrawal_credentials"`
				Effective    uint64 `json:"effective_balance,string"`
				Slashed      bool   `json:"slashed"`
				Eligible     uint64 `json:"activation_eligibility_epoch,string"`
				Active       uint64 `json:"activation_epoch,string"`
				Exit         uint64 `json:"exit_epoch,string"`
				Withdrawable uint64 `json:"withdrawable_epoch,string"`
			} `json:"validator"`
		} `json:"data"`
	}
	err := n.json(ctx, "/eth/v1/beacon/states/"+state+"/validators?"+query, &reply)
	if err == nil && reply.Data == nil {
		err = errNoData
	}
	if err != nil {
		return nil, fmt.Errorf("read validators from the beacon node: %w", err)
	}
	out := make([]Listed, len(reply.Data))
	for i, e := range reply.Data {
		v := Listed{Index: e.Index, Balance: e.Balance, Status: e.Status}
		v.EffectiveBalance, v.Slashed = e.Validator.Effective, e.Validator.Slashed
		v.Eligible, v.Active = e.Validator.Eligible, e.Validator.Active
		v.Exit, v.Withdrawable = e.Validator.Exit, e.Validator.Withdrawable
		if err := decodeHex(v.Pubkey[:], e.Validator.Pubkey); err != nil {
			return nil, fmt.Errorf("read a validator's public key: %w", err)
		}
		if err := decodeHex(v.Credentials[:], e.Validator.Credentials); err != nil {
			return nil, fmt.Errorf("read a validator's credentials: %w", err)
		}
		out[i] = v
	}
	return out, nil
}

// Ready returns an error if proofs cannot be generated from this node, because it does not serve the debug API or
// because EigenPods cannot verify states of the current fork.
func (n *Node) Ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	resp, err := n.get(ctx, "/eth/v2/debug/beacon/states/head", "application/octet-stream")
	if err != nil {
		return fmt.Errorf("request a state from the beacon node (some nodes only serve states if the debug API is "+
			"enabled): %w", err)
	}
	defer func() { _ = resp.Body.Close() }() // only the beginning is needed
	fork, _, err := forkOf(resp)
	if err != nil {
		return err
	}
	return CheckFork(fork)
}

// ServesHistory reports whether the node serves a state from before its finalized block. By default, Lodestar and
// Lighthouse do not. It returns false if the node does not respond in time.
func (n *Node) ServesHistory(ctx context.Context) bool {
	final, _, err := n.headerByID(ctx, "finalized")
	if err != nil || final.Slot < 3*epochSlots {
		return false
	}
	// A pruning node may still have the state at the start of an epoch.
	slot := final.Slot - final.Slot%epochSlots - 2*epochSlots - 1
	_, err = n.validators(ctx, strconv.FormatUint(slot, 10), "id=0")
	return err == nil
}
