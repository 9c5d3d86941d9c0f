package rollup

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/consensys/gnark-crypto/ecc/bn254/fp"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// junkCosts has a function for each kind of junk, which returns the CPU time that one MiB of it costs a reader. padded
// selects the rules of protocol 5.
type junkCosts map[string]func(padded bool) time.Duration

// comparePadded fails unless the most expensive kind of junk has become at least five times cheaper in protocol 5. It
// uses the fastest of three runs, because other processes only make a run slower.
func (j *junkBench) comparePadded(kinds junkCosts) {
	for j.Loop() {
		var worst [2]time.Duration
		var names [2]string
		for _, name := range slices.Sorted(maps.Keys(kinds)) {
			for i, padded := range []bool{false, true} {
				if cost := min(kinds[name](padded), kinds[name](padded), kinds[name](padded)); cost > worst[i] {
					worst[i], names[i] = cost, name
				}
			}
		}
		j.Logf("the most expensive junk is %q before protocol 5, and %q with it", names[0], names[1])
		j.ReportMetric(worst[0].Seconds()*1000, "earlier-ms/MiB")
		j.ReportMetric(worst[1].Seconds()*1000, "current-ms/MiB")
		if 5*worst[1] > worst[0] {
			j.Errorf("one MiB costs %v, which is more than a fifth of %v", worst[1], worst[0])
		}
	}
}

// perMiB measures the work that a flood causes, and scales it to one MiB.
func (j *junkBench) perMiB(flood [][]byte, work func()) time.Duration {
	return j.cpuTime(work) * (1 << 20) / time.Duration(len(slices.Concat(flood...))+payload.PrefixSize*len(flood))
}

// padIf applies pad to each transaction if padded is true.
func padIf(padded bool, pad func([]byte) []byte, txs ...[]byte) (out [][]byte) {
	for _, tx := range txs {
		if padded {
			tx = pad(tx)
		}
		out = append(out, tx)
	}
	return out
}

func (j *junkBench) encryptedJunk() junkCosts {
	var scope encrypted.Scope
	c := encryptedtest.New(j.B, scope.Separator, 0, 1, 1, 1, 1)
	var ciphertexts [][]byte
	for range encrypted.MaxKeys {
		ciphertexts = append(ciphertexts, c.Encrypt(scope, []byte("junk")))
	}
	// Honest operators answer valid ciphertexts with keys, which cost the attacker nothing.
	decrypt := func(blocks ...[][]byte) func(bool) time.Duration {
		var keys [][]byte
		for i, txs := range blocks {
			keys = append(keys, c.Keys(scope, types.Height(i), txs)...)
		}
		return func(padded bool) time.Duration {
			r, keys := encrypted.NewReader(scope), padIf(padded, encrypted.PadKeys, keys...)
			return j.perMiB(slices.Concat(blocks...), func() {
				for i, txs := range append(blocks, keys) {
					r.NextIn(padded, types.Height(i), &c.Public, txs)
				}
				if r.Waiting() != 0 {
					j.Fatal("a valid key was rejected")
				}
			})
		}
	}
	kinds := junkCosts{
		"ciphertexts in one block":   decrypt(ciphertexts),
		"one ciphertext per block":   decrypt(slices.Collect(slices.Chunk(ciphertexts, 1))...),
		"copies of one ciphertext":   decrypt(slices.Repeat(ciphertexts[:1], 16)),
		"tags of ciphertexts":        j.invalidKeys(c, ciphertexts, ciphertexts[0][:16], 4096, false),
		"tags of keys":               j.invalidKeys(c, ciphertexts, []byte("espresso/deckey\x01"), 4096, false),
		"4 invalid keys, not padded": j.invalidKeys(c, ciphertexts, c.Keys(scope, 1, ciphertexts[:4])[0], 8, false),
	}
	for _, count := range []int{1, 4, 7, 8, 16} { // The verification changes its method at 8 keys.
		tx := c.Keys(scope, 1, ciphertexts[:count])[0]
		kinds[fmt.Sprint(count, " invalid keys")] = j.invalidKeys(c, ciphertexts, tx, 8, true)
	}
	return kinds
}

