package operator

import (
	"context"
	"slices"
	"sync"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// finalizedChain is the node's read-only access to finalized Ethereum blocks. The Ethereum type implements it.
type finalizedChain interface {
	epochs.TableSource
	Watch(ctx context.Context) <-chan types.L1Ref
	Header(ctx context.Context, hash types.Hash) (*gethtypes.Header, error)
}

// Ethereum reads the contracts of one deployment from L1.
type Ethereum struct {
	*chain.Chain
	reader     *registry.Reader
	deployment *deployment.Deployment
}

// NewEthereum returns a reader for deployment d on chain c.
func NewEthereum(c *chain.Chain, d *deployment.Deployment) Ethereum {
	return Ethereum{c, registry.NewReader(c, d), d}
}

// Table returns the operators and their sockets at a finalized block. Results are cached by block hash.
func (e Ethereum) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	t, err := e.reader.Table(ctx, at)
	if err != nil {
		return nil, nil, err
	}
	return t.Members, t.Sockets, nil
}

// Releases returns the software releases that the AVS admin announced in the given range of L1 blocks.
func (e Ethereum) Releases(ctx context.Context, from, to uint64) ([]registry.Release, error) {
	return registry.Releases(ctx, e.Chain, e.deployment, max(from, e.deployment.DeployedAtBlock), to)
}

// followL1 passes each newly finalized L1 block to the node's components, until ctx ends.
func (n *Node) followL1(ctx context.Context) error {
	var warned types.Epoch // The last epoch for which the stake table's coming expiry was logged.
	noteFinalized := func(ref types.L1Ref) {
		n.epochs.NoteFinalized(ref)
		n.releases.noteFinalized(ref)
		n.electedGate.finalized.Store(&ref)
		n.l1Events.noteFinalized(ref)
		n.operatorMetrics.noteFinalized(ref)
		n.progress.Health.NoteFinalizedL1(ref.Number)
		e := n.progress.Epoch()
		end := n.deps.Start.Params.First(e + 1)
		n.progress.Health.NoteEpochProgress(e, uint64(end-min(end, n.progress.IndexedHeight())))
		if com, ok := n.tables.Table(e); ok && e > warned && !n.progress.Health.TableLasts(com) {
			warned = e
			n.deps.Log.Warn().Uint64("epoch", uint64(e)).Uint64("l1_block", ref.Number).
				Uint64("expires", com.Expires()).
				Msg("the stake table may expire before the epoch ends; if it does, no transactions are ordered " +
					"until the next epoch")
		}
	}
	return watchL1(ctx, n.deps.L1, n.tip.Header.L1.Number, noteFinalized, n.consensus.Deliver, n.deps.Log)
}

// maxL1Gap is the maximum number of finalized headers that are read in one pass, during which this node cannot vote.
// After a longer gap, the newest headers are enough, because leaders either reference a recent block or repeat the
// parent's.
const maxL1Gap = 512

// watchL1 delivers every finalized L1 block to the state machine in order, starting with block from. It only skips
// blocks after a gap of more than maxL1Gap. It calls noteFinalized even while deliver blocks, because the state machine
// only starts once peers are connected, and finding them can need a newer operator set.
func watchL1(ctx context.Context, l1 finalizedChain, from uint64,
	noteFinalized func(types.L1Ref), deliver func(context.Context, hotshot.Event) error, log zerolog.Logger) error {
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	newest := make(chan types.L1Ref, 1) // A newer block replaces the one that is queued.
	watching.Go(func() {
		defer close(newest)
		for ref := range l1.Watch(ctx) {
			noteFinalized(ref)
			select {
			case <-newest:
			default:
			}
			newest <- ref
		}
	})
	next := from
	for ref := range newest {
		blocks, err := ancestry(ctx, l1, ref, next)
		if err != nil {
			log.Warn().Err(err).Uint64("l1_block", ref.Number).
				Msg("failed to read finalized L1 blocks; retrying at the next finalized block")
			continue
		}
		if len(blocks) == 0 {
			continue
		}
		next = ref.Number + 1
		if err := deliver(ctx, hotshot.L1Finalized{L1: blocks}); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// ancestry returns ref and its ancestors back to block from, in ascending order. It follows parent hashes, and returns
// at most maxL1Gap blocks.
func ancestry(ctx context.Context, l1 finalizedChain, ref types.L1Ref, from uint64) ([]types.L1Ref, error) {
	var out []types.L1Ref
	for at := ref; at.Number >= from && len(out) < maxL1Gap; {
		out = append(out, at)
		if at.Number == from || at.Number == 0 {
			break
		}
		header, err := l1.Header(ctx, at.Hash)
		if err != nil {
			return nil, err
		}
		at = types.L1Ref{Number: at.Number - 1, Hash: types.Hash(header.ParentHash)}
	}
	slices.Reverse(out)
	return out, nil
}
