package remote

import (
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// The call that `remote read` prints must fit into a transaction, even if 1,300 operators did not sign.
func TestFitMovesNonSignersIntoParts(t *testing.T) {
	w := avstest.New(t, avstest.Options{Operators: 1})
	table, digest := w.Crowd(t, 0, 1300), types.Hash{1}
	sound, err := calldata.Certificate(table, types.NewBitmap(0), w.Key(0).Sign(digest), digest)
	if err != nil {
		t.Fatal(err)
	}
	block, r := &w.Start.Block.Words, new(Reading)
	light := &LightClient{Address: w.Deployment.LightClient, chain: w.L1.Client()}
	err = light.fit(t.Context(), r, proofCall{"read", []any{calldata.Words(block), calldata.Below(0, block, nil), sound,
		bindings.NamespacesOpening{Row: common.Big0}, uint64(1)}, table})
	if err != nil || len(r.Parts) != 2 || len(r.Data) == 0 || len(r.Data) > poster.MaxData {
		t.Errorf("%d parts and a call of %d bytes, %v", len(r.Parts), len(r.Data), err)
	}
}

// A block with hubs may never get a soundness certificate, so waiting for one may not help.
func TestReaderCallExplainsAMissingCertificate(t *testing.T) {
	_, nodes := forkAt5(t, "message")
	for flags, want := range map[uint64]string{0: "try again later", types.FlagHubs: "a block with hubs"} {
		block, err := nodes.NamespaceBlock(t.Context(), 5, 1)
		if err != nil {
			t.Fatal(err)
		}
		block.Proof.Soundness = nil
		block.Proof.Finality.Header.Fields.Flags |= flags
		_, err = new(LightClient).readerCall(t.Context(), nodes, block.Proof, bindings.ILightClientBlockProof{}, 1)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
