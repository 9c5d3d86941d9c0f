package evidence_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// signer is one operator in a random history. An honest signer signs one vote and one proposal per slot, does not vote
// in or before a view that it has timed out, and does not under-report its high QC. A dishonest signer signs anything.
type signer struct {
	index   types.OperatorIndex
	key     *bls.SecretKey
	honest  bool
	voted   types.View
	timed   types.View
	highest types.Rank
}

func (s *signer) vote(r *rand.Rand) types.Message {
	at := types.View(1 + r.IntN(12))
	justify := types.Rank{Epoch: epoch, View: types.View(r.IntN(int(at)))}
	if s.honest {
		at = max(at, s.voted+1, s.timed+1)
		justify.View = types.View(r.IntN(int(at)))
		s.voted = at
		if s.highest.Less(justify) {
			s.highest = justify
		}
	}
	return voteMsg(s.key, s.index, types.Vote{Slot: slot(at), Block: types.Hash{byte(r.IntN(3))}, Justify: justify})
}

func (s *signer) timeout(r *rand.Rand) types.Message {
	at, high := types.View(1+r.IntN(12)), types.View(r.IntN(12))
	if s.honest {
		at = max(at, s.timed, s.voted) // A timeout may follow a vote in the same view.
		high = max(high, s.highest.View)
		s.timed = max(s.timed, at)
		s.highest.View = high
	}
	return timeoutMsg(s.key, s.index, at, high)
}

func (s *signer) proposal(r *rand.Rand) types.Message {
	at := types.View(1 + r.IntN(6))
	block := uint64(r.IntN(3))
	if s.honest {
		block = uint64(at) // An honest proposer repeats the same block for a slot.
	}
	b := &types.Block{Words: types.Words{Slot: slot(at), Justify: types.HandOverSlot(epoch),
		Header: types.Header{Proposer: s.index, TimestampMs: block}}}
	m := &types.ProposalMsg{Block: b}
	m.Sig = s.key.Sign(domain.Digest(m.Statement()))
	return m
}

func history(r *rand.Rand, keys []*bls.SecretKey, honest int, length int) []types.Message {
	var all []types.Message
	for i, k := range keys {
		s := &signer{index: types.OperatorIndex(i), key: k, honest: i < honest, highest: types.Rank{Epoch: epoch}}
		for range length {
			switch r.IntN(5) {
			case 0, 1:
				all = append(all, s.vote(r))
			case 2, 3:
				all = append(all, s.timeout(r))
			default:
				all = append(all, s.proposal(r))
			}
		}
	}
	return all
}

// combined aggregates identical statements into certificates, as a leader would.
func combined(t *testing.T, all []types.Message) []types.Message {
	t.Helper()
	type pile struct {
		signers types.Bitmap
		sigs    []types.Signature
		vote    types.Vote
	}
	piles := map[types.Hash]*pile{}
	for _, m := range all {
		v, ok := m.(*types.VoteMsg)
		if !ok {
			continue
		}
		d := domain.Digest(v.Body)
		if piles[d] == nil {
			piles[d] = &pile{vote: v.Body}
		}
		if p := piles[d]; !p.signers.Has(v.Signer) {
			p.signers, p.sigs = p.signers.With(v.Signer), append(p.sigs, v.Sig)
		}
	}
	var out []types.Message
	for _, p := range piles {
		sum, err := bls.Aggregate(p.sigs)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, &types.QCMsg{QC: types.QC{Slot: p.vote.Slot, Block: p.vote.Block, Justify: p.vote.Justify,
			Signers: p.signers, Sig: sum}})
	}
	return out
}

func tables(c *committee.Committee) func(types.Epoch) (*committee.Committee, error) {
	return func(e types.Epoch) (*committee.Committee, error) {
		if e != c.Epoch() {
			return nil, fmt.Errorf("no table of epoch %d", e)
		}
		return c, nil
	}
}

func transcript(t *testing.T, c *committee.Committee, all []types.Message) *evidence.Transcript {
	t.Helper()
	x := evidence.NewTranscript(domain, tables(c))
	for _, m := range all {
		if err := x.Add(m); err != nil {
			t.Fatal(err)
		}
	}
	return x
}

// oracle finds offenses by calling Verify on every pair of messages.
func oracle(c *committee.Committee, all []types.Message) map[types.Hash]bool {
	out := map[types.Hash]bool{}
	for i, a := range all {
		for _, b := range all[i+1:] {
			cases, err := evidence.FromMessages(domain, a, b)
			if err != nil {
				continue
			}
			for _, e := range cases {
				if e.Verify(domain, c) == nil {
					out[e.ID(c.Member(e.Operator).Operator)] = true
				}
			}
		}
	}
	return out
}

