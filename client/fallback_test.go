package client_test

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func TestClientPassesSeveralEpochsWithoutASteadyCommit(t *testing.T) {
	c := apitest.FallbackChain(t, 5, "real")
	nodes := dial(t, serve(t, node(c)).URL)
	for name, v := range map[string]*client.Verifier{"genesis": client.Trust(c.Domain, c.Epochs, c.Table(0)),
		"the middle of an epoch": anchoredAt(c, 40), "the end of an epoch": anchoredAt(c, 64)} {
		for h := types.Height(1); h <= 80; h++ {
			if got, err := nodes.Verified(t.Context(), v, h, 42); err != nil || got.Block != c.Blocks[h].Hash() {
				t.Fatalf("from %s, height %d: %v", name, h, err)
			}
		}
		if _, err := nodes.Verified(t.Context(), v, 81, 42); err == nil {
			t.Errorf("from %s, the opening of an epoch proved its first block", name)
		}
	}
}

func TestClientPasses520BlocksWithoutASteadyCommit(t *testing.T) {
	c := apitest.NewChain(t, 1, 1)
	c.Epochs.EpochBlocks = types.MaxEpochBlocks
	for h := 1; h <= 560; h++ {
		c.Fallback = h >= 10 && h < 530
		c.Append()
	}
	nodes := dial(t, serve(t, node(c)).URL)
	for _, v := range []*client.Verifier{verifier(c), anchoredAt(c, 550)} {
		for _, h := range []types.Height{9, 10, 17, 18, 20, 540} {
			_, proof, err := nodes.Prove(t.Context(), v, h, 1, false)
			if err != nil || (len(proof.Finality.TreePath) > 0) != (h < 18) {
				t.Errorf("height %d has no proof, or one of the wrong form: %v", h, err)
			}
		}
	}
}

func TestVerifierRejectsFalseTreePaths(t *testing.T) {
	c := apitest.FallbackChain(t, 1, "real")
	name := func(f *schema.Finality, b types.Words) {
		f.Header, f.Hash, f.Height = schema.NewHeader(&b), schema.BlockHash(b.Hash()), uint64(b.Height)
	}
	for what, change := range map[string]func(*schema.Finality){
		"another node":    func(f *schema.Finality) { f.TreePath[0][0]++ },
		"a short path":    func(f *schema.Finality) { f.TreePath = f.TreePath[1:] },
		"no path":         func(f *schema.Finality) { f.TreePath = nil },
		"headers as well": func(f *schema.Finality) { f.Path = []schema.Header{f.Checkpoint.Parent} },
		"another block":   func(f *schema.Finality) { name(f, c.Blocks[13].Words) },
		"the child":       func(f *schema.Finality) { name(f, c.Blocks[17].Words) },
	} {
		f := &proofOf(t, c, 12, 42).Finality
		if _, err := verifier(c).Finality(f); err != nil {
			t.Fatal(err)
		}
		change(f)
		if _, err := verifier(c).Finality(f); !errors.Is(err, client.ErrProof) {
			t.Errorf("%s: got %v, want ErrProof", what, err)
		}
	}
}

// The false opening is after the anchor and has a valid certificate. Its tree has other blocks than Ethereum's.
func TestAnchoredClientRejectsATreePathAroundTheAnchor(t *testing.T) {
	c, forged := apitest.FallbackChain(t, 3, "real"), apitest.FallbackChain(t, 3, "forged")
	v, liar := anchoredAt(c, 40), dial(t, serve(t, node(forged)).URL)
	for _, h := range []types.Height{20, 32, 39, 40} {
		if _, err := dial(t, serve(t, node(c)).URL).Verified(t.Context(), v, h, 42); err != nil {
			t.Fatal(err)
		}
		if _, err := liar.Verified(t.Context(), v, h, 42); !errors.Is(err, client.ErrProof) {
			t.Errorf("height %d: got %v, want ErrProof", h, err)
		}
		if _, err := v.Namespace(proofOf(t, forged, h, 42)); !errors.Is(err, client.ErrProof) {
			t.Errorf("saved proof of height %d: got %v, want ErrProof", h, err)
		}
	}
}

// Operator 2 leaves after epoch 1, so it has not signed the opening that proves that epoch.
func TestParticipationCountsEachBlockOfAFallbackEpoch(t *testing.T) {
	c := apitest.FallbackChain(t, 2, "real")
	at := func(h int) time.Time { return time.UnixMilli(int64(c.Blocks[h].Header.TimestampMs)) }
	p, err := dial(t, serve(t, node(c)).URL).Participation(t.Context(), anchoredAt(c, 5), at(23), at(33), 100)
	if err != nil || p.Signed[c.Table(0).Operator(2)] != 9*5 || p.Signed[c.Table(0).Operator(4)] != 10*5 {
		t.Fatalf("%+v, %v", p, err)
	}
}
