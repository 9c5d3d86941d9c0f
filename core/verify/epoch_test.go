package verify_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// epochEnd is the end of an epoch of 16 blocks: the last block in view 20, and the empty (closing) blocks that make it
// final in views 21, 23 and 24.
type epochEnd struct {
	last       *types.Block
	closing    []*types.Block
	lastQC     types.QC
	closingQCs []types.QC
}

func (te *testCommittee) ending(t testing.TB) *epochEnd {
	parent := &types.Block{Words: types.Words{Slot: types.Slot{View: 19}, Height: 15}}
	e := &epochEnd{last: te.block(20, parent, te.certify(t, parent, 0, 1, 2))}
	e.lastQC = te.certify(t, e.last, 0, 1, 2)
	at, cert := e.last, e.lastQC
	for _, v := range []types.View{21, 23, 24} {
		c := te.block(v, at, cert)
		c.Height, c.Header.Flags = at.Height, types.FlagClosing
		at, cert = c, te.certify(t, c, 1, 2, 3)
		e.closing, e.closingQCs = append(e.closing, c), append(e.closingQCs, cert)
	}
	return e
}

// byFirstPair returns the end-of-epoch proof that uses the QCs of the epoch's last block and of the empty block after
// it.
func (e *epochEnd) byFirstPair() *types.HandOverMsg {
	return &types.HandOverMsg{Into: 1, HandOver: types.HandOver{Last: e.last.Words,
		Closing: []types.Words{e.closing[0].Words}, First: e.lastQC, Second: e.closingQCs[0]}}
}

func (e *epochEnd) bySecondPair() *types.HandOverMsg {
	h := types.HandOver{Last: e.last.Words, First: e.closingQCs[1], Second: e.closingQCs[2]}
	for _, c := range e.closing {
		h.Closing = append(h.Closing, c.Words)
	}
	return &types.HandOverMsg{Into: 1, HandOver: h}
}

func TestHandOverAcceptsOnlyConsecutiveCertifiedBlocks(t *testing.T) {
	w := newTestCommittee(t)
	e := w.ending(t)
	a, b := e.byFirstPair().Cert(), e.bySecondPair().Cert()
	if a.Vote() != b.Vote() || a.Slot != types.HandOverSlot(1) || a.Block != e.last.Hash() {
		t.Fatalf("two certificates: %v and %v", a, b)
	}
	for name, c := range map[string]struct {
		late   bool
		change func(*types.HandOverMsg)
		want   verify.Reason
	}{
		"early":        {false, func(*types.HandOverMsg) {}, ""},
		"late":         {true, func(*types.HandOverMsg) {}, ""},
		"into epoch 0": {false, func(m *types.HandOverMsg) { m.Into = 0 }, verify.BadHandOver},
		"into epoch 2": {false, func(m *types.HandOverMsg) { m.Into = 2 }, verify.BadHandOver},
		"not the last": {false, func(m *types.HandOverMsg) { m.HandOver.Last.Height-- }, verify.BadHandOver},
		"last closing": {false, func(m *types.HandOverMsg) { m.HandOver.Last.Header.Flags = types.FlagClosing },
			verify.BadHandOver},
		"no closing": {false, func(m *types.HandOverMsg) { m.HandOver.Closing = nil }, verify.BadHandOver},
		"gap": {true, func(m *types.HandOverMsg) {
			m.HandOver.Closing = m.HandOver.Closing[:2]
			m.HandOver.First = e.closingQCs[0]
			m.HandOver.Second = e.closingQCs[1]
		}, verify.BadHandOver},
		"missing link": {true, func(m *types.HandOverMsg) { m.HandOver.Closing = m.HandOver.Closing[1:] },
			verify.BadHandOver},
		"not flagged": {false, func(m *types.HandOverMsg) { m.HandOver.Closing[0].Header.Flags = 0 },
			verify.BadHandOver},
		"another height": {false, func(m *types.HandOverMsg) { m.HandOver.Closing[0].Height++ }, verify.BadHandOver},
		"swapped": {false, func(m *types.HandOverMsg) {
			m.HandOver.First, m.HandOver.Second = m.HandOver.Second, m.HandOver.First
		}, verify.BadHandOver},
		"light": {false, func(m *types.HandOverMsg) { m.HandOver.Second = w.certify(t, e.closing[0], 0, 1) },
			verify.NoQuorum},
		"light first": {false, func(m *types.HandOverMsg) { m.HandOver.First = w.certify(t, e.last, 0, 1) },
			verify.NoQuorum},
		"forged": {false, func(m *types.HandOverMsg) { m.HandOver.Second.Sig = m.HandOver.First.Sig },
			verify.BadSignature},
		"changed words": {false, func(m *types.HandOverMsg) { m.HandOver.Last.Header.TimestampMs++ },
			verify.BadHandOver},
		"unknown table": {false, func(m *types.HandOverMsg) {
			m.Into = 8
			m.HandOver.Last.Slot.Epoch, m.HandOver.Last.Height = 7, 128
		}, verify.BadHandOver},
		"justify of vote": {false, func(m *types.HandOverMsg) { m.HandOver.Second.Justify.View-- }, verify.BadHandOver},
	} {
		t.Run(name, func(t *testing.T) {
			m := e.byFirstPair()
			if c.late {
				m = e.bySecondPair()
			}
			c.change(m)
			wantReason(t, w.newVerifier(), m, c.want)
		})
	}
}

