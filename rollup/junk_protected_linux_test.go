package rollup

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// report measures the work that a flood causes, and scales it to one MiB.
func (j *junkBench) report(name string, flood [][]byte, work func()) {
	j.ReportMetric(j.cpuTime(work).Seconds()*1000*(1<<20)/float64(len(slices.Concat(flood...))), name+"-ms/MiB")
}

func (j *junkBench) measureDecryption() {
	var scope encrypted.Scope
	c := encryptedtest.New(j.B, scope.Separator, 0, 1, 1, 1, 1)
	var ciphertexts [][]byte
	for range encrypted.MaxKeys {
		ciphertexts = append(ciphertexts, c.Encrypt(scope, []byte("junk")))
	}
	var valid [][]byte
	for one := range slices.Chunk(ciphertexts, 1) {
		valid = append(valid, c.Keys(scope, 1, one)...)
	}
	// Four keys fit into the smallest key transaction. Under another public key, they only fail the last check.
	invalid, other := slices.Repeat(c.Keys(scope, 1, ciphertexts[:4]), 256), c.Public
	other.Point.Neg(&other.Point)
	for j.Loop() {
		decrypting, waiting := encrypted.NewReader(scope), encrypted.NewReader(scope)
		j.report("ciphertexts", ciphertexts, func() {
			decrypting.Next(1, &c.Public, ciphertexts)
			decrypting.Next(2, nil, valid)
		})
		waiting.Next(1, &other, ciphertexts)
		j.report("invalid-keys", invalid, func() { waiting.Next(2, nil, invalid) })
		if decrypting.Waiting() != 0 || waiting.Waiting() != len(ciphertexts) {
			j.Fatal("a valid key was rejected, or an invalid one was accepted")
		}
	}
}

// measureFairOrder replays a list whose signers state as many different times as fit into the smallest list.
func (j *junkBench) measureFairOrder() {
	for j.Loop() {
		for _, operators := range []int{4, 12} {
			c := apitest.NewChain(j.B, 1, slices.Repeat([]types.Weight{1}, operators)...)
			flood := slices.Repeat([][]byte{listWithDistinctTimes(c.Keys)}, fair.MaxPerBlock)
			j.report(fmt.Sprintf("%d-operators", operators), flood, func() {
				r := fair.NewReader(fair.Verifier{Crypto: verify.BLS{}})
				if got := r.Next(1, c.Committee, nil, flood); len(got.Accepted) != len(flood) {
					j.Fatal("the list is invalid")
				}
			})
		}
	}
}

func listWithDistinctTimes(keys []*bls.SecretKey) []byte {
	var l fair.List
	for i, key := range keys {
		received := fair.Received{Transactions: l.Hash(), TimeMs: uint64(i+1) * fair.TickMs}
		l.Groups = append(l.Groups, fair.Group{TimeMs: received.TimeMs,
			Signers: types.NewBitmap(types.OperatorIndex(i)), Sig: key.Sign(types.Digest(types.Hash{}, received))})
	}
	return l.Encode(0)
}
