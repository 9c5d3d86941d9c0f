package proposer

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

type closedEpoch struct{}

func (closedEpoch) Disperse(context.Context, types.Slot, *Payload) (types.Hash, certificateFunc, error) {
	return types.Hash{}, nil, availability.ErrUnknownEpoch
}

func TestPayloadForAClosedEpochDoesNotStopTheNode(t *testing.T) {
	b := &payloadBuilder{composer: testSpaceComposer(sized(nsCertified, 1, 100), nil, false),
		disperser: closedEpoch{}, now: time.Now}
	p, _, err := b.makePayload(t.Context(), &hotshot.BuildPayload{Slot: types.Slot{View: 2}})
	if p != nil || err != nil || b.lastBuiltAt.IsZero() {
		t.Errorf("got %v and the error %v, want a payload that is composed and then dropped", p, err)
	}
}
