package doppelganger

import (
	"encoding/binary"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

const me = types.OperatorIndex(2)

func index(types.Epoch) (types.OperatorIndex, bool) { return me, true }

func vote(view types.View, block byte) types.Vote {
	return types.Vote{Slot: types.Slot{View: view}, Block: types.Hash{block}, Justify: types.Rank{View: view - 1}}
}

func certificate(v types.Vote, signers ...types.OperatorIndex) types.QC {
	return types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: types.NewBitmap(signers...)}
}

func timeoutOf(view types.View, signer types.OperatorIndex) *types.TimeoutMsg {
	return &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: types.Timeout{View: view,
		High: types.Rank{View: 1}}, Signer: signer}}
}

// protection returns the slashing protection state of a key that timed out view 4 and voted in view 5.
func protection(t *testing.T) vault.Protection {
	t.Helper()
	dir := t.TempDir()
	if err := vault.Init(dir, newKey(t), domain); err != nil {
		t.Fatal(err)
	}
	v, err := vault.Open(dir, newKey(t), domain)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for _, s := range []types.Statement{timeoutOf(4, me).Body, vote(5, 1),
		types.Proposal{Slot: types.Slot{View: 5}, Block: types.Hash{1}}} {
		if _, err := v.Sign(s); err != nil {
			t.Fatal(err)
		}
	}
	return v.Protection()
}

func TestListenerDetectsForeignSignatures(t *testing.T) {
	known := protection(t)
	qc := func(q types.QC) *types.QCMsg { return &types.QCMsg{QC: q} }
	group := func(high types.View, operators ...types.OperatorIndex) types.TCGroup {
		return types.TCGroup{High: types.Rank{View: high}, Signers: types.NewBitmap(operators...)}
	}
	for name, c := range map[string]struct {
		message types.Message
		twin    bool
	}{
		"own vote in a certificate":      {qc(certificate(vote(5, 1), 0, 1, 2)), false},
		"another vote for the slot":      {qc(certificate(vote(5, 2), 0, 1, 2)), true},
		"another vote, without this key": {qc(certificate(vote(5, 2), 0, 1, 3)), false},
		"a vote of a later view":         {qc(certificate(vote(6, 1), 2, 3)), true},
		"a vote of an older view":        {qc(certificate(vote(3, 9), 2, 3)), false},
		"a vote of a later era": {qc(certificate(types.Vote{Slot: types.Slot{Era: 1, View: 1, Lane: 1}},
			2)), true},
		"a vote of a later epoch": {qc(certificate(types.Vote{Slot: types.Slot{Epoch: 1, View: 1}}, 2)),
			true},
		"own timeout":                 {timeoutOf(4, me), false},
		"an older timeout":            {timeoutOf(3, me), false},
		"a later timeout":             {timeoutOf(6, me), true},
		"another one's later timeout": {timeoutOf(6, 3), false},
		"a later timeout in a certificate": {&types.TCMsg{TC: types.TC{View: 7,
			Groups: []types.TCGroup{group(1, 3), group(2, me)}}}, true},
		"others' timeouts in a certificate": {&types.TCMsg{TC: types.TC{View: 7,
			Groups: []types.TCGroup{group(1, 3), group(2, 4)}}}, false},
		"a coin share of a later era": {&types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: types.Coin{Era: 1},
			Signer: me}}, true},
		"a vote in a lane's aggregate": {&types.SumMsg{Body: types.Vote{Slot: types.Slot{Era: 1, View: 1, Lane: 1}},
			Part: types.Part{Signers: types.NewBitmap(me)}}, true},
		"an era timeout from gossip": {&types.TimeoutPartMsg{Part: types.TC{View: types.ViewEra,
			Groups: []types.TCGroup{group(1, me)}}}, true},
		"a coin of a later era": {&types.CoinMsg{Coin: types.CoinCert{Era: 1,
			Signers: types.NewBitmap(1, 2)}}, true},
		"a certificate inside a hand-over": {&types.HandOverMsg{Into: 1,
			HandOver: types.HandOver{Second: certificate(vote(9, 1), 2)}}, true},
		"a vote that is not checked yet": {&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote(9, 1),
			Signer: me}}, false},
		"availability": {&types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Signer: me}}, false},
		"a proposal of this slot": {&types.ProposalMsg{Block: &types.Block{Words: types.Words{Slot: types.Slot{View: 5},
			Header: types.Header{Proposer: me}}}}, true},
		"another leader's proposal": {&types.ProposalMsg{
			Block: &types.Block{Words: types.Words{Slot: types.Slot{View: 6},
				Header: types.Header{Proposer: 3}}}}, false},
	} {
		l := Listen(0).Observe(c.message, []byte("frame"), types.Address{7}, index, known)
		verdict, sighting := l.Verdict()
		if (verdict == Alarm) != c.twin {
			t.Errorf("%s: %s", name, verdict)
		}
		if c.twin && (sighting == nil || string(sighting.Frame) != "frame" || sighting.From != (types.Address{7}) ||
			sighting.Error() == "") {
			t.Errorf("%s: evidence %+v", name, sighting)
		}
		if again, _ := l.Observe(timeoutOf(3, me), nil, types.Address{}, index, known).Tick(1e9,
			true).Verdict(); (again == Alarm) != c.twin {
			t.Errorf("%s: %s later", name, again)
		}
	}
}

