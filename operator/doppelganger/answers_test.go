package doppelganger

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{0xA5}}

func newKey(t testing.TB) *bls.SecretKey {
	t.Helper()
	k, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 9))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// stakes is a committee, given as the weight of each operator.
type stakes map[types.Address]types.Weight

func (s stakes) Index(a types.Address) (types.OperatorIndex, bool) {
	_, ok := s[a]
	return types.OperatorIndex(a[0]), ok
}

func (s stakes) Weight(b types.Bitmap) (w types.Weight, err error) {
	for i := range b.All() {
		w += s[types.Address{byte(i)}]
	}
	return w, nil
}

func (s stakes) total() (w types.Weight) {
	for _, x := range s {
		w += x
	}
	return w
}

func (s stakes) Quorum() types.Weight { return 2*s.total()/3 + 1 }

// history is a random scenario in which a key has lost its voting state: the committees, the Byzantine operators, how
// far the key has signed, and how far each peer reports to have signed. Peers have only made the minimum progress that
// the protocol requires for the key to get that far.
type history struct {
	*rand.Rand
	tables    map[types.Epoch]stakes
	byzantine map[types.Address]bool
	lost      types.Address
	at        types.Rank // The epoch, era and view of the key's last signature before its state was lost.
	signed    map[types.Address]types.Rank
}

func newHistory(seed uint64) *history {
	p := &history{Rand: rand.New(rand.NewPCG(seed, 7)), tables: map[types.Epoch]stakes{},
		byzantine: map[types.Address]bool{}, signed: map[types.Address]types.Rank{}}
	n := 4 + p.IntN(6)
	for i := range n {
		p.signed[types.Address{byte(i)}] = types.Rank{}
	}
	p.lost = types.Address{byte(p.IntN(n))}
	for e := range types.Epoch(6) {
		p.tables[e] = stakes{p.lost: types.Weight(1 + p.IntN(4))}
		for a := range p.signed {
			if p.IntN(4) > 0 {
				p.tables[e][a] = types.Weight(1 + p.IntN(4))
			}
		}
	}
	for i := range n { // Add as many Byzantine operators as every committee tolerates.
		a := types.Address{byte(i)}
		p.byzantine[a] = a != p.lost
		for _, s := range p.tables {
			var bad types.Weight
			for b := range p.byzantine {
				if p.byzantine[b] {
					bad += s[b]
				}
			}
			if 3*bad >= s.total() {
				p.byzantine[a] = false
			}
		}
	}
	p.at = types.Rank{Epoch: types.Epoch(p.IntN(4)), Era: types.Era(p.IntN(5))}
	for e := types.Epoch(0); e < p.at.Epoch; e++ {
		p.quorumSigns(types.Rank{Epoch: e}) // The signatures that ended this epoch.
	}
	for era := types.Era(0); era < p.at.Era; era++ {
		p.quorumSigns(types.Rank{Epoch: p.at.Epoch, Era: era}) // The certificate that ended this era.
	}
	return p
}

// quorumSigns makes a random quorum of r's epoch sign in the view that r identifies.
func (h *history) quorumSigns(r types.Rank) {
	s := h.tables[r.Epoch]
	var w types.Weight
	for _, i := range h.Perm(16) {
		a := types.Address{byte(i)}
		if w < s.Quorum() && s[a] > 0 {
			w += s[a]
			if h.signed[a].Less(r) {
				h.signed[a] = r
			}
		}
	}
}

func (h *history) answers(t *testing.T, everybody bool) *Tally {
	t.Helper()
	tally := NewTally(h.lost)
	for a, r := range h.signed {
		if a == h.lost || !everybody && h.IntN(5) == 0 {
			continue
		}
		answer := Answer{Question: Question{Asker: h.lost, Challenge: types.Hash{1}}, Signed: &r}
		if h.byzantine[a] {
			lie := types.Rank{Epoch: types.Epoch(h.IntN(7)), Era: types.Era(h.IntN(9))}
			if h.IntN(3) == 0 {
				lie = types.Rank{Epoch: ^types.Epoch(0), Era: ^types.Era(0), View: types.ViewEra}
			}
			answer.Signed, answer.Seen = &lie, &lie
		}
		if err := tally.Add(a, answer.Question, answer.Encode()); err != nil {
			t.Fatal(err)
		}
	}
	return tally
}

