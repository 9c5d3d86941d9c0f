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
		want api.ServiceStatus
	}{{true, api.Up}, {true, api.Down}, {false, api.Up}, {false, api.Up}, {true, api.Up}} {
		p.Health.NoteVoteDue(step.due)
		now = now.Add(voteTimeout / 2)
		if got := p.Health.signing(true); got.Status != step.want {
			t.Errorf("step %d: got %+v, want %v", i, got, step.want)
		}
	}
}
