package derive

import (
	"context"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
)

// Sale states where a rollup sells the right to order its transactions (rules 9 and 10 in doc.go). The last four
// fields are constants of the contract.
type Sale struct {
	Marketplace  common.Address    `json:"marketplace"` // the Marketplace contract on Ethereum
	Seller       common.Address    `json:"seller"`      // the account that offers the rollup there
	Namespace    types.NamespaceID `json:"namespace"`   // holds the announcements and preconfirmations
	RoundZero    uint64            `json:"round_zero"`  // the Unix second at which round 0 begins
	RoundSeconds uint8             `json:"round_seconds"`
	Padded       bool              `json:"padded,omitempty"` // see market.Padding
}

// Opening returns the inputs that the newest boundary fixes for the next rollup block, which are all except the
// sequenced transactions. It returns nil if no rollup block is open. The result can only be passed to Open.
func (p *Pipeline) Opening(ctx context.Context) (*Attributes, error) {
	parent := p.chain.CurrentBlock()
	if p.queue == nil || p.queue.closing.second <= parent.Time {
		return nil, nil //nolint:nilnil // no rollup block is open
	}
	last, err := CursorOf(parent)
	if err != nil {
		return nil, err
	}
	at := Cursor{Version: Version2, L1: last.L1, Entry: last.Entry, Credited: last.Credited}
	out, err := p.attributes(ctx, p.queue.closing, at)
	if err != nil {
		return nil, err
	}
	out.replay = last.Replay > 0 || last.Silent != 0
	return out, nil
}