// invalidKeys measures copies of tx while the ciphertexts wait under another public key, so that keys for them only
// fail the last check. If pad is false, the copies are never padded.
func (j *junkBench) invalidKeys(c *encryptedtest.Committee, ciphertexts [][]byte, tx []byte, copies int,
	pad bool) func(bool) time.Duration {
	r, other, height := encrypted.NewReader(encrypted.Scope{}), c.Public, types.Height(1)
	other.Point.Neg(&other.Point)
	r.Next(height, &other, ciphertexts)
	return func(padded bool) time.Duration {
		flood := slices.Repeat(padIf(padded && pad, encrypted.PadKeys, tx), copies)
		height++
		cost := j.perMiB(flood, func() { r.NextIn(padded, height, &other, flood) })
		if r.Waiting() != len(ciphertexts) {
			j.Fatal("an invalid key was accepted")
		}
		return cost
	}
}

// slowTimes returns the first count times whose statements take at least 12 attempts to hash to the curve.
func slowTimes(count int, statement func(timeMs uint64) types.Statement) (times []uint64) {
	for timeMs := uint64(0); len(times) < count; timeMs++ {
		digest := types.Digest(types.Hash{}, statement(timeMs))
		x := bls.MapToG1(digest).X
		if x.Sub(&x, new(fp.Element).SetBytes(digest[:])).Uint64() >= 11 {
			times = append(times, timeMs)
		}
	}
	return times
}

// fairJunk forges signatures, which takes as long to check as replaying valid ones. Each forgery names new sets of
// signers, so that no cache helps, and has a block of its own, so that fair.MaxInvalid does not either.
func (j *junkBench) fairJunk(operators int) junkCosts {
	c := apitest.NewChain(j.B, 1, slices.Repeat([]types.Weight{1}, operators)...)
	signature, random := c.Keys[0].Sign(types.Hash{}), rand.New(rand.NewPCG(1, 2))
	listTimes := slowTimes(min(operators, fair.MaxGroups), func(timeMs uint64) types.Statement {
		return fair.Received{Transactions: new(fair.List).Hash(), TimeMs: timeMs}
	})
	cutOffTimes := slowTimes(1, func(timeMs uint64) types.Statement {
		return fair.Complete{TimeMs: timeMs, WindowMs: fair.WindowMs}
	})
	groups := func(times []uint64, signers int) []fair.Group {
		count := len(times)
		out := make([]fair.Group, count)
		for k, i := range random.Perm(operators)[:max(count, signers)] {
			g := &out[k%count]
			g.TimeMs, g.Signers, g.Sig = times[k%count], g.Signers.With(types.OperatorIndex(i)), signature
		}
		return out
	}
	list := func(count, signers int, txs ...[]byte) func() []byte {
		return func() []byte {
			return (&fair.List{Groups: groups(listTimes[:count], signers), Transactions: txs}).Encode(0)
		}
	}
	kinds, quorum := junkCosts{}, int(c.Committee.Quorum())
	for _, signers := range []int{quorum, max(quorum, operators-2)} {
		kinds[fmt.Sprint("cut-offs of ", signers)] = j.readLists(c.Committee, 32, true, func() []byte {
			return (&fair.CutOff{WindowMs: fair.WindowMs, Group: groups(cutOffTimes, signers)[0]}).Encode(0)
		})
	}
	for _, count := range []int{1, 2, 4, 12, fair.MaxGroups} {
		if count <= operators {
			kinds[fmt.Sprintf("lists with %d times", count)] = j.readLists(c.Committee, 32, true, list(count, quorum))
		}
	}
	kinds["lists that are not padded"] = j.readLists(c.Committee, 32, false, list(4, quorum))
	kinds["lists of empty transactions"] = j.readLists(c.Committee, 32, true, list(1, quorum, make([][]byte, 1200)...))
	tag := list(1, quorum)()[:16]
	kinds["tags of lists"] = j.readLists(c.Committee, 4096, false, func() []byte { return bytes.Clone(tag) })
	return kinds
}

// readLists measures count results of forge. If pad is false, they are never padded.
func (j *junkBench) readLists(com *committee.Committee, count int, pad bool,
	forge func() []byte) func(bool) time.Duration {
	return func(padded bool) time.Duration {
		var flood [][]byte
		for range count {
			flood = append(flood, padIf(padded && pad, fair.Pad, forge())...)
		}
		r := fair.NewReader(fair.Verifier{Crypto: verify.BLS{}})
		return j.perMiB(flood, func() {
			for i := range flood {
				if len(r.NextIn(padded, types.Height(i), com, nil, flood[i:i+1]).Accepted) > 0 {
					j.Fatal("a forged list was accepted")
				}
			}
		})
	}
}
