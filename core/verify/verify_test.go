package verify_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// testCommittee is a committee with equal stakes, together with its keys and a verifier.
type testCommittee struct {
	domain   types.Domain
	keys     []*bls.SecretKey
	com      *committee.Committee
	genesis  *types.Block
	verifier *verify.Verifier
}

func newTestCommittee(t testing.TB) *testCommittee { return newTestCommitteeOf(t, 4) }

func newTestCommitteeOf(t testing.TB, n int) *testCommittee {
	t.Helper()
	w := &testCommittee{domain: types.Domain{ChainID: 31337, AVS: types.Address{9}}}
	members := make([]committee.Member, n)
	for i := range members {
		seed := types.Keccak([]byte{byte(i), byte(i >> 8)})
		seed[0] = 0
		key, err := bls.SecretKeyFromBytes(seed[:])
		if err != nil {
			t.Fatal(err)
		}
		w.keys = append(w.keys, key)
		members[i] = committee.Member{Operator: types.Address{byte(i + 1), byte(i >> 8)}, Key: key.Public(), Weight: 1}
	}
	com, err := committee.New(0, types.Hash{7}, members)
	if err != nil {
		t.Fatal(err)
	}
	w.com = com.WithTerms(committee.Terms{Expires: com.Expires(), Protocol: types.ProtocolElected})
	w.genesis = types.Genesis(types.GenesisParams{TimestampMs: 1000, EmptyPayload: types.Hash{5}})
	w.verifier = w.newVerifier()
	return w
}

func params() types.Params {
	p := types.DefaultParams()
	p.EpochBlocks, p.MaxPayload, p.BeaconSteps = 16, 1000, 64
	return p
}

// newVerifier returns a verifier with empty caches.
func (te *testCommittee) newVerifier() *verify.Verifier {
	return verify.New(verify.Config{Domain: te.domain, Genesis: te.genesis.Hash(),
		Committees: verify.FixedCommittees{te.com}, Crypto: verify.BLS{}, Params: params()})
}

func (te *testCommittee) sign(i types.OperatorIndex, s types.Statement) types.Signature {
	return te.keys[i].Sign(te.domain.Digest(s))
}

func (te *testCommittee) aggregate(t testing.TB, s types.Statement, signers ...types.OperatorIndex) types.Signature {
	t.Helper()
	sigs := make([]types.Signature, len(signers))
	for i, o := range signers {
		sigs[i] = te.sign(o, s)
	}
	sum, err := bls.Aggregate(sigs)
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

func (te *testCommittee) qc(t testing.TB, v types.Vote, signers ...types.OperatorIndex) types.QC {
	t.Helper()
	return types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: types.NewBitmap(signers...),
		Sig: te.aggregate(t, v, signers...)}
}

// block returns a child of parent that carries cert.
func (te *testCommittee) block(view types.View, parent *types.Block, cert types.QC) *types.Block {
	s := types.Slot{View: view}
	return &types.Block{
		Words: types.Words{Slot: s, Height: parent.Height + 1, Parent: parent.Hash(), Justify: cert.Slot,
			Header: types.Header{Payload: types.Hash{5}, Proposer: te.com.Leader(s)}},
		Cert: cert,
	}
}

func (te *testCommittee) certify(t testing.TB, b *types.Block, signers ...types.OperatorIndex) types.QC {
	return te.qc(t, types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Words.Justify.Rank()}, signers...)
}

func (te *testCommittee) propose(b *types.Block) *types.ProposalMsg {
	return &types.ProposalMsg{Block: b, Sig: te.sign(b.Header.Proposer, types.Proposal{Slot: b.Slot, Block: b.Hash()})}
}

// chain returns the first two blocks and their certificates.
func (te *testCommittee) chain(t testing.TB) (b1, b2 *types.Block, q1, q2 types.QC) {
	b1 = te.block(1, te.genesis, types.HandOverQC(0, te.genesis.Hash()))
	q1 = te.certify(t, b1, 0, 1, 2)
	b2 = te.block(2, b1, q1)
	q2 = te.certify(t, b2, 1, 2, 3)
	return b1, b2, q1, q2
}

