package bridge

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// attestationSlots is the number of storage slots that the contract fills when an attestation completes the quorum: one
// for the state root, and one for the L1 block from which withdrawals can use it.
const attestationSlots = 2

var errConflict = errors.New("refusing to attest because the rollup node contradicts an earlier attestation")

func conflictError(number uint64, earlier, now common.Hash) error {
	return fmt.Errorf("%w: the state root of block %d was %s and is now %s. Find out which one is correct. If the "+
		"earlier one was wrong, run `espresso rollup attest --retract %d`", errConflict, number, earlier, now, number)
}

// attestor reports the rollup's state roots to the bridge contract on behalf of one operator. It never attests to two
// different roots for one block.
type attestor struct {
	node     *ethclient.Client
	contract *Contract
	operator common.Address
	history  *history
	readOnly bool // true in a dry run
}

func newAttestor(ctx context.Context, node *ethclient.Client, contract *Contract, operator common.Address,
	dir string) (*attestor, error) {
	a := &attestor{node: node, contract: contract, operator: operator}
	genesis, err := a.header(ctx, 0)
	if err != nil {
		return nil, err
	}
	a.history = newHistory(dir, genesis.Hash(), operator)
	return a, nil
}

func (a *attestor) header(ctx context.Context, number uint64) (*gethtypes.Header, error) {
	header, err := a.node.HeaderByNumber(ctx, new(big.Int).SetUint64(number))
	if err != nil {
		return nil, fmt.Errorf("read block %d from the rollup node: %w", number, err)
	}
	return header, nil
}

// encode returns the call that attests to a finalized block's state root. The returned function checks the root against
// the operator's earlier attestations, and adds it to the local record of them.
func (a *attestor) encode(ctx context.Context, block *gethtypes.Header) txplan.Encoder {
	return func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		number := block.Number.Uint64()
		if err := a.checkHistory(ctx, number); err != nil {
			return nil, err
		}
		if _, err := a.hasAttested(ctx, block); err != nil {
			return nil, err
		}
		if !a.readOnly {
			if err := a.history.add(number, block.Root); err != nil {
				return nil, err
			}
		}
		return a.contract.shared.Attest(opts, a.operator, number, block.Root)
	}
}

// hasAttested reports whether the contract has the operator's attestation to a block. It returns errConflict if that
// attestation has a different root.
func (a *attestor) hasAttested(ctx context.Context, block *gethtypes.Header) (bool, error) {
	earlier, err := a.contract.shared.Attested(at(ctx), block.Number.Uint64(), a.operator)
	switch {
	case err != nil:
		return false, fmt.Errorf("read the attestation for block %d: %w", block.Number, err)
	case earlier != (common.Hash{}) && earlier != block.Root:
		return false, conflictError(block.Number.Uint64(), earlier, block.Root)
	}
	return earlier == block.Root, nil
}

// checkHistory returns errConflict if the node disagrees with the last attestation up to a finalized block. The
// attester would otherwise follow a node that has switched to a different chain.
func (a *attestor) checkHistory(ctx context.Context, finalized uint64) error {
	roots, err := a.history.roots()
	if err != nil {
		return err
	}
	numbers := slices.DeleteFunc(slices.Collect(maps.Keys(roots)), func(n uint64) bool { return n > finalized })
	if len(numbers) == 0 {
		return nil
	}
	last := slices.Max(numbers)
	header, err := a.header(ctx, last)
	if err == nil && header.Root != roots[last] {
		return conflictError(last, roots[last], header.Root)
	}
	return err
}