func TestCarriedHandOverMustMatchOpeningCertificate(t *testing.T) {
	w := newTestCommittee(t)
	e := w.ending(t)
	verifier := verify.New(verify.Config{Domain: w.domain, Genesis: w.genesis.Hash(),
		Committees: verify.FixedCommittees{w.com, w.com.WithEpoch(1, types.Hash{8})},
		Crypto:     verify.BLS{}, Params: params()})
	body := types.Timeout{Epoch: 1, View: 3, High: types.Rank{Epoch: 1}}
	m := &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: body, Signer: 2, Sig: w.sign(2, body)},
		Cert: e.bySecondPair().Cert(), HandOver: &e.byFirstPair().HandOver}
	if _, err := verifier.Message(m); err != nil {
		t.Fatal(err)
	}
	m.Cert.Block[0] ^= 1
	if _, err := verifier.Message(m); reason(t, err) != verify.BadHandOver {
		t.Fatalf("another block: %v", err)
	}
	m.Cert.Block[0] ^= 1
	m.HandOver.Second.Sig = m.HandOver.First.Sig
	if _, err := verifier.Message(m); reason(t, err) != verify.BadSignature {
		t.Fatalf("forged: %v", err)
	}
	// A timeout must not report a rank from before its epoch.
	low := types.Timeout{Epoch: 1, View: 3, High: e.closingQCs[0].Rank()}
	m = &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: low, Signer: 2, Sig: w.sign(2, low)},
		Cert: e.closingQCs[0]}
	if _, err := verifier.Message(m); reason(t, err) != verify.BadHigh {
		t.Fatalf("a rank of epoch 0: %v", err)
	}
}

func TestFinalityByClosingBlockProvesOnlyTheLastBlock(t *testing.T) {
	w := newTestCommittee(t)
	e := w.ending(t)
	good := &types.Checkpoint{Child: e.closing[0].Words, Parent: e.last.Words, Cert: e.closingQCs[0]}
	if err := verify.Finality(w.domain, w.com, good); err != nil {
		t.Fatal(err)
	}
	bad := &types.Checkpoint{Child: e.closing[2].Words, Parent: e.closing[1].Words, Cert: e.closingQCs[2]}
	if got := reason(t, verify.Finality(w.domain, w.com, bad)); got != verify.BadSlot {
		t.Fatalf("a closing block is final: %q", got)
	}
}

// dueAt returns a block of epoch 0 with the fields that its height requires.
func (te *testCommittee) dueAt(t testing.TB, h types.Height) *types.Block {
	parent := &types.Block{Words: types.Words{Slot: types.Slot{View: types.View(h - 1)}, Height: h - 1}}
	b := te.block(types.View(h), parent, te.certify(t, parent, 0, 1, 2))
	switch h {
	case 11:
		b.Header.NextTable, b.Header.CoinSeed = types.Hash{1}, types.Hash{2}
	case 12:
		b.Header.BeaconInput = beacon.Input(&b.Cert)
	}
	return b
}

