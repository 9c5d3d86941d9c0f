package consensus

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// countingCrypto counts pairing checks.
type countingCrypto struct {
	verify.BLS
	n int
}

func (c *countingCrypto) Verify(claims ...verify.Claim) error {
	c.n++
	return c.BLS.Verify(claims...)
}

// failedView is a test fixture: a committee whose view 1 has timed out, and one member's verifier for the timeout
// messages.
type failedView struct {
	verifier *batchVerifier
	crypto   *countingCrypto
	frames   [][]byte
}

func newFailedView(t *testing.T, n int) *failedView {
	t.Helper()
	domain, genesis := types.Domain{ChainID: 1}, types.Hash{1}
	keys, members := make([]*bls.SecretKey, n), make([]committee.Member, n)
	for i := range keys {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i)}))
		if err != nil {
			t.Fatal(err)
		}
		keys[i], members[i] = key, committee.Member{Operator: types.Address{byte(i + 1)}, Key: key.Public(), Weight: 1}
	}
	com, err := committee.New(0, types.Hash{7}, members)
	if err != nil {
		t.Fatal(err)
	}
	com = com.WithTerms(committee.Terms{Expires: com.Expires(), Protocol: types.ProtocolLatest})
	f := &failedView{crypto: &countingCrypto{}}
	f.verifier = newBatchVerifier(verify.New(verify.Config{Domain: domain, Genesis: genesis,
		Committees: verify.FixedCommittees{com}, Crypto: f.crypto, Params: types.DefaultParams()}))
	for i, k := range keys {
		body := types.Timeout{View: 1}
		f.frames = append(f.frames, types.EncodeMessage(&types.TimeoutMsg{Cert: types.HandOverQC(0, genesis),
			Signed: types.Signed[types.Timeout]{Body: body, Signer: types.OperatorIndex(i),
				Sig: k.Sign(domain.Digest(body))}}))
	}
	return f
}

// Timeout messages are verified together, with far fewer than one pairing check each. Every message, including a forged
// one, must still get its own result.
func TestBatchVerifierVerifiesTimeoutsTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n, liar = 10, 6
		f := newFailedView(t, n)
		m, err := types.DecodeMessage(f.frames[liar-1])
		if err != nil {
			t.Fatal(err)
		}
		m.(*types.TimeoutMsg).Signer = liar // The signature belongs to a different operator.
		f.frames[liar] = types.EncodeMessage(m)
		events, errs := make([]hotshot.Event, n), make([]error, n)
		var peers sync.WaitGroup
		for i, frame := range f.frames {
			peers.Go(func() { events[i], errs[i] = f.verifier.decode(t.Context(), frame) })
		}
		peers.Wait()
		for i, err := range errs {
			received, ok := events[i].(hotshot.Received)
			if i == liar {
				if verify.ReasonOf(err) != verify.BadSignature {
					t.Errorf("the liar: %v", err)
				}
				continue
			}
			if err != nil || !ok || received.Message.Value().(*types.TimeoutMsg).Signer != types.OperatorIndex(i) {
				t.Errorf("operator %d: %+v, %v", i, events[i], err)
			}
		}
		if f.crypto.n > n-2 {
			t.Errorf("%d products of pairings for %d timeouts", f.crypto.n, n)
		}
		if len(f.verifier.pending) != 0 {
			t.Errorf("%d still wait", len(f.verifier.pending))
		}
	})
}

// If the caller that verifies the batch is canceled, another caller must take over.
func TestBatchVerifierSurvivesCanceledCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFailedView(t, 3)
		ctx, leave := context.WithCancel(t.Context())
		var first, second error
		var peers sync.WaitGroup
		peers.Go(func() { _, first = f.verifier.decode(ctx, f.frames[0]) })
		synctest.Wait()
		peers.Go(func() { _, second = f.verifier.decode(t.Context(), f.frames[1]) })
		synctest.Wait()
		leave()
		peers.Wait()
		if !errors.Is(first, context.Canceled) || second != nil {
			t.Errorf("the first: %v, the second: %v", first, second)
		}
	})
}
