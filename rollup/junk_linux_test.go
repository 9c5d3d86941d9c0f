package rollup

import (
	"bytes"
	"crypto/ecdsa"
	"encoding/binary"
	"fmt"
	"math/big"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/consensus/beacon"
	"github.com/ethereum/go-ethereum/consensus/ethash"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/rawdb"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// junkSeconds is the time over which one MiB of junk arrives. Version 2 would ignore a part of a faster flood.
const junkSeconds = 4

// junkKinds has a function for each kind of junk, which returns its i-th sequencer transaction.
type junkKinds map[string]func(i int) []byte

// BenchmarkJunk measures the CPU time that one MiB of each kind of junk costs a node, under the earlier and the current
// rules. It fails unless the most expensive kind has become at least ten times cheaper, or five times with
// encryption and fair ordering.
func BenchmarkJunk(b *testing.B) {
	b.Run("marketplace", func(b *testing.B) {
		j := newJunkBench(b)
		j.compare(j.marketJunk, j.readMarket)
	})
	b.Run("open", func(b *testing.B) {
		j := newJunkBench(b)
		j.compare(j.openJunk, j.readRollup)
	})
	b.Run("submitters", func(b *testing.B) {
		j := newJunkBench(b)
		j.submitters = []common.Address{j.address}
		j.compare(j.signedJunk, j.readRollup)
	})
	b.Run("encrypted", func(b *testing.B) {
		j := newJunkBench(b)
		j.comparePadded(j.encryptedJunk())
	})
	for _, operators := range []int{4, 16, 100, 1000} {
		b.Run(fmt.Sprint("fair/operators=", operators), func(b *testing.B) {
			j := newJunkBench(b)
			j.comparePadded(j.fairJunk(operators))
		})
	}
}

// junkBench has one honest account, which has ETH, submits batches and holds all rounds.
type junkBench struct {
	*testing.B
	key, forger *ecdsa.PrivateKey
	address     common.Address
	submitters  []common.Address
	current     bool // selects version 3 and a padded marketplace
}

func newJunkBench(b *testing.B) *junkBench {
	key, forger := crypto.ToECDSAUnsafe([]byte{1}), crypto.ToECDSAUnsafe([]byte{2})
	return &junkBench{B: b, key: key, forger: forger, address: crypto.PubkeyToAddress(key.PublicKey)}
}

func (j *junkBench) ok(err error) {
	if j.Helper(); err != nil {
		j.Fatal(err)
	}
}

func (j *junkBench) compare(kinds func() junkKinds, read func(flood [][]byte) time.Duration) {
	worst := map[bool]time.Duration{}
	for j.Loop() {
		for _, j.current = range []bool{false, true} {
			costs := map[string]time.Duration{}
			for name, kind := range kinds() {
				var flood [][]byte
				for size := 0; size < 1<<20; size += len(flood[len(flood)-1]) {
					flood = append(flood, kind(len(flood)))
				}
				costs[name] = read(flood).Round(time.Millisecond)
				worst[j.current] = max(worst[j.current], costs[name])
			}
			j.Logf("current rules: %t: %v", j.current, costs)
		}
	}
	j.ReportMetric(float64(worst[false].Milliseconds()), "earlier-ms/MiB")
	j.ReportMetric(float64(worst[true].Milliseconds()), "current-ms/MiB")
	if 10*worst[true] > worst[false] {
		j.Errorf("junk costs %v, which is more than a tenth of %v", worst[true], worst[false])
	}
}

// cpuTime returns the time that work takes on all cores together.
func (j *junkBench) cpuTime(work func()) time.Duration {
	var before, after syscall.Rusage
	runtime.GC()
	j.ok(syscall.Getrusage(syscall.RUSAGE_SELF, &before))
	work()
	j.ok(syscall.Getrusage(syscall.RUSAGE_SELF, &after))
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
}

func (j *junkBench) market() *market.Marketplace {
	return marketOf(&Terms{Rules: derive.Rules{Sale: &derive.Sale{RoundSeconds: 12, Padded: j.current}}})
}

func (j *junkBench) sign(digest types.Hash, key *ecdsa.PrivateKey) types.AccountSignature {
	signature, err := signAccount(digest, key)
	j.ok(err)
	return signature
}

func (j *junkBench) announce(round uint64, key *ecdsa.PrivateKey) []byte {
	a := market.Announcement{Round: round, Preconfer: types.Address(j.address)}
	a.Signature = j.sign(a.Digest(j.market().Domain), key)
	return a.Encode()
}

func (j *junkBench) marketJunk() junkKinds {
	head := func(key *ecdsa.PrivateKey, body int) []byte {
		p := market.Preconfirmation{Round: 1, Data: make([]byte, body)}
		p.Signature = j.sign(p.Digest(j.market().Domain), key)
		return p.Encode()[:market.PreconfirmationHead]
	}
	repeat := func(messages ...[]byte) func(int) []byte {
		data := slices.Concat(j.market().Pack(messages...)...)
		return func(int) []byte { return data }
	}
	// The wrong body of a replayed head spans seven further runs, and ends where a forged message begins.
	const span = 7 * (market.Padding + 2*market.PreconfirmationHead)
	return junkKinds{
		"announcements":    repeat(j.announce(2, j.forger)),
		"preconfirmations": repeat(head(j.forger, 0)),
		"wrong bodies":     repeat(head(j.key, span), head(j.forger, 0)),
		"replayed":         repeat(bytes.Repeat(head(j.key, 0), market.MaxRun-1), head(j.forger, 0)),
	}
}

func (j *junkBench) readMarket(flood [][]byte) time.Duration {
	m := j.market()
	s := market.NewStream(m, func(uint64, uint64) (market.Holding, error) {
		return market.Holding{Holder: types.Address(j.address)}, nil
	})
	if j.ok(s.Next(market.Block{Bytes: m.Pack(j.announce(1, j.key))[0]})); s.Round(1) == nil {
		j.Fatal("the round was not announced")
	}
	return j.cpuTime(func() { j.ok(s.Next(market.Block{Second: m.Start(1), Bytes: slices.Concat(flood...)})) })
}

// batches returns batches of about MinBatchBytes, with transactions from accounts without ETH. Each label names a
// different account. If lie is set, the last one names the honest account.
func (j *junkBench) batches(lie bool, submitter *ecdsa.PrivateKey) func(int) []byte {
	raw := j.unfunded()
	return func(i int) []byte {
		var list []pendingTx
		for k := range derive.MinBatchBytes / (len(raw) + common.AddressLength) {
			list = append(list, pendingTx{raw: raw})
			binary.BigEndian.PutUint64(list[k].from[:], uint64(i<<16+k))
		}
		if lie {
			list[len(list)-1].from = j.address
		}
		return j.encode(submitter, list, i)
	}
}

func (j *junkBench) encode(key *ecdsa.PrivateKey, list []pendingTx, salt int) []byte {
	data, err := (&submitter{key: key, labeled: len(list) > 0}).encode(list, time.Unix(0, int64(salt)))
	j.ok(err)
	return data
}

func (j *junkBench) unfunded() []byte {
	raw, err := gethtypes.MustSignNewTx(j.forger, gethtypes.HomesteadSigner{},
		&gethtypes.LegacyTx{Gas: 60_000, GasPrice: big.NewInt(2e9)}).MarshalBinary()
	j.ok(err)
	return raw
}

// mixed precedes each batch with a small entry, which uses up the limit for unlabeled data too.
func mixed(small []byte, batch func(int) []byte) func(int) []byte {
	return func(i int) []byte {
		if i%2 == 0 {
			return small
		}
		return batch(i)
	}
}

func (j *junkBench) openJunk() junkKinds {
	small := j.unfunded()
	return junkKinds{
		"unlabeled":    func(int) []byte { return small },
		"no funds":     mixed(small, j.batches(false, nil)),
		"false labels": mixed(small, j.batches(true, nil)),
	}
}

func (j *junkBench) signedJunk() junkKinds {
	small := j.encode(j.forger, nil, 0)
	return junkKinds{
		"small forgeries": func(int) []byte { return small },
		"large forgeries": mixed(small, j.batches(true, j.forger)),
		"replayed":        mixed(small, j.batches(false, j.key)),
	}
}

// readRollup includes all blocks that retry the junk.
func (j *junkBench) readRollup(flood [][]byte) time.Duration {
	p := testParams()
	p.StartHeight, p.Terms.Namespace, p.Terms.Submitters, p.Balances[j.address] = 0, 0, j.submitters, big.NewInt(1e18)
	if j.current {
		p.Terms.Version = derive.Version3
	}
	g, err := BuildGenesis(p)
	j.ok(err)
	chain, err := core.NewBlockChain(rawdb.NewMemoryDatabase(), g.Ethereum, beacon.New(ethash.NewFaker()),
		core.DefaultConfig().WithStateScheme(rawdb.PathScheme))
	j.ok(err)
	defer chain.Stop()
	blocks := make([]client.Namespace, 1+junkSeconds+derive.RetryWindow)
	for i, data := range flood {
		b := &blocks[1+i*junkSeconds/len(flood)]
		b.Transactions = append(b.Transactions, payload.Transaction{Data: data})
	}
	pipeline := derive.New(g.Terms.Rules, chain, derive.NoInbox)
	return j.cpuTime(func() {
		for i, b := range blocks {
			b.Height, b.TimestampMs = types.Height(i+1), 1000*(p.Timestamp+uint64(i+1))
			a, err := pipeline.Next(j.Context(), &b)
			if j.ok(err); a != nil {
				block, err := derive.Build(j.Context(), chain, a)
				j.ok(err)
				_, err = chain.InsertChain(gethtypes.Blocks{block})
				j.ok(err)
			}
		}
	})
}
