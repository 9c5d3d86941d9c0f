package hotshot_test

import (
	"errors"
	"reflect"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// fullRecord returns a record in which every field is set.
func fullRecord() *hotshot.Record {
	qc := types.QC{Slot: types.Slot{View: 7}, Block: types.Hash{1}, Justify: types.Rank{View: 6},
		Signers: types.NewBitmap(0, 2), Sig: types.Signature{9}}
	block := &types.Block{Words: types.Words{Slot: types.Slot{View: 8}, Height: 5, Parent: types.Hash{1},
		Justify: qc.Slot}, Cert: qc,
		Namespaces: []types.Namespace{{ID: 1, End: 2, Count: 3}}}
	vote := types.Vote{Slot: block.Slot, Block: block.Hash(), Justify: qc.Rank()}
	return &hotshot.Record{
		Epoch: 3, Era: 2, Voted: 8, TimedOut: 7, EraTimedOut: true, HighQC: qc,
		HighTC: &types.TC{View: 7, Groups: []types.TCGroup{{High: qc.Rank(), Signers: types.NewBitmap(1)}},
			Highest: qc},
		HighestJustify: qc.Rank(), Vote: &vote, Timeout: &hotshot.SignedTimeout{Body: types.Timeout{View: 7,
			High: qc.Rank()}, Cert: qc},
		Proposed: block, Lanes: [2]*types.Block{block, block},
		LaneVotes: []types.Vote{{Slot: types.Slot{Era: 1, View: 1, Lane: 2}}},
		LaneQCs:   []types.QC{qc}, Coins: []types.CoinCert{{Era: 1, Lane: 2, Signers: types.NewBitmap(3),
			Sigs: []types.Signature{{4}}}},
		HandOver: &types.HandOverMsg{Into: 3, HandOver: types.HandOver{Last: block.Words, First: qc, Second: qc}},
	}
}

func TestRecordRoundTrip(t *testing.T) {
	for name, r := range map[string]*hotshot.Record{"first": hotshot.NewRecord(types.Hash{1}), "full": fullRecord()} {
		got, err := hotshot.DecodeRecord(hotshot.EncodeRecord(r))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !reflect.DeepEqual(got, r) {
			t.Fatalf("%s: got %+v, want %+v", name, got, r)
		}
	}
}

func TestDecodeRecordRejectsEveryTruncationAndChangedByte(t *testing.T) {
	b := hotshot.EncodeRecord(fullRecord())
	for i := range b {
		if _, err := hotshot.DecodeRecord(b[:i]); !errors.Is(err, hotshot.ErrRecord) {
			t.Fatalf("cut at %d: %v", i, err)
		}
		bad := append([]byte(nil), b...)
		bad[i] ^= 0x40
		if _, err := hotshot.DecodeRecord(bad); !errors.Is(err, hotshot.ErrRecord) {
			t.Fatalf("byte %d changed: %v", i, err)
		}
	}
}

func TestRecordCoversOnlyRecordedStatements(t *testing.T) {
	r := fullRecord()
	vote, lane, timeout := *r.Vote, r.LaneVotes[0], r.Timeout.Body
	proposal := types.Proposal{Slot: r.Proposed.Slot, Block: r.Proposed.Hash()}
	for _, s := range []types.Statement{vote, lane, timeout, proposal} {
		if err := r.Covers(s); err != nil {
			t.Errorf("%T: %v", s, err)
		}
	}
	vote.Block[0] ^= 1
	lane.Block[0] ^= 1
	timeout.View++
	proposal.Block[0] ^= 1
	for _, s := range []types.Statement{vote, lane, timeout, proposal, types.Coin{}, types.Resume{}, types.Vote{}} {
		if err := r.Covers(s); !errors.Is(err, hotshot.ErrNotCovered) {
			t.Errorf("%T: %v", s, err)
		}
	}
	if err := hotshot.NewRecord(types.Hash{}).Covers(types.Proposal{}); err == nil {
		t.Error("the first record covers a proposal")
	}
}

func FuzzRecord(f *testing.F) {
	f.Add(hotshot.EncodeRecord(fullRecord()))
	f.Add(hotshot.EncodeRecord(hotshot.NewRecord(types.Hash{1})))
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, err := hotshot.DecodeRecord(hotshot.Reseal(b)); err == nil {
			if string(hotshot.EncodeRecord(r)) != string(hotshot.Reseal(b)) {
				t.Fatal("not canonical")
			}
		}
	})
}

// wideCoin is a common coin whose certificate needs many shares.
type wideCoin struct{}

func (wideCoin) Enough(types.Bitmap) bool                                  { return true }
func (wideCoin) Check(types.Hash, types.Bitmap, []types.Signature) error   { return nil }
func (wideCoin) Value(types.Bitmap, []types.Signature) (types.Hash, error) { return types.Hash{}, nil }

// The safety record is written for every vote, so it must stay small. The common coin that the high QC depends on must
// be kept.
func TestRecordDropsOldCoins(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	tables := h.newTableSet()
	com := h.table(0).WithTerms(committee.Terms{Coin: wideCoin{}, Expires: 1000})
	tables.known[0] = roundRobin{com}
	h.nodes[0] = h.open(0, hotshot.DiskState{Record: hotshot.NewRecord(h.genesis.Hash())}, tables)
	h.step(0, "", hotshot.Start{})
	lane := com.Found(types.Hash{})
	best := types.QC{Slot: types.Slot{Era: 1, View: 1, Lane: lane}, Block: types.Hash{1}, Signers: types.NewBitmap(0, 1,
		2), Sig: types.Signature{1}}
	for era := types.Era(1); era < 20; era += 2 {
		m := &types.CoinMsg{Coin: types.CoinCert{Era: era, Lane: lane, Signers: types.NewBitmap(0),
			Sigs: make([]types.Signature, types.MaxOperators)}}
		if era == 1 {
			m.Best = &best
		}
		h.receive(1, 0, m)
		h.deliveries = nil
	}
	r := h.nodes[0].record
	if n := len(hotshot.EncodeRecord(r)); r.Era != 20 || n > 5<<20 {
		t.Errorf("era %d, a record of %d bytes", r.Era, n)
	}
	if len(r.Coins) < 3 || r.Coins[0].Era != 1 || r.Coins[len(r.Coins)-1].Era != 19 {
		t.Errorf("%d coins", len(r.Coins))
	}
}
