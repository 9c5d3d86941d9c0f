package derive_test

import (
	"crypto/ecdsa"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func TestPipelineOnlyAcceptsBatchesThatASubmitterSigned(t *testing.T) {
	forAllVersions(t, testSubmitters)
}

func testSubmitters(t *testing.T, newRollup constructor) {
	r, submitter, stranger := newRollup(t, 60_000_000, derive.NoInbox), account(3), account(4)
	r.rules.Submitters = []common.Address{{9}, addressOf(submitter)}
	r.restart(nil, 0)
	r.take(sequenced(1, 1000))
	const namespace types.NamespaceID = 42
	signed := func(nonce uint64, by *ecdsa.PrivateKey, on types.NamespaceID) []byte {
		b := derive.Batch{Transactions: [][]byte{transfer(t, account(1), nonce, 1)}}
		raw, err := b.Sign(on, by)
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	plain, err := (&derive.Batch{Transactions: [][]byte{transfer(t, account(1), 0, 1)}}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	b := &client.Namespace{ID: namespace, Height: 2, TimestampMs: 2000}
	for _, data := range [][]byte{transfer(t, account(1), 0, 1), plain, signed(0, stranger, namespace),
		signed(0, submitter, namespace+1), {1}, {1, 0xc0}, signed(0, submitter, namespace)[:40]} {
		b.Transactions = append(b.Transactions, payload.Transaction{Data: data})
	}
	r.take(b)
	if got := r.transactionsOf(r.head()); len(got) != 0 {
		t.Errorf("unauthorized transactions were executed: nonces %v", got)
	}
	r.take(&client.Namespace{ID: namespace, Height: 3, TimestampMs: 3000, Transactions: []payload.Transaction{
		{Data: signed(0, submitter, namespace)}, {Data: signed(1, submitter, namespace)}}})
	if got := r.transactionsOf(r.head()); !slices.Equal(got, []uint64{0, 1}) {
		t.Errorf("executed nonces %v, want 0 and 1", got)
	}
}
