package rollup

import (
	"testing"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

// newFlood returns a stream with an announced round, a block with the given number of bytes of forged preconfirmations
// for that round, and a valid one.
func newFlood(t testing.TB, size int) (s *market.Stream, flood market.Block, valid []byte) {
	key, err := crypto.ToECDSA(crypto.Keccak256([]byte("holder")))
	if err != nil {
		t.Fatal(err)
	}
	sign := func(digest types.Hash) types.AccountSignature {
		signature, err := signAccount(digest, key)
		if err != nil {
			t.Fatal(err)
		}
		return signature
	}
	holding := market.Holding{Holder: types.Address(crypto.PubkeyToAddress(key.PublicKey))}
	terms := new(Terms)
	terms.Sale = simSale
	m := marketOf(terms)
	a := market.Announcement{Round: 1, Preconfer: holding.Holder}
	a.Signature = sign(a.Digest(m.Domain))
	s = market.NewStream(m, func(uint64, uint64) (market.Holding, error) { return holding, nil })
	if err := s.Next(market.Block{Second: m.Start(0), Bytes: a.Encode()}); err != nil || s.Round(1) == nil {
		t.Fatalf("the round was not announced: %v", err)
	}
	p := market.Preconfirmation{Round: 1, Body: types.Keccak(nil)}
	p.Signature = sign(p.Digest(m.Domain))
	valid, flood.Second = p.Encode(), m.Start(1)
	for len(flood.Bytes) < size {
		p.CoverGwei++
		flood.Bytes = append(flood.Bytes, p.Encode()...)
	}
	return s, flood, valid
}

func TestChecksOnAllCoresFindTheValidPreconfirmation(t *testing.T) {
	s, flood, valid := newFlood(t, 32<<10)
	flood.Bytes = append(flood.Bytes, valid...)
	ok(t, s.Next(flood))
	if got := s.Round(1).Final(); len(got) != 1 || got[0].CoverGwei != 0 {
		t.Fatalf("got %+v, want only the valid preconfirmation", got)
	}
}
