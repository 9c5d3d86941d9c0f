package operator

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// A payload can expire while it waits for its soundness certificate, for example if the chain's L1 block jumps ahead.
func TestNodeDoesNotSignForPayloadThatItLacks(t *testing.T) {
	runCluster(t, 2, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(0, 1)
		n, a := w.nodes[0], types.Availability{Payload: types.Hash{1}}
		if _, err := (durableSigner{n}).Sign(a); err == nil {
			t.Error("the node signs for a payload that it does not store")
		}
		if err := n.disk.PutShare(a.Epoch, a.Payload, []byte{1}); err != nil {
			t.Fatal(err)
		}
		if _, err := (durableSigner{n}).Sign(a); err != nil {
			t.Errorf("the node does not sign for a stored share: %v", err)
		}
	})
}
