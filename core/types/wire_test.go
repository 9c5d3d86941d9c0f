package types_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// filler generates random well-formed values of every message kind.
type filler struct{ *rand.Rand }

func (f filler) hash() (h types.Hash) {
	for i := range h {
		h[i] = byte(f.Uint32())
	}
	return h
}

func (f filler) sig() (s types.Signature) {
	a, b := f.hash(), f.hash()
	copy(s[:32], a[:])
	copy(s[32:], b[:])
	return s
}

func (f filler) rank() types.Rank {
	return types.Rank{Epoch: types.Epoch(f.Uint64()), Era: types.Era(f.Uint64()), View: types.View(f.Uint64())}
}

func (f filler) slot() types.Slot {
	r := f.rank()
	return types.Slot{Epoch: r.Epoch, Era: r.Era, View: r.View, Lane: types.Lane(f.Uint32())}
}

func (f filler) bitmap() types.Bitmap {
	var b types.Bitmap
	for range f.IntN(5) {
		b = b.With(types.OperatorIndex(f.IntN(types.MaxOperators)))
	}
	return b
}

func (f filler) qc() types.QC {
	return types.QC{Slot: f.slot(), Block: f.hash(), Justify: f.rank(), Signers: f.bitmap(), Sig: f.sig()}
}

func (f filler) coin() *types.CoinCert {
	if f.IntN(2) == 0 {
		return nil
	}
	return &types.CoinCert{Epoch: 1, Era: types.Era(f.Uint64()), Lane: 3, Signers: f.bitmap(),
		Sigs: []types.Signature{f.sig(), f.sig()}}
}

func (f filler) tc() *types.TC {
	t := &types.TC{Epoch: 2, Era: 4, View: types.View(f.Uint64()), Highest: f.qc(), Coin: f.coin()}
	for range f.IntN(3) {
		t.Groups = append(t.Groups, types.TCGroup{High: f.rank(), Signers: f.bitmap(), Sig: f.sig()})
	}
	return t
}

func (f filler) words() types.Words {
	return types.Words{Slot: f.slot(), Height: types.Height(f.Uint64()), Parent: f.hash(), Justify: f.slot(),
		Header: types.Header{
			Flags: f.Uint64N(2), Payload: f.hash(), PayloadSize: f.Uint64(), DACert: f.hash(),
			L1:          types.L1Ref{Number: f.Uint64(), Hash: f.hash()},
			TimestampMs: f.Uint64(), TreeRoot: f.hash(), Proposer: types.OperatorIndex(f.Uint32()),
			FeeAccount: types.Address{byte(f.Uint32())},
			FeeGwei:    f.Uint64(), NextTable: f.hash(), CoinSeed: f.hash(), BeaconInput: f.hash(),
			BeaconOutput: f.hash(),
			BeaconProof:  f.hash()}}
}

func (f filler) block() *types.Block {
	b := &types.Block{Words: f.words(), Coin: f.coin()}
	b.Cert = f.qc()
	b.Cert.Slot, b.Cert.Block = b.Justify, b.Parent
	if f.IntN(2) == 0 {
		b.TC = f.tc()
	}
	if f.IntN(2) == 0 {
		b.DA = &types.AvailabilityCert{Epoch: 1, Payload: f.hash(), Signers: f.bitmap(), Sig: f.sig()}
	}
	for range f.IntN(4) {
		b.Namespaces = append(b.Namespaces, types.Namespace{ID: types.NamespaceID(f.Uint64()), End: f.Uint32(),
			Count: f.Uint32()})
	}
	if f.IntN(2) == 0 {
		b.Builder = &types.AccountSignature{byte(f.Uint32()), 64: 27}
	}
	for range f.IntN(3) {
		b.Beacon = append(b.Beacon, byte(f.Uint32()))
	}
	if f.IntN(2) == 0 {
		b.Header.Propose(types.Protocol(1 + f.IntN(1<<16-1)))
		b.Ready = &types.ReadyCert{Signers: f.bitmap(), Sig: f.sig()}
	}
	if f.IntN(2) == 0 {
		b.Header.Reinstate(types.OperatorIndex(f.IntN(types.MaxOperators)))
		b.Alive = &types.Signed[types.Vote]{Body: types.Vote{Slot: f.slot(), Block: f.hash(), Justify: f.rank()},
			Signer: types.OperatorIndex(f.IntN(types.MaxOperators)), Sig: f.sig()}
	}
	return b
}

func (f filler) handOver() *types.HandOver {
	h := &types.HandOver{Last: f.words(), First: f.qc(), Second: f.qc(), Coin: f.coin()}
	for range f.IntN(3) {
		h.Closing = append(h.Closing, f.words())
	}
	return h
}

