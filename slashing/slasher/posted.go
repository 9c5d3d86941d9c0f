package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
)

// Offenders can keep the last QC of a branch from all nodes, and only post it to the light client. The slasher
// therefore compares every checkpoint with the operators' chains. The latest one is not enough, because a light client
// that is not strict can return to the nodes' branch.

const (
	pollsPerCheckpointScan = 90
	checkpointsPerScan     = 256
	searchesPerScan        = 8 // A search makes dozens of requests to every operator.
	// patientScans is the number of scans for which the slasher waits for missing operators, or for missing logs.
	patientScans = 20
	// maxHiddenLead is how far a checkpoint may be above a chain that has stalled, and still be searched for a fork.
	maxHiddenLead = 32
)

// postedBlock is a block that the light client has accepted.
type postedBlock struct {
	height   types.Height
	hash     types.Hash
	tx       common.Hash
	scan     int         // The scan that has read it.
	epoch    types.Epoch // Only set with conflict.
	conflict error       // Set if an operator has proven another block final, and the fork has no evidence yet.
}

// logGap is a range of L1 blocks whose logs the provider has not returned.
type logGap struct {
	from, to uint64
	failures int // The number of attempts in a row that have read none of them.
}

// postedBlocks holds the checkpoints that are not known to be in the operators' chains. Only scanCheckpoints uses it,
// except that err is safe for concurrent use.
type postedBlocks struct {
	next     uint64 // The first L1 block that has not been requested, or 0.
	gaps     []logGap
	scans    int
	queue    []*postedBlock
	searches int // The number of searches in the current scan.
	conflict atomic.Pointer[error]
}

// err describes a checkpoint that conflicts with an operator's chain, and for which nobody can be slashed yet.
func (p *postedBlocks) err() error {
	if err := p.conflict.Load(); err != nil {
		return *err
	}
	return nil
}

// scanCheckpoints compares the newly finalized checkpoints with the operators' chains. It only returns disk errors.
func (s *Slasher) scanCheckpoints(ctx context.Context, p *postedBlocks) error {
	if len(s.d.Sources) == 0 {
		return nil
	}
	p.scans++
	if err := s.readCheckpoints(ctx, p); err != nil && ctx.Err() == nil {
		s.d.Log.Warn().Err(err).Msg("cannot read all checkpoints of the light client to check them for a fork")
	}
	if len(p.queue) == 0 {
		return nil
	}
	tips := s.tips(ctx, s.operators.group.Available())
	strict := len(p.queue) > checkpointsPerScan && s.isStrict(ctx)
	p.searches = 0
	for left := min(len(p.queue), checkpointsPerScan); left > 0 && p.searches < searchesPerScan; left-- {
		b := p.queue[0]
		p.queue = p.queue[1:]
		done, agreed, err := s.checkPosted(ctx, p, b, tips)
		switch {
		case err != nil:
			return err
		case !done:
			p.queue = append(p.queue, b)
		case agreed && strict: // All earlier checkpoints are ancestors of this one.
			p.queue = slices.DeleteFunc(p.queue, func(o *postedBlock) bool {
				return o.height < b.height && o.conflict == nil
			})
			left = min(left, len(p.queue)+1)
		}
	}
	var conflict error
	if i := slices.IndexFunc(p.queue, func(b *postedBlock) bool { return b.conflict != nil }); i >= 0 {
		conflict = p.queue[i].conflict
	}
	p.conflict.Store(&conflict)
	return nil
}

func (s *Slasher) isStrict(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	strict, err := s.tables.light.STRICT(&bind.CallOpts{Context: ctx})
	return err == nil && strict // Older contracts lack the function.
}

// readCheckpoints queues the Checkpoint events up to the finalized L1 block, newest first. It starts one slashable
// window before that block, or as early as the provider has logs.
func (s *Slasher) readCheckpoints(ctx context.Context, p *postedBlocks) error {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	final, err := s.d.L1.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return fmt.Errorf("read the finalized L1 block: %w", err)
	}
	from, to := p.next, final.Number.Uint64()
	if from == 0 {
		window, err := s.tables.light.Window(&bind.CallOpts{Context: ctx})
		if err != nil {
			return fmt.Errorf("read the slashable window: %w", err)
		}
		from = max(1, s.d.Contracts.Since, to-min(to, window.Uint64()))
	}
	if from > to {
		s.readGaps(ctx, p)
		return nil
	}
	first, err := s.queueCheckpoints(ctx, p, from, to)
	if first > to {
		return err
	}
	p.next = to + 1
	s.readGaps(ctx, p)
	if first > from {
		p.gaps = append(p.gaps, logGap{from: from, to: first - 1})
	}
	return err
}

// readGaps requests the missing logs again, because a provider may limit the range of a query, or have failed once. It
// gives up on those that the provider seems to have pruned.
func (s *Slasher) readGaps(ctx context.Context, p *postedBlocks) {
	var left []logGap
	for _, g := range p.gaps {
		first, err := s.queueCheckpoints(ctx, p, g.from, g.to)
		if g.failures++; first <= g.to {
			g.to, g.failures = first-1, 0
		}
		if g.failures == patientScans {
			s.d.Log.Warn().Err(err).Msg("old checkpoints of the light client are not checked for a fork")
		} else if first > g.from {
			left = append(left, g)
		}
	}
	p.gaps = left
}

// queueCheckpoints queues the events of as many of the L1 blocks as possible, and returns the first of those blocks.
func (s *Slasher) queueCheckpoints(ctx context.Context, p *postedBlocks, from, to uint64) (uint64, error) {
	logs, first, err := ethlogs.Newest(ctx, from, to, func(from, to uint64) ([]gethtypes.Log, error) {
		return s.checkpointLogs(ctx, from, to)
	})
	for _, l := range slices.Backward(logs) {
		if len(l.Topics) == 3 {
			p.queue = append(p.queue, &postedBlock{height: types.Height(l.Topics[1].Big().Uint64()),
				hash: types.Hash(l.Topics[2]), tx: l.TxHash, scan: p.scans})
		}
	}
	return first, err
}

