package epochs

import (
	"errors"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// recordedPeers is a network that records which peers it should connect to.
type recordedPeers map[types.Address]bool

func (r recordedPeers) SetPeers(peers []p2p.Peer) error {
	clear(r)
	for _, p := range peers {
		r[p.Operator] = true
	}
	return nil
}

// closingTest is a fixture for unloading old epochs. It holds a node's epochs, data layer and relay client. Member 4
// replaces member 3 after epoch 1.
type closingTest struct {
	*Epochs
	t       *testing.T
	members []committee.Member
	peers   recordedPeers
	last    types.Epoch
}

func newClosingTest(t *testing.T, last types.Epoch) *closingTest {
	t.Helper()
	members, disk := epochstest.Members(t, 5), storetest.New(t)
	first, err := committee.New(0, types.Hash{}, members[:4])
	if err != nil {
		t.Fatal(err)
	}
	later, err := committee.New(0, types.Hash{}, append(members[:3:3], members[4]))
	if err != nil {
		t.Fatal(err)
	}
	data, err := availability.New(availability.Config{}, store.Unsynced{Store: disk}, nil)
	if err != nil {
		t.Fatal(err)
	}
	relays, err := client.New(client.Config{})
	if err != nil {
		t.Fatal(err)
	}
	genesis := []*committee.Committee{first, first.WithEpoch(1, types.Hash{})}
	self, peers := members[0].Operator, recordedPeers{}
	known := NewTables(self, types.DefaultParams(), genesis...)
	near := newPeerManager(known, p2p.NewCommittees(types.Domain{}, self), peers, nil, time.Second, zerolog.Nop())
	e := &Epochs{window: 100, disk: disk, tables: known, data: data, peerManager: near, beacon: &beaconEvaluator{},
		relays: relays, keys: NewKeyCache(), log: zerolog.Nop()}
	if err := errors.Join(e.openKnown(genesis, nil, 0), e.storeTable(later.Commitment(),
		&tableRows{members: later.Members()})); err != nil {
		t.Fatal(err)
	}
	for n := types.Epoch(2); n <= last; n++ {
		if _, err := e.OpenEpoch(hotshot.OpenEpoch{Plan: hotshot.Plan{Epoch: n, Table: later.Commitment()}})(
			t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return &closingTest{e, t, members, peers, last}
}

// open returns the epochs that are loaded in memory, which must be the same in the tables, the data layer and the relay
// client.
func (c *closingTest) open() (out []types.Epoch) {
	c.t.Helper()
	for n := types.Epoch(0); n <= c.last; n++ {
		_, inTables := c.tables.Table(n)
		_, derr := c.data.Disperse(c.t.Context(), n, nil, nil)
		_, rerr := c.relays.Namespace(c.t.Context(), n, savoiardi.Claim{Size: 1}, 1)
		inData, inRelays := !errors.Is(derr, availability.ErrUnknownEpoch), !errors.Is(rerr, client.ErrUnknownEpoch)
		if inTables != inData || inTables != inRelays {
			c.t.Errorf("epoch %d: open in the tables %t, in the data layer %t, for relays %t", n, inTables, inData,
				inRelays)
		}
		if inTables {
			out = append(out, n)
		}
	}
	return out
}

// An old epoch must be unloaded from every component, and loaded again when its data is requested. Its members must
// stay connected, because they still serve that data.
func TestEpochsClosesOldEpochsUntilRequested(t *testing.T) {
	const last = 15
	e := newClosingTest(t, last)
	if now := e.open(); len(now) != recentEpochs+3 || now[0] != last-recentEpochs-2 {
		t.Errorf("open: %v", now)
	}
	for n := range types.Epoch(last) {
		if c, ok := e.tables.TableOrStored(n); !ok || c.Epoch() != n {
			t.Errorf("epoch %d is not found again", n)
		}
	}
	if now := e.open(); len(now) != recentEpochs+3+requestedEpochs {
		t.Errorf("open after everybody asked: %v", now)
	}
	left := e.members[3]
	if !e.peers[left.Operator] {
		t.Error("who left is not connected any more, and has shares")
	}
	e.peerManager.noteFinalized(types.L1Ref{Number: 1 << 62})
	e.peerManager.former[left.Operator] = formerMember{left, 1 << 61}
	e.peerManager.applyPeers()
	if e.peers[left.Operator] {
		t.Error("who left is connected though its shares are pruned")
	}
}
