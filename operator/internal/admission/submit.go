package admission

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/internal/blobs"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
)

// Submit implements api.Node.
func (g *Gate) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	h := tx.Hash()
	if data, ok := fair.CutSubmission(tx.Data); ok {
		return h, g.submitFair(ctx, payload.Transaction{Namespace: tx.Namespace, Data: data})
	}
	if err := g.checkSubmission(tx, false); err != nil {
		return h, err
	}
	if err := diskwatch.Check(ctx); err != nil {
		return h, err
	}
	if g.Batches.HasCertified(h) {
		return h, &mempool.Refusal{Reason: mempool.Duplicate}
	}
	claim := reservations.ClaimOf(ctx)
	if err := g.Enqueue(tx, h, claim); err != nil {
		claim.Refund()
		return h, err
	}
	g.Traces.Submitted(h)
	return h, nil
}

// checkSubmission rejects a transaction that no retry can get accepted. It comes before every check of the node's load.
func (g *Gate) checkSubmission(tx payload.Transaction, fair bool) error {
	if len(tx.Data) > g.TxBytes {
		return &mempool.Refusal{Reason: mempool.TooLarge, Have: len(tx.Data), Limit: g.TxBytes}
	}
	if fair {
		if err := g.FairOrder.Check(tx.Data); err != nil {
			return err
		}
	}
	if err := g.rejectDuty(tx.Data); err != nil {
		return err
	}
	return ciphertextError(g.Decryption.Check(tx.Namespace, tx.Data, fair))
}

// Enqueue adds a transaction to the mempool. If it is within the rate of a reservation, the backlog does not matter.
func (g *Gate) Enqueue(tx payload.Transaction, h types.Hash, claim *reservations.Claim) error {
	if !claim.Charge(len(tx.Data) + mempool.Overhead + g.keyCost(tx.Data)) {
		if g.Pool.Waits(h) { // The first attempt may have used up the rate, or caused the backlog.
			return &mempool.Refusal{Reason: mempool.Duplicate}
		}
		if err := g.backlog.admit(tx); err != nil {
			return err
		}
		if err := g.AdmitNamespace(tx.Namespace); err != nil {
			return err
		}
		if err := ciphertextError(g.Decryption.Admit(tx.Namespace, tx.Data, false)); err != nil {
			return err
		}
	}
	return g.Pool.AddReserved(tx, h, claim.Lane())
}

// rejectDuty rejects a user's transaction that looks like a decryption key, a list, a cut-off or a blob's reference.
// Only operators produce those. Invalid ones would cost every reader pairings, and can make it ignore the lists that
// follow them in a block.
func (g *Gate) rejectDuty(data []byte) error {
	if (encrypted.IsKeys(data) || fair.IsTagged(data)) && g.Tables.Newest().Protocol() >= fair.Protocol ||
		blob.IsReference(data) && g.Tables.Newest().Protocol() >= blob.Protocol {
		return api.BadRequest("Change the first 16 bytes of the transaction.",
			"the transaction starts with %q, which is reserved for operators", data[:16])
	}
	return nil
}

// submitFair accepts a transaction for fair ordering. If it is within the rate of the request's reservation, the limits
// on free transactions do not apply. A rejected transaction costs nothing.
func (g *Gate) submitFair(ctx context.Context, tx payload.Transaction) (err error) {
	if err := g.checkSubmission(tx, true); err != nil {
		return fairError(err)
	}
	if err := diskwatch.Check(ctx); err != nil {
		return err
	}
	claim := reservations.ClaimOf(ctx)
	if !claim.Charge(fairorder.Cost(g.Tables.Newest().Protocol(), len(tx.Data)) + g.keyCost(tx.Data)) {
		if err = g.backlog.admit(tx); err == nil {
			err = ciphertextError(g.Decryption.Admit(tx.Namespace, tx.Data, true))
		}
	}
	if err == nil {
		err = g.FairOrder.Submit(tx.Namespace, tx.Data, claim.Lane())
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

// ciphertextError converts the reason why an encrypted transaction would not be decrypted to a response, so that its
// sender learns why.
func ciphertextError(err error) error {
	var refusal *mempool.Refusal
	switch {
	case err == nil || errors.As(err, &refusal):
		return err
	case errors.Is(err, decryption.ErrBacklog):
		return api.Overloaded("Slow down and retry, or use another node.", "%v", err)
	default:
		return api.BadRequest(
			"Encrypt the transaction again for this network and namespace (docs/rollups/encryption.md).",
			"%v", err)
	}
}

// keyCost returns decryption.Cost, plus the padded key transaction that a ciphertext may need in types.ProtocolPadded.
func (g *Gate) keyCost(tx []byte) int {
	if encrypted.IsCiphertext(tx) && g.Tables.Newest().Protocol() >= types.ProtocolPadded {
		return decryption.Cost(tx) + encrypted.MinBytes
	}
	return decryption.Cost(tx)
}

// SubmitBlob implements api.Blobs. A reservation pays for the blob and its reference, unless nothing is sent.
func (g *Gate) SubmitBlob(ctx context.Context, service *blobs.Service, ns types.NamespaceID,
	data []byte) (schema.OrderedBlob, error) {
	reference := payload.Transaction{Namespace: ns, Data: make([]byte, blob.ReferenceSize(g.Tables.Newest().N()))}
	if len(reference.Data) > g.TxBytes {
		return schema.OrderedBlob{}, fmt.Errorf("%w: a reference has %d bytes, and this node's transactions at most %d",
			api.ErrBlobsOff, len(reference.Data), g.TxBytes)
	}
	if err := diskwatch.Check(ctx); err != nil {
		return schema.OrderedBlob{}, err
	}
	claim, sent := reservations.ClaimOf(ctx), false
	reserved := claim.Charge(len(data) + len(reference.Data))
	if !reserved {
		if err := g.admitFree(reference, claim != nil); err != nil {
			return schema.OrderedBlob{}, err
		}
	}
	ordered, err := service.Submit(ctx, blobs.Submission{
		Namespace: ns,
		Data:      data,
		Reserved:  reserved,
		OnSend:    func() { sent = true },
		Queue: func(tx payload.Transaction, h types.Hash) error {
			return g.Pool.AddReserved(tx, h, claim.Lane())
		},
	})
	if !sent {
		claim.Refund()
	}
	return ordered, err
}

// admitFree decides on a blob that no reservation pays for, before any work is done for it.
func (g *Gate) admitFree(reference payload.Transaction, exceedsReservation bool) error {
	switch {
	case !g.ReservedBlobsOnly:
		if err := g.backlog.admit(reference); err != nil {
			return err
		}
		return g.AdmitNamespace(reference.Namespace)
	case exceedsReservation:
		return fmt.Errorf("%w: it exceeds the reserved rate", api.ErrBlobBusy)
	}
	return fmt.Errorf("%w: this node only accepts them with a reservation", api.ErrBlobsOff)
}
