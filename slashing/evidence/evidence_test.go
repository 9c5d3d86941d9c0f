package evidence_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{0xa5}}

const epoch = 3

func table(t testing.TB, n int) (*committee.Committee, []*bls.SecretKey) {
	t.Helper()
	var rows []committee.Member
	var keys []*bls.SecretKey
	for i := range n {
		k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), 9}))
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, k)
		rows = append(rows, committee.Member{Operator: types.Address{byte(i + 1)}, Key: k.Public(), Weight: 10})
	}
	c, err := committee.New(epoch, types.Hash{1}, rows)
	if err != nil {
		t.Fatal(err)
	}
	return c, keys
}

func slot(v types.View) types.Slot { return types.Slot{Epoch: epoch, View: v} }

func vote(v types.View, block byte) types.Vote {
	return types.Vote{Slot: slot(v), Block: types.Hash{block}, Justify: types.Rank{Epoch: epoch, View: v - 1}}
}

func sign(k *bls.SecretKey, i types.OperatorIndex, s types.Statement) evidence.SignedStatement {
	return evidence.SignedStatement{Statement: s, Signers: types.NewBitmap(i), Sig: k.Sign(domain.Digest(s))}
}

func voteMsg(k *bls.SecretKey, i types.OperatorIndex, v types.Vote) *types.VoteMsg {
	return &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Signer: i, Sig: k.Sign(domain.Digest(v))}}
}

func proposalMsg(k *bls.SecretKey, i types.OperatorIndex, time uint64) *types.ProposalMsg {
	b := &types.Block{Words: types.Words{Slot: slot(4), Header: types.Header{Proposer: i, TimestampMs: time}}}
	m := &types.ProposalMsg{Block: b}
	m.Sig = k.Sign(domain.Digest(m.Statement()))
	return m
}

func certificate(t testing.TB, keys []*bls.SecretKey, v types.Vote, signers ...types.OperatorIndex) *types.QCMsg {
	t.Helper()
	var sigs []types.Signature
	for _, i := range signers {
		sigs = append(sigs, keys[i].Sign(domain.Digest(v)))
	}
	sum, err := bls.Aggregate(sigs)
	if err != nil {
		t.Fatal(err)
	}
	return &types.QCMsg{QC: types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify,
		Signers: types.NewBitmap(signers...), Sig: sum}}
}

func wantReason(t *testing.T, err error, r verify.Reason) {
	t.Helper()
	var e *verify.Error
	if !errors.As(err, &e) || e.Reason != r {
		t.Errorf("got %v, want %s", err, r)
	}
}

func timeoutMsg(k *bls.SecretKey, i types.OperatorIndex, view, high types.View) *types.TimeoutMsg {
	s := types.Timeout{Epoch: epoch, View: view, High: types.Rank{Epoch: epoch, View: high}}
	return &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: s, Signer: i, Sig: k.Sign(domain.Digest(s))}}
}

func TestVerifyAcceptsEquivocation(t *testing.T) {
	c, keys := table(t, 4)
	for name, pair := range map[string]struct {
		a, b    types.Message
		kind    evidence.Kind
		accused []types.OperatorIndex
	}{
		"two votes": {voteMsg(keys[2], 2, vote(7, 1)), voteMsg(keys[2], 2, vote(7, 2)),
			evidence.TwoVotes, []types.OperatorIndex{2}},
		"two proposals": {proposalMsg(keys[1], 1, 1), proposalMsg(keys[1], 1, 2), evidence.TwoProposals,
			[]types.OperatorIndex{1}},
		"two certificates": {certificate(t, keys, vote(7, 1), 0, 1, 2), certificate(t, keys, vote(7, 2), 1, 2,
			3), evidence.TwoVotes, []types.OperatorIndex{1, 2}},
		"vote and certificate": {voteMsg(keys[3], 3, vote(7, 9)), certificate(t, keys, vote(7, 2), 1, 2, 3),
			evidence.TwoVotes, []types.OperatorIndex{3}},
		"same block, two justifys": {voteMsg(keys[0], 0, types.Vote{Slot: slot(7), Justify: types.Rank{Epoch: epoch,
			View: 6}}), voteMsg(keys[0], 0, types.Vote{Slot: slot(7), Justify: types.Rank{Epoch: epoch, View: 5}}),
			evidence.TwoVotes, []types.OperatorIndex{0}},
		"lying timeout": {voteMsg(keys[0], 0, vote(7, 1)), timeoutMsg(keys[0], 0, 8, 5),
			evidence.LyingTimeout, []types.OperatorIndex{0}},
	} {
		t.Run(name, func(t *testing.T) {
			forth, err := evidence.FromMessages(domain, pair.a, pair.b)
			if err != nil {
				t.Fatal(err)
			}
			back, err := evidence.FromMessages(domain, pair.b, pair.a)
			if err != nil {
				t.Fatal(err)
			}
			if len(forth) != len(pair.accused) {
				t.Fatalf("%d cases, want %d", len(forth), len(pair.accused))
			}
			for i, e := range forth {
				if e.Kind != pair.kind || e.Operator != pair.accused[i] {
					t.Errorf("%s against %d, want %s against %d", e.Kind, e.Operator, pair.kind, pair.accused[i])
				}
				if err := e.Verify(domain, c); err != nil {
					t.Errorf("refused: %v", err)
				}
				if !bytes.Equal(e.Encode(), back[i].Encode()) {
					t.Error("the order in which the messages came shows in the bytes")
				}
			}
		})
	}
}

