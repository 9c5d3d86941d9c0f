package dispute

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
)

// ErrNoAnswer means that a challenge is correct.
var ErrNoAnswer = errors.New("the preconfirmation was not included in time, so the challenge cannot be answered")

// Answer builds the answer to a challenge of a number in a complete record. If the certificate is too large for one
// transaction, it also returns the parts that are not recorded yet. They must be sent first.
func (p *Prover) Answer(ctx context.Context, r *Record, number uint32) (poster.Call, []certparts.Part, error) {
	message, at := r.Delivery(number)
	if message == nil {
		return poster.Call{}, nil, ErrNoAnswer
	}
	d, table, err := p.Delivery(ctx, message, at)
	if err != nil {
		return poster.Call{}, nil, err
	}
	data, parts, err := certparts.Fit(ctx, p.L1, p.Contract.Address, func() ([]byte, error) {
		call, err := p.Contract.Answer(d)
		return call.Data, err
	}, certparts.Certificate{Table: table, Value: &d.Sound})
	if err != nil {
		return poster.Call{}, nil, err
	}
	if len(data) > poster.MaxData {
		return poster.Call{}, nil, fmt.Errorf("the answer has %d bytes, which is too large for Ethereum's transaction "+
			"pools, because block %d has %d namespaces", len(data), at.Height, at.Namespaces)
	}
	parts, err = certparts.Missing(ctx, p.L1, parts, nil)
	return poster.Call{To: &p.Contract.Address, Data: data}, parts, err
}

// Delivery builds the proof that a preconfirmation is at a location. It also returns the block's stake table.
func (p *Prover) Delivery(ctx context.Context, message *market.Preconfirmation,
	at *Location) (*bindings.PreconfirmationsDelivery, *committee.Committee, error) {
	a, err := p.anchor(ctx)
	if err != nil {
		return nil, nil, err
	}
	d := new(bindings.PreconfirmationsDelivery)
	if d.Below, err = p.proveFinal(ctx, a, at.Height); err != nil {
		return nil, nil, err
	}
	block, err := p.Sequencer.Header(ctx, at.Height)
	if err != nil {
		return nil, nil, err
	}
	d.Words = calldata.Words(block)
	if block.Header.TimestampMs/1000 >= p.Contract.Start(message.Round)+uint64(message.Second)+market.Grace {
		if err := p.addEarlier(ctx, d, at.Height); err != nil {
			return nil, nil, err
		}
	}
	table, err := p.Sequencer.Table(ctx, block.Slot.Epoch)
	if err != nil {
		return nil, nil, err
	}
	data, err := p.Sequencer.Payload(ctx, at.Height)
	if err != nil {
		return nil, nil, err
	}
	domain := types.Domain{ChainID: p.Contract.Domain.ChainID, AVS: types.Address(p.Contract.AVS)}
	digest := domain.Digest(types.Availability{Epoch: block.Slot.Epoch, Payload: block.Header.Payload})
	if d.Sound, err = calldata.Certificate(table, data.Sound.Signers, data.Sound.Sig, digest); err != nil {
		return nil, nil, fmt.Errorf("encode the soundness certificate of block %d: %w", at.Height, err)
	}
	if err := p.addOpening(d, table, data, at); err != nil {
		return nil, nil, fmt.Errorf("prove a part of the payload of block %d: %w", at.Height, err)
	}
	return d, table, nil
}

// addEarlier adds the proof that the grace period ended fewer than market.Lag blocks before block h.
func (p *Prover) addEarlier(ctx context.Context, d *bindings.PreconfirmationsDelivery, h types.Height) error {
	earlier, err := p.Sequencer.Header(ctx, max(h, market.Lag)-market.Lag)
	if err != nil {
		return err
	}
	path, err := p.Sequencer.Path(ctx, earlier.Height, h)
	d.Earlier = calldata.Words(earlier)
	for _, node := range path {
		d.EarlierPath = append(d.EarlierPath, node)
	}
	return err
}

// addOpening adds the message's bytes and their proof, for which it encodes the payload again.
func (p *Prover) addOpening(d *bindings.PreconfirmationsDelivery, table *committee.Committee, data *Payload,
	at *Location) error {
	params, err := savoiardi.NewParams(table.Weights())
	if err != nil {
		return err
	}
	encoder, err := savoiardi.NewEncoder(params)
	if err != nil {
		return err
	}
	if _, err := encoder.Encode(data.Raw, payload.HashTable(data.Table), params.KeepNone()); err != nil {
		return err
	}
	start, _, _ := payload.Find(data.Table, p.Contract.Namespace)
	d.From, d.Length = start+uint32(at.Offset), uint32(at.Length)
	part, err := params.ProveRange(data.Raw, encoder.ShardRoots(), d.From, d.From+d.Length)
	if err != nil {
		return err
	}
	d.Opening, err = calldata.Opening(data.Table, params.Code, p.Contract.Namespace,
		&payload.Proof{Present: true, Data: data.Raw[d.From : d.From+d.Length], Range: *part})
	return err
}
