package fair

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

var testVerifier = Verifier{Separator: types.Hash{7}, Namespace: 42, Crypto: verify.BLS{}}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// operators is a committee with equal stakes, and its keys.
type operators struct {
	*committee.Committee
	keys []*bls.SecretKey
}

func newOperators(epoch types.Epoch, n int) *operators {
	o := &operators{}
	var members []committee.Member
	for i := range n {
		key := must(bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(epoch), byte(i), byte(i >> 8)})))
		o.keys = append(o.keys, key)
		members = append(members, committee.Member{Operator: types.Address{1, byte(i >> 8), byte(i)},
			Key: key.Public(), Weight: 1})
	}
	o.Committee = must(committee.New(epoch, types.Hash{}, members))
	return o
}

func (o *operators) group(timeMs uint64, s types.Statement, signers ...types.OperatorIndex) Group {
	var sigs []types.Signature
	for _, i := range signers {
		sigs = append(sigs, o.keys[i].Sign(types.Digest(testVerifier.Separator, s)))
	}
	return Group{timeMs, types.NewBitmap(signers...), must(bls.Aggregate(sigs))}
}

func (o *operators) stamp(l *List, timeMs uint64, signers ...types.OperatorIndex) *List {
	l.Groups = append(l.Groups, o.group(timeMs, Received{l.Epoch, 42, l.Hash(), timeMs}, signers...))
	return l
}

func (o *operators) unstamped(text string) *List {
	return &List{Epoch: o.Epoch(), Transactions: [][]byte{[]byte(text)}}
}

// list returns a list that one operator received early, and two more at timeMs.
func (o *operators) list(timeMs uint64, text string) []byte {
	return o.stamp(o.stamp(o.unstamped(text), 1, 3), timeMs, 0, 1).Encode(0)
}

func (o *operators) cutOff(timeMs, windowMs uint64, signers ...types.OperatorIndex) []byte {
	return (&CutOff{windowMs, o.group(timeMs, Complete{o.Epoch(), 42, timeMs, windowMs}, signers...)}).Encode(0)
}

func TestReaderDeliversValidListsByTimestamp(t *testing.T) {
	old, previous, o := newOperators(3, 4), newOperators(4, 4), newOperators(5, 4)
	a, b, c := o.list(40, "a"), o.list(80, "b"), o.list(120, "c")
	cut, later := o.cutOff(100, WindowMs, 0, 1, 2), o.cutOff(200, WindowMs, 1, 2, 3)
	changed := must(DecodeList(a))
	changed.Transactions[0][0] = 'x'
	backdated := must(DecodeList(b))
	backdated.Groups[1].TimeMs = 20
	junk := slices.Repeat([][]byte{changed.Encode(0)}, MaxInvalid)
	for name, test := range map[string]struct {
		blocks map[types.Height][][]byte
		want   string
	}{
		"in any order":        {map[types.Height][][]byte{1: {c, b}, 2: {a, cut}, 3: {later}}, "2:a 2:b 3:c "},
		"late":                {map[types.Height][][]byte{1: {b, cut, a}, 2: {later}}, "1:b "},
		"late after a replay": {map[types.Height][][]byte{1: {later, cut, c}, 2: {later}}, ""},
		"ordered twice":       {map[types.Height][][]byte{1: {a, must(DecodeList(a)).Encode(9), cut}}, "1:a "},
		"outside a list":      {map[types.Height][][]byte{1: {[]byte("x"), Submission([]byte("y")), cut}}, ""},
		"changed":             {map[types.Height][][]byte{1: {changed.Encode(0), backdated.Encode(0), cut}}, ""},
		"previous epoch":      {map[types.Height][][]byte{1: {previous.list(40, "p"), old.list(40, "o"), cut}}, "1:p "},
		"old cut-off":         {map[types.Height][][]byte{1: {a, previous.cutOff(100, WindowMs, 0, 1, 2)}}, ""},
		"short window":        {map[types.Height][][]byte{1: {a, o.cutOff(100, WindowMs-1, 0, 1, 2)}}, ""},
		"long window":         {map[types.Height][][]byte{1: {a, o.cutOff(100, WindowMs+1, 0, 1, 2)}}, "1:a "},
		"no cut-off quorum":   {map[types.Height][][]byte{1: {a, o.cutOff(100, WindowMs, 0, 1)}}, ""},
		"no list quorum": {map[types.Height][][]byte{1: {o.stamp(o.unstamped("x"), 40, 0, 1).Encode(0),
			o.stamp(o.stamp(o.unstamped("y"), 20, 0, 1), 40, 1).Encode(0), cut}}, ""},
		"latest time first": {map[types.Height][][]byte{
			1: {o.stamp(o.stamp(o.unstamped("x"), 900, 0, 1), 40, 2).Encode(0), cut}}, ""},
		"just in memory": {map[types.Height][][]byte{1: {a}, 1 + Memory: {cut}}, "1025:a "},
		"expired":        {map[types.Height][][]byte{1: {a}, 2 + Memory: {cut}}, ""},
		"after junk":     {map[types.Height][][]byte{1: append(junk, a), 2: append(junk[1:], b, cut)}, "2:b "},
	} {
		r, got := NewReader(testVerifier), ""
		for h := range types.Height(Memory + 3) {
			for _, tx := range r.Next(h, o, previous, test.blocks[h]).Transactions {
				got += fmt.Sprintf("%d:%s ", h, tx)
			}
		}
		if got != test.want {
			t.Errorf("%s: delivered %q, want %q", name, got, test.want)
		}
	}
}