func TestListenerRaisesNoAlarmWithoutRecord(t *testing.T) {
	known := vault.Observer(newKey(t), domain).Protection()
	q := certificate(vote(9, 1), me)
	if verdict, _ := Listen(0).Observe(&types.QCMsg{QC: q}, nil, types.Address{}, index,
		known).Verdict(); verdict == Alarm {
		t.Error("a node without a record takes its own past for a twin")
	}
}

func TestListenerCountsOnlyConnectedTime(t *testing.T) {
	l := Listen(5000)
	at := uint64(5000)
	step := func(ms int64, connected bool, want Verdict) {
		t.Helper()
		at = uint64(int64(at) + ms)
		l = l.Tick(at, connected)
		if got, _ := l.Verdict(); got != want {
			t.Errorf("at %d: %s, want %s", at, got, want)
		}
	}
	step(0, true, Listening) // The first tick only sets the time.
	step(1000, true, Listening)
	step(9000, false, Listening)     // Disconnected time does not count.
	step(-4000, true, Listening)     // The clock jumps backward.
	step(1500, true, Listening)      // 2,500 ms of listening remain.
	step(3600_000, false, Listening) // An hour passes while disconnected.
	step(3600_000, true, Listening)  // A clock jump only counts as maxTickMs, so 500 ms remain.
	step(499, true, Listening)
	step(1, true, Clear)
}

func TestSeenRanksKeepsHighestRank(t *testing.T) {
	w := NewSeenRanks()
	member := func(e types.Epoch, i types.OperatorIndex) (types.Address, bool) {
		return types.Address{byte(e), byte(i)}, i < 4
	}
	a := types.Address{0, 2}
	if _, ok := w.Highest(a); ok {
		t.Error("seen before anything came")
	}
	q := certificate(vote(9, 1), 1, 2, 7)
	w.Observe(&types.QCMsg{QC: q}, member)
	w.Observe(timeoutOf(4, 2), member)
	if r, ok := w.Highest(a); !ok || r != (types.Rank{View: 9}) {
		t.Errorf("%s %v", r, ok)
	}
	if _, ok := w.Highest(types.Address{0, 7}); ok {
		t.Error("seen who is no member")
	}
}

func TestSeenRanksIsBounded(t *testing.T) {
	w := NewSeenRanks()
	for i := range uint32(maxSeen + 20) {
		var a types.Address
		binary.BigEndian.PutUint32(a[:], i)
		w.note(a, seenRank{rank: types.Rank{View: types.View(i + 1)}})
	}
	if len(w.ranks) != maxSeen {
		t.Errorf("%d operators", len(w.ranks))
	}
	if _, ok := w.Highest(types.Address{0, 0, 0, 3}); ok {
		t.Error("the most silent operator was kept")
	}
}
