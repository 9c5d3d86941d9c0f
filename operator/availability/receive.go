package availability

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Receive handles a share or payload that an authenticated leader sent ahead of its proposal, and returns the response.
// Invalid input results in a *Refusal. Other errors are local, usually from the disk.
func (d *Dispatcher) Receive(ctx context.Context, from types.Address, raw []byte) ([]byte, error) {
	m, err := decodePush(raw)
	if err != nil {
		return nil, reject(err)
	}
	com, ok := d.cfg.Committees.Committee(m.Slot.Epoch)
	if !ok || d.layer.hubs(m.Slot.Epoch) != nil {
		return encodePushResponse(false, nil), nil
	}
	index, ok := com.Index(from)
	if !ok {
		return nil, &Refusal{WrongSigner, fmt.Errorf("push from %s, which is not in the stake table of epoch %d", from,
			m.Slot.Epoch)}
	}
	if m.Kind == pushShare {
		defer d.layer.arrive(key{m.Slot.Epoch, m.Claim.Commitment})()
		err := d.layer.AcceptUnproposed(ctx, m.Slot.Epoch, index, m.Claim, m.Body)
		if errors.Is(err, ErrNotMember) || errors.Is(err, ErrUnknownEpoch) {
			return encodePushResponse(false, nil), nil
		}
		return encodePushResponse(err == nil, nil), err
	}
	return d.storePayload(ctx, index, &m)
}

// storePayload handles a whole payload as a member of the DA committee. It re-encodes, compares and stores the payload,
// and then signs for it.
func (d *Dispatcher) storePayload(ctx context.Context, from types.OperatorIndex, m *push) ([]byte, error) {
	e, err := d.layer.epoch(m.Slot.Epoch)
	if err != nil || !e.self.Member {
		return encodePushResponse(false, nil), nil //nolint:nilerr // the leader continues without this member
	}
	if com, ok := d.cfg.Mascarpone(m.Slot.Epoch); !ok || !com.Has(e.self.Index) || m.Claim.Empty() {
		return encodePushResponse(false, nil), nil
	}
	if m.Claim.Size > d.layer.cfg.MaxPayload {
		return nil, reject(fmt.Errorf("%w: %d bytes, this chain allows %d", savoiardi.ErrOversize, m.Claim.Size,
			d.layer.cfg.MaxPayload))
	}
	if err := m.Claim.Check(); err != nil {
		return nil, reject(err)
	}
	if !d.cfg.LeadsSoon(m.Slot, from) || !d.reserve(m.Slot, m.Claim.Commitment) {
		return encodePushResponse(false, nil), nil
	}
	k := key{m.Slot.Epoch, m.Claim.Commitment}
	defer d.layer.arrive(k)()
	held, err := d.layer.stored(k)
	if err != nil {
		return nil, err
	}
	if held == nil {
		if err := d.storeDocument(ctx, e, k, m); err != nil {
			if errors.Is(err, ErrUnavailable) {
				return encodePushResponse(false, nil), nil
			}
			return nil, err
		}
	} else if !held.Sound {
		return encodePushResponse(false, nil), nil
	}
	sig, err := d.attest(types.Availability{Epoch: k.Epoch, Payload: k.Commitment})
	if err != nil {
		return nil, err
	}
	return encodePushResponse(true, &sig), nil
}

// storeDocument verifies and stores a payload that a leader sent ahead of its proposal. If the message only names the
// payload, it fetches the payload from the relay.
func (d *Dispatcher) storeDocument(ctx context.Context, e *epoch, k key, m *push) error {
	document := m.Body
	if m.Kind == pushReference {
		if d.layer.cfg.Relay == nil {
			return ErrUnavailable
		}
		var err error
		if document, err = d.layer.cfg.Relay.Get(ctx, k.Commitment, payloadResponseLimit(m.Claim.Size)); err != nil {
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
	}
	data, err := decodePayload(document)
	if err == nil {
		err = d.checkDocument(m.Claim, data)
	}
	if err != nil {
		return reject(err)
	}
	var share []byte
	err = withEncoder(ctx, d.layer.checking, e, func(enc *savoiardi.Encoder) (err error) {
		share, err = d.layer.reencode(ctx, e, enc, data, k.Commitment, nil)
		return err
	})
	if errors.Is(err, savoiardi.ErrBadEncoding) {
		return &Refusal{WrongData, err}
	}
	if err != nil {
		return err
	}
	return d.layer.storeData(k, data, share, true)
}

// checkDocument checks a payload's size and table before the more expensive encoding.
func (d *Dispatcher) checkDocument(c savoiardi.Claim, data *Data) error {
	if uint64(len(data.Payload)) != c.Size {
		return fmt.Errorf("%w: payload of %d bytes, want %d", savoiardi.ErrLength, len(data.Payload), c.Size)
	}
	return payload.CheckTable(data.Namespaces, c.Size)
}

// reserve records which payload this node accepts for a view. It returns false if the view already has a different one.
func (d *Dispatcher) reserve(s types.Slot, commitment types.Hash) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if first, ok := d.taken[s]; ok {
		return first == commitment
	}
	d.taken[s] = commitment
	if d.slots = append(d.slots, s); len(d.slots) > maxTaken {
		delete(d.taken, d.slots[0])
		d.slots = d.slots[1:]
	}
	return true
}