func TestIDIsIndependentOfWhatWasSigned(t *testing.T) {
	_, keys := table(t, 4)
	one := func(a, b types.Message) types.Hash {
		cases, err := evidence.FromMessages(domain, a, b)
		if err != nil {
			t.Fatal(err)
		}
		return cases[0].ID(types.Address{3})
	}
	base := one(voteMsg(keys[2], 2, vote(7, 1)), voteMsg(keys[2], 2, vote(7, 2)))
	if other := one(voteMsg(keys[2], 2, vote(7, 3)), certificate(t, keys, vote(7, 2), 2)); other != base {
		t.Error("the same offence has two ids")
	}
	if other := one(voteMsg(keys[2], 2, vote(8, 1)), voteMsg(keys[2], 2, vote(8, 2))); other == base {
		t.Error("two slots share an id")
	}
	// The ID must equal the contract's, which is: cast keccak $(cast abi-encode
	// "f(uint8,address,(uint64,uint64,uint64,uint32))" ...).
	if want := types.Keccak(append(append(append(word(1), addressWord(types.Address{3})...), word(epoch)...),
		append(append(word(0), word(7)...), word(0)...)...)); base != want {
		t.Errorf("id %s, want %s", base, want)
	}
}

func word(v byte) []byte { return append(make([]byte, 31), v) }

func addressWord(a types.Address) []byte { return append(make([]byte, 12), a[:]...) }

func TestVerifyRejectsHonestPairs(t *testing.T) {
	c, keys := table(t, 4)
	k := keys[0]
	lane := func(view types.View, l types.Lane) types.Vote {
		return types.Vote{Slot: types.Slot{Epoch: epoch, Era: 1, View: view, Lane: l}, Justify: types.Rank{Epoch: epoch,
			View: 9}}
	}
	for name, tc := range map[string]struct {
		kind evidence.Kind
		a, b types.Statement
		want verify.Reason
	}{
		"the same vote twice": {evidence.TwoVotes, vote(7, 1), vote(7, 1), evidence.NoOffence},
		"votes for two slots": {evidence.TwoVotes, vote(7, 1), vote(8, 2), evidence.OtherSlot},
		"votes for two lanes": {evidence.TwoVotes, lane(1, 1), lane(1, 2), evidence.OtherSlot},
		"the same proposal twice": {evidence.TwoProposals, types.Proposal{Slot: slot(1)},
			types.Proposal{Slot: slot(1)}, evidence.NoOffence},
		"timeout names what was known": {evidence.LyingTimeout, vote(7, 1), types.Timeout{Epoch: epoch, View: 8,
			High: types.Rank{Epoch: epoch, View: 6}}, evidence.NoOffence},
		"vote after the timeout": {evidence.LyingTimeout, vote(9, 1), types.Timeout{Epoch: epoch, View: 8,
			High: types.Rank{Epoch: epoch, View: 6}}, evidence.NoOffence},
		"timeout of another epoch": {evidence.LyingTimeout, vote(7, 1), types.Timeout{Epoch: epoch + 1, View: 8,
			High: types.Rank{Epoch: epoch + 1}}, evidence.OtherEpoch},
		"high rank of another epoch": {evidence.LyingTimeout, vote(7, 1), types.Timeout{Epoch: epoch, View: 8,
			High: types.Rank{Epoch: epoch - 1, View: 99}}, evidence.OtherEpoch},
		"lane-2 vote without a coin": {evidence.LyingTimeout, lane(2, 1), types.Timeout{Epoch: epoch, Era: 2, View: 8,
			High: types.Rank{Epoch: epoch, View: 5}}, evidence.NeedsCoin},
	} {
		t.Run(name, func(t *testing.T) {
			e, err := evidence.New(domain, tc.kind, 0, sign(k, 0, tc.a), sign(k, 0, tc.b))
			if err != nil {
				t.Fatal(err)
			}
			err = e.Verify(domain, c)
			// Statements from two different epochs must be rejected with the stake table of either epoch.
			if tc.want == evidence.OtherEpoch && e.Epoch() != c.Epoch() {
				other := c.WithEpoch(e.Epoch(), types.Hash{})
				wantReason(t, e.Verify(domain, other), evidence.OtherEpoch)
			}
			wantReason(t, err, tc.want)
		})
	}
}