func TestHeaderFieldsAreAllowedOnlyAtTheirHeights(t *testing.T) {
	w := newTestCommittee(t)
	out := w.output(t)
	withBeacon := func(b *types.Block) {
		b.Beacon = out.Encode()
		b.Header.BeaconOutput, b.Header.BeaconProof = out.Result.OutputHash(), out.Result.ProofHash()
	}
	for name, c := range map[string]struct {
		height types.Height
		change func(*types.Block)
		want   verify.Reason
	}{
		"plain":                  {5, func(*types.Block) {}, ""},
		"root":                   {11, func(*types.Block) {}, ""},
		"child of the root":      {12, func(*types.Block) {}, ""},
		"beacon":                 {13, withBeacon, ""},
		"height of epoch 1":      {17, func(*types.Block) {}, verify.HeaderParent},
		"flags":                  {5, func(b *types.Block) { b.Header.Flags = 8 }, verify.HeaderFields},
		"hubs before protocol 5": {5, func(b *types.Block) { b.Header.Flags = types.FlagHubs }, verify.HeaderFields},
		"fee":                    {5, func(b *types.Block) { b.Header.FeeGwei = 1 }, verify.HeaderFee},
		"fee account":            {5, func(b *types.Block) { b.Header.FeeAccount[0] = 1 }, verify.HeaderFee},
		"table not due":          {5, func(b *types.Block) { b.Header.NextTable[0] = 1 }, verify.HeaderFields},
		"input not due":          {13, func(b *types.Block) { b.Header.BeaconInput[0] = 1 }, verify.HeaderFields},
		"input missing": {12, func(b *types.Block) { b.Header.BeaconInput = types.Hash{} },
			verify.HeaderBeacon},
		"another input":        {12, func(b *types.Block) { b.Header.BeaconInput[0] ^= 1 }, verify.HeaderBeacon},
		"output without bytes": {13, func(b *types.Block) { withBeacon(b); b.Beacon = nil }, verify.HeaderBeacon},
		"bytes without output": {13, func(b *types.Block) { b.Beacon = out.Encode() }, verify.HeaderBeacon},
		"output without proof": {13, func(b *types.Block) { withBeacon(b); b.Header.BeaconProof = types.Hash{} },
			verify.HeaderBeacon},
		"another output": {13, func(b *types.Block) { withBeacon(b); b.Header.BeaconOutput[0] ^= 1 },
			verify.HeaderBeacon},
		"torn bytes": {13, func(b *types.Block) { withBeacon(b); b.Beacon = b.Beacon[1:] }, verify.HeaderBeacon},
		"of another input": {13, func(b *types.Block) {
			withBeacon(b)
			b.Beacon = append([]byte(nil), b.Beacon...)
			b.Beacon[0] ^= 1
		}, verify.HeaderBeacon},
		"closing too early": {15, func(b *types.Block) { b.Header.Flags = types.FlagClosing }, verify.HeaderParent},
		"closing":           {16, func(b *types.Block) { b.Header.Flags = types.FlagClosing }, ""},
		"closing with a table": {16, func(b *types.Block) {
			b.Header.Flags = types.FlagClosing
			b.Header.NextTable[0] = 1
		}, verify.HeaderFields},
		"closing with payload": {16, func(b *types.Block) {
			b.Header.Flags = types.FlagClosing
			b.Header.PayloadSize = 1
		}, verify.HeaderFields},
		"closing with beacon": {16, func(b *types.Block) { b.Header.Flags = types.FlagClosing; b.Beacon = []byte{1} },
			verify.HeaderFields},
	} {
		t.Run(name, func(t *testing.T) {
			b := w.dueAt(t, c.height)
			c.change(b)
			v := w.newVerifier()
			wantBlockReason(t, v, b, c.want)
			wantBlockReason(t, v, b, c.want) // again, with a warm cache
		})
	}
}

func (te *testCommittee) output(t testing.TB) beacon.Output {
	t.Helper()
	p := params()
	input := types.Keccak([]byte("root"))
	e, err := beacon.New(input, beacon.Squarings(p.BeaconSteps))
	for err == nil && !e.Finished() {
		e = e.Advance(beacon.Squarings(p.BeaconSteps))
	}
	if err != nil {
		t.Fatal(err)
	}
	r, err := e.Result()
	if err != nil {
		t.Fatal(err)
	}
	return beacon.Output{Input: input, Result: r}
}