func (f filler) message(k types.MessageKind) types.Message {
	signer := types.OperatorIndex(f.Uint32())
	switch k {
	case types.KindProposal:
		m := &types.ProposalMsg{Block: f.block(), Sig: f.sig()}
		if f.IntN(2) == 0 {
			m.HandOver = f.handOver()
		}
		return m
	case types.KindVote:
		return &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: types.Vote{Slot: f.slot(), Block: f.hash(),
			Justify: f.rank()}, Signer: signer, Sig: f.sig()}}
	case types.KindTimeout:
		m := &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: types.Timeout{Epoch: 1, Era: 2,
			View: types.ViewEra, High: f.rank()}, Signer: signer, Sig: f.sig()},
			Cert: f.qc(), Coin: f.coin()}
		if f.IntN(2) == 0 {
			m.LastTC, m.HandOver = f.tc(), f.handOver()
		}
		return m
	case types.KindTC:
		return &types.TCMsg{TC: *f.tc()}
	case types.KindQC:
		return &types.QCMsg{QC: f.qc(), Coin: f.coin()}
	case types.KindHandOver:
		return &types.HandOverMsg{Into: 7, HandOver: *f.handOver()}
	case types.KindLaneDone:
		return &types.LaneDoneMsg{Cert: f.qc()}
	case types.KindCoinShare:
		return &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: types.Coin{Epoch: 1, Era: 3}, Signer: signer,
			Sig: f.sig()}}
	case types.KindCoin:
		q := f.qc()
		return &types.CoinMsg{Coin: types.CoinCert{Epoch: 1, Era: 3, Lane: 2, Signers: f.bitmap(),
			Sigs: []types.Signature{f.sig()}}, Best: &q}
	case types.KindPart:
		return &types.PartMsg{Body: types.Vote{Slot: f.slot(), Block: f.hash(), Justify: f.rank()}, From: signer,
			Part: types.Part{Signers: f.bitmap(), Sig: f.sig()}}
	case types.KindGroupVotes:
		first := types.OperatorIndex(f.IntN(types.MaxOperators - 200))
		return &types.GroupVotesMsg{Body: types.Vote{Slot: f.slot(), Block: f.hash(), Justify: f.rank()}, From: signer,
			Part: types.Part{Signers: types.NewBitmap(first, first+199), Sig: f.sig()}}
	case types.KindSum, types.KindOverdue, types.KindTosses:
		return f.gossipMessage(k, signer)
	case types.KindTimeoutPart:
		return &types.TimeoutPartMsg{Part: *f.tc()}
	case types.KindVoteRequest:
		return &types.VoteRequestMsg{Slot: f.slot(), From: signer}
	default:
		return &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: types.Availability{Epoch: 1,
			Payload: f.hash()}, Signer: signer, Sig: f.sig()}}
	}
}

func TestMessageEncodingRoundTrips(t *testing.T) {
	f := filler{rand.New(rand.NewPCG(1, 2))}
	for _, k := range messageKinds() {
		for range testsize.Choose(50, 5) {
			m := f.message(k)
			b := types.EncodeMessage(m)
			got, err := types.DecodeMessage(b)
			if err != nil {
				t.Fatalf("kind %d: %v", k, err)
			}
			if !reflect.DeepEqual(m, got) {
				t.Fatalf("kind %d changed:\n%+v\n%+v", k, m, got)
			}
			for cut := range b {
				if _, err := types.DecodeMessage(b[:cut]); !errors.Is(err, types.ErrMalformed) {
					t.Fatalf("kind %d cut at %d of %d: %v", k, cut, len(b), err)
				}
			}
			if _, err := types.DecodeMessage(append(b, 0)); !errors.Is(err, types.ErrMalformed) {
				t.Fatalf("kind %d with a byte too many: %v", k, err)
			}
		}
	}
}

// Operators that run different releases must understand each other, so these bytes must not change unless WireVersion
// does.
func TestVoteAggregationMessagesHaveStableEncoding(t *testing.T) {
	slot := types.Slot{Epoch: 1, Era: 2, View: 3}
	part := &types.PartMsg{Body: types.Vote{Slot: slot, Block: types.Hash{4}, Justify: types.Rank{Epoch: 1, Era: 2,
		View: 2}}, From: 5,
		Part: types.Part{Signers: types.NewBitmap(5, 9), Sig: types.Signature{6}}}
	at, zeros := "000000000000000100000000000000020000000000000003"+"00000000", func(n int) string {
		return strings.Repeat("00", n)
	}
	for want, m := range map[string]types.Message{
		"010b" + at + "04" + zeros(31) + "000000000000000100000000000000020000000000000002" + "00000005" + "0002" +
			"2002" + "06" + zeros(63): part,
		"010c" + at + "00000005": &types.VoteRequestMsg{Slot: slot, From: 5},
	} {
		if got := hex.EncodeToString(types.EncodeMessage(m)); got != want {
			t.Errorf("%T\n%s, want\n%s", m, got, want)
		}
	}
}

// The decoder must reject the length before it allocates memory.
func TestDecodeBlockRejectsOversizedBeacon(t *testing.T) {
	b := &types.Block{Beacon: make([]byte, types.MaxBeacon)}
	if _, err := types.DecodeBlock(types.EncodeBlock(b)); err != nil {
		t.Fatal(err)
	}
	b.Beacon = append(b.Beacon, 0)
	if _, err := types.DecodeBlock(types.EncodeBlock(b)); !errors.Is(err, types.ErrMalformed) {
		t.Fatal(err)
	}
}

