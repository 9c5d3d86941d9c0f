package availability

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// sharer extracts an operator's share, which is its part of an erasure-coded payload. *savoiardi.Shards implements it.
type sharer interface {
	AppendShare(dst []byte, i types.OperatorIndex) ([]byte, error)
}

// Dispersal is a payload that is encoded for the operators of an epoch. It also tracks which operators have received
// their shares. It is safe for concurrent use.
type Dispersal struct {
	Epoch      types.Epoch
	Claim      savoiardi.Claim
	Namespaces []types.Namespace
	params     *savoiardi.Params
	shards     sharer // nil for the empty payload
	whole      []byte // the encoded form of a small payload, or nil to send shares
	data       *Data  // the payload, or nil if it is empty

	// guards the fields below
	mu  sync.Mutex
	has map[types.OperatorIndex]bool // operators whose share has been sent or is being sent
	// every is set if no operator needs its share attached to the proposal.
	every bool
	// note is the encoded batch.Note that is sent with the proposal. It lists the payload's mempool batches or
	// transactions.
	note []byte
	// noteFor lists the operators that are sent the note. If it is nil, all of them are.
	noteFor []types.OperatorIndex
}

// Annotate sets the encoded batch.Note, a description of the payload's contents that is sent with every proposal
// message. If alone is true, the message has no share, because operators rebuild the payload from the mempool batches
// that the note lists.
func (d *Dispersal) Annotate(note []byte, alone bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.note, d.every = note, d.every || alone
}

// LimitNote restricts the description of the payload (see Annotate) to the given operators. If the list is nil, all
// operators get it.
func (d *Dispersal) LimitNote(to []types.OperatorIndex) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.noteFor = to
}

func (d *Dispersal) annotation(i types.OperatorIndex) []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.noteFor != nil && !slices.Contains(d.noteFor, i) {
		return nil
	}
	return d.note
}

// Has reports whether operator i's share has been sent or is being sent, so that the proposal can omit it. If the share
// does not arrive, the operator requests it from the proposer.
func (d *Dispersal) Has(i types.OperatorIndex) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.every || d.has[i]
}

func (d *Dispersal) mark(i types.OperatorIndex, has bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.has == nil {
		d.has = map[types.OperatorIndex]bool{}
	}
	d.has[i] = has
}

func (d *Dispersal) ackAll() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.every = true
}

// Share returns a new copy of operator i's share. It returns nil for the empty payload or an invalid index.
func (d *Dispersal) Share(i types.OperatorIndex) []byte { return d.appendShare(nil, i) }

// EncodeProposal returns the proposal message for operator i. It includes the operator's share, or the whole payload if
// that is small, unless the operator already has its share. A share is only included once. A fallback era
// repeats its proposals after every view timeout, which may be shorter than the upload of the shares.
func (d *Dispersal) EncodeProposal(message []byte, i types.OperatorIndex) []byte {
	p := ProposalWithShare{Message: message, Note: d.annotation(i)}
	if d.Has(i) {
		return EncodeProposal(p)
	}
	if d.whole != nil {
		p.Whole, p.Share = true, d.whole
		return EncodeProposal(p)
	}
	d.mark(i, true)
	return d.appendShare(EncodeProposal(p), i)
}

func (d *Dispersal) appendShare(dst []byte, i types.OperatorIndex) []byte {
	if d.shards == nil {
		return dst
	}
	out := make([]byte, 0, len(dst)+d.params.ShareLen(i, d.Claim.Size))
	out, err := d.shards.AppendShare(append(out, dst...), i)
	if err != nil {
		return dst // the index is not in the stake table
	}
	return out
}

// Disperse encodes a payload for an epoch's operators. It stores the payload and this node's share, so that both are
// durable before the payload is announced. The result's Claim and Namespaces go into the block. The caller must not
// modify data afterward.
func (l *Layer) Disperse(ctx context.Context, ep types.Epoch, data []byte,
	table []types.Namespace) (*Dispersal, error) {
	e, d, err := l.newDispersal(ep, data, table)
	if err != nil || len(data) == 0 {
		return d, err
	}
	kept, err := l.encodeShares(ctx, e, d, data)
	if err != nil {
		return nil, fmt.Errorf("disperse %d bytes in epoch %d: %w", len(data), ep, err)
	}
	var own []byte
	if e.self.Member {
		own = d.Share(e.self.Index)
	}
	if err := l.storeData(key{ep, d.Claim.Commitment}, kept, own, e.self.Member); err != nil {
		return nil, err
	}
	l.rememberDispersal(d)
	return d, nil
}

