package operator

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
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
		Sign:    n.signer.Sign,
		Peers:   n.connectedPeers,
		Uplink:  n.network.Uplink,
		Request: n.network.Request,
		Submit:  n.proposer.SubmitReservedDuty,
		Release: n.decryption.Release,
		Now:     n.deps.Now,
		Log:     n.deps.Log,
	})
	n.fairOrder.Handle(n.network.Handle)
	n.indexer.onPayload, n.indexer.onSkipped = n.fairOrder.NotePayload, n.fairOrder.NoteSkipped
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
func (c indexedBlocks) LastMissing(h types.Height) types.Height { return c.n.indexer.gaps.last(h) }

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
	if expired, err := c.n.disk.Expired(b, c.n.indexer.retain); err != nil || expired {
		return nil, nil, err
	}
	c.n.tables.TableOrStored(b.Slot.Epoch) // Reading a payload needs the stake table of its epoch.
	data, err := c.n.readPayload(ctx, b)
	if err != nil || !data.Sound {
		return nil, nil, err
	}
	return data.Payload, data.Namespaces, nil
}

// rejectDuty rejects a user's transaction that looks like a decryption key, a list, a cut-off or a blob's reference.
// Only operators produce those. Invalid ones would cost every reader pairings, and can make it ignore the lists that
// follow them in a block.
func (v *apiView) rejectDuty(data []byte) error {
	if (encrypted.IsKeys(data) || fair.IsTagged(data)) && v.tables.Newest().Protocol() >= fair.Protocol ||
		blob.IsReference(data) && v.tables.Newest().Protocol() >= blob.Protocol {
		return api.BadRequest("Change the first 16 bytes of the transaction.",
			"the transaction starts with %q, which is reserved for operators", data[:16])
	}
	return nil
}

// submitFair accepts a transaction for fair ordering. If it is within the rate of the request's reservation, the limits
// on free transactions do not apply. A rejected transaction costs nothing.
func (v *apiView) submitFair(ctx context.Context, tx payload.Transaction) (err error) {
	if err := v.checkSubmission(tx, true); err != nil {
		return fairError(err)
	}
	if err := diskwatch.Check(ctx); err != nil {
		return err
	}
	claim := reservations.ClaimOf(ctx)
	if !claim.Charge(fairorder.Cost(v.tables.Newest().Protocol(), len(tx.Data)) + v.keyCost(tx.Data)) {
		if err = v.admission.admit(tx); err == nil {
			err = ciphertextError(v.decryption.Admit(tx.Namespace, tx.Data, true))
		}
	}
	if err == nil {
		err = v.fairOrder.Submit(tx.Namespace, tx.Data, claim.Lane())
	}
	if err != nil {
		claim.Refund()
	}
	return fairError(err)
}

// fairError converts fairorder.ErrInactive to a response, and returns other errors unchanged.
func fairError(err error) error {
	if errors.Is(err, fairorder.ErrInactive) {
		return api.BadRequest("Wait for the network's upgrade, or submit without fair ordering.", "%v", err)
	}
	return err
}