func FuzzDecodeMessage(f *testing.F) {
	fill := filler{rand.New(rand.NewPCG(3, 4))}
	for _, k := range messageKinds() {
		f.Add(types.EncodeMessage(fill.message(k)))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := types.DecodeMessage(b)
		if err == nil && !bytes.Equal(types.EncodeMessage(m), b) {
			t.Fatalf("two encodings of one message: %x and %x", b, types.EncodeMessage(m))
		}
	})
}

func FuzzDecodeBlock(f *testing.F) {
	fill := filler{rand.New(rand.NewPCG(5, 6))}
	f.Add(types.EncodeBlock(fill.block()))
	f.Fuzz(func(t *testing.T, b []byte) {
		if block, err := types.DecodeBlock(b); err == nil && !bytes.Equal(types.EncodeBlock(block), b) {
			t.Fatalf("two encodings of one block: %x", b)
		}
	})
}

func FuzzDecodeCheckpoint(f *testing.F) {
	fill := filler{rand.New(rand.NewPCG(7, 8))}
	f.Add(types.EncodeCheckpoint(&types.Checkpoint{Child: fill.words(), Parent: fill.words(), Cert: fill.qc()}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if c, err := types.DecodeCheckpoint(b); err == nil && !bytes.Equal(types.EncodeCheckpoint(c), b) {
			t.Fatalf("two encodings of one checkpoint: %x", b)
		}
	})
}

func FuzzDecodeQC(f *testing.F) {
	fill := filler{rand.New(rand.NewPCG(9, 10))}
	q := fill.qc()
	f.Add(types.EncodeQC(&q))
	f.Fuzz(func(t *testing.T, b []byte) {
		if q, err := types.DecodeQC(b); err == nil && !bytes.Equal(types.EncodeQC(q), b) {
			t.Fatalf("two encodings of one certificate: %x", b)
		}
	})
}

// A signature for one statement kind, chain or AVS must never verify for another, even if the fields are equal.
func TestDigestsOfDifferentKindsAndDomainsDiffer(t *testing.T) {
	h := types.Hash{1}
	s := types.Slot{Epoch: 1, Era: 2, View: 3}
	statements := map[string]types.Statement{
		"vote":         types.Vote{Slot: s, Block: h, Justify: types.Rank{Epoch: 1, Era: 2, View: 2}},
		"proposal":     types.Proposal{Slot: s, Block: h},
		"timeout":      types.Timeout{Epoch: 1, Era: 2, View: 3, High: types.Rank{Epoch: 1, Era: 2, View: 2}},
		"availability": types.Availability{Epoch: 1, Payload: h},
		"coin":         types.Coin{Epoch: 1, Era: 2},
		"toss":         types.Toss{Epoch: 1, Era: 2},
		"complaint":    types.Complaint{Epoch: 1, Era: 2},
		"election":     types.Election{Epoch: 1, Era: 2},
		"overdue":      types.Overdue{Epoch: 1, Round: 2, Payload: h},
		"dealing":      types.Dealing{Epoch: 1, Secret: h},
		"resume":       types.Resume{Epoch: 1, Height: 2, Block: h},
		"peer":         types.PeerAuth{PeerIDHash: h, Epoch: 1, Expiry: 2, Challenge: h},
	}
	domains := []types.Domain{{ChainID: 1, AVS: types.Address{1}}, {ChainID: 2, AVS: types.Address{1}},
		{ChainID: 1, AVS: types.Address{2}}}
	seen := map[types.Hash]string{}
	for name, st := range statements {
		for i, d := range domains {
			digest := d.Digest(st)
			if other, twice := seen[digest]; twice {
				t.Fatalf("%s in domain %d equals %s", name, i, other)
			}
			seen[digest] = name
		}
	}
}

func messageKinds() (all []types.MessageKind) {
	for k := types.KindProposal; k <= types.KindGroupVotes; k++ {
		all = append(all, k)
	}
	return append(all, types.KindSum, types.KindOverdue, types.KindTosses)
}

func (f filler) gossipMessage(k types.MessageKind, signer types.OperatorIndex) types.Message {
	if k == types.KindTosses {
		return &types.TossesMsg{Body: types.Toss{Epoch: 1, Era: 3}, Signers: types.NewBitmap(8005, 8200),
			Tosses: []types.Signature{f.sig(), f.sig()}}
	}
	if k == types.KindOverdue {
		return &types.OverdueMsg{Size: f.Uint64(), Signed: types.Signed[types.Overdue]{Signer: signer, Sig: f.sig(),
			Body: types.Overdue{Epoch: 1, Round: f.Uint64(), Payload: f.hash()}}}
	}
	bodies := []types.Statement{types.Vote{Slot: f.slot(), Block: f.hash(), Justify: f.rank()},
		types.Complaint{Epoch: 1, Era: 2}, types.Election{Epoch: 1, Era: 3, Lane: 4}}
	return &types.SumMsg{Body: bodies[f.IntN(3)], Part: types.Part{Signers: types.NewBitmap(8005, 8200), Sig: f.sig()}}
}
