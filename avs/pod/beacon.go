package pod

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
)

const (
	// lagTolerance is how long a beacon node may take to import a block that the RPC endpoint already has.
	lagTolerance = 4 * time.Second
	// deferredBlocks is how many execution blocks must follow a block under Gloas before its requests are known to be
	// applied. The beacon block of the first one has applied them, and the second one contains the root of that beacon
	// block or of a descendant. Counting slots would not be enough, because a slot may have no block, and a beacon
	// block may leave out its parent's payload.
	deferredBlocks = 2
	// deferredTimeout is how long to wait for those blocks.
	deferredTimeout = 5 * time.Minute
)

// syncedHead returns the newest execution block, and the slot of a beacon head that has reached it. It returns
// ErrRefused if the beacon node is syncing or behind.
func syncedHead(ctx context.Context, chain enroll.Chain, node *beaconchain.Node) (*types.Header, uint64, error) {
	head, err := chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, 0, fmt.Errorf("read the newest block: %w", err)
	}
	if head.ParentBeaconRoot == nil {
		return nil, 0, refused("block %s has no parent beacon block root: this chain lacks EIP-4788", head.Number)
	}
	var slot uint64
	deadline := time.Now().Add(lagTolerance)
	err = poll(ctx, func() (_ bool, err error) {
		slot, err = node.SyncedHead(ctx, beaconchain.Root(*head.ParentBeaconRoot))
		if errors.Is(err, beaconchain.ErrBehind) && time.Now().Before(deadline) {
			return false, nil
		}
		return true, err
	})
	if errors.Is(err, beaconchain.ErrSyncing) || errors.Is(err, beaconchain.ErrBehind) {
		err = fmt.Errorf("%w: %w. Wait until it is synced, or use a different node for --beacon", ErrRefused, err)
	}
	return head, slot, err
}

// beaconView is a snapshot of the beacon chain that includes the effects of an execution block.
type beaconView struct {
	*beaconchain.Snapshot
	block uint64
}

// viewBeacon reads the given validators and the beacon chain's queues from a synced node.
func (p *Pod) viewBeacon(ctx context.Context, node *beaconchain.Node, keys []beaconchain.Pubkey) (*beaconView, error) {
	if err := p.checkSameChain(ctx, node); err != nil {
		return nil, err
	}
	head, slot, err := syncedHead(ctx, p.chain, node)
	if err != nil {
		return nil, err
	}
	if head.Number.Uint64() < p.last {
		return nil, fmt.Errorf("the RPC endpoint is at block %s, before block %d with the last transaction",
			head.Number, p.last)
	}
	if slot, err = p.appliedSlot(ctx, node, head, slot); err != nil {
		return nil, err
	}
	snapshot, err := node.Snapshot(ctx, slot, keys...)
	if err != nil {
		return nil, err
	}
	return &beaconView{snapshot, head.Number.Uint64()}, nil
}

// appliedSlot returns the slot of a beacon state that has applied the deposits and requests of an execution block. slot
// is what syncedHead returned for that block. Under Gloas, it waits for further blocks.
func (p *Pod) appliedSlot(ctx context.Context, node *beaconchain.Node, block *types.Header,
	slot uint64) (uint64, error) {
	fork, err := gloasAt(ctx, node, slot)
	if err != nil || !fork.active() && !gaslimit.IsAmsterdam(block) {
		return slot, err
	}
	want := block.Number.Uint64() + deferredBlocks
	p.cfg.Notify(fmt.Sprintf("waiting for block %d, because the beacon chain applies requests with a delay", want))
	ctx, cancel := context.WithTimeout(ctx, deferredTimeout)
	defer cancel()
	err = poll(ctx, func() (bool, error) {
		if number, err := p.chain.BlockNumber(ctx); err != nil || number < want {
			return false, err
		}
		head, at, err := syncedHead(ctx, p.chain, node)
		slot = at
		return err == nil && head.Number.Uint64() >= want, err
	})
	if err != nil {
		return 0, fmt.Errorf("wait until the beacon chain has applied block %s: %w", block.Number, err)
	}
	// After a reorg, the block's transactions may be in a later block that is not applied yet.
	now, err := p.chain.HeaderByNumber(ctx, block.Number)
	if err != nil {
		return 0, fmt.Errorf("read block %s: %w", block.Number, err)
	}
	if now.Hash() != block.Hash() {
		return 0, fmt.Errorf("a reorg has replaced block %s: run the command again", block.Number)
	}
	return slot, nil
}

// checkSameChain returns an error if the beacon node follows a different deposit contract than the EigenPodManager.
func (p *Pod) checkSameChain(ctx context.Context, node *beaconchain.Node) error {
	chainID, address, err := node.DepositContract(ctx)
	if err != nil {
		return err
	}
	contract, err := p.depositContract(ctx)
	if err != nil {
		return err
	}
	if chainID != p.cfg.Deployment.ChainID || common.Address(address) != contract {
		return refused("the beacon node (--beacon) is on a different chain: it follows deposits on chain %d at %s, "+
			"not on chain %d at %s", chainID, common.Address(address), p.cfg.Deployment.ChainID, contract)
	}
	return nil
}

func (p *Pod) depositContract(ctx context.Context) (common.Address, error) {
	contract, err := p.manager.EthPOS(&bind.CallOpts{Context: ctx})
	if err != nil {
		return contract, fmt.Errorf("read the deposit contract from EigenPodManager: %w", revert.Explain(err))
	}
	return contract, nil
}

// describe returns a validator's entry for Result.Validators. The beacon chain does not have to know the validator.
func (v *beaconView) describe(key beaconchain.Pubkey, format string, a ...any) Standing {
	out := Standing{Pubkey: key[:], Text: fmt.Sprintf(format, a...)}
	if listed := v.Validator(key); listed != nil {
		index := int(listed.Index)
		out.Index, out.Gwei = &index, listed.Balance
	}
	return out
}

// short abbreviates a validator's public key for messages.
func short(key beaconchain.Pubkey) string { return fmt.Sprintf("0x%x…", key[:6]) }