// In random histories of two honest and two dishonest operators, Transcript must find exactly the offenses that a check
// of every pair of messages finds, in any message order. It must never accuse an honest operator.
func TestTranscriptMatchesOracle(t *testing.T) {
	c, keys := table(t, 4)
	found := map[evidence.Kind]int{}
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 8))
		all := history(r, keys, 2, 9)
		all = append(all, combined(t, all)...)
		cases, err := transcript(t, c, all).Cases(epoch)
		if err != nil {
			t.Fatal(err)
		}
		want := oracle(c, all)
		if len(cases) != len(want) {
			t.Errorf("seed %d: %d cases, the oracle finds %d", seed, len(cases), len(want))
		}
		r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		again, err := transcript(t, c, all).Cases(epoch)
		if err != nil || len(again) != len(cases) {
			t.Fatalf("seed %d: %d cases in another order (%v)", seed, len(again), err)
		}
		for i, e := range cases {
			found[e.Kind]++
			if e.Operator < 2 {
				t.Errorf("seed %d: honest operator %d is accused of %s at %s", seed, e.Operator, e.Kind, e.Slot())
			}
			if err := e.Verify(domain, c); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
			if !want[e.ID(c.Member(e.Operator).Operator)] {
				t.Errorf("seed %d: the oracle does not know %s at %s", seed, e.Kind, e.Slot())
			}
			if !bytes.Equal(e.Encode(), again[i].Encode()) {
				t.Errorf("seed %d: case %d depends on the order of arrival", seed, i)
			}
		}
	}
	for _, k := range []evidence.Kind{evidence.TwoVotes, evidence.TwoProposals, evidence.LyingTimeout} {
		if found[k] == 0 {
			t.Errorf("no %s in any history: the test proves nothing about it", k)
		}
	}
}

// No pair of messages from an honest operator may be accepted as evidence.
func TestFromMessagesNeverAccusesHonestOperator(t *testing.T) {
	_, keys := table(t, 4)
	for seed := range uint64(60) {
		all := history(rand.New(rand.NewPCG(seed, 9)), keys[:2], 2, 12)
		for i, a := range all {
			for _, b := range all[i+1:] {
				if cases, err := evidence.FromMessages(domain, a, b); err == nil {
					t.Fatalf("seed %d: %T and %T are %s", seed, a, b, cases[0].Kind)
				}
			}
		}
	}
}

func TestIDIsIndependentOfEncoding(t *testing.T) {
	c, keys := table(t, 4)
	all := history(rand.New(rand.NewPCG(3, 3)), keys, 0, 16)
	tried := 0
	for i, a := range all {
		for _, b := range all[i+1:] {
			forth, err := evidence.FromMessages(domain, a, b)
			if err != nil {
				continue
			}
			back, err := evidence.FromMessages(domain, b, a)
			if err != nil {
				t.Fatal(err)
			}
			operator := c.Member(forth[0].Operator).Operator
			again, err := evidence.Decode(forth[0].Encode())
			if err != nil || again.ID(operator) != forth[0].ID(operator) ||
				back[0].ID(operator) != forth[0].ID(operator) {
				t.Fatalf("one offence with several ids: %v", err)
			}
			tried++
		}
	}
	if tried < 20 {
		t.Fatalf("only %d cases", tried)
	}
}

func TestTranscriptRejectsForgedMessages(t *testing.T) {
	c, keys := table(t, 4)
	x := evidence.NewTranscript(domain, tables(c))
	honest := voteMsg(keys[0], 0, vote(7, 1))
	if err := x.Add(honest); err != nil {
		t.Fatal(err)
	}
	forged := voteMsg(keys[1], 0, vote(7, 2)) // This is signed with the wrong key.
	wantReason(t, x.Add(forged), evidence.BadSignature)
	lie := timeoutMsg(keys[1], 0, 8, 1)
	wantReason(t, x.Add(lie), evidence.BadSignature)
	elsewhere := voteMsg(keys[0], 0, types.Vote{Slot: types.Slot{Epoch: epoch + 1, View: 7}})
	wantReason(t, x.Add(elsewhere), evidence.OtherEpoch)
	if err := x.Add(&types.AvailabilityMsg{}); err == nil {
		t.Error("a message that proves nothing was taken")
	}
	if cases, err := x.Cases(epoch); err != nil || len(cases) != 0 {
		t.Fatalf("%d cases, %v", len(cases), err)
	}
}