// Attest reports one state root to the bridge contract. If other attesters have recently attested to a block whose root
// is not yet irreversible (settled), it chooses that block, and otherwise the newest finalized block. dir stores the
// attestation history.
func (s *Session) Attest(ctx context.Context, operator common.Address, dir string) error {
	a, err := newAttestor(ctx, s.Bridge.Node, s.Contract, operator, dir)
	if err != nil {
		return err
	}
	a.readOnly = s.isDryRun()
	block, err := poster.Plan(ctx, s.OnL1.Sender, "state", func() (*gethtypes.Header, error) {
		final, err := s.Bridge.Final(ctx, 1)
		if err != nil {
			return nil, err
		}
		seen := newObserver(s.Contract, s.Bridge.Status.L1Start)
		if err := seen.update(ctx); err != nil {
			s.Note(fmt.Sprintf("warning: cannot read the other attesters' attestations: %v", err))
			return final, nil
		}
		joined, _, err := a.blockToJoin(ctx, seen, final.Number.Uint64(), func(common.Address) bool { return true })
		if joined == nil {
			return final, err
		}
		return joined, err
	})
	if err != nil {
		return err
	}
	_, err = s.send(ctx, s.OnL1, transaction{
		what:     fmt.Sprintf("attest to block %d", block.Number),
		encode:   a.encode(ctx, block),
		gasLimit: withNewSlots(attestationSlots),
	})
	return err
}

// Retract removes an operator's attestation for a block from the contract and from the local history. If the block's
// root has settled (can no longer change), only the history changes.
func (s *Session) Retract(ctx context.Context, operator common.Address, number uint64, dir string) error {
	a, err := newAttestor(ctx, s.Bridge.Node, s.Contract, operator, dir)
	if err != nil {
		return err
	}
	settled, err := poster.Plan(ctx, s.OnL1.Sender, "settled", func() (bool, error) {
		head, err := s.Contract.l1.BlockNumber(ctx)
		if err != nil {
			return false, err
		}
		return s.Contract.settledBy(ctx, number, head+1)
	})
	if err != nil {
		return err
	}
	// After an export, the history must keep the attester stopped until the other wallet has sent the transaction.
	awaitsWallet := false
	if s.OnL1.Export && !settled {
		root, err := s.Contract.shared.Attested(at(ctx), number, operator)
		if err != nil {
			return fmt.Errorf("read the attestation for block %d: %w", number, err)
		}
		if awaitsWallet = root != (common.Hash{}); awaitsWallet {
			s.Note("once this transaction has been mined, run the command again to update the local history")
		}
	}
	if settled || s.OnL1.Export && !awaitsWallet {
		reason := "your attestation for block %d is not in the contract"
		if settled {
			reason = "the root of block %d has settled"
		}
		s.Note(fmt.Sprintf(reason+", so only the local history can change", number))
		s.Result = Result{From: s.OnL1.Address, To: s.Contract.address, Value: new(hexutil.Big), Steps: []Step{}}
	} else if _, err = s.send(ctx, s.OnL1, transaction{
		what: fmt.Sprintf("retract the attestation to block %d", number),
		// Allow extra gas, because retracting costs more if the root is accepted before this transaction is mined.
		gasLimit: func(estimate uint64) uint64 { return 3*estimate + newSlotGas },
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.Contract.shared.Attest(opts, operator, number, common.Hash{})
		},
	}); err != nil {
		return err
	}
	if s.isDryRun() || awaitsWallet {
		return nil
	}
	return a.history.remove(number)
}

// isDryRun reports whether the attestation history must stay unchanged. An export changes it, because another wallet
// can send the transaction at any time.
func (s *Session) isDryRun() bool { return s.OnL1.Sender == nil && !s.OnL1.Export }

// settledBy reports whether a rollup block's state root is settled as of a given L1 block, which means that it was
// accepted and the period for retracting it has ended.
func (c *Contract) settledBy(ctx context.Context, number, l1Block uint64) (bool, error) {
	root, err := c.shared.Roots(at(ctx), number)
	if err != nil {
		return false, fmt.Errorf("read the state root of block %d: %w", number, err)
	}
	return root.StateRoot != (common.Hash{}) && root.ExitsFrom.Uint64() <= l1Block, nil
}
