package operator

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// protoSoundness is the protocol for requesting soundness certificates, which show that payloads are correctly encoded,
// or the peer's own signatures for them (see package soundness).
var protoSoundness = p2p.Protocol{Name: "soundness", MaxRequest: soundness.MaxRequest,
	MaxResponse: soundness.MaxAnswer, Timeout: 10 * time.Second, Concurrent: 16, PerPeer: 4, Rate: 100}

// soundnessNetwork exchanges the signatures which confirm that a payload is correctly encoded between the operators of
// an epoch.
type soundnessNetwork struct {
	network *p2p.Network
	links   epochs.Links
}

var _ soundness.Network = soundnessNetwork{}

// Send implements soundness.Network.
func (s soundnessNetwork) Send(to types.OperatorIndex, m *types.AvailabilityMsg) {
	if operator, ok := s.links.Tables.Operator(m.Body.Epoch, to); ok {
		s.network.Send(operator, p2p.ClassConsensus, types.AppendMessage(make([]byte, 0, 128), m))
	}
}

// Fetch implements soundness.Network.
func (s soundnessNetwork) Fetch(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte,
	limit int) ([]byte, error) {
	return s.links.Request(ctx, e, to, protoSoundness, request, limit)
}

// durableSigner only signs for a payload that would survive a crash. The signature also states that the payload is
// available, and a payload can expire while it waits for its certificate.
type durableSigner struct{ n *Node }

// Sign implements soundness.Signer.
func (s durableSigner) Sign(m types.Statement) (types.Signature, error) {
	if a, ok := m.(types.Availability); ok { // This comes first, so that the sync covers the data that it finds.
		if stored, err := s.n.disk.HasIntactData(a.Epoch, a.Payload); err != nil || !stored {
			return types.Signature{}, cmp.Or(err, errors.New("the payload is no longer stored"))
		}
	}
	if err := s.n.disk.Sync(); err != nil {
		return types.Signature{}, err
	}
	return s.n.signer.Sign(m)
}
