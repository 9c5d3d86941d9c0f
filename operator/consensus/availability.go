package consensus

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// isAvailability reports whether a frame holds an Availability signature, which confirms that a payload is correctly
// encoded. These signatures are not verified individually.
func isAvailability(frame []byte) bool {
	return len(frame) > 1 && types.MessageKind(frame[1]) == types.KindAvailability
}

// receiveAvailability handles an operator's signature that a payload is correctly encoded. It passes it to the
// soundness collector, which verifies the aggregate once it has enough signatures.
func (in *ingress) receiveAvailability(from types.Address, body []byte) error {
	m, err := types.DecodeMessage(body)
	if err != nil {
		return &verify.Error{Reason: verify.Malformed, Detail: err}
	}
	a, ok := m.(*types.AvailabilityMsg)
	if !ok {
		return &verify.Error{Reason: verify.Malformed, Detail: fmt.Errorf("message of kind %d", m.Kind())}
	}
	if _, known := in.tables.Table(a.Body.Epoch); !known {
		return &verify.Error{Reason: verify.UnknownEpoch, Detail: fmt.Errorf("availability in epoch %d", a.Body.Epoch)}
	}
	return in.soundness.Add(from, a)
}
