package admission

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/blobs"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
)

// SubmitBlob has the service disperse a blob, and returns once its reference is final. A reservation pays for the blob
// and its reference, unless nothing is sent.
func (g *Gate) SubmitBlob(ctx context.Context, service *blobs.Service, ns types.NamespaceID,
	data []byte) (ordered schema.OrderedBlob, err error) {
	reference := blob.ReferenceSize(g.cfg.Tables.Newest().N())
	if reference > g.cfg.TxBytes {
		return ordered, fmt.Errorf("%w: a reference has %d bytes, and this node's transactions at most %d",
			api.ErrBlobsOff, reference, g.cfg.TxBytes)
	}
	err = g.admit(ctx, submission{
		namespace: ns,
		size:      reference,
		cost:      len(data) + reference,
		check:     func(reserved bool) error { return g.checkReservedOnly(ctx, reserved) },
		accept: func(lane mempool.Lane) (sent bool, err error) {
			ordered, err = service.Submit(ctx, blobs.Submission{
				Namespace: ns,
				Data:      data,
				Reserved:  lane.Rate > 0,
				OnSend:    func() { sent = true },
				Queue: func(tx payload.Transaction, h types.Hash) error {
					return g.cfg.Pool.AddReserved(tx, h, lane)
				},
			})
			return sent, err
		},
	})
	return ordered, err
}

// checkReservedOnly rejects a free blob if the node only accepts reserved ones.
func (g *Gate) checkReservedOnly(ctx context.Context, reserved bool) error {
	switch {
	case reserved || !g.cfg.ReservedBlobsOnly:
		return nil
	case reservations.ClaimOf(ctx) != nil:
		return fmt.Errorf("%w: it exceeds the reserved rate", api.ErrBlobBusy)
	}
	return fmt.Errorf("%w: this node only accepts them with a reservation", api.ErrBlobsOff)
}