// countingCrypto accepts every signature.
type countingCrypto struct {
	verify.BLS
	checks *int
}

func (c countingCrypto) Verify(...verify.Claim) error { *c.checks++; return nil }

func TestReaderLimitsSignatureChecksPerBlock(t *testing.T) {
	o, v, checks := newOperators(5, 4), testVerifier, 0
	v.Crypto = countingCrypto{checks: &checks}
	NewReader(v).Next(1, o, nil, slices.Repeat([][]byte{o.list(40, "a")}, 2*MaxPerBlock))
	if checks != MaxPerBlock {
		t.Errorf("made %d checks, want %d", checks, MaxPerBlock)
	}
}

func TestPaddedBlockOnlyChecksWhatIsLargeEnough(t *testing.T) {
	o, v, checks := newOperators(5, 4), testVerifier, 0
	v.Crypto = countingCrypto{checks: &checks}
	list, cut := o.list(40, "a"), o.cutOff(100, WindowMs, 0, 1, 2)
	if got := [2]int{len(Pad(list)), len(Pad(cut))}; got != [2]int{7<<10 + 24, 5<<10 + 24} {
		t.Errorf("a list with two times and a cut-off have %v bytes", got)
	}
	short := [][]byte{list, cut, Pad(list)[:len(Pad(list))-1], Pad(cut)[:len(Pad(cut))-1]}
	if got := NewReader(v).NextIn(true, 1, o, nil, short); checks > 0 || len(got.Accepted) > 0 {
		t.Errorf("made %d checks, and accepted %v", checks, got.Accepted)
	}
	// Readers of earlier releases must accept what operators submit under protocol 5.
	if got := NewReader(testVerifier).Next(1, o, nil, [][]byte{Pad(list), Pad(cut)}); len(got.Transactions) != 1 {
		t.Errorf("a block without the flag delivers %q", got.Transactions)
	}
}

func TestJunkHidesNothingInAPaddedBlock(t *testing.T) {
	o, v := newOperators(5, 4), testVerifier
	v.Crypto = countingCrypto{checks: new(int)}
	noQuorum, future := o.cutOff(100, WindowMs, 0), o.list(1<<50, "future")
	for name, junk := range map[string][]byte{"short": future, "invalid": Pad(noQuorum), "replayed": Pad(future)} {
		block := append(slices.Repeat([][]byte{junk}, MaxPerBlock+1), Pad(o.list(80, "b")), Pad(o.list(40, "a")),
			Pad(o.cutOff(100, WindowMs, 0, 1, 2)))
		if got := NewReader(v).NextIn(true, 1, o, nil, block); string(bytes.Join(got.Transactions, nil)) != "ab" {
			t.Errorf("%s: delivered %q", name, got.Transactions)
		}
	}
}

