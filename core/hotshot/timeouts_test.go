package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// countingCrypto counts the calls to Aggregate.
type countingCrypto struct {
	verify.Crypto
	sums *int
}

func (c countingCrypto) Aggregate(sigs []types.Signature) (types.Signature, error) {
	*c.sums++
	return c.Crypto.Aggregate(sigs)
}

func TestFormTCAggregatesOnlyOnceWithQuorum(t *testing.T) {
	h := newCluster(t, 10)
	sums := 0
	h.cfg.Crypto = countingCrypto{trustingCrypto{}, &sums}
	r := h.restart(0)
	h.step(0, "", hotshot.Start{})
	view, cert := r.Rank().View, types.HandOverQC(0, h.genesis.Hash())
	for from := types.OperatorIndex(1); r.Rank().View == view; from++ {
		if sums > 0 {
			t.Fatalf("signatures were added up after %d timeouts of 10", from-1)
		}
		h.receive(from, 0, &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: types.Timeout{View: view,
			High: cert.Rank()}, Signer: from, Sig: types.Signature{1}}, Cert: cert})
	}
	if sums != 1 {
		t.Fatalf("signatures were added up %d times for one certificate", sums)
	}
}
