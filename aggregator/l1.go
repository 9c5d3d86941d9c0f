package aggregator

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// L1 is the part of an Ethereum client that the aggregator needs. *ethclient.Client implements it.
type L1 interface {
	bind.ContractCaller
	HeaderByNumber(ctx context.Context, number *big.Int) (*gethtypes.Header, error)
	NonceAt(ctx context.Context, account common.Address, number *big.Int) (uint64, error)
	PendingNonceAt(ctx context.Context, account common.Address) (uint64, error)
}

// l1State is the state of Ethereum and the light client at one L1 block.
type l1State struct {
	height    types.Height // The height that the light client has finalized.
	block     types.Hash
	updatedAt time.Time // When that height was posted.
	// nextRootEpoch is the epoch whose root block, which fixes a future stake table, the light client expects next.
	nextRootEpoch    types.Epoch
	nextRoot         types.Height // The height of nextRootEpoch's root block.
	epochBlocks      types.Height // The number of blocks in an epoch.
	head             uint64       // The number of the L1 head.
	now              time.Time    // The timestamp of the L1 head.
	gasPrice         *big.Int     // The base fee, in wei per gas.
	peerPending      bool         // Whether another aggregator has a pending transaction.
	rootTableExpired bool         // Whether nextRootEpoch's stake table has expired, but not the next one.
	expired          error        // Set if every checkpoint would revert because the tables have expired.

	hash       common.Hash   // The hash of the L1 head.
	postedAt   uint64        // The L1 block of the last checkpoint.
	validUntil [2]uint64     // When the tables of nextRootEpoch and the next epoch expire (see tableExpiry).
	fund       *FundStatus   // Nil unless a fund is configured.
	fundMaxAge time.Duration // The age of the oldest block that the fund pays for, or 0 if it has no limit.
	strict     bool          // Whether a checkpoint must prove that it extends block.
	openings   bool          // Whether the light client accepts the opening of an epoch as a checkpoint.
}

func (l *l1State) params() *types.Params { return &types.Params{EpochBlocks: uint64(l.epochBlocks)} }

// readL1 returns the current L1 state. To save requests, it returns the cached state until a new L1 block is expected,
// and rereads most of the light client's values only after a checkpoint.
func (a *Aggregator) readL1(ctx context.Context) (*l1State, error) {
	ctx, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	if a.seen != nil && time.Now().Before(a.blocks.Next()) {
		return a.seen, nil
	}
	head, err := a.d.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read L1 head: %w", err)
	}
	a.blocks.Saw(head, time.Now())
	if a.seen != nil && a.seen.hash == head.Hash() {
		return a.seen, nil
	}
	l, err := a.readLightClient(ctx, head)
	if err == nil {
		l.peerPending, err = a.isPeerPending(ctx, l.now)
	}
	if err != nil {
		return nil, err
	}
	a.seen = l
	return l, nil
}

// readLightClient reads the light client's state at an L1 block.
func (a *Aggregator) readLightClient(ctx context.Context, head *gethtypes.Header) (*l1State, error) {
	at := &bind.CallOpts{Context: ctx, BlockHash: head.Hash()}
	f, err := a.lightClient.Finalized(at)
	if err != nil {
		return nil, fmt.Errorf("read the light client's finalized block: %w", err)
	}
	l := &l1State{
		height: types.Height(f.Height), block: f.BlockHash, postedAt: f.L1Block,
		head: head.Number.Uint64(), hash: head.Hash(), now: time.Unix(int64(head.Time), 0), gasPrice: head.BaseFee,
	}
	// While an endpoint imports a block, it may mix that block's state into its responses for the previous one. Values
	// that were read before the checkpoint's own block are therefore not reused.
	if old := a.seen; old != nil && old.block == l.block && old.postedAt == l.postedAt && old.postedAt <= old.head {
		l.updatedAt, l.nextRootEpoch, l.nextRoot, l.epochBlocks, l.validUntil = old.updatedAt, old.nextRootEpoch,
			old.nextRoot, old.epochBlocks, old.validUntil
	} else if err := a.readCheckpointState(at, l); err != nil {
		return nil, err
	}
	a.checkExpiry(l)
	if err := a.readFund(at, l); err != nil {
		return nil, err
	}
	return l, a.readConstants(at, l)
}

