package progress

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestSigningIsDownIfAMemberDoesNotVote(t *testing.T) {
	now := time.Unix(1_000, 0)
	p := New(func() time.Time { return now })
	p.EnterRank(types.Rank{View: 1})
	for i, step := range []struct {
		due  bool
		wait time.Duration
		want api.ServiceStatus
	}{
		{true, voteTimeout / 2, api.Initializing}, {true, voteTimeout / 2, api.Down},
		{false, 0, api.Up}, {true, voteTimeout / 2, api.Up},
		// After a halt of the chain, the node is only healthy once it has voted again.
		{false, voteTimeout, api.Up}, {true, 0, api.Down}, {false, 0, api.Up},
	} {
		p.Health.NoteVoteDue(step.due)
		now = now.Add(step.wait)
		if got := p.Health.signing(true); got.Status != step.want {
			t.Errorf("step %d: got %+v, want %v", i, got, step.want)
		}
	}
}

func TestSigningIsDownUntilTheFirstVoteAfterALongStart(t *testing.T) {
	now := time.Unix(1_000, 0)
	p := New(func() time.Time { return now })
	now = now.Add(voteTimeout)
	p.EnterRank(types.Rank{View: 1})
	p.Health.NoteVoteDue(true)
	if got := p.Health.signing(true); got.Status != api.Down {
		t.Errorf("got %+v before the first vote", got)
	}
}

func TestSigningIsInitializingUntilTheFirstVoteOfANewMember(t *testing.T) {
	p := New(func() time.Time { return time.Unix(1_000, 0) })
	for epoch, member := range []bool{false, true} {
		p.Health.NoteVoteDue(member)
		p.EnterRank(types.Rank{Epoch: types.Epoch(epoch), View: 1})
	}
	if got := p.Health.signing(true); got.Status != api.Initializing {
		t.Errorf("got %+v before the first vote", got)
	}
}
