package fullcert

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// newHubNetwork returns a network with two groups and eight hubs. The three operators that consensus left out are
// leaves of the second group. The test fails if a message is sent between operators that are not peers.
func newHubNetwork(t *testing.T) (*network, *committee.Hubs) {
	w := newNetwork(t, types.ProtocolLatest)
	w.table = w.table.WithTerms(committee.Terms{Protocol: types.ProtocolHubs,
		Dialable: types.SetOf(types.NewBitmap(0, 1, 2, 3, 4, 5, 6, 7))})
	hubs := w.table.Hubs()
	for i, node := range w.nodes {
		send := node.cfg.Send
		node.cfg.Send = func(to []types.Address, frame []byte) {
			for _, a := range to {
				if peer, _ := w.table.Index(a); !slices.Contains(hubs.Peers(types.OperatorIndex(i)), peer) {
					t.Errorf("operator %d is not connected to %d", i, peer)
				}
			}
			send(to, frame)
		}
	}
	return w, hubs
}

func TestHubsGiveEveryLeafACertificateWithAllVotes(t *testing.T) {
	w, _ := newHubNetwork(t)
	w.tips[11] = height - 1
	w.run(1)
	if list, err := w.nodes[0].Checkpoints(height); err != nil || len(list) != 0 {
		t.Fatalf("%d certificates before the late votes were added, %v", len(list), err)
	}
	w.run(2)
	w.tips[11] = height + 1
	w.run(3)
	w.wantSigners(operators, 1)
}

// Only the hub in the second seat passes on the vote of operator 11. The other hubs try to displace its replies, with
// votes that those replies have too. The collectors' second result must have all votes.
func TestHubsCannotLeaveALeafOutUnlessAllDo(t *testing.T) {
	w, hubs := newHubNetwork(t)
	seats, vote := hubs.Of(1), w.checkpoint.Cert.Vote()
	w.lost = func(from, _ types.Address, m types.Message) bool {
		reply, isReply := m.(*types.GroupVotesMsg)
		return isReply && from != w.table.Operator(seats[1]) && reply.Signers.Has(11)
	}
	drawn := collectorsOf(w.table, height)
	for _, shared := range []types.OperatorIndex{9, 10} {
		signers := types.NewBitmap(shared)
		for _, hub := range []types.OperatorIndex{seats[0], seats[2], seats[3]} {
			w.send(w.table.Operator(hub), drawn, encodeFrame(&types.GroupVotesMsg{Body: vote, From: hub,
				Part: types.Part{Signers: signers, Sig: w.chain.Sign(vote, signers)}}))
		}
		w.run(2)
	}
	w.wantSigners(operators, 1)
}

func TestHubsNeedOnlyOneCollector(t *testing.T) {
	w, _ := newHubNetwork(t)
	working := collectorsOf(w.table, height)[3]
	w.lost = func(_, to types.Address, m types.Message) bool {
		_, isReply := m.(*types.GroupVotesMsg)
		return isReply && to != working
	}
	w.run(4)
	w.wantSigners(operators, 1)
}

func TestHubsRejectForgedVotesRepliesAndCertificates(t *testing.T) {
	w, hubs := newHubNetwork(t)
	liar, vote, wrong := w.table.Operator(hubs.Of(1)[0]), w.checkpoint.Cert.Vote(), w.checkpoint.Cert.Sig
	w.nodes[9].ownVotes[0].Sig = wrong
	w.lost = func(from, _ types.Address, m types.Message) bool {
		reply, isReply := m.(*types.GroupVotesMsg)
		return isReply && from == liar && reply.Sig != wrong
	}
	forged := w.checkpoint.Cert
	forged.Signers = w.chain.Everybody()
	w.send(liar, []types.Address{w.table.Operator(11)}, encodeFrame(&types.QCMsg{QC: forged}))
	w.send(liar, collectorsOf(w.table, height), encodeFrame(&types.GroupVotesMsg{Body: vote,
		Part: types.Part{Signers: types.NewBitmap(9, 10, 11), Sig: wrong}}))
	w.run(4)
	w.wantSigners(operators-1, 1)
	slices.SortFunc(w.forged, func(a, b types.Address) int { return slices.Compare(a[:], b[:]) })
	if got := slices.Compact(w.forged); !slices.Equal(got, []types.Address{liar, w.table.Operator(9)}) {
		t.Errorf("reported %v, want the hub %s and operator 9", got, liar)
	}
}

// Three hubs of a group reply with one vote at a time, which overlaps the reply of the hub in the second seat. That hub
// has priority for the second result, which must therefore be complete.
func TestHubsTakeTurnsAtHavingPriority(t *testing.T) {
	w, hubs := newHubNetwork(t)
	seats, vote, collector := hubs.Of(1), w.checkpoint.Cert.Vote(), w.nodes[0]
	collector.cfg.Send = func([]types.Address, []byte) {}
	collector.openRounds()
	r := collector.rounds[0]
	offer := func(hub types.OperatorIndex, signers ...types.OperatorIndex) {
		set := types.NewBitmap(signers...)
		r.hubs.offers[seat{1, hub}] = types.Part{Signers: set, Sig: w.chain.Sign(vote, set)}
	}
	for turn, want := range []int{operators - 2, operators} {
		lacking := []types.OperatorIndex{9, 10, 11}[turn:]
		for _, hub := range seats {
			offer(hub, lacking[0])
		}
		offer(seats[1], lacking...)
		if collector.publishToHubs(r, turn); r.hubs.published.Signers.Count() != want {
			t.Fatalf("result %d has %d signers, want %d", turn+1, r.hubs.published.Signers.Count(), want)
		}
	}
	for _, hub := range seats {
		offer(hub, 11)
	}
	for turn := range maxHubResults {
		if _, chosen := r.hubs.chooseOffers(r.base, turn); !slices.Equal(chosen, []seat{{1, seats[turn]}}) {
			t.Errorf("result %d uses the replies of %v", turn+1, chosen)
		}
	}
}
