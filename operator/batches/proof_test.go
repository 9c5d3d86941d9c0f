package batches

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// A voter that rebuilds a payload from the batches that a proposal lists gets the leader's commitment, and computes its
// own erasure-coded share. A rollup verifies its namespace against the header, as for any other block.
func TestResolvedPayloadMatchesCommitmentAndProofs(t *testing.T) {
	w := newCluster(t, 4)
	must(t, w.nodes[0].submit(tx(7, "seven from 0")))
	must(t, w.nodes[1].submit(tx(7, "seven from 1")))
	must(t, w.nodes[2].submit(tx(3, "three")))
	w.nodes[3].certified(3)
	led, _, err := w.nodes[3].x.Propose(nil, 1<<16)
	must(t, err)
	com, _ := w.tables.Committee(0)
	var weights []types.Weight
	for range com.N() {
		weights = append(weights, 1)
	}
	params, err := savoiardi.NewParams(weights)
	must(t, err)
	encode := func(r *Resolved) (savoiardi.Claim, *savoiardi.Encoder) {
		t.Helper()
		enc, err := savoiardi.NewEncoder(params)
		must(t, err)
		claim, err := enc.Encode(r.Data, payload.HashTable(r.Table), params.KeepAll())
		must(t, err)
		return claim, enc
	}
	claim, _ := encode(led)
	voted, err := w.nodes[1].x.Resolve(t.Context(), 0, 3, led.Refs, 1<<16)
	must(t, err)
	again, enc := encode(voted)
	if again != claim {
		t.Fatalf("the voter's commitment is %s, the leader's %s", again.Commitment, claim.Commitment)
	}
	raw, err := enc.AppendShare(nil, 1)
	must(t, err)
	share, err := params.DecodeShare(1, claim.Size, raw)
	must(t, err)
	if _, err := params.Verify(claim, 1, share); err != nil {
		t.Errorf("the voter's own share: %v", err)
	}
	header := types.Header{Payload: claim.Commitment, PayloadSize: claim.Size}
	for id, want := range map[types.NamespaceID]int{7: 2, 3: 1, 5: 0} {
		proof, err := payload.Prove(voted.Data, voted.Table, params.Code, enc.ShardRoots(), id)
		must(t, err)
		data, err := payload.Verify(&header, led.Table, params.Code, id, proof)
		if err != nil {
			t.Errorf("namespace %d: %v", id, err)
		}
		got := 0
		for one := range payload.Of(led.Table, id, data) {
			if got++; !bytes.HasPrefix(one, []byte(map[types.NamespaceID]string{7: "seven", 3: "three"}[id])) {
				t.Errorf("namespace %d has %q", id, one)
			}
		}
		if got != want {
			t.Errorf("namespace %d has %d transactions, want %d", id, got, want)
		}
	}
}
