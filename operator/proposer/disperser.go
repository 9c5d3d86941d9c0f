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

// protoPush: a payload ahead of its block in, taken or not out, with a signature of a member of the data committee.
func protoPush(params types.Params) p2p.Protocol {
	return p2p.Protocol{Name: "push", MaxRequest: availability.MaxPush(params.MaxPayload),
		MaxResponse: availability.MaxPushAnswer, Timeout: 10 * time.Second, Concurrent: 8, PerPeer: 2, Rate: 50}
}

const (
	// largePayload is the least payload that is sent ahead of its proposal: a smaller one is there sooner with the
	// proposal itself.
	largePayload = 128 << 10
	// maxDispersals are payloads on their way at once.
	maxDispersals = 2
)

// payloadDisperser disperses large payloads before they are proposed: to everybody directly or through a relay, and to
// the epoch's data committee as a whole, whose certificate goes into the header when it comes in time
// (docs/tiramisu.md, Mascarpone and Cocoa).
type payloadDisperser struct {
	dispatcher         *availability.Dispatcher
	layer              *availability.Layer
	certificateTimeout time.Duration // for the committee's certificate
	sendTimeout        time.Duration // of a payload's sending
	sends              chan *availability.Prepared
}

func newPayloadDisperser(d *availability.Dispatcher, l *availability.Layer,
	viewTimeout time.Duration) *payloadDisperser {
	return &payloadDisperser{dispatcher: d, layer: l, certificateTimeout: viewTimeout / 8, sendTimeout: 2 * viewTimeout,
		sends: make(chan *availability.Prepared, maxDispersals)}
}

// Disperse implements disperser: own shares are on disk when it returns, and the others' are on their way when they are
// many bytes.
func (a *payloadDisperser) Disperse(ctx context.Context, slot types.Slot,
	d *Payload) (types.Hash, certificateFunc, error) {
	if len(d.refs) > 0 {
		commitment, err := a.disperseReferences(ctx, slot.Epoch, d)
		return commitment, nil, err
	}
	p, err := a.dispatcher.Prepare(ctx, slot, d.data, d.table)
	if err != nil {
		return types.Hash{}, nil, err
	}
	a.layer.SetTransactions(slot.Epoch, p.Claim.Commitment, d.data, d.txs)
	p.Annotate(d.note().Encode(), false)
	if len(d.data) < largePayload || !slot.Era.Steady() {
		return p.Claim.Commitment, nil, nil
	}
	select {
	case a.sends <- p:
	default:
		return p.Claim.Commitment, nil, nil // the line is busy: the shares go with the proposal
	}
	until := time.Now().Add(a.certificateTimeout)
	return p.Claim.Commitment, func(ctx context.Context) *types.AvailabilityCert {
		timer := time.NewTimer(time.Until(until))
		defer timer.Stop()
		select {
		case <-ctx.Done():
		case <-p.Done():
		case <-timer.C:
		}
		return p.DA()
	}, nil
}

// disperseReferences sends nothing: the references go with the proposal.
func (a *payloadDisperser) disperseReferences(ctx context.Context, e types.Epoch, d *Payload) (types.Hash, error) {
	p, err := a.layer.DisperseLinked(ctx, e, d.data, d.table, d.parts)
	if err != nil {
		return types.Hash{}, err
	}
	a.layer.SetTransactions(e, p.Claim.Commitment, d.data, d.txs)
	p.Annotate(d.note().Encode(), true)
	return p.Claim.Commitment, nil
}

// run sends what was prepared until ctx ends. Errors are of the disk or the signer.
func (a *payloadDisperser) run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case p := <-a.sends:
			if err := a.send(ctx, p); err != nil {
				return err
			}
		}
	}
}

func (a *payloadDisperser) send(ctx context.Context, p *availability.Prepared) error {
	short, cancel := context.WithTimeout(ctx, a.sendTimeout)
	defer cancel()
	if err := a.dispatcher.Send(short, p); err != nil && short.Err() == nil {
		return fmt.Errorf("disperse payload for %s: %w", p.Slot, err)
	}
	return ctx.Err()
}

// pushNetwork carries payloads ahead of their blocks between the operators of an epoch.
type pushNetwork struct {
	epochs.Links
	protocol p2p.Protocol
}

// Push implements availability.Pusher.
func (l pushNetwork) Push(ctx context.Context, e types.Epoch, to types.OperatorIndex, body []byte,
	limit int) ([]byte, error) {
	return l.Request(ctx, e, to, l.protocol, body, limit)
}

// servePush takes a payload that a coming leader sends ahead.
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
