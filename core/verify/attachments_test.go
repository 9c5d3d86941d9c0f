package verify_test

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// carriers returns valid messages, with the given TC and coin in each place that does not need them.
func (te *testCommittee) carriers(t *testing.T, tc *types.TC, coin *types.CoinCert) []types.Message {
	_, b, _, q := te.chain(t)
	f, handOver, timeout := te.fallback(t, 0), te.ending(t).byFirstPair(), te.timeout(1, q)
	b.TC, b.Coin, f.f1.Coin, f.ftc.Coin, handOver.HandOver.Coin, timeout.LastTC = tc, coin, coin, coin, coin, &f.ftc
	return []types.Message{te.propose(b), te.propose(f.f1), &types.TCMsg{TC: f.ftc}, &types.TimeoutPartMsg{Part: f.ftc},
		handOver, timeout}
}

func TestVerifierRemovesUnneededAttachments(t *testing.T) {
	w := newTestCommittee(t)
	want := w.carriers(t, nil, nil)
	sent := w.carriers(t, &types.TC{Epoch: 9, View: 1}, &types.CoinCert{Epoch: 9, Era: 1})
	batch, errs := w.newVerifier().Messages(sent)
	for i, m := range sent {
		single, err := w.verifier.Message(m)
		if err != nil || errs[i] != nil {
			t.Fatalf("%T: %v, and in a batch: %v", m, err, errs[i])
		}
		bare := types.EncodeMessage(want[i])
		isBare := func(m types.Message) bool { return bytes.Equal(types.EncodeMessage(m), bare) }
		if !isBare(single.Value()) || !isBare(batch[i].Value()) || isBare(m) {
			t.Errorf("message %d (%T) still has an attachment, or the original has changed", i, m)
		}
	}
	// Existing chains can contain such a block.
	if b, err := w.verifier.Block(sent[0].(*types.ProposalMsg).Block); err != nil || b.Value().TC != nil {
		t.Errorf("a fetched block is rejected or keeps its TC: %v", err)
	}
}

func TestVerifierNeedsNoPairingForARepeatedMessage(t *testing.T) {
	w, dealt := newDealtCommittee(t, 4)
	crypto, coin := &countingCrypto{}, w.tossed(t, 1, 0, 2)
	v := verify.New(verify.Config{Domain: w.domain, Genesis: w.genesis.Hash(),
		Committees: verify.FixedCommittees{w.com}, Crypto: crypto, Params: params()})
	toss := &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: types.Coin{Era: 1}, Sig: coin.Sigs[0]}}
	done := &types.LaneDoneMsg{Cert: w.fallback(t, 0).q2}
	for _, m := range append(w.carriers(t, nil, nil), toss, done, &types.CoinMsg{Coin: coin}) {
		wantReason(t, v, m, "")
		before := crypto.n + dealt.checked
		wantReason(t, v, m, "")
		if _, errs := v.Messages([]types.Message{m}); errs[0] != nil || crypto.n+dealt.checked != before {
			t.Errorf("copies of a %T cost %d checks: %v", m, crypto.n+dealt.checked-before, errs[0])
		}
	}
	toss.Signer = 1
	for range 2 {
		wantReason(t, v, toss, verify.BadSignature)
	}
}
