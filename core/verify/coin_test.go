package verify_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// fallbackEra holds the timeout certificate that starts the leaderless era 1, the common coin that ends it, and the
// blocks of the operator that the coin elects.
type fallbackEra struct {
	lane   types.Lane
	high   types.QC
	ftc    types.TC
	coin   types.CoinCert
	f1, f2 *types.Block
	q1, q2 types.QC
}

func (te *testCommittee) coin(t testing.TB, era types.Era, signers ...types.OperatorIndex) types.CoinCert {
	return types.CoinCert{Era: era, Lane: te.com.Drawn(era), Signers: types.NewBitmap(signers...),
		Sigs: []types.Signature{te.aggregate(t, types.Coin{Era: era}, signers...)}}
}

func (te *testCommittee) fallback(t testing.TB, shift types.Lane) *fallbackEra {
	t.Helper()
	_, b2, _, q2 := te.chain(t)
	f := &fallbackEra{lane: (te.com.Drawn(1)-1+shift)%4 + 1, high: q2, coin: te.coin(t, 1, 0, 1, 3)}
	f.ftc = te.timeoutCert(t, types.ViewEra, map[types.Rank][]types.OperatorIndex{q2.Rank(): {0, 1, 2}},
		[]types.Rank{q2.Rank()}, q2)
	f.f1 = te.laneBlock(f.lane, 1, b2, q2)
	f.f1.TC = &f.ftc
	f.q1 = te.certify(t, f.f1, 0, 1, 2)
	f.f2 = te.laneBlock(f.lane, 2, f.f1, f.q1)
	f.q2 = te.certify(t, f.f2, 1, 2, 3)
	return f
}

func (te *testCommittee) laneBlock(lane types.Lane, view types.View, parent *types.Block, cert types.QC) *types.Block {
	b := te.block(view, parent, cert)
	b.Slot.Era, b.Slot.Lane, b.Header.Proposer = 1, lane, types.OperatorIndex(lane-1)
	return b
}

func TestLaneBlockNeedsItsCertificates(t *testing.T) {
	w := newTestCommittee(t)
	f := w.fallback(t, 0)
	for name, c := range map[string]struct {
		block  *types.Block
		change func(*types.Block)
		want   verify.Reason
	}{
		"height 1":       {f.f1, func(*types.Block) {}, ""},
		"height 2":       {f.f2, func(*types.Block) {}, ""},
		"without an FTC": {f.f1, func(b *types.Block) { b.TC = nil }, verify.BadJustify},
		"FTC of another era": {f.f1, func(b *types.Block) { tc := *b.TC; tc.Era = 2; b.TC = &tc },
			verify.BadJustify},
		"a view's TC": {f.f1, func(b *types.Block) { tc := *b.TC; tc.View = 3; b.TC = &tc },
			verify.BadJustify},
		"another's lane": {f.f1, func(b *types.Block) { b.Header.Proposer = (b.Header.Proposer + 1) % 4 },
			verify.WrongLeader},
		"lane 0":      {f.f1, func(b *types.Block) { b.Slot.Lane = 0 }, verify.BadSlot},
		"lane 5 of 4": {f.f1, func(b *types.Block) { b.Slot.Lane = 5 }, verify.BadSlot},
		"height 3":    {f.f1, func(b *types.Block) { b.Slot.View = 3 }, verify.BadSlot},
		"height 2 on another": {f.f2, func(b *types.Block) {
			b.Cert.Slot.Lane = b.Cert.Slot.Lane%4 + 1
			b.Words.Justify = b.Cert.Slot
		}, verify.BadJustify},
		"height 2 with an FTC": {f.f2, func(b *types.Block) { b.TC = &f.ftc }, verify.BadJustify},
		"height 1 on its own era": {f.f1, func(b *types.Block) {
			b.Cert = f.q1
			b.Slot.View, b.Words.Justify,
				b.Parent = 1, f.q1.Slot, f.q1.Block
		}, verify.BadJustify},
	} {
		t.Run(name, func(t *testing.T) {
			b, err := types.DecodeBlock(types.EncodeBlock(c.block))
			if err != nil {
				t.Fatal(err)
			}
			c.change(b)
			wantBlockReason(t, w.newVerifier(), b, c.want)
		})
	}
}

