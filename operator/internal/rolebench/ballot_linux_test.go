package rolebench

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// ballot holds the other operators' votes in one view.
type ballot struct {
	*driver
	vote   types.Vote
	sign   func(signers ...types.OperatorIndex) types.Part
	voters [][]types.OperatorIndex // The members of each group, in the order in which they vote.
}

func (d *driver) newBallot(vote types.Vote) *ballot {
	b := &ballot{driver: d, vote: vote, sign: d.aggregator(vote)}
	for group := range d.hubs.Groups() {
		first, end := d.hubs.Members(group)
		b.voters = append(b.voters, d.shuffled(first, end, d.self))
	}
	return b
}

// sendWave sends a hub the next votes of its group. If that hub leads this view or the next one, it also gets those of
// the other hubs. The next leader gets their growing aggregates too.
func (b *ballot) sendWave(wave int) {
	leads := b.collects(b.vote.Slot.View)
	for group, voters := range b.voters {
		from, until := wave*len(voters)/waves, (wave+1)*len(voters)/waves
		serves := slices.Contains(b.hubs.Of(group), b.self)
		for _, i := range voters[from:until] {
			if serves || leads && b.hubs.Has(i) {
				m := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: b.vote, Signer: i, Sig: b.sign(i).Sig}}
				b.send(i, p2p.ClassConsensus, types.EncodeMessage(m))
			}
		}
		if b.leader(b.vote.Slot.View+1) == b.self && until > from {
			b.sendAggregate(group, b.sign(voters[:until]...))
		}
	}
}

func (b *ballot) sendAggregate(group int, sum types.Part) {
	for _, hub := range b.hubs.Of(group) {
		if hub != b.self {
			m := &types.GroupVotesMsg{Body: b.vote, From: hub, Part: sum}
			b.send(hub, p2p.ClassConsensus, types.EncodeMessage(m))
		}
	}
}
