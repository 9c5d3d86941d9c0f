package epochs

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// startPeers maps each peer to the first block and the schedule that it serves.
type startPeers map[types.Address]struct {
	first    *types.Block
	schedule []byte
}

// Request implements p2p.Requester.
func (s startPeers) Request(_ context.Context, to types.Address, p p2p.Protocol, _ []byte) ([]byte, error) {
	w := types.Writer{}
	if p.Name != protoEpochStart.Name {
		w.Var(s[to].schedule)
		return w.Bytes(), nil
	}
	w.Var(types.EncodeBlock(s[to].first))
	w.Var(types.EncodeBlock(s[to].first))
	w.U32(0)
	return w.Bytes(), nil
}

func TestCommittedScheduleNeedsOneHonestPeer(t *testing.T) {
	g := epochstest.NewGenesis(t, 1)
	agenda := hotshot.GenesisAgenda(g.Block).WithHubs(1, types.SetOf(types.NewBitmap(0)))
	schedule := hotshot.EncodeAgenda(agenda)
	agenda.Seed[0]++
	forged := hotshot.EncodeAgenda(agenda)
	first := *g.Block
	first.Slot.Epoch, first.Height, first.Header.Flags = 2, g.Params.First(2), types.FlagHubs|types.FlagPadded
	first.SetHubNote(types.HubNote{Schedule: hotshot.ScheduleHash(schedule)})
	otherNote, note := first, *first.DA // The block's hash only covers the note through the header.
	note.Payload, otherNote.DA = hotshot.ScheduleHash(forged), &note
	peers := startPeers{{1}: {&otherNote, forged}, {2}: {&first, forged}, {3}: {&first, schedule}}
	connected := []types.Address{{1}}
	e := &Epochs{params: g.Params, requester: peers, peers: func() []types.Address { return connected }}
	if e.HadHubs(t.Context(), first.Height, first.Hash()) {
		t.Error("a forged note was accepted")
	}
	connected = append(connected, types.Address{2})
	if got, _, err := e.requestCommitted(t.Context(), &first); got != nil || err != nil {
		t.Errorf("a forged schedule was accepted: %v", err)
	}
	connected = append(connected, types.Address{3})
	table, c := g.Tables[0].WithEpoch(2, types.Hash{}), &Checkpoint{Height: first.Height, Block: first.Hash()}
	if _, _, err := e.awaitSchedule(t.Context(), table, c); !errors.Is(err, errCommitted) {
		t.Fatalf("got %v, want %v", err, errCommitted)
	}
	if got, records, err := e.awaitCommitted(t.Context(), table, c); !bytes.Equal(got, schedule) || len(records) != 1 {
		t.Errorf("got the wrong schedule, %d records, and the error %v", len(records), err)
	}
}

// The whole stake removes the note from the first block of a mesh's epoch, and agrees on a false schedule.
func TestCommittedScheduleCannotBeReplacedByAgreement(t *testing.T) {
	g, first := epochstest.NewGenesis(t, 1), *meshStart
	first.SetHubNote(types.HubNote{Schedule: types.Hash{1}})
	bare, liar := first, g.Tables[0].Operator(0)
	bare.DA = nil
	for served, want := range map[*types.Block]error{&bare: context.DeadlineExceeded, &first: errCommitted} {
		synctest.Test(t, func(t *testing.T) {
			e := &Epochs{params: types.Params{EpochBlocks: 16}, requester: startPeers{liar: {served, []byte("false")}},
				tables: &Tables{}, peers: func() []types.Address { return []types.Address{liar} }}
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			c := &Checkpoint{Height: first.Height, Block: first.Hash()}
			if got, _, err := e.awaitSchedule(ctx, g.Tables[0].WithEpoch(2, types.Hash{}), c); !errors.Is(err, want) {
				t.Errorf("got the schedule %q and the error %v, want %v", got, err, want)
			}
		})
	}
}

func TestBackfillAcceptsNoAgreedRecordUnderProtocol6(t *testing.T) {
	table := epochstest.NewGenesis(t, 1).Tables[0].WithEpoch(3, types.Hash{}).
		WithTerms(committee.Terms{Protocol: types.ProtocolSchedule})
	liar, params := table.Operator(0), types.Params{EpochBlocks: 16}
	e := &Epochs{params: params, disk: storetest.New(t), tables: NewTables(types.Address{}, params, table),
		requester: startPeers{liar: {meshStart, []byte("false")}},
		peers:     func() []types.Address { return []types.Address{liar} }}
	first := &types.Block{Words: types.Words{Slot: types.Slot{Epoch: 3}, Height: params.First(3)}}
	if err := e.NewBackfill(nil).storeRecord(t.Context(), first); !errors.Is(err, ErrNotServed) {
		t.Errorf("the false record was used: %v", err)
	}
}

func TestAgreementDialsMembersThatAreNotConnected(t *testing.T) {
	table, err := committee.New(2, types.Hash{}, []committee.Member{
		{Operator: types.Address{1, 0}, Key: epochstest.Members(t, 2)[0].Key, Weight: 1},
		{Operator: types.Address{1, 1}, Key: epochstest.Members(t, 2)[1].Key, Weight: 9}})
	if err != nil {
		t.Fatal(err)
	}
	e := &Epochs{requester: scriptedPeers{"false", "true"}, tables: &Tables{},
		peerManager: &peerManager{sockets: map[types.Address]string{{1, 1}: "socket"}},
		peers:       func() []types.Address { return []types.Address{{1, 0}} }}
	if got := e.agreedRecords(t.Context(), table, 2, 1, true); len(got) != 1 || string(got[0]) != "true" {
		t.Errorf("got %q", got)
	}
}

func TestEpochsShareEqualTablesAndUpdateTheirSockets(t *testing.T) {
	e := newClosingTest(t, 3)
	table := e.tables.Newest()
	_, second, err := readEpochRecord(e.disk, 2, e.keys)
	if _, third, _ := readEpochRecord(e.disk, 3, e.keys); err != nil || second != third {
		t.Fatalf("the table was decoded twice: %v", err)
	}
	for _, sockets := range [][]string{{"a", "b", "", ""}, {"", "c", "d", ""}} {
		if err := e.storeReadTable(table.Commitment(), &tableRows{table.Members(), sockets}); err != nil {
			t.Fatal(err)
		}
	}
	for _, keys := range []*KeyCache{e.keys, NewKeyCache()} {
		got, err := loadTable(e.disk, table.Commitment(), keys)
		if err != nil || got.sockets[0]+got.sockets[1]+got.sockets[2] != "acd" {
			t.Errorf("got %+v, %v", got, err)
		}
	}
}