// newDispersal validates a payload's size and table. The result has the empty commitment until the payload is encoded.
func (l *Layer) newDispersal(ep types.Epoch, data []byte, table []types.Namespace) (*epoch, *Dispersal, error) {
	e, err := l.epoch(ep)
	if err != nil {
		return nil, nil, err
	}
	if uint64(len(data)) > l.cfg.MaxPayload {
		return nil, nil, reject(fmt.Errorf("%w: %d bytes, this chain allows %d", savoiardi.ErrOversize, len(data),
			l.cfg.MaxPayload))
	}
	if err := payload.CheckTable(table, uint64(len(data))); err != nil {
		return nil, nil, reject(err)
	}
	return e, &Dispersal{Epoch: ep, Namespaces: table, Claim: savoiardi.Claim{Commitment: savoiardi.EmptyCommitment,
		Table: payload.HashTable(table)}}, nil
}

// Dispersed returns the erasure-coded payload of a block that this node proposed. If it is not in memory, for example
// after a restart, Dispersed encodes the stored payload again.
func (l *Layer) Dispersed(ctx context.Context, b *types.Block) (*Dispersal, error) {
	d, err := l.encodeStored(ctx, b)
	if _, overdue := b.Overdue(); overdue && err == nil {
		d.ackAll() // The hubs have fetched the payload from their neighbors.
	}
	return d, err
}

func (l *Layer) encodeStored(ctx context.Context, b *types.Block) (*Dispersal, error) {
	e, err := l.admit(b)
	if err != nil {
		return nil, err
	}
	k, claim := key{b.Slot.Epoch, b.Header.Payload}, payload.ClaimOf(&b.Header, b.Namespaces)
	d := &Dispersal{Epoch: k.Epoch, Namespaces: b.Namespaces, Claim: claim}
	if claim.Empty() {
		return d, nil
	}
	if recent := l.dispersal(k); recent != nil {
		return recent, nil
	}
	kept, err := l.stored(k)
	if err != nil {
		return nil, err
	}
	if kept == nil || !kept.Sound {
		return nil, fmt.Errorf("%w: payload %s was not stored", ErrUnavailable, k.Commitment.Short())
	}
	if _, err := l.encodeShares(ctx, e, d, kept.Payload); err != nil {
		return nil, err
	}
	if err := claim.Matches(d.Claim); err != nil {
		return nil, fmt.Errorf("stored payload: %w", err)
	}
	l.rememberDispersal(d)
	return d, nil
}

// attachedPayloads limits the payload size times the number of other operators. Up to this limit, a proposer sends
// every operator the whole payload instead of a share. Operators would otherwise request the payload after the block is
// final.
const attachedPayloads = 128 << 10

// encodeShares erasure-codes a payload, and fills in the Dispersal's commitment and the operators' shares.
func (l *Layer) encodeShares(ctx context.Context, e *epoch, d *Dispersal, data []byte) (*Data, error) {
	kept := &Data{Payload: data, Namespaces: d.Namespaces, Sound: true}
	return kept, withEncoder(ctx, l.leading, e, func(enc *savoiardi.Encoder) (err error) {
		if d.Claim, err = l.encode(ctx, enc, data, payload.HashTable(d.Namespaces), e.params.KeepAll(),
			nil); err != nil {
			return err
		}
		kept.Roots = enc.ShardRoots()
		d.params, d.shards, d.data = e.params, enc.Detach(), kept
		if len(data)*(e.params.Operators()-1) <= attachedPayloads {
			d.whole = encodePayload(kept)
		}
		return nil
	})
}

// storeData stores this node's share, if it is a member, and then the payload. Writes reach the disk in order, so if
// the payload survives a power failure, the share does too.
func (l *Layer) storeData(k key, d *Data, share []byte, member bool) error {
	if member && share != nil {
		if err := l.store.PutShare(k.Epoch, k.Commitment, share); err != nil {
			return fmt.Errorf("store own share of %s: %w", k.Commitment.Short(), err)
		}
	}
	if err := l.store.PutPayload(k.Epoch, k.Commitment, recordHead(d), d.Payload); err != nil {
		return fmt.Errorf("store payload %s: %w", k.Commitment.Short(), err)
	}
	l.addToCache(k, d)
	return nil
}

// rememberDispersal caches the payloads that this node most recently erasure-coded as a leader or a hub, to resend
// proposals and to serve shares.
func (l *Layer) rememberDispersal(d *Dispersal) {
	limit, isHub := l.cfg.Dispersals, l.isHub(d.Epoch)
	l.mu.Lock()
	defer l.mu.Unlock()
	if isHub { // The proposals of other leaders must neither evict this hub's prepared payload nor hide its note.
		limit *= 2
		l.dispersals = slices.DeleteFunc(l.dispersals, func(old *Dispersal) bool {
			return old.Epoch == d.Epoch && old.Claim == d.Claim
		})
	}
	l.dispersals = append(l.dispersals, d)
	if n := len(l.dispersals) - limit; n > 0 {
		l.dispersals = append([]*Dispersal(nil), l.dispersals[n:]...)
	}
}

func (l *Layer) dispersal(k key) *Dispersal {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.dispersals {
		if d.Epoch == k.Epoch && d.Claim.Commitment == k.Commitment {
			return d
		}
	}
	return nil
}
