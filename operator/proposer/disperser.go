package proposer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
)

// protoPush returns the protocol for sending payload data ahead of its block. The response says whether the data was
// accepted, and includes a signature if the recipient is in the DA committee.
func protoPush(params types.Params) p2p.Protocol {
	return p2p.Protocol{Name: "push", MaxRequest: availability.MaxPush(params.MaxPayload),
		MaxResponse: availability.MaxPushAnswer, Timeout: 10 * time.Second, Concurrent: 8, PerPeer: 2, Rate: 50}
}

const (
	// largePayload is the smallest payload that is sent ahead of its proposal. A smaller one arrives sooner as part of
	// the proposal.
	largePayload = 128 << 10
	// maxDispersals is the number of payloads that can be sent concurrently.
	maxDispersals = 2
	// In a committee of more than tagAllUpTo operators, only the next leaders get a payload's transaction tags (see
	// batch.Note), if at least minTagLeaders of them are known. Later leaders have indexed the block by their turn.
	tagAllUpTo    = 16
	minTagLeaders = 6
)

// payloadDisperser distributes large payloads before they are proposed. It sends shares to all operators, directly or
// through a relay, and the full payload to the DA committee. That committee's certificate goes into the header if it
// arrives in time (docs/internals/tiramisu.md).
type payloadDisperser struct {
	dispatcher  *availability.Dispatcher
	layer       *availability.Layer
	viewTimeout time.Duration
	sends       chan *availability.Prepared
	// tagRecipients returns the operators that need the transaction tags of a view's payload, or nil for all.
	tagRecipients func(types.Slot) []types.OperatorIndex
	hasHubs       func(types.Epoch) bool // Nothing is sent in advance in such an epoch.
}

// Disperse implements disperser. When it returns, this node's shares are stored. If the payload is large, the other
// shares are being sent.
func (pd *payloadDisperser) Disperse(ctx context.Context, slot types.Slot,
	d *Payload) (types.Hash, certificateFunc, error) {
	if len(d.refs) > 0 {
		commitment, err := pd.disperseReferences(ctx, slot.Epoch, d)
		return commitment, nil, err
	}
	p, err := pd.dispatcher.Prepare(ctx, slot, d.data, d.table)
	if err != nil {
		return types.Hash{}, nil, err
	}
	pd.layer.SetTransactions(slot.Epoch, p.Claim.Commitment, d.data, d.txs)
	p.Annotate(d.note().Encode(), false)
	p.LimitNote(pd.tagRecipients(slot))
	if len(d.data) < largePayload || !slot.Era.Steady() || pd.hasHubs(slot.Epoch) {
		return p.Claim.Commitment, nil, nil
	}
	select {
	case pd.sends <- p:
	default:
		return p.Claim.Commitment, nil, nil // The queue is full, so payload shares go out with the proposal.
	}
	until := time.Now().Add(pd.viewTimeout / 8) // The deadline for the DA committee's certificate.
	return p.Claim.Commitment, func(ctx context.Context) *types.AvailabilityCert {
		select {
		case <-ctx.Done():
		case <-p.Done():
		case <-time.After(time.Until(until)):
		}
		return p.DA()
	}, nil
}

// disperseReferences stores a payload that consists of transaction batches which a quorum already has. It sends
// nothing, because the proposal carries references to them.
func (pd *payloadDisperser) disperseReferences(ctx context.Context, e types.Epoch, d *Payload) (types.Hash, error) {
	p, err := pd.layer.DisperseLinked(ctx, e, d.data, d.table, d.parts)
	if err != nil {
		return types.Hash{}, err
	}
	pd.layer.SetTransactions(e, p.Claim.Commitment, d.data, d.txs)
	p.Annotate(d.note().Encode(), true)
	return p.Claim.Commitment, nil
}

// run sends prepared payloads until ctx ends, or until the store or the signer fails.
func (pd *payloadDisperser) run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case p := <-pd.sends:
			if err := pd.send(ctx, p); err != nil {
				return err
			}
		}
	}
}

func (pd *payloadDisperser) send(ctx context.Context, p *availability.Prepared) error {
	short, cancel := context.WithTimeout(ctx, 2*pd.viewTimeout)
	defer cancel()
	if err := pd.dispatcher.Send(short, p); err != nil && short.Err() == nil {
		return fmt.Errorf("disperse payload for %s: %w", p.Slot, err)
	}
	return ctx.Err()
}

// pushNetwork sends payload data to the operators of an epoch ahead of its block.
type pushNetwork struct {
	epochs.Links
	protocol p2p.Protocol
}

// Push implements availability.Pusher.
func (p pushNetwork) Push(ctx context.Context, e types.Epoch, to types.OperatorIndex, body []byte,
	limit int) ([]byte, error) {
	return p.Request(ctx, e, to, p.protocol, body, limit)
}

// servePush returns the handler for payload data that an upcoming leader sends ahead of its block.
func servePush(d *availability.Dispatcher, metrics *progress.Metrics) p2p.Serve {
	return func(ctx context.Context, from p2p.Caller, body []byte) ([]byte, error) {
		answer, err := d.Receive(ctx, from.Operator, body)
		var refused *availability.Refusal
		if errors.As(err, &refused) {
			metrics.Refuse(string(refused.Reason))
		}
		return answer, err
	}
}