// honestSignatures returns everything that an honest key may sign around view 7, on two chains, for two AVSs and in
// adjacent epochs. For the other chain and AVS, it also signs statements that would be an offense for this one.
func honestSignatures(k *bls.SecretKey) (out []types.Signature) {
	for _, d := range []types.Domain{domain, {ChainID: 1, AVS: domain.AVS},
		{ChainID: domain.ChainID, AVS: types.Address{1}}} {
		for _, ep := range []types.Epoch{epoch - 1, epoch, epoch + 1} {
			statements := []types.Statement{
				types.Availability{Epoch: ep, Payload: types.Hash{2}}, types.Coin{Epoch: ep},
				types.Dealing{Epoch: ep, Secret: types.Hash{2}}, types.Resume{Epoch: ep, Block: types.Hash{2}},
				types.PeerAuth{Epoch: ep, Challenge: types.Hash{2}},
			}
			for _, view := range []types.View{6, 7, 8} {
				if d != domain && view != 7 {
					continue
				}
				at, rank := types.Slot{Epoch: ep, View: view}, types.Rank{Epoch: ep, View: view - 1}
				statements = append(statements, types.Vote{Slot: at, Block: types.Hash{1}, Justify: rank},
					types.Proposal{Slot: at, Block: types.Hash{1}}, types.Timeout{Epoch: ep, View: view, High: rank})
			}
			if d != domain {
				statements = append(statements, vote(7, 2), types.Proposal{Slot: slot(7), Block: types.Hash{2}})
			}
			for _, s := range statements {
				out = append(out, k.Sign(d.Digest(s)))
			}
			out = append(out, k.Toss(d.Digest(types.Toss{Epoch: ep})))
		}
	}
	return out
}

// An honest key signs at most one statement per kind and slot. No combination of its signatures may form valid
// evidence.
func TestVerifyCannotFrameHonestKey(t *testing.T) {
	c, keys := table(t, 4)
	k := keys[0]
	pool := honestSignatures(k)
	honestVote, honestProposal := sign(k, 0, vote(7, 1)),
		sign(k, 0, types.Proposal{Slot: slot(7), Block: types.Hash{1}})
	tried := 0
	for _, forged := range []struct {
		kind evidence.Kind
		a    evidence.SignedStatement
		b    types.Statement
	}{
		{evidence.TwoVotes, honestVote, vote(7, 2)},
		{evidence.TwoVotes, honestVote, types.Vote{Slot: slot(7), Block: types.Hash{1},
			Justify: types.Rank{Epoch: epoch, View: 5}}},
		{evidence.TwoProposals, honestProposal, types.Proposal{Slot: slot(7), Block: types.Hash{2}}},
		{evidence.LyingTimeout, honestVote, types.Timeout{Epoch: epoch, View: 7, High: types.Rank{Epoch: epoch,
			View: 5}}},
	} {
		for _, sig := range pool {
			e, err := evidence.New(domain, forged.kind, 0, forged.a, evidence.SignedStatement{Statement: forged.b,
				Signers: types.NewBitmap(0), Sig: sig})
			if err != nil {
				t.Fatal(err)
			}
			wantReason(t, e.Verify(domain, c), evidence.BadSignature)
			tried++
		}
	}
	if tried < 200 {
		t.Fatalf("only %d combinations", tried)
	}
}