func (te *testCommittee) timeoutCert(t testing.TB, view types.View, groups map[types.Rank][]types.OperatorIndex,
	order []types.Rank, highest types.QC) types.TC {
	tc := types.TC{View: view, Highest: highest}
	for _, r := range order {
		s := types.Timeout{View: view, High: r}
		tc.Groups = append(tc.Groups, types.TCGroup{High: r, Signers: types.NewBitmap(groups[r]...),
			Sig: te.aggregate(t, s, groups[r]...)})
	}
	return tc
}

func reason(t testing.TB, err error) verify.Reason {
	t.Helper()
	if err == nil {
		return ""
	}
	var e *verify.Error
	if !errors.As(err, &e) {
		t.Fatalf("%v is no *verify.Error", err)
	}
	if verify.ReasonOf(err) != e.Reason {
		t.Fatalf("ReasonOf says %s", verify.ReasonOf(err))
	}
	return e.Reason
}

// wantReason fails unless the message is rejected with the given reason. An empty reason means that it must be valid.
func wantReason(t testing.TB, v *verify.Verifier, m types.Message, want verify.Reason) {
	t.Helper()
	_, err := v.Message(m)
	if got := reason(t, err); got != want {
		t.Fatalf("got %q (%v), want %q", got, err, want)
	}
}

// wantBlockReason is like wantReason for a block without a signature.
func wantBlockReason(t testing.TB, v *verify.Verifier, b *types.Block, want verify.Reason) {
	t.Helper()
	_, err := v.Block(b)
	if got := reason(t, err); got != want {
		t.Fatalf("got %q (%v), want %q", got, err, want)
	}
}

func TestProposals(t *testing.T) {
	w := newTestCommittee(t)
	b1, b2, q1, _ := w.chain(t)
	other := w.block(2, b1, q1)
	other.Header.TimestampMs = 77
	wrong := (w.com.Leader(b2.Slot) + 1) % 4
	for name, c := range map[string]struct {
		change func(*types.ProposalMsg)
		want   verify.Reason
	}{
		"as it is": {func(*types.ProposalMsg) {}, ""},
		"another signer": {func(m *types.ProposalMsg) { m.Sig = w.sign(wrong, m.Statement()) },
			verify.BadSignature},
		"another block signed":   {func(m *types.ProposalMsg) { m.Block = other }, verify.BadSignature},
		"no point":               {func(m *types.ProposalMsg) { m.Sig[0] ^= 1 }, verify.BadSignature},
		"not a member":           {func(m *types.ProposalMsg) { m.Block.Header.Proposer = 4 }, verify.WrongLeader},
		"another epoch":          {func(m *types.ProposalMsg) { m.Block.Slot.Epoch = 1 }, verify.UnknownEpoch},
		"fallback era":           {func(m *types.ProposalMsg) { m.Block.Slot.Era = 1 }, verify.BadSlot},
		"lane in a steady era":   {func(m *types.ProposalMsg) { m.Block.Slot.Lane = 1 }, verify.BadSlot},
		"view 0":                 {func(m *types.ProposalMsg) { m.Block.Slot.View = 0 }, verify.BadSlot},
		"view of the era":        {func(m *types.ProposalMsg) { m.Block.Slot.View = types.ViewEra }, verify.BadSlot},
		"justify of other words": {func(m *types.ProposalMsg) { m.Block.Words.Justify.View = 0 }, verify.BadJustify},
		"justify of other block": {func(m *types.ProposalMsg) { m.Block.Parent = types.Hash{1} }, verify.BadJustify},
		"justify not below": {func(m *types.ProposalMsg) {
			m.Block.Cert.Slot.View = 2
			m.Block.Words.Justify.View = 2
		}, verify.BadJustify},
		"certificate too light": {func(m *types.ProposalMsg) { m.Block.Cert = w.certify(t, b1, 0, 1) },
			verify.NoQuorum},
		"certificate of strangers": {func(m *types.ProposalMsg) { m.Block.Cert.Signers = types.NewBitmap(0, 1, 9) },
			verify.UnknownSigner},
		"certificate of others": {func(m *types.ProposalMsg) { m.Block.Cert.Signers = types.NewBitmap(0, 1, 3) },
			verify.BadSignature},
		"certificate justify": {func(m *types.ProposalMsg) { m.Block.Cert.Justify = types.Rank{View: 1} },
			verify.BadJustify},
		"hand-over":         {func(m *types.ProposalMsg) { m.HandOver = &types.HandOver{} }, verify.BadHandOver},
		"DA certificate":    {func(m *types.ProposalMsg) { m.Block.DA = &types.AvailabilityCert{} }, verify.BadDA},
		"DA hash":           {func(m *types.ProposalMsg) { m.Block.Header.DACert = types.Hash{1} }, verify.BadDA},
		"payload too large": {func(m *types.ProposalMsg) { m.Block.Header.PayloadSize = 1001 }, verify.PayloadSize},
		"table too short":   {func(m *types.ProposalMsg) { m.Block.Header.PayloadSize = 10 }, verify.BadNamespaces},
	} {
		t.Run(name, func(t *testing.T) {
			copied, err := types.DecodeBlock(types.EncodeBlock(b2))
			if err != nil {
				t.Fatal(err)
			}
			m := w.propose(copied)
			c.change(m)
			wantReason(t, w.newVerifier(), m, c.want)
		})
	}
}

