package dispute

import (
	"bytes"
	"context"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const bondedSigner, otherSigner = 1, 2

var bondedKey = Key{Preconfer: common.Address{bondedSigner}}

// countingInbox returns an inbox of a padded marketplace that has read blocks of the given second. It takes the first
// byte of a signature for the signer, and counts the checks.
func countingInbox(t *testing.T, second uint64) (in *inbox, checks *int) {
	c := &marketplace.Contract{Params: marketplace.Params{Round: 12, Dispute: 1000, Padded: true}}
	in = newInbox(c, func(context.Context, common.Address) (bool, error) { return false, nil }, newMetrics())
	in.bonded[bondedKey.Preconfer], checks = true, new(int)
	in.scanner.market.Recover = func(_ types.Hash, signature types.AccountSignature) (types.Address, error) {
		*checks++
		return types.Address{signature[0]}, nil
	}
	for range market.Lag + 1 {
		in.add(t.Context(), &client.Namespace{TimestampMs: 1000 * second})
	}
	return in, checks
}

func messagesOf(signer byte, from, to uint32) (out [][]byte) {
	for n := from; n < to; n++ {
		p := market.Preconfirmation{Number: n, Body: types.Keccak(nil), Signature: types.AccountSignature{signer}}
		out = append(out, p.Encode())
	}
	return out
}

func TestInboxChecksFewSignaturesOfForgedAndReplayedRuns(t *testing.T) {
	const valid, copies = 30, 20
	for name, second := range map[string]uint64{"open round": 1, "closed round": 100} {
		in, checks := countingInbox(t, second)
		m, forged := in.scanner.market, messagesOf(otherSigner, valid, 2*valid)
		runs := slices.Concat(m.Pack(forged...)[0], m.Pack(append(messagesOf(bondedSigner, 0, valid), forged...)...)[0])
		in.add(t.Context(), &client.Namespace{TimestampMs: 1000 * second, Bytes: bytes.Repeat(runs, copies)})
		r := NewRecord(m, bondedKey)
		if in.moveTo(r); r.Len() != valid || *checks > valid+3*copies || in.late != 0 {
			t.Errorf("%s: found %d messages with %d checks, and still holds %d", name, r.Len(), *checks, in.late)
		}
	}
}

func TestInboxTakesAFewUnpaddedMessagesAsEvidenceOnly(t *testing.T) {
	in, checks := countingInbox(t, 1)
	b := &client.Namespace{TimestampMs: 1000}
	for _, data := range messagesOf(bondedSigner, 0, 100) {
		b.Transactions, b.Bytes = append(b.Transactions, payload.Transaction{Data: data}), append(b.Bytes, data...)
	}
	in.add(t.Context(), b)
	if e := in.entries[bondedKey]; *checks != maxUnpadded || e.Len() != maxUnpadded || e.Counted() != 0 {
		t.Errorf("%d checks found %d messages, of which %d count", *checks, e.Len(), e.Counted())
	}
}

func TestInboxKeepsLateEvidenceAfterAFlood(t *testing.T) {
	const flood = maxLate + maxUnchecked
	forged := append(messagesOf(bondedSigner, 0, 1), messagesOf(otherSigner, 1, market.MaxRun)...)
	for name, c := range map[string]struct {
		run      func(first uint32) [][]byte
		evidence uint32 // The length of a run that must still be accepted.
	}{
		"forged":   {func(uint32) [][]byte { return forged }, market.MaxRun},
		"replayed": {func(first uint32) [][]byte { return messagesOf(bondedSigner, first, first+market.MaxRun) }, 1},
	} {
		in, _ := countingInbox(t, 100)
		add := func(run [][]byte) {
			in.add(t.Context(), &client.Namespace{TimestampMs: 100_000, Bytes: in.scanner.market.Pack(run...)[0]})
		}
		for first := uint32(0); first < flood; first += market.MaxRun {
			add(c.run(first))
		}
		add(messagesOf(bondedSigner, flood, flood+c.evidence))
		e := in.entries[bondedKey]
		if e.byNumber[flood+c.evidence-1] == nil || in.unchecked > maxUnchecked {
			t.Errorf("%s: the evidence was dropped, or %d unchecked messages are too many", name, in.unchecked)
		}
		if in.remove(e); in.late != 0 || in.unchecked != 0 {
			t.Errorf("%s: the space of %d and %d messages was not released", name, in.late, in.unchecked)
		}
	}
}