func (h *history) table(e types.Epoch) (Committee, bool) {
	s, ok := h.tables[e]
	return s, ok
}

// maySign reports whether a key that lost its voting state may sign in the view at, if its peers have signed up to m
// (docs/internals/protocol.md, section 7).
func maySign(m, at types.Rank) bool {
	switch {
	case at.Epoch < m.Epoch:
		return false
	case at.Epoch == m.Epoch:
		return at.Era > m.Era+1
	case at.Epoch == m.Epoch+1:
		return at.Era >= 2
	}
	return true
}

// A key has lost its voting state. Whatever the Byzantine operators report, and whichever peers stay silent, it must
// not resume in an era (a run of views within an epoch) in which it may have signed.
func TestTallyMaxBoundsWhatWasSigned(t *testing.T) {
	given := 0
	for seed := range uint64(4000) {
		p := newHistory(seed)
		m, ok := p.answers(t, false).Max(p.table)
		if !ok {
			continue
		}
		given++
		if maySign(m, p.at) {
			t.Fatalf("seed %d: the key signed at %s, the answer is %s", seed, p.at, m)
		}
	}
	if given < 500 {
		t.Errorf("only %d of the histories gave an answer", given)
	}
}

// This is the negative control for Tally.Max, which bounds how far a key may have signed. If Max only required answers
// from a quorum of the epoch that it returns, and not also of the next epoch, the bound would not be safe.
func TestTallyMaxNeedsNextCommittee(t *testing.T) {
	broken := 0
	for seed := range uint64(4000) {
		p := newHistory(seed)
		one := func(e types.Epoch) (Committee, bool) {
			if e > 0 {
				e-- // Return the previous epoch's table a second time.
			}
			return p.table(e)
		}
		if m, ok := p.answers(t, false).Max(one); ok && maySign(m, p.at) {
			broken++
		}
	}
	if broken == 0 {
		t.Error("the suite does not see a bound that is none")
	}
}

// Of ten equal operators, one asks how far its key may have signed, and two report extreme views. The seven honest
// answers must be enough.
func TestTallyMaxIgnoresLyingPeers(t *testing.T) {
	table := stakes{}
	for i := range byte(10) {
		table[types.Address{i}] = 1
	}
	known := func(e types.Epoch) (Committee, bool) { return table, e <= 5 }
	top := types.Rank{Epoch: ^types.Epoch(0), Era: ^types.Era(0), View: types.ViewEra}
	for _, lie := range []types.Rank{top, {Epoch: 5}, {Epoch: 4, Era: 9}, {Epoch: 3, Era: 2, View: 99}, {}} {
		tally := NewTally(types.Address{0})
		q := Question{Challenge: types.Hash{1}}
		for i := byte(1); i < 10; i++ {
			rank := types.Rank{Epoch: 3, Era: 1, View: types.View(i)}
			if i <= 2 {
				rank = lie
			}
			if err := tally.Add(types.Address{i}, q, (&Answer{Question: q, Signed: &rank,
				Seen: &rank}).Encode()); err != nil {
				t.Fatal(err)
			}
			if m, ok := tally.Max(known); ok && i < 7 {
				t.Fatalf("%d answers gave %s", i, m)
			}
		}
		m, ok := tally.Max(known)
		if !ok || m.Epoch != 3 || m.Era != 1 {
			t.Errorf("a lie of %s gives %s %v", lie, m, ok)
		}
	}
}

