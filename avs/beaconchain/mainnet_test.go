package beaconchain_test

import (
	"encoding/binary"
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// stateOfMainnet returns a state of 280 MB, with as many validators as mainnet.
func stateOfMainnet(b *testing.B) []byte {
	b.Helper()
	const count = 2 << 20
	validators, balances := make([]beaconchain.Validator, count), make([]uint64, count)
	for i := range validators {
		v := &validators[i]
		binary.LittleEndian.PutUint64(v.Pubkey[:], uint64(i))
		v.Credentials = beaconchain.Credentials(1, [20]byte{byte(i), byte(i >> 8)})
		v.EffectiveBalance, v.Exit = 32e9, beaconchain.Never
		balances[i] = 32e9 + uint64(i)
	}
	s, err := beaconchain.NewState(1, validators, balances)
	if err != nil {
		b.Fatal(err)
	}
	return s.Encode()
}

// The benchmark measures the cost of a proof on mainnet, without the download.
func BenchmarkProofsFromAStateOfMainnet(b *testing.B) {
	raw := stateOfMainnet(b)
	b.SetBytes(int64(len(raw)))
	b.ReportAllocs()
	for b.Loop() {
		s, err := beaconchain.ParseState("fulu", raw)
		if err != nil {
			b.Fatal(err)
		}
		h := beaconchain.Header{Slot: 1, State: s.Root()}
		var mine []int
		for _, v := range s.Withdrawing([20]byte{7, 7}) {
			mine = append(mine, v.Index)
		}
		if proofs, err := s.ProveValidators(h, mine...); err != nil || len(proofs) != 32 {
			b.Fatalf("%d proofs, %v", len(proofs), err)
		}
	}
}
