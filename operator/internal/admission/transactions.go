package admission

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
)

// Submit accepts an ordinary, encrypted or fair transaction. It returns the hash, even if there is an error.
func (g *Gate) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	h := tx.Hash()
	if data, ok := fair.CutSubmission(tx.Data); ok {
		return h, fairError(g.submitFair(ctx, payload.Transaction{Namespace: tx.Namespace, Data: data}))
	}
	return h, g.submitToPool(ctx, tx, h)
}

func (g *Gate) submitToPool(ctx context.Context, tx payload.Transaction, h types.Hash) error {
	if err := g.validate(tx, false); err != nil {
		return err
	}
	return g.admit(ctx, submission{
		namespace: tx.Namespace,
		size:      len(tx.Data),
		cost:      len(tx.Data) + mempool.Overhead + g.keyCost(tx.Data),
		check:     func(reserved bool) error { return duplicateIf(g.isPending(h, reserved)) },
		accept: func(lane mempool.Lane) (bool, error) {
			if g.cfg.IsFinal != nil && g.cfg.IsFinal(h) {
				return false, &mempool.Refusal{Reason: mempool.Decided}
			}
			if err := g.limitCiphertext(tx, false, lane); err != nil {
				return false, err
			}
			if err := g.cfg.Pool.AddReserved(tx, h, lane); err != nil {
				return false, err
			}
			g.cfg.Traces.Submitted(h)
			return true, nil
		},
	})
}

// isPending reports whether a submission is a duplicate. A reservation may pay for a transaction in the pool, which
// then moves to its lane.
func (g *Gate) isPending(h types.Hash, reserved bool) bool {
	return g.cfg.Batches.HasCertified(h) || !reserved && g.cfg.Pool.Waits(h)
}

func (g *Gate) submitFair(ctx context.Context, tx payload.Transaction) error {
	if err := g.validate(tx, true); err != nil {
		return err
	}
	protocol := g.cfg.Tables.Newest().Protocol()
	return g.admit(ctx, submission{
		namespace:        tx.Namespace,
		size:             fairorder.OrderedBytes(protocol, len(tx.Data)),
		cost:             fairorder.Cost(protocol, len(tx.Data)) + g.keyCost(tx.Data),
		limitsNamespaces: true,
		check:            func(bool) error { return duplicateIf(g.cfg.FairOrder.IsPending(tx.Namespace, tx.Data)) },
		accept: func(lane mempool.Lane) (bool, error) {
			err := g.limitCiphertext(tx, true, lane)
			if err == nil {
				err = g.cfg.FairOrder.Submit(tx.Namespace, tx.Data, lane)
			}
			return err == nil, err
		},
	})
}

// validate rejects a transaction that no retry can get accepted. It comes before every check of the node's load.
func (g *Gate) validate(tx payload.Transaction, isFair bool) error {
	if len(tx.Data) > g.cfg.TxBytes {
		return &mempool.Refusal{Reason: mempool.TooLarge, Have: len(tx.Data), Limit: g.cfg.TxBytes}
	}
	if isFair {
		if err := g.cfg.FairOrder.Check(tx.Data); err != nil {
			return err
		}
	}
	if err := g.rejectDuty(tx.Data); err != nil {
		return err
	}
	return ciphertextError(g.cfg.Decryption.Check(tx.Namespace, tx.Data, isFair))
}

// rejectDuty rejects a user's transaction that looks like a decryption key, a list, a cut-off or a blob's reference.
// Only operators produce those. Invalid ones would cost every reader pairings, and can make it ignore the lists that
// follow them in a block.
func (g *Gate) rejectDuty(data []byte) error {
	if (encrypted.IsKeys(data) || fair.IsTagged(data)) && g.cfg.Tables.Newest().Protocol() >= fair.Protocol ||
		blob.IsReference(data) && g.cfg.Tables.Newest().Protocol() >= blob.Protocol {
		return api.BadRequest("Change the first 16 bytes of the transaction.",
			"the transaction starts with %q, which is reserved for operators", data[:16])
	}
	return nil
}

// keyCost returns decryption.Cost, plus the padded key transaction that a ciphertext may need in types.ProtocolPadded.
func (g *Gate) keyCost(tx []byte) int {
	if encrypted.IsCiphertext(tx) && g.cfg.Tables.Newest().Protocol() >= types.ProtocolPadded {
		return decryption.Cost(tx) + encrypted.MinBytes
	}
	return decryption.Cost(tx)
}

// limitCiphertext applies the limits on free ciphertexts. It accepts any other transaction.
func (g *Gate) limitCiphertext(tx payload.Transaction, isFair bool, lane mempool.Lane) error {
	if lane.Rate > 0 {
		return nil
	}
	return ciphertextError(g.cfg.Decryption.Admit(tx.Namespace, tx.Data, isFair))
}

func duplicateIf(pending bool) error {
	if pending {
		return &mempool.Refusal{Reason: mempool.Duplicate}
	}
	return nil
}

// ciphertextError converts the reason why an encrypted transaction would not be decrypted to a response, so that its
// sender learns why.
func ciphertextError(err error) error {
	if _, refused := errors.AsType[*mempool.Refusal](err); err == nil || refused {
		return err
	}
	if errors.Is(err, decryption.ErrBacklog) {
		return api.Overloaded("Slow down and retry, or use another node.", "%v", err)
	}
	if errors.Is(err, decryption.ErrHubs) {
		return api.BadRequest("See docs/internals/hubs.md for the features that are off.", "%v", err)
	}
	return api.BadRequest("Encrypt the transaction again for this network and namespace (docs/rollups/encryption.md).",
		"%v", err)
}

// fairError converts fairorder.ErrInactive to a response, and returns other errors unchanged.
func fairError(err error) error {
	if errors.Is(err, fairorder.ErrInactive) {
		return api.BadRequest("Wait for the network's upgrade, or submit without fair ordering.", "%v", err)
	}
	return err
}
