package blobs

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func TestServiceWithHubsRejectsBlobsAndReadsNoPayloads(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(1, 0)
	f.want(f.send(1, b), nil)
	hubs, mesh := true, f.table
	f.HubsDue = func() bool { return hubs }
	f.want(f.submit(1, false, 1), errHubs)
	f.HasHubs = f.HubsDue
	_, err := f.CheckBlock(t.Context(), 1)
	f.want(err, errPaused)
	f.table = mesh.WithTerms(committee.Terms{Protocol: mesh.Protocol(), Dialable: types.SetOf(types.NewBitmap(1))})
	f.want(f.send(1, f.newBlob(1, 1)), errHubs)
	_, err = f.CheckBlock(t.Context(), 1)
	f.want(err, nil)
	f.advance(100, b) // The share is retained, because a block that was not read may refer to it.
	f.free = 0
	if f.want(f.ReceiptProblem(f.table), nil); f.payloadReads.Load() > 0 {
		t.Errorf("%d payloads were read", f.payloadReads.Load())
	}
	hubs, f.table, f.free = false, mesh, 1<<30
	f.want(f.submit(2, false, 1), nil)
}