func TestLaneCertificateNeedsTheCoinThatElectsIt(t *testing.T) {
	w := newTestCommittee(t)
	f, lost := w.fallback(t, 0), w.fallback(t, 1)
	light, other := w.coin(t, 1, 0, 1), w.coin(t, 3, 0, 1, 3)
	steady := func(q types.QC, parent *types.Block, k *types.CoinCert) types.Message {
		b := w.block(1, parent, q)
		b.Slot.Era, b.Coin = 2, k
		b.Header.Proposer = w.com.Leader(b.Slot)
		tc := types.TC{Era: 2, View: 0, Highest: q, Coin: k}
		body := types.Timeout{Era: 2, High: q.Rank()}
		tc.Groups = []types.TCGroup{{High: q.Rank(), Signers: types.NewBitmap(0, 1, 2), Sig: w.aggregate(t, body, 0, 1,
			2)}}
		b.TC = &tc
		return w.propose(b)
	}
	timeout := func(q types.QC, k *types.CoinCert) types.Message {
		body := types.Timeout{Era: 2, High: q.Rank()}
		return &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: body, Signer: 1, Sig: w.sign(1, body)},
			Cert: q, Coin: k}
	}
	share := types.Coin{Era: 1}
	even := types.Coin{Era: 2}
	for name, c := range map[string]struct {
		m    types.Message
		want verify.Reason
	}{
		"steady block with the coin":   {steady(f.q2, f.f2, &f.coin), ""},
		"steady block without":         {steady(f.q2, f.f2, nil), verify.BadCoin},
		"steady block, another lane":   {steady(lost.q2, lost.f2, &f.coin), verify.BadCoin},
		"steady block, another era":    {steady(f.q2, f.f2, &other), verify.BadCoin},
		"steady block, light coin":     {steady(f.q2, f.f2, &light), verify.NoQuorum},
		"timeout with the coin":        {timeout(f.q2, &f.coin), ""},
		"timeout with a coin to spare": {timeout(f.high, &f.coin), ""},
		"timeout without":              {timeout(f.q1, nil), verify.BadCoin},
		"certificate by itself":        {&types.QCMsg{QC: lost.q1}, ""},
		"certificate, another lane":    {&types.QCMsg{QC: lost.q1, Coin: &f.coin}, verify.BadCoin},
		"lane done":                    {&types.LaneDoneMsg{Cert: lost.q2}, ""},
		"lane half done":               {&types.LaneDoneMsg{Cert: f.q1}, verify.BadSlot},
		"steady lane":                  {&types.LaneDoneMsg{Cert: f.high}, verify.BadSlot},
		"coin":                         {&types.CoinMsg{Coin: f.coin}, ""},
		"coin and best":                {&types.CoinMsg{Coin: f.coin, Best: &f.q1}, ""},
		"coin and another's best":      {&types.CoinMsg{Coin: f.coin, Best: &lost.q1}, verify.BadCoin},
		"coin and a steady best":       {&types.CoinMsg{Coin: f.coin, Best: &f.high}, verify.BadCoin},
		"light coin":                   {&types.CoinMsg{Coin: light}, verify.NoQuorum},
		"coin of a steady era":         {&types.CoinMsg{Coin: w.coin(t, 2, 0, 1, 2)}, verify.BadCoin},
		"share": {&types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: share, Signer: 2,
			Sig: w.sign(2, share)}}, ""},
		"share of another": {&types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: share, Signer: 1,
			Sig: w.sign(2, share)}}, verify.BadSignature},
		"share of a steady era": {&types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: even, Signer: 2,
			Sig: w.sign(2, even)}}, verify.BadCoin},
	} {
		t.Run(name, func(t *testing.T) {
			v := w.newVerifier()
			wantReason(t, v, c.m, c.want)
			wantReason(t, v, c.m, c.want) // again, with a warm cache
		})
	}
}

func TestHandOverFromLaneNeedsItsCoin(t *testing.T) {
	w := newTestCommittee(t)
	e := w.ending(t)
	for _, shift := range []types.Lane{0, 1} {
		lane := (w.com.Drawn(1)-1+shift)%4 + 1
		c1 := w.laneBlock(lane, 1, e.last, e.lastQC)
		c1.Height, c1.Header.Flags = e.last.Height, types.FlagClosing
		q1 := w.certify(t, c1, 0, 1, 2)
		c2 := w.laneBlock(lane, 2, c1, q1)
		c2.Height, c2.Header.Flags = e.last.Height, types.FlagClosing
		coin := w.coin(t, 1, 0, 1, 2)
		m := &types.HandOverMsg{Into: 1, HandOver: types.HandOver{Last: e.last.Words, Closing: []types.Words{c1.Words,
			c2.Words}, First: q1,
			Second: w.certify(t, c2, 1, 2, 3), Coin: &coin}}
		want := verify.Reason("")
		if shift != 0 {
			want = verify.BadCoin
		}
		if _, err := w.newVerifier().Message(m); reason(t, err) != want {
			t.Errorf("elected %v: %v", shift == 0, err)
		}
		m.HandOver.Coin = nil
		if _, err := w.newVerifier().Message(m); reason(t, err) != verify.BadCoin {
			t.Errorf("without the coin: %v", err)
		}
	}
}