func TestTallyRejectsAnswerToOtherQuestion(t *testing.T) {
	asker, peer := types.Address{1}, types.Address{2}
	v := vault.Observer(newKey(t), domain)
	q := Question{Asker: asker, Challenge: types.Hash{7}}
	if _, err := Respond(q.Encode(), peer, v.Protection(), NewSeenRanks()); !errors.Is(err, ErrNotAsker) {
		t.Errorf("a question in another one's name: %v", err)
	}
	good, err := Respond(q.Encode(), asker, v.Protection(), NewSeenRanks())
	if err != nil {
		t.Fatal(err)
	}
	tally := NewTally(asker)
	if err := tally.Add(peer, q, good); err != nil || len(tally.answers) != 0 {
		t.Errorf("an operator that lost its own record counts: %v", err)
	}
	for name, other := range map[string]Question{"an older challenge": {asker, types.Hash{6}},
		"another asker": {peer, q.Challenge}} {
		if err := tally.Add(peer, other, good); !errors.Is(err, ErrOtherQuestion) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := tally.Add(asker, q, good); !errors.Is(err, ErrOtherQuestion) {
		t.Errorf("the asker's own word: %v", err)
	}
	if err := tally.Add(peer, q, good[1:]); err == nil {
		t.Error("a cut answer")
	}
	if len(q.Encode()) != MaxQuestion || len(good) > MaxAnswer {
		t.Errorf("%d and %d bytes, limits %d and %d", len(q.Encode()), len(good), MaxQuestion, MaxAnswer)
	}
}

// A node that has lost its voting state queries four peers, one of which lies. Its signer must then resume signing at
// the right point.
func TestRecoveryRestoresSigning(t *testing.T) {
	self := types.Address{0}
	table := stakes{}
	peers := map[types.Address]*vault.Vault{}
	for i := range byte(5) {
		table[types.Address{i}] = 1
	}
	for i := range byte(4) {
		dir := t.TempDir()
		if err := vault.Init(dir, newKey(t), domain); err != nil {
			t.Fatal(err)
		}
		v, err := vault.Open(dir, newKey(t), domain)
		if err != nil {
			t.Fatal(err)
		}
		defer v.Close()
		if _, err := v.Sign(types.Coin{Epoch: 2, Era: 1}); err != nil {
			t.Fatal(err)
		}
		peers[types.Address{i + 1}] = v
	}
	seen := NewSeenRanks()
	asked := 0
	c := Recovery{Self: self, Every: time.Millisecond, Log: zerolog.Nop(),
		Table: func(e types.Epoch) (Committee, bool) { return table, e <= 3 },
		Peers: func() []types.Address {
			asked++
			return []types.Address{{1}, {2}, {3}, {4}}[:min(asked, 4)]
		},
		Ask: func(_ context.Context, to types.Address, question []byte) ([]byte, error) {
			return Respond(question, self, peers[to].Protection(), seen)
		}}
	m, err := c.Run(t.Context())
	if err != nil || m != (types.Rank{Epoch: 2, Era: 1}) || asked < 4 {
		t.Fatalf("%s after %d rounds, %v", m, asked, err)
	}
	v, err := vault.Observe(t.TempDir(), newKey(t), domain)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	if err := v.Return(m); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Sign(types.Vote{Slot: types.Slot{Epoch: 2, Era: 2, View: 1},
		Justify: types.Rank{Epoch: 2}}); err == nil {
		t.Error("signed in the era after m")
	}
	if _, err := v.Sign(types.Coin{Epoch: 2, Era: 3}); err != nil {
		t.Errorf("the era after that: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := c.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

func FuzzQuestion(f *testing.F) {
	f.Add((&Question{Asker: types.Address{1}, Challenge: types.Hash{2}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if q, err := DecodeQuestion(b); err == nil && !bytes.Equal(q.Encode(), b) {
			t.Fatalf("two encodings of one question: %x", b)
		}
	})
}

func FuzzAnswer(f *testing.F) {
	f.Add((&Answer{Signed: &types.Rank{Epoch: 1, Era: 2, View: 3}}).Encode())
	f.Add((&Answer{Seen: &types.Rank{View: types.ViewEra}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if a, err := DecodeAnswer(b); err == nil && !bytes.Equal(a.Encode(), b) {
			t.Fatalf("two encodings of one answer: %x", b)
		}
	})
}
