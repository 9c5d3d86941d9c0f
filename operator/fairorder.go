package operator

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/store"
)

// openFairOrder creates the service that timestamps transactions and signs cut-offs for fair ordering.
func (n *Node) openFairOrder() error {
	n.fairOrder = fairorder.New(fairorder.Config{
		Self:      n.self,
		Separator: n.deps.Start.Domain.Separator(),
		Crypto:    n.deps.crypto(),
		MaxBytes:  n.txLimit(),
		Height:    n.progress.IndexedHeight(),
		Chain:     indexedBlocks{n},
		Epoch:     n.progress.Epoch,
		Committee: func(e types.Epoch) (verify.Committee, bool) {
			if table, known := n.tables.TableOrStored(e); known {
				return table, true
			}
			return nil, false
		},
		Sign:        n.signer.Sign,
		Peers:       n.connectedPeers,
		Link:        n.network,
		Request:     n.network.Request,
		Submit:      n.proposer.SubmitReservedDuty,
		IsPending:   n.pool.Waits,
		IsCertified: n.batches.HasCertified,
		Release:     n.decryption.Release,
		HubsDue:     n.hubsAreDue,
		Now:         n.deps.Now,
		Log:         n.deps.Log,
	})
	n.fairOrder.Handle(n.network.Handle)
	n.indexer.OnPayload, n.indexer.OnSkipped = n.fairOrder.NotePayload, n.fairOrder.NoteSkipped
	n.registry.MustRegister(n.fairOrder.Metrics()...)
	return nil
}

// indexedBlocks implements fairorder.Chain with the blocks that the indexer has processed.
type indexedBlocks struct{ n *Node }

// Await implements fairorder.Chain.
func (c indexedBlocks) Await(ctx context.Context, h types.Height) error {
	return c.n.progress.AwaitIndexed(ctx, h)
}

// IsCurrent implements fairorder.Chain.
func (c indexedBlocks) IsCurrent(h types.Height) bool { return c.n.isCurrent(h) }

// LastMissing implements fairorder.Chain.
func (c indexedBlocks) LastMissing(h types.Height) types.Height { return c.n.indexer.Gaps().Last(h) }

// Block implements fairorder.Chain.
func (c indexedBlocks) Block(h types.Height) (*types.Block, error) {
	b, err := c.n.disk.BlockAt(h)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil //nolint:nilnil // the node started from a later checkpoint, or has pruned the block
	}
	return b, err
}

// Payload implements fairorder.Chain.
func (c indexedBlocks) Payload(ctx context.Context, b *types.Block) ([]byte, []types.Namespace, error) {
	if expired, err := c.n.disk.Expired(b, c.n.retain); err != nil || expired {
		return nil, nil, err
	}
	c.n.tables.TableOrStored(b.Slot.Epoch) // Reading a payload needs the stake table of its epoch.
	data, err := c.n.readPayload(ctx, b)
	if err != nil || !data.Sound {
		return nil, nil, err
	}
	return data.Payload, data.Namespaces, nil
}
