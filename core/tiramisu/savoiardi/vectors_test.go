package savoiardi

import (
	"bytes"
	"encoding/json"
	"flag"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

var update = flag.Bool("update", false, "write client/typescript/testdata/payloads.json instead of comparing with it")

const vectorsFile = "../../../client/typescript/testdata/payloads.json"

// vector is a commitment for which Go and TypeScript must reach the same result.
type vector struct {
	Weights    []types.Weight `json:"weights"`
	Size       uint64         `json:"size"` // The payload has one transaction in namespace 7.
	Commitment types.Hash     `json:"commitment"`
	// A bad-encoding proof. If it is empty, the payload is counting(Size).
	Proof []byte `json:"proof,omitempty"`
}

func (d *dispersed) vector() vector {
	return vector{Weights: d.weights, Size: d.claim.Size, Commitment: d.claim.Commitment}
}

// bad returns the vector with a bad-encoding proof built from all shares.
func (d *dispersed) bad(t *testing.T) vector {
	t.Helper()
	out := d.vector()
	out.Proof = d.prove(t, rand.Perm(len(d.weights)))
	if err := d.p.VerifyBadEncoding(d.e, d.claim, out.Proof); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestTypeScriptVectorsAreUpToDate(t *testing.T) {
	var all []vector
	stakes := []types.Weight{5, 1, 2, 1}
	for _, c := range []struct {
		weights []types.Weight
		size    int
	}{{ones(1), 4}, {ones(4), 1000}, {stakes, 100_000}, {ones(28), 5000}, {ones(48), 100_000}, {ones(49), 100_000},
		{ones(100), 1 << 20}, {ones(300), 70_000}} {
		all = append(all, disperse(t, c.weights, counting(c.size)).vector())
	}
	for _, weights := range [][]types.Weight{stakes, ones(49)} {
		all = append(all, overlong(t, weights, 8_001).bad(t), garble(t, weights, counting(20_000), func(s [][]byte) {
			s[len(s)-1][len(s[0])-1] ^= 1 // Corrupt the last column of a parity shard.
		}).bad(t))
	}
	raw, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	raw = append(bytes.ReplaceAll(raw, []byte("},{"), []byte("},\n{")), '\n') // Write one vector per line.
	if *update {
		if err := os.WriteFile(vectorsFile, raw, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(vectorsFile); err != nil || !bytes.Equal(raw, want) {
		t.Errorf("the TypeScript client has other vectors: go test ./core/tiramisu/savoiardi -update (%v)", err)
	}
}
