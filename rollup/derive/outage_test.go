package derive_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// applyOutage adds the blocks that the rollup derives from L1 alone during a sequencer outage. It only serves to test
// the derivation rules. Package rollup tests how a node handles outages.
func (r *rollup) applyOutage(s derive.Silence) {
	r.t.Helper()
	for {
		on, l1, err := s.Next(r.chain)
		if err != nil {
			r.t.Fatal(err)
		}
		if l1 == 0 {
			return
		}
		if head := r.chain.CurrentBlock().Number.Uint64(); on.Number.Uint64() < head {
			if err := r.chain.SetHead(on.Number.Uint64()); err != nil {
				r.t.Fatal(err)
			}
		}
		a, err := derive.New(r.rules, r.chain, r.inbox).Silent(r.t.Context(),
			derive.L1Block{Number: l1, Hash: common.Hash(types.Keccak([]byte{byte(l1)})), Seconds: 2000 + 12*(l1-100)})
		if err != nil {
			r.t.Fatal(err)
		}
		block, err := derive.Build(r.t.Context(), r.chain, a)
		if err == nil {
			_, err = r.chain.InsertChain(gethtypes.Blocks{block})
		}
		if err != nil {
			r.t.Fatal(err)
		}
	}
}

func TestSilencesFindsOpenAndClosedOutages(t *testing.T) {
	checkpoints := []derive.Checkpoint{{Height: 5, L1: 60}, {Height: 12, L1: 79}}
	open := testRules.Silences(checkpoints, 102)
	closed := testRules.Silences(append(checkpoints, derive.Checkpoint{Height: 30, L1: 106}), 110)
	if !slices.Equal(open, []derive.Silence{{Cut: 12, First: 100, Last: 102, Open: true}}) ||
		!slices.Equal(closed, []derive.Silence{{Cut: 12, First: 100, Last: 105}}) {
		t.Errorf("got %+v, then %+v", open, closed)
	}
}

// The sequencer keeps producing half-full blocks while no checkpoint reaches Ethereum, so the rollup has to execute
// them afterward. That takes far more blocks than a transaction is normally retried for, and full blocks would raise
// the base fee above the fee cap of the transfers.
func TestVersion2ReplaysEveryTransactionAfterAnOutage(t *testing.T) {
	const cutoff, sent, height = 4, 60, 130
	var stream []*client.Namespace
	for h := uint64(1); h <= height; h++ {
		b := sequenced(h, (1_950+h)*1000)
		// The transfer with nonce 3 is sequenced before the last checkpoint that precedes the outage. It has to wait
		// for nonce 2, which is sequenced after that checkpoint.
		if h <= sent {
			nonce := cmp.Or(map[uint64]uint64{3: 3, 4: 4, 5: 2}[h], h-1)
			b = sequenced(h, (1_950+h)*1000, transfer(t, account(1), nonce, 9))
		}
		stream = append(stream, b)
	}
	r := newRollupV2(t, 2*params.TxGas, derive.NoInbox)
	r.restart(stream, sent)
	if got := r.balance(*receiver(9)); got != sent {
		t.Fatalf("%d of %d transfers were executed before the outage", got, sent)
	}
	r.applyOutage(derive.Silence{Cut: cutoff, First: 100, Last: 100 + derive.RetryWindow})
	// Continue the sequencer's chain beyond the last outage block, whose timestamp is 2096.
	for h := uint64(height + 1); h <= 2*height; h++ {
		stream = append(stream, sequenced(h, (1_950+h)*1000))
	}
	r.restart(stream, 2*height)
	if got := r.balance(*receiver(9)); got != sent {
		t.Errorf("%d of %d transfers were executed after the outage", got, sent)
	}
	if at := r.cursor(); at.Done != at.Height || at.Replay != 0 {
		t.Errorf("the replay has not ended: %+v", at)
	}
}
