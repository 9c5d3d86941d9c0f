package schema

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// FallbackCommit is the commit of the elected lane in a fallback era. Slashers need it to prove a fork of that lane's
// first block. It is not a finality proof for clients, because the certificates of a lane that lost look the same.
type FallbackCommit struct {
	Commit Hex `json:"commit"`       // The lane's two headers and the QC of the second, encoded like a checkpoint.
	QC     Hex `json:"qc,omitempty"` // A message with the QC of the lane's first block.
	TC     Hex `json:"tc,omitempty"` // A message with a timeout certificate that names the lane as elected.
}

// Decode returns the commit and the messages that are present. It verifies nothing.
func (f *FallbackCommit) Decode() (commit *types.Checkpoint, messages []types.Message, err error) {
	if commit, err = types.DecodeCheckpoint(f.Commit); err != nil {
		return nil, nil, fmt.Errorf("decode the commit of a fallback era: %w", err)
	}
	for _, raw := range []Hex{f.QC, f.TC} {
		if len(raw) == 0 {
			continue
		}
		m, err := types.DecodeMessage(raw)
		if err != nil {
			return nil, nil, fmt.Errorf("decode a certificate of a fallback era: %w", err)
		}
		messages = append(messages, m)
	}
	return commit, messages, nil
}
