package hotshot

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// offerChain is a machine in epoch 1 of a network with hubs. An epoch has 1,024 blocks, so a part has 128.
type offerChain struct {
	*Machine
	agenda Agenda
	hubs   *committee.Hubs
}

func newOfferChain(t *testing.T) *offerChain {
	var members []committee.Member
	for i := range byte(16) {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{i}))
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, committee.Member{Operator: types.Address{i + 1}, Key: key.Public(), Weight: 1})
	}
	com, err := committee.New(1, types.Hash{1}, members)
	if err != nil {
		t.Fatal(err)
	}
	dialable := committee.Dialable(slices.Repeat([]string{"socket"}, len(members)))
	com = com.WithTerms(committee.Terms{Protocol: types.ProtocolHubs, Dialable: dialable})
	m := &Machine{cfg: Config{Params: types.Params{EpochBlocks: 1024}}, committee: com, epochOpen: true}
	m.rec.Epoch, m.rules = 1, defaultRules
	return &offerChain{m, Agenda{Now: Plan{Epoch: 1, Dialable: dialable}, Next: Plan{Epoch: 2, Dialable: dialable}},
		com.Hubs()}
}

// block returns the gatherer's block at a height, counted from the start of the epoch.
func (c *offerChain) block(offset types.Height, seed types.Hash) *types.Block {
	b := &types.Block{}
	b.Slot, b.Height = types.Slot{Epoch: 1, View: 9}, c.cfg.Params.First(1)+offset
	b.Header = types.Header{Flags: types.FlagHubs, Proposer: c.hubs.Gatherer(uint64(offset / 128)), BeaconProof: seed}
	return b
}

// proposes returns the dealing that the machine names or offers in a block whose parent is from the given view.
func (c *offerChain) proposes(b *types.Block, parentView types.View) types.Hash {
	parent := &blockNode{block: &types.Block{}}
	parent.block.Slot = types.Slot{Epoch: 1, Era: b.Slot.Era, View: parentView}
	return c.ownCoinSeed(b, &c.agenda, parent)
}

func TestAgendaWantsCoinUnlessHubsStartOrEnd(t *testing.T) {
	for _, c := range []struct {
		now, next types.OperatorSet
		want      bool
	}{{"", "", true}, {"", "\x01", false}, {"\x01", "\x01", true}, {"\x01", "", false}} {
		if a := (Agenda{Now: Plan{Dialable: c.now}, Next: Plan{Epoch: 2, Dialable: c.next}}); a.wantsCoin() != c.want {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}

func TestOfferIsLimitedToOneGathererPerPart(t *testing.T) {
	c, coin := newOfferChain(t), types.Hash{7}
	id := OfferID(2, coin)
	expect := func(what string, b *types.Block, want bool) {
		t.Helper()
		if c.allowsCoinSeed(b, &c.agenda, c.committee) != want {
			t.Errorf("%s: allowed is not %t", what, want)
		}
	}
	first, other := c.block(5, id), c.block(5, id)
	other.Header.Proposer ^= 1
	expect("the gatherer's offer", first, true)
	expect("another hub's offer", other, false)
	c.agenda = c.agenda.afterBlock(&c.cfg.Params, first)
	if !c.agenda.Next.Coin.IsZero() || !c.holdsNamedCoin(&blockNode{block: first, agenda: c.agenda}) {
		t.Error("an offer counts as naming the dealing")
	}
	if got, err := DecodeAgenda(EncodeAgenda(c.agenda)); err != nil || got.Offer != (CoinOffer{id, first.Height}) {
		t.Errorf("the stored offer is %+v: %v", got.Offer, err)
	}
	expect("a second offer in one part", c.block(127, id), false)
	expect("an offer in the next part", c.block(128, id), true)
	expect("an offer in the last part", c.block(896, id), false)
	named, lane := c.block(6, coin), c.block(6, coin)
	lane.Slot.Era = 1
	expect("a leader's dealing", named, true)
	expect("a lane's dealing", lane, false)
	c.agenda = c.agenda.afterBlock(&c.cfg.Params, named)
	expect("an offer after the dealing", c.block(128, id), false)
	if next := c.agenda.afterEpoch(); next.Now.Coin != coin || next.Offer != (CoinOffer{}) {
		t.Errorf("the next epoch starts with %+v", next)
	}
}

func TestHubNamesDealingRarelyAndOnlyAfterItHasSpread(t *testing.T) {
	c, coin := newOfferChain(t), types.Hash{7}
	due := c.block(16-c.cfg.Params.First(1)%16, types.Hash{})
	c.onCoinDealt(CoinDealt{Epoch: 2, Coin: coin, Early: true})
	if got := c.proposes(due, 8); got != OfferID(2, coin) {
		t.Fatalf("the gatherer proposes %s instead of an offer", got)
	}
	c.agenda = c.agenda.afterBlock(&c.cfg.Params, c.block(1, OfferID(2, coin)))
	if got := c.proposes(c.block(130, types.Hash{}), 8); !got.IsZero() {
		t.Errorf("the next gatherer repeats the offer: %s", got)
	}
	if !c.proposes(due, 8).IsZero() || !c.holdsNamedCoin(&blockNode{block: c.block(2, coin), agenda: c.agenda}) {
		t.Error("an early dealing must get votes, and must not be named")
	}
	c.onCoinDealt(CoinDealt{Epoch: 2, Coin: coin})
	next, lane := *due, *due
	next.Height, lane.Slot.Era = due.Height+1, 1
	if c.proposes(due, 8) != coin {
		t.Error("the dealing is not named")
	}
	if !c.proposes(due, 7).IsZero() || !c.proposes(&next, 8).IsZero() || !c.proposes(&lane, 8).IsZero() {
		t.Error("the dealing is named after a failed view, at the next height or in a lane")
	}
}