func TestVerifyReportsReasonForInvalidEvidence(t *testing.T) {
	c, keys := table(t, 4)
	good := func() *evidence.Evidence {
		cases, err := evidence.FromMessages(domain, voteMsg(keys[2], 2, vote(7, 1)), voteMsg(keys[2], 2, vote(7, 2)))
		if err != nil {
			t.Fatal(err)
		}
		return cases[0]
	}
	for name, tc := range map[string]struct {
		want  verify.Reason
		spoil func(*evidence.Evidence)
	}{
		"other operator's signature": {evidence.BadSignature, func(e *evidence.Evidence) {
			e.A.Sig = keys[1].Sign(domain.Digest(e.A.Statement))
		}},
		"off the curve": {evidence.BadSignature, func(e *evidence.Evidence) { e.B.Sig[63] ^= 1 }},
		"the point at infinity": {evidence.BadSignature, func(e *evidence.Evidence) {
			e.B.Sig = types.Signature{}
		}},
		"swapped":      {evidence.NotCanonical, func(e *evidence.Evidence) { e.A, e.B = e.B, e.A }},
		"unknown kind": {evidence.Malformed, func(e *evidence.Evidence) { e.Kind = 9 }},
		"kind of another statement": {evidence.Malformed, func(e *evidence.Evidence) {
			e.Kind = evidence.TwoProposals
		}},
		"accused did not sign": {evidence.NoCommonSigner, func(e *evidence.Evidence) { e.Operator = 1 }},
		"accused outside the table": {evidence.UnknownSigner, func(e *evidence.Evidence) {
			e.Operator, e.A.Signers, e.B.Signers = 4, types.NewBitmap(4), types.NewBitmap(4)
		}},
		"co-signer outside the table": {evidence.UnknownSigner, func(e *evidence.Evidence) {
			e.A.Signers = types.NewBitmap(2, 7)
		}},
		"a signer added": {evidence.BadSignature, func(e *evidence.Evidence) {
			e.A.Signers = types.NewBitmap(1, 2)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			e := good()
			tc.spoil(e)
			wantReason(t, e.Verify(domain, c), tc.want)
		})
	}
	wantReason(t, good().Verify(domain, c.WithEpoch(epoch+1, types.Hash{})), evidence.OtherEpoch)
	if err := good().Verify(types.Domain{ChainID: 1, AVS: domain.AVS}, c); err == nil {
		t.Error("evidence of another chain convicts")
	}
}

func TestVotesRequiresSingleSignatures(t *testing.T) {
	_, keys := table(t, 4)
	cases, err := evidence.FromMessages(domain, voteMsg(keys[2], 2, vote(7, 1)), voteMsg(keys[2], 2, vote(7, 2)))
	if err != nil {
		t.Fatal(err)
	}
	a, b, err := cases[0].Votes()
	if err != nil || domain.Digest(a).Compare(domain.Digest(b)) >= 0 {
		t.Fatalf("votes %v and %v, %v", a, b, err)
	}
	if _, _, err := cases[0].Proposals(); !errors.Is(err, evidence.ErrOffChain) {
		t.Fatalf("votes as proposals: %v", err)
	}
	pair, err := evidence.FromMessages(domain, certificate(t, keys, vote(7, 1), 0, 1, 2),
		certificate(t, keys, vote(7, 2), 1, 2, 3))
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := pair[0].Votes(); !errors.Is(err, evidence.ErrOffChain) {
		t.Fatalf("two certificates: %v", err)
	}
}

func FuzzDecode(f *testing.F) {
	_, keys := table(f, 4)
	for _, p := range [][2]types.Message{
		{voteMsg(keys[2], 2, vote(7, 1)), voteMsg(keys[2], 2, vote(7, 2))},
		{proposalMsg(keys[1], 1, 1), proposalMsg(keys[1], 1, 2)},
		{voteMsg(keys[0], 0, vote(7, 1)), timeoutMsg(keys[0], 0, 8, 5)},
		{certificate(f, keys, vote(7, 1), 0, 1, 2), certificate(f, keys, vote(7, 2), 1, 2, 3)},
	} {
		cases, err := evidence.FromMessages(domain, p[0], p[1])
		if err != nil {
			f.Fatal(err)
		}
		f.Add(cases[0].Encode())
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := evidence.Decode(b)
		if err != nil {
			var rejection *verify.Error
			if !errors.As(err, &rejection) {
				t.Fatalf("refused without a reason: %v", err)
			}
			return
		}
		if !bytes.Equal(e.Encode(), b) {
			t.Fatal("two encodings of one case")
		}
	})
}
