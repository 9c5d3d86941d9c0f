package blobs

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

func withHubs(mesh *committee.Committee) *committee.Committee {
	return mesh.WithTerms(committee.Terms{Protocol: mesh.Protocol(), Dialable: types.SetOf(types.NewBitmap(1))})
}

func TestServiceWithHubsRejectsBlobsAndReadsNoPayloads(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(1, 0)
	f.want(f.send(1, b), nil)
	hubs, mesh := true, f.table
	f.HubsDue = func() bool { return hubs }
	f.want(f.submit(1, false, 1), errHubs)
	f.HasHubs, f.table = f.HubsDue, withHubs(mesh)
	f.want(f.send(1, f.newBlob(1, 1)), errHubs)
	_, err := f.CheckBlock(t.Context(), 1)
	f.want(err, nil)
	f.advance(100, b) // The share is retained, because a block that was not read may refer to it.
	f.free = 0
	if f.want(f.ReceiptProblem(f.table), nil); f.payloadReads.Load() > 0 {
		t.Errorf("%d payloads were read", f.payloadReads.Load())
	}
	hubs, f.table, f.free = false, mesh, 1<<30
	f.want(f.submit(2, false, 1), nil)
}

// laterHubs is a chain that has hubs after epoch 0.
type laterHubs struct{ *fixture }

func (c laterHubs) Committee(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	if e > 0 {
		return withHubs(c.table), nil
	}
	return c.table, nil
}

// The second reference is in the first epoch with hubs, which is the last one that its receipts cover.
func TestServiceWithHubsRestoresTheSharesOfEarlierBlobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.Chain, f.HasHubs = laterHubs{f}, func() bool { return true }
		early, late := f.newBlob(3, 1), f.newBlob(3, 2)
		f.served = map[blob.ID]*blobtest.Blob{early.ID(): early, late.ID(): late}
		f.orderAt(5, early)
		f.orderAt(20, late)
		began := time.Now()
		for _, h := range []types.Height{5, 20, 33} {
			_, err := f.CheckBlock(t.Context(), h)
			f.want(err, nil)
		}
		if reads, took := f.payloadReads.Load(), time.Since(began); reads != 2 || took == 0 {
			t.Errorf("%d payloads were read in %v, want 2 at a limited rate", reads, took)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		f.repairShares(ctx)
		f.advance(40, early, late)
	})
}