func TestNamespaceTables(t *testing.T) {
	for name, c := range map[string]struct {
		table []types.Namespace
		size  uint64
		good  bool
	}{
		"none":            {nil, 0, true},
		"one":             {[]types.Namespace{{ID: 3, End: 9, Count: 1}}, 9, true},
		"two":             {[]types.Namespace{{ID: 3, End: 9}, {ID: 4, End: 10}}, 10, true},
		"same id twice":   {[]types.Namespace{{ID: 3, End: 9}, {ID: 3, End: 10}}, 10, false},
		"descending":      {[]types.Namespace{{ID: 4, End: 9}, {ID: 3, End: 10}}, 10, false},
		"empty range":     {[]types.Namespace{{ID: 3, End: 9}, {ID: 4, End: 9}}, 9, false},
		"short":           {[]types.Namespace{{ID: 3, End: 9}}, 10, false},
		"long":            {[]types.Namespace{{ID: 3, End: 9}}, 8, false},
		"too many":        {make([]types.Namespace, types.MaxNamespaces+1), 0, false},
		"payload, no row": {nil, 1, false},
	} {
		if err := verify.Namespaces(c.table, c.size); (err == nil) != c.good {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOpeningCertificateOfEpochZeroMustNameGenesis(t *testing.T) {
	w := newTestCommittee(t)
	good := types.HandOverQC(0, w.genesis.Hash())
	if _, err := w.verifier.QC(&good); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*types.QC){
		"another block": func(q *types.QC) { q.Block = types.Hash{1} },
		"signers":       func(q *types.QC) { q.Signers = types.NewBitmap(1) },
		"justify":       func(q *types.QC) { q.Justify.View = 1 },
	} {
		q := good
		change(&q)
		if _, err := w.verifier.QC(&q); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}

func TestTimeoutCertificateRejectsInventedRanksAndRepeatedSigners(t *testing.T) {
	w := newTestCommittee(t)
	_, _, q1, q2 := w.chain(t)
	r0, r1, r2 := types.Rank{}, q1.Rank(), q2.Rank()
	genesis := types.HandOverQC(0, w.genesis.Hash())
	type groups = map[types.Rank][]types.OperatorIndex
	for name, c := range map[string]struct {
		tc   types.TC
		want verify.Reason
	}{
		"one group": {w.timeoutCert(t, 3, groups{r2: {0, 1, 2}}, []types.Rank{r2}, q2), ""},
		"three groups": {w.timeoutCert(t, 3, groups{r0: {3}, r1: {0}, r2: {2}}, []types.Rank{r0, r1, r2}, q2),
			""},
		"from genesis": {w.timeoutCert(t, 1, groups{r0: {0, 1, 2}}, []types.Rank{r0}, genesis), ""},
		"descending": {w.timeoutCert(t, 3, groups{r1: {0}, r2: {1, 2}}, []types.Rank{r2, r1}, q1),
			verify.BadGroups},
		"rank twice": {w.timeoutCert(t, 3, groups{r2: {1, 2}}, []types.Rank{r2, r2}, q2), verify.BadGroups},
		"signer twice": {w.timeoutCert(t, 3, groups{r1: {0, 1}, r2: {1}}, []types.Rank{r1, r2}, q2),
			verify.BadGroups},
		"too light": {w.timeoutCert(t, 3, groups{r1: {0}, r2: {1}}, []types.Rank{r1, r2}, q2),
			verify.NoQuorum},
		"lower certificate": {w.timeoutCert(t, 3, groups{r1: {0}, r2: {1, 2}}, []types.Rank{r1, r2}, q1),
			verify.BadHigh},
		"higher certificate": {w.timeoutCert(t, 3, groups{r1: {0, 1, 2}}, []types.Rank{r1}, q2), verify.BadHigh},
		"rank not below":     {w.timeoutCert(t, 2, groups{r2: {0, 1, 2}}, []types.Rank{r2}, q2), verify.BadHigh},
		"no groups":          {w.timeoutCert(t, 3, nil, nil, genesis), verify.NoQuorum},
		"view 0":             {w.timeoutCert(t, 0, groups{r0: {0, 1, 2}}, []types.Rank{r0}, genesis), verify.BadSlot},
		"era":                {w.timeoutCert(t, types.ViewEra, groups{r2: {0, 1, 2}}, []types.Rank{r2}, q2), ""},
		"stranger": {types.TC{View: 3, Groups: []types.TCGroup{{High: r2, Signers: types.NewBitmap(0, 1, 8)}},
			Highest: q2}, verify.UnknownSigner},
		"forged": {types.TC{View: 3, Groups: []types.TCGroup{{High: r2, Signers: types.NewBitmap(0, 1, 2),
			Sig: q2.Sig}}, Highest: q2}, verify.BadSignature},
		"other epoch": {types.TC{Epoch: 4, View: 3}, verify.UnknownEpoch},
		"coin": {types.TC{View: 3, Highest: types.QC{Slot: types.Slot{Lane: 1}}, Coin: &types.CoinCert{}},
			verify.BadCoin},
	} {
		t.Run(name, func(t *testing.T) {
			// An aggregate of timeouts follows the same rules, but needs no quorum. Accepting it must not make the
			// verifier accept the same bytes as a certificate.
			v, wantOfPart := w.newVerifier(), c.want
			if name == "too light" {
				wantOfPart = ""
			}
			_, err := v.Message(&types.TimeoutPartMsg{Part: c.tc})
			if got := reason(t, err); got != wantOfPart {
				t.Fatalf("aggregate: got %q (%v), want %q", got, err, wantOfPart)
			}
			_, err = v.Message(&types.TCMsg{TC: c.tc})
			if got := reason(t, err); got != c.want {
				t.Fatalf("got %q (%v), want %q", got, err, c.want)
			}
		})
	}
}

func TestTimeouts(t *testing.T) {
	w := newTestCommittee(t)
	_, _, q1, q2 := w.chain(t)
	last := w.timeoutCert(t, 2, map[types.Rank][]types.OperatorIndex{q1.Rank(): {0, 1, 2}}, []types.Rank{q1.Rank()}, q1)
	good := func() *types.TimeoutMsg {
		body := types.Timeout{View: 3, High: q2.Rank()}
		return &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: body, Signer: 2, Sig: w.sign(2, body)},
			Cert: q2, LastTC: &last}
	}
	for name, c := range map[string]struct {
		change func(*types.TimeoutMsg)
		want   verify.Reason
	}{
		"as it is":   {func(*types.TimeoutMsg) {}, ""},
		"without TC": {func(m *types.TimeoutMsg) { m.LastTC = nil }, ""},
		"invented rank": {func(m *types.TimeoutMsg) { m.Body.High.View = 1; m.Sig = w.sign(2, m.Body) },
			verify.BadHigh},
		"rank not below": {func(m *types.TimeoutMsg) { m.Body.View = 2 }, verify.BadHigh},
		"signer":         {func(m *types.TimeoutMsg) { m.Signer = 1 }, verify.BadSignature},
		"stranger":       {func(m *types.TimeoutMsg) { m.Signer = 4 }, verify.UnknownSigner},
		"bad certificate": {func(m *types.TimeoutMsg) { m.Cert.Signers = types.NewBitmap(0, 1, 2) },
			verify.BadSignature},
		"bad TC": {func(m *types.TimeoutMsg) { bad := last; bad.Groups = nil; m.LastTC = &bad },
			verify.NoQuorum},
		"era":  {func(m *types.TimeoutMsg) { m.Body.View = types.ViewEra }, verify.BadSignature},
		"coin": {func(m *types.TimeoutMsg) { m.Coin = &types.CoinCert{} }, verify.BadCoin},
	} {
		t.Run(name, func(t *testing.T) {
			m := good()
			c.change(m)
			_, err := w.newVerifier().Message(m)
			if got := reason(t, err); got != c.want {
				t.Fatalf("got %q (%v), want %q", got, err, c.want)
			}
		})
	}
}

// parts converts votes to the form that Certify takes.
func parts(votes ...types.Signed[types.Vote]) (out []types.Part) {
	for _, v := range votes {
		out = append(out, types.Part{Signers: types.NewBitmap(v.Signer), Sig: v.Sig})
	}
	return out
}

func TestCertifyFindsForgedVotesByBisection(t *testing.T) {
	w := newTestCommittee(t)
	b1, _, q1, _ := w.chain(t)
	body := q1.Vote()
	vote := func(i types.OperatorIndex) types.Signed[types.Vote] {
		return types.Signed[types.Vote]{Body: body, Signer: i, Sig: w.sign(i, body)}
	}
	forged := types.Signed[types.Vote]{Body: body, Signer: 3, Sig: w.sign(1, body)}
	if _, err := w.verifier.Claim(&types.VoteMsg{Signed: forged}); err != nil {
		t.Fatalf("claim: %v", err)
	}
	if _, err := w.verifier.Message(&types.VoteMsg{Signed: forged}); reason(t, err) != verify.BadSignature {
		t.Fatalf("verified: %v", err)
	}
	qc, bad, err := w.verifier.Certify(body, parts(vote(0), vote(1), vote(2)))
	if err != nil || qc == nil || len(bad) != 0 || qc.Value().Block != b1.Hash() {
		t.Fatalf("certify: %v %v %v", qc, bad, err)
	}
	if _, err := w.newVerifier().QC(qc.Value()); err != nil {
		t.Fatalf("the certificate: %v", err)
	}
	qc, bad, err = w.verifier.Certify(body, parts(vote(0), forged, vote(1), vote(2)))
	if err != nil || qc != nil || len(bad) != 1 || bad[0].Sig != forged.Sig {
		t.Fatalf("with a forged vote: %v %v %v", qc, bad, err)
	}
	for name, votes := range map[string][]types.Part{
		"none": nil, "light": parts(vote(0), vote(1)), "twice": parts(vote(0), vote(1), vote(1)),
	} {
		if _, _, err := w.verifier.Certify(body, votes); err == nil {
			t.Errorf("%s was certified", name)
		}
	}
	for name, m := range map[string]*types.VoteMsg{
		"stranger": {Signed: types.Signed[types.Vote]{Body: body, Signer: 4}},
		"view 0":   {Signed: types.Signed[types.Vote]{Body: types.Vote{}}},
		"epoch": {Signed: types.Signed[types.Vote]{Body: types.Vote{Slot: types.Slot{Epoch: 3, View: 1},
			Justify: types.Rank{Epoch: 3}}}},
		"justify": {Signed: types.Signed[types.Vote]{Body: types.Vote{Slot: types.Slot{View: 1},
			Justify: types.Rank{View: 1}}}},
	} {
		if _, err := w.verifier.Claim(m); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}

func TestCacheRejectsChangedCopyOfValidCertificate(t *testing.T) {
	w := newTestCommittee(t)
	_, _, q1, _ := w.chain(t)
	for range 2 {
		if _, err := w.verifier.QC(&q1); err != nil {
			t.Fatal(err)
		}
	}
	for name, change := range map[string]func(*types.QC){
		"signers":   func(q *types.QC) { q.Signers = types.NewBitmap(0, 1, 3) },
		"block":     func(q *types.QC) { q.Block[0] ^= 1 },
		"slot":      func(q *types.QC) { q.Slot.View++ },
		"signature": func(q *types.QC) { q.Sig = w.sign(0, q.Vote()) },
	} {
		q := q1
		change(&q)
		if _, err := w.verifier.QC(&q); reason(t, err) != verify.BadSignature {
			t.Errorf("%s changed: %v", name, err)
		}
	}
}

func TestFinalityNeedsCertifiedChildOfNextView(t *testing.T) {
	w := newTestCommittee(t)
	b1, b2, q1, q2 := w.chain(t)
	b4 := w.block(4, b2, q2)
	good := types.Checkpoint{Child: b2.Words, Parent: b1.Words, Cert: q2}
	for name, c := range map[string]struct {
		p    types.Checkpoint
		want verify.Reason
	}{
		"as it is": {good, ""},
		"genesis":  {types.Checkpoint{Child: b1.Words, Parent: w.genesis.Words, Cert: q1}, ""},
		"gap": {types.Checkpoint{Child: b4.Words, Parent: b2.Words, Cert: w.certify(t, b4, 0, 1, 2)},
			verify.BadSlot},
		"other parent": {types.Checkpoint{Child: b2.Words, Parent: func() types.Words {
			o := b1.Words
			o.Header.TimestampMs = 4
			return o
		}(), Cert: q2}, verify.BadJustify},
		"own certificate": {types.Checkpoint{Child: b2.Words, Parent: b1.Words, Cert: q1}, verify.BadJustify},
		"too light": {types.Checkpoint{Child: b2.Words, Parent: b1.Words, Cert: w.certify(t, b2, 0, 1)},
			verify.NoQuorum},
		"stranger": {types.Checkpoint{Child: b2.Words, Parent: b1.Words, Cert: func() types.QC {
			q := q2
			q.Signers = types.NewBitmap(1, 2, 7)
			return q
		}()}, verify.UnknownSigner},
		"other signers": {types.Checkpoint{Child: b2.Words, Parent: b1.Words, Cert: func() types.QC {
			q := q2
			q.Signers = types.NewBitmap(0, 1, 2)
			return q
		}()}, verify.BadSignature},
		"odd era": {func() types.Checkpoint {
			p := good
			p.Parent.Slot.Era, p.Child.Slot.Era = 1, 1
			return p
		}(), verify.BadSlot},
		"lane": {func() types.Checkpoint {
			p := good
			p.Parent.Slot.Lane, p.Child.Slot.Lane = 1, 1
			return p
		}(), verify.BadSlot},
	} {
		if got := reason(t, verify.Finality(w.domain, w.com, &c.p)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if got := reason(t, verify.Finality(types.Domain{ChainID: 2, AVS: w.domain.AVS}, w.com,
		&good)); got != verify.BadSignature {
		t.Errorf("another chain: %q", got)
	}
	if got := reason(t, verify.Finality(w.domain, w.com.WithEpoch(1, types.Hash{}),
		&good)); got != verify.UnknownEpoch {
		t.Errorf("another epoch: %q", got)
	}
}

func TestSoundnessCertificate(t *testing.T) {
	w := newTestCommittee(t)
	s := types.Availability{Payload: types.Hash{3}}
	cert := func(signers ...types.OperatorIndex) *types.AvailabilityCert {
		return &types.AvailabilityCert{Payload: s.Payload, Signers: types.NewBitmap(signers...),
			Sig: w.aggregate(t, s, signers...)}
	}
	if err := w.verifier.Soundness(cert(0, 3)); err != nil {
		t.Fatal(err)
	}
	if got := reason(t, w.verifier.Soundness(cert(0))); got != verify.NoQuorum {
		t.Fatal(got)
	}
	m := &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: s, Signer: 1, Sig: w.sign(1, s)}}
	if _, err := w.verifier.Message(m); err != nil {
		t.Fatal(err)
	}
	m.Signer = 2
	if _, err := w.verifier.Message(m); reason(t, err) != verify.BadSignature {
		t.Fatal(err)
	}
}

func TestReasonsAreUniqueAndDescribed(t *testing.T) {
	seen := map[verify.Reason]bool{}
	for _, e := range verify.Reasons() {
		if seen[e.Reason] || len(e.Sentence) < 20 || e.Sentence[len(e.Sentence)-1] != '.' {
			t.Errorf("%s: %q", e.Reason, e.Sentence)
		}
		seen[e.Reason] = true
	}
	if len(seen) < 25 {
		t.Errorf("%d reasons", len(seen))
	}
}

// FuzzBytes checks that any input is either rejected with a reason, or is a valid message that encodes to the same
// bytes.
func FuzzBytes(f *testing.F) {
	w := newTestCommittee(f)
	b1, b2, q1, q2 := w.chain(f)
	tc := w.timeoutCert(f, 3, map[types.Rank][]types.OperatorIndex{q1.Rank(): {0}, q2.Rank(): {1, 2}},
		[]types.Rank{q1.Rank(), q2.Rank()}, q2)
	b4 := w.block(4, b2, q2)
	b4.TC = &tc
	vote := q1.Vote()
	timeout := types.Timeout{View: 3, High: q2.Rank()}
	avail := types.Availability{Payload: types.Hash{1}}
	for _, m := range []types.Message{
		w.propose(b1), w.propose(b4),
		&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: 1, Sig: w.sign(1, vote)}},
		&types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: timeout, Signer: 2, Sig: w.sign(2, timeout)},
			Cert: q2, LastTC: &tc},
		&types.TCMsg{TC: tc}, &types.QCMsg{QC: q2},
		w.ending(f).bySecondPair(), w.ending(f).byFirstPair(),
		&types.PartMsg{Body: vote, From: 1, Part: types.Part{Signers: q1.Signers, Sig: q1.Sig}},
		&types.GroupVotesMsg{Body: vote, From: 1, Part: types.Part{Signers: q1.Signers, Sig: q1.Sig}},
		&types.VoteRequestMsg{Slot: vote.Slot, From: 2}, &types.OverdueMsg{Size: 1},
		&types.SumMsg{Body: types.Complaint{}, Part: types.Part{Signers: q1.Signers, Sig: q1.Sig}},
		&types.LaneDoneMsg{Cert: q1}, &types.CoinShareMsg{}, &types.CoinMsg{Best: &q1},
		&types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: avail, Signer: 3, Sig: w.sign(3, avail)}},
	} {
		f.Add(types.EncodeMessage(m))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		m, claim, err := w.verifier.Bytes(frame)
		if err != nil {
			if reason(t, err) == "" {
				t.Fatal("refused without a reason")
			}
			return
		}
		var got types.Message = nil
		if claim != nil {
			got = claim.Value()
		} else {
			got = m.Value()
		}
		if string(types.EncodeMessage(got)) != string(frame) {
			t.Fatal("not canonical")
		}
		if got.Epoch() != 0 {
			t.Fatalf("accepted for epoch %d", got.Epoch())
		}
	})
}
