package blobs

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"syscall"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

// This file measures the sizes and the CPU times for BenchmarkBlobsThroughHubs.

// blobCosts describes one real blob in a committee with hubs. Sizes are in bytes, and times in seconds of one core.
type blobCosts struct {
	com       *committee.Committee
	size      float64
	requests  []float64 // The request for each operator's receipt, with its share.
	reference float64
	// These are what a reader needs. It gets the shares of whole groups, so readGroups is an average.
	readBytes, readShares, readGroups float64

	encode, aggregate, verify, read float64
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// cpuTime returns the least CPU time of three calls.
func cpuTime(f func()) (least float64) {
	now := func() float64 {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // It cannot fail for this process.
		return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
	}
	for k := range 3 {
		began := now()
		f()
		if took := now() - began; k == 0 || took < least {
			least = took
		}
	}
	return least
}

// sumOfKeys returns the sum of the secret keys of operators first to end-1. The key of operator i is i+1.
func sumOfKeys(first, end int) *bls.SecretKey {
	sum := uint64((first + 1 + end) * (end - first) / 2)
	return must(bls.SecretKeyFromBytes(binary.BigEndian.AppendUint64(make([]byte, 24), sum)))
}

func firstOperators(count int) types.Bitmap {
	list := make([]types.OperatorIndex, count)
	for i := range list {
		list[i] = types.OperatorIndex(i)
	}
	return types.NewBitmap(list...)
}

// hubCommittee returns a committee in which every operator has a socket. Ranks are independent of positions.
func hubCommittee(keys []*bls.PublicKey, stake func(rank int) types.Weight) *committee.Committee {
	members := make([]committee.Member, len(keys))
	for i, rank := range rand.New(rand.NewPCG(1, 1)).Perm(len(keys)) {
		members[i] = committee.Member{Operator: types.Address{byte(i >> 8), byte(i)}, Key: keys[i],
			Weight: stake(rank + 1)}
	}
	dialable := firstOperators(len(keys))
	return must(committee.New(0, types.Hash{1}, members)).WithTerms(committee.Terms{Dialable: types.SetOf(dialable)})
}

func measureBlob(b *testing.B, com *committee.Committee, size int) *blobCosts {
	tx := make([]byte, size-payload.PrefixSize)
	_, _ = rand.NewChaCha8([32]byte{}).Read(tx)
	made, enc := blobtest.New(b, com.Weights(), blob.Receipt{From: 1}, tx), blobtest.Encoder(b, com.Weights())
	c := &blobCosts{com: com, size: float64(size)}
	for _, share := range made.Shares {
		c.requests = append(c.requests, float64(len(encodeRequest(made.Receipt, wholeQuota, share))))
	}
	c.encode = cpuTime(func() { must(enc.Encode(made.Opening[1:], made.Claim().Table, enc.Params().KeepAll())) })
	c.measureReceipts(made.Receipt)
	c.read = cpuTime(func() {
		if !bytes.Equal(c.decode(enc, made), made.Opening[1:]) {
			b.Fatal("the shares decode to a different blob")
		}
	})
	return c
}

// measureReceipts aggregates and verifies the receipts of one group, and verifies a reference with 70% of the signers.
func (c *blobCosts) measureReceipts(r blob.Receipt) {
	digest, n := types.Digest(types.Hash{}, r), c.com.N()
	sigs := make([]types.Signature, n/c.com.Hubs().Groups())
	for i := range sigs {
		sigs[i] = sumOfKeys(i, i+1).Sign(digest)
	}
	group := firstOperators(len(sigs))
	c.aggregate = cpuTime(func() {
		key := must(c.com.AggregateKey(group))
		must(0, bls.VerifyAggregate(&key, digest, must(bls.Aggregate(sigs))))
	})
	count := n * 7 / 10
	for must(c.com.Weight(firstOperators(count))) < c.com.Quorum() {
		count += n / 100
	}
	ref := blob.Reference{Receipt: r, Sig: sumOfKeys(0, count).Sign(digest), Signers: firstOperators(count)}
	tx := ref.Encode(n)
	v := blob.Verifier{Params: types.Params{EpochBlocks: 1024}, Crypto: verify.BLS{},
		Committee: func(types.Epoch) (verify.Committee, error) { return c.com, nil }}
	c.reference, c.verify = float64(len(tx)), cpuTime(func() { must(v.Verify(1, 0, tx)) })
}

// decode verifies shares from the last operator downward until they are enough, and returns the verified blob.
func (c *blobCosts) decode(enc *savoiardi.Encoder, b *blobtest.Blob) []byte {
	code, claim := enc.Params(), b.Claim()
	recovery := must(savoiardi.NewRecovery(code, claim))
	c.readBytes, c.readShares = 0, 0
	for i := types.OperatorIndex(code.Operators() - 1); !recovery.Ready(); i-- {
		share := must(code.DecodeShare(i, claim.Size, b.Shares[i]))
		must(0, recovery.Add(must(code.Verify(claim, i, share))))
		c.readBytes, c.readShares = c.readBytes+float64(len(b.Shares[i])), c.readShares+1
	}
	c.readGroups = math.Ceil(float64(c.com.Hubs().Groups()*code.K) / float64(code.N))
	return must(recovery.Recover(enc, code.KeepNone()))
}