func (s *Slasher) checkpointLogs(ctx context.Context, from, to uint64) ([]gethtypes.Log, error) {
	contract, err := bindings.LightClientMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the light client's ABI: %w", err)
	}
	q := ethereum.FilterQuery{
		FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(to),
		Addresses: []common.Address{s.d.Contracts.LightClient},
		Topics:    [][]common.Hash{{contract.Events["Checkpoint"].ID}},
	}
	if to-from < ethlogs.Recent {
		return s.d.L1.FilterLogs(ctx, q)
	}
	return ethlogs.Filter(ctx, s.d.L1, q)
}

// checkPosted compares a checkpoint with every chain, and collects the evidence if it conflicts with one. agreed is
// true if most operators have the same block. It only returns disk errors.
func (s *Slasher) checkPosted(ctx context.Context, p *postedBlocks, b *postedBlock,
	tips []finalTip) (done, agreed bool, err error) {
	c := s.compareChains(ctx, b, tips)
	// Operators that are offline count at first. Otherwise, a dishonest one could dismiss the checkpoint alone.
	needed := len(s.d.Sources)/2 + 1
	if p.scans-b.scan >= patientScans {
		needed = max(1, (len(tips)+1)/2)
	}
	if c.rival == nil && b.conflict == nil && c.same+c.pruned >= needed {
		return true, c.same >= needed, nil
	}
	if c.rival != nil {
		b.epoch, c.suspect = c.epoch, c.rival
	}
	proven := c.rival != nil || b.conflict != nil
	if proven && s.hasFork(b.epoch) {
		return true, false, nil
	}
	if c.suspect == nil {
		return false, false, nil
	}
	p.searches++
	if err = s.offerPosted(ctx, b, *c.suspect); err == nil || errors.Is(err, ErrDisk) {
		return err == nil, false, err
	}
	if proven && ctx.Err() == nil {
		err = fmt.Errorf("the light client's block %s at height %d conflicts with the chain of %s: %w", b.hash.Short(),
			b.height, c.suspect.from, err)
		if b.conflict == nil {
			s.d.Log.Error().Err(err).Stringer("tx", b.tx).Msg("fork detected, but its offenders cannot be slashed yet")
		}
		b.conflict = err
	}
	return false, false, nil
}

// comparison is what the operators have at the height of a checkpoint.
type comparison struct {
	same, pruned int
	rival        *finalTip   // An operator that has proven another block final, or nil.
	epoch        types.Epoch // The epoch of that block.
	suspect      *finalTip   // An operator that has another block without a proof, or that ends just below it.
}

func (s *Slasher) compareChains(ctx context.Context, b *postedBlock, tips []finalTip) (c comparison) {
	for _, i := range rand.Perm(len(tips)) {
		tip := &tips[i]
		if tip.Height < b.height {
			if b.height-tip.Height <= maxHiddenLead {
				c.suspect = tip
			}
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
		own, err := tip.from.Block(ctx, b.height)
		switch {
		case errors.Is(err, operatorapi.ErrPruned):
			c.pruned++
		case err != nil:
		case own.Hash() == b.hash:
			c.same++
		case own.Height == b.height && s.isFinal(ctx, tip.from, own):
			c.rival, c.epoch = tip, own.Slot.Epoch
		default:
			c.suspect = tip
		}
		cancel()
	}
	return c
}

// isFinal reports whether an operator has a valid checkpoint for a block. Without that test, one dishonest operator
// could fail the health check.
func (s *Slasher) isFinal(ctx context.Context, from Source, b *types.Block) bool {
	c, err := from.Final(ctx, b.Height)
	if err != nil {
		return false
	}
	proof := finality.Proof{Block: b.Words, Checkpoint: c}
	if c.Parent.Height != b.Height {
		if proof.Path, err = from.Path(ctx, b.Height, c.Parent.Height); err != nil {
			return false
		}
	}
	return proof.CheckLinks() == nil && s.verifyCheckpoint(s.tables.along(ctx, from), c) == nil
}

// transactionReader is the part of an Ethereum client that L1 lacks. *ethclient.Client implements it.
type transactionReader interface {
	TransactionByHash(ctx context.Context, hash common.Hash) (tx *gethtypes.Transaction, pending bool, err error)
}

var _ transactionReader = (*ethclient.Client)(nil)

// offerPosted recovers a checkpoint from its transaction, and stores the evidence that it yields with a chain.
func (s *Slasher) offerPosted(ctx context.Context, b *postedBlock, tip finalTip) error {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	l1, ok := s.d.L1.(transactionReader)
	if !ok {
		return errors.New("the Ethereum client cannot read transactions")
	}
	tx, _, err := l1.TransactionByHash(ctx, b.tx)
	if err != nil {
		return fmt.Errorf("read transaction %s: %w", b.tx, err)
	}
	tables, all := s.tables.along(ctx, tip.from), voters{s.operators.group, s.operators.group.Available()}
	err = errors.New("its input does not have the checkpoint")
	for _, c := range branches.Posted(tx.Data(), b.hash) {
		if err = s.verifyCheckpoint(tables, c); err != nil {
			continue
		}
		if c.IsOpening() {
			return s.offerOpening(ctx, c, tip, all)
		}
		return s.offerHidden(ctx, branches.CommitOf(c), c, tip, &all)
	}
	return fmt.Errorf("recover the certificate from transaction %s: %w", b.tx, err)
}