func TestPaddedSizeFitsEveryCommittee(t *testing.T) {
	if size := paddedSize(make([]Group, MaxGroups)...) + bytesPerSigner*types.MaxOperators; size > MaxListBytes {
		t.Errorf("a list can need %d bytes", size)
	}
}

// Lists and cut-offs with random times are rare enough that they expire, and are replayed after they have.
func TestReadersAgreeWhenTheyStartAtFirst(t *testing.T) {
	o, v := newOperators(5, 4), testVerifier
	v.Crypto = countingCrypto{checks: new(int)}
	delivered := 0
	for seed := range uint64(20) {
		random, blocks := rand.New(rand.NewPCG(seed, 0)), make([][][]byte, 6*Memory)
		for range 60 {
			g := Group{TimeMs: 1 + random.Uint64N(20), Signers: types.NewBitmap(0, 1, 2)}
			tx := (&List{Epoch: 5, Groups: []Group{g}, Transactions: [][]byte{{byte(random.IntN(3))}}}).Encode(0)
			if random.IntN(4) == 0 {
				tx = (&CutOff{WindowMs, g}).Encode(0)
			}
			h := random.IntN(len(blocks))
			blocks[h] = append(blocks[h], tx)
		}
		from := types.Height(2*Memory + random.IntN(2*Memory))
		whole, late := NewReader(v), NewReader(v)
		for i, txs := range blocks {
			h := types.Height(i)
			want := whole.Next(h, o, nil, txs).Transactions
			if h < First(from) || len(txs) == 0 {
				continue
			}
			if got := late.Next(h, o, nil, txs).Transactions; h >= from && !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, height %d: delivered %v, want %v", seed, h, got, want)
			}
			delivered += len(want)
		}
	}
	if delivered == 0 {
		t.Error("nothing was delivered")
	}
}

func FuzzDecode(f *testing.F) {
	o := newOperators(5, 4)
	f.Add(o.list(40, "a"))
	f.Add(o.cutOff(100, WindowMs, 0, 1, 2))
	f.Add(Submission([]byte("a")))
	f.Fuzz(func(t *testing.T, tx []byte) {
		var again []byte
		if l, err := DecodeList(tx); err == nil {
			again = l.Encode(0)
		}
		if c, err := DecodeCutOff(tx); err == nil {
			again = c.Encode(0)
		}
		if !bytes.HasPrefix(tx, bytes.TrimRight(again, "\x00")) {
			t.Fatalf("the encoding is not canonical: got %x", again)
		}
		if got := NewReader(testVerifier).Next(1, o, nil, [][]byte{tx}); len(got.Transactions) > 0 {
			t.Fatalf("delivered %q without both a list and a cut-off", got.Transactions)
		}
		if got := NewReader(testVerifier).NextIn(true, 1, o, nil, [][]byte{tx, Pad(tx)}); len(got.Transactions) > 0 {
			t.Fatalf("a padded block delivered %q without both a list and a cut-off", got.Transactions)
		}
	})
}

// BenchmarkReader measures a reader's time for one list whose signers received it in up to 6 different ticks.
func BenchmarkReader(b *testing.B) {
	for _, n := range []int{4, 100, 1000} {
		b.Run(fmt.Sprint(n, " operators"), func(b *testing.B) {
			o := newOperators(5, n)
			var signers []types.OperatorIndex
			for i := range types.OperatorIndex(2*n/3 + 1) {
				signers = append(signers, i)
			}
			l := o.unstamped(string(make([]byte, 200)))
			for group := range slices.Chunk(signers, (len(signers)+5)/6) {
				o.stamp(l, uint64(len(l.Groups)+1)*TickMs, group...)
			}
			block := [][]byte{l.Encode(0)}
			for b.Loop() {
				if len(NewReader(testVerifier).Next(1, o, nil, block).Accepted) != 1 {
					b.Fatal("the list was rejected")
				}
			}
		})
	}
}