// readConstants reads the values that never change, unless an earlier poll has.
func (a *Aggregator) readConstants(at *bind.CallOpts, l *l1State) (err error) {
	if old := a.seen; old != nil {
		l.strict, l.openings, l.fundMaxAge = old.strict, old.openings, old.fundMaxAge
		return nil
	}
	if l.openings, err = deployment.AcceptsOpenings(at, a.d.L1, a.d.LightClient); err != nil {
		return err
	}
	if l.strict, err = deployment.IsStrict(at, a.d.L1, a.d.LightClient); err != nil || l.fund == nil {
		return err
	}
	if l.fundMaxAge, err = a.readFundMaxAge(at); err != nil {
		return fmt.Errorf("read the checkpoint fund %s: %w", a.set.Fund.Address, err)
	}
	return nil
}

// readCheckpointState reads the values that only change when a checkpoint is posted.
func (a *Aggregator) readCheckpointState(at *bind.CallOpts, l *l1State) error {
	root, err := a.lightClient.NextRoot(at)
	if err != nil {
		return fmt.Errorf("read the light client's next epoch root: %w", err)
	}
	chain, err := a.lightClient.Parameters(at)
	if err != nil {
		return fmt.Errorf("read the chain parameters from the light client: %w", err)
	}
	postedAt, err := a.d.L1.HeaderByNumber(at.Context, new(big.Int).SetUint64(l.postedAt))
	if err != nil {
		return fmt.Errorf("read L1 block %d: %w", l.postedAt, err)
	}
	l.updatedAt, l.nextRootEpoch = time.Unix(int64(postedAt.Time), 0), types.Epoch(root.Epoch)
	l.nextRoot, l.epochBlocks = types.Height(root.Height), types.Height(chain.EpochBlocks)
	for i := range l.validUntil {
		if l.validUntil[i], err = a.tableExpiry(at, root.Epoch+uint64(i)); err != nil {
			return err
		}
	}
	return nil
}

// ErrExpired means that the light client rejects all certificates, because the stake tables of its current epoch and of
// the next one have both expired.
var ErrExpired = errors.New(
	"the stake tables on L1 have expired, so every checkpoint would revert: run `espresso aggregator resume`")

// pendingTx is another aggregator's pending transaction.
type pendingTx struct {
	nonce uint64
	since time.Time
}

// isPeerPending reports whether another aggregator has a pending transaction. A transaction that has been pending for
// more than two turns is considered stuck and is ignored.
func (a *Aggregator) isPeerPending(ctx context.Context, now time.Time) (bool, error) {
	waiting := false
	for _, peer := range a.set.Peers {
		if peer == a.d.Poster.Address() {
			continue
		}
		mined, err := a.d.L1.NonceAt(ctx, peer, nil)
		if err != nil {
			return false, fmt.Errorf("read the nonce of aggregator %s: %w", peer, err)
		}
		pending, err := a.d.L1.PendingNonceAt(ctx, peer)
		if err != nil {
			return false, fmt.Errorf("read the pending nonce of aggregator %s: %w", peer, err)
		}
		switch s, known := a.peerTxs[peer]; {
		case pending <= mined:
			delete(a.peerTxs, peer)
		case !known || s.nonce != mined:
			a.peerTxs[peer] = pendingTx{mined, now}
			waiting = true
		default:
			waiting = waiting || now.Sub(s.since) < 2*a.set.Policy.turn()
		}
	}
	return waiting, nil
}

// tableCommitment returns the commitment to an epoch's stake table. It takes it from the block that fixed that table
// (the epoch root) if the aggregator has verified that block, and from the light client otherwise.
func (a *Aggregator) tableCommitment(ctx context.Context, epoch types.Epoch) (types.Hash, error) {
	if epoch >= 2 {
		if p := a.roots[epoch-2]; p != nil && !p.Block.Header.NextTable.IsZero() {
			return p.Block.Header.NextTable, nil
		} else if p != nil {
			// The block that should fix this epoch's stake table commits to none, because no operator had the minimum
			// weight. The previous epoch's table is reused.
			return a.tableCommitment(ctx, epoch-1)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	held, err := a.lightClient.TableOf(&bind.CallOpts{Context: ctx}, uint64(epoch))
	return held, err
}
