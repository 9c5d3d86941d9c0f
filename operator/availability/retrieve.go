package availability

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Data is a verified payload, or the record that its commitment has no valid payload. It is shared between callers and
// must not be modified.
type Data struct {
	Payload    []byte
	Namespaces []types.Namespace // the table that the commitment binds
	Roots      []types.Hash      // the roots of all shards, for namespace proofs
	// Sound is true if the payload was erasure-coded correctly, so that this node may sign a statement that says so.
	// Otherwise no payload matches the commitment, and all operators treat it as empty (docs/internals/tiramisu.md,
	// "Recover").
	Sound bool

	proof  []byte                       // for a blob that is not sound, the proof of that
	hashes atomic.Pointer[[]types.Hash] // cached transaction hashes
}

// Transactions returns the hashes of the payload's transactions, in order. The caller must not modify the result.
func (d *Data) Transactions() []types.Hash {
	if known := d.hashes.Load(); known != nil {
		return *known
	}
	out := payload.HashAll(d.Payload, d.Namespaces)
	d.setTransactions(out)
	return out
}

// setTransactions caches the hashes, unless they take more memory than the payload, as with many empty transactions.
func (d *Data) setTransactions(txs []types.Hash) {
	if len(txs)*len(types.Hash{}) <= len(d.Payload) {
		d.hashes.Store(&txs)
	}
}

// SetTransactions caches the transaction hashes of a payload that the caller passed to Disperse or Adopt, because
// hashing is a large part of a node's work. It does nothing if the layer already had a different copy of the payload,
// because the caller's bytes were then not verified.
func (l *Layer) SetTransactions(e types.Epoch, commitment types.Hash, data []byte, txs []types.Hash) {
	if d := l.fromCache(key{e, commitment}); d != nil && len(data) > 0 && len(d.Payload) == len(data) &&
		&d.Payload[0] == &data[0] {
		d.setTransactions(txs)
	}
}

// retrievalKey identifies a retrieval. It includes the namespace table's hash, so that a retrieval with a forged table,
// for which no share verifies, does not block one with the correct table.
type retrievalKey struct {
	epoch types.Epoch
	claim savoiardi.Claim
	why   purpose
}

// retrievalCall is a retrieval in progress. Its data and err may be read once done is closed.
type retrievalCall struct {
	done chan struct{}
	data *Data
	err  error
}

// Retrieve returns the payload of a certified block. If it is not stored, Retrieve fetches, verifies and stores it,
// together with this node's share. Concurrent calls for one payload share a single retrieval. If the error wraps
// ErrUnavailable, the caller can retry later.
func (l *Layer) Retrieve(ctx context.Context, b *types.Block) (*Data, error) {
	return l.retrieveFor(ctx, b, newPayload)
}

// purpose determines where a retrieval looks first, and whether it stores the result.
type purpose uint8

const (
	newPayload     purpose = iota // the payload of a recent block, which the proposer still has
	oldPayload                    // a payload that operators outside the DA committee may have deleted
	reducedPayload                // like oldPayload, but a node that would delete the payload only stores its share
	readOnly                      // like oldPayload, but the result is not stored
	readBlob                      // a blob, which only relays have whole, and which is not stored
	gossiped                      // a payload that was announced over gossip, which neighbors have whole
)

func (l *Layer) retrieveFor(ctx context.Context, b *types.Block, why purpose) (*Data, error) {
	claim := payload.ClaimOf(&b.Header, b.Namespaces)
	if err := claim.Check(); err != nil {
		return nil, reject(err)
	}
	e, err := l.epoch(b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	if claim.Empty() {
		return &Data{Sound: true}, nil
	}
	k := key{b.Slot.Epoch, b.Header.Payload}
	for {
		if d, err := l.stored(k); err != nil || d != nil {
			return d, err
		}
		at := retrievalKey{k.Epoch, claim, why}
		f, mine := l.joinRetrieval(at)
		if mine {
			f.data, f.err = l.retrieve(ctx, e, b, why)
			l.endRetrieval(at, f)
			return f.data, f.err
		}
		select {
		case <-f.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if !errors.Is(f.err, context.Canceled) && !errors.Is(f.err, context.DeadlineExceeded) {
			return f.data, f.err
		} // Otherwise the caller that ran the retrieval was canceled, so this caller retries it.
	}
}

func (l *Layer) joinRetrieval(k retrievalKey) (f *retrievalCall, mine bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f = l.retrievals[k]; f != nil {
		return f, false
	}
	f = &retrievalCall{done: make(chan struct{})}
	l.retrievals[k] = f
	return f, true
}

func (l *Layer) endRetrieval(k retrievalKey, f *retrievalCall) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.retrievals, k)
	close(f.done)
}

// retrieve fetches a payload from peers, and stores what the purpose requires.
func (l *Layer) retrieve(ctx context.Context, e *epoch, b *types.Block, why purpose) (*Data, error) {
	k := keyOf(b)
	if why == newPayload && l.cfg.Rebuild != nil {
		l.cfg.Rebuild(ctx, b)
		if d, err := l.stored(k); err != nil || d != nil {
			return d, err
		}
	}
	if l.hubs(l.current(k.Epoch)) != nil {
		got, err := l.retrieveFromHubs(ctx, e, b, why)
		if err != nil {
			return nil, fmt.Errorf("retrieve payload %s: %w", k.Commitment.Short(), err)
		}
		return got.data, l.storeResult(e, k, got, why)
	}
	if out := make([]*Data, 1); why == newPayload {
		if l.fetchFromUpstream(ctx, e, []*types.Block{b}, out, why); out[0] != nil {
			return out[0], nil
		}
	}
	h, err := l.newRetrieval(ctx, e, b, why)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	got, err := h.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("retrieve payload %s: %w", k.Commitment.Short(), err)
	}
	l.noteCommitteeTime(time.Since(began))
	return got.data, l.storeResult(e, k, got, why)
}

// storeResult stores the parts of a retrieved payload that the purpose requires.
func (l *Layer) storeResult(e *epoch, k key, got *retrievalResult, why purpose) error {
	switch {
	case why == readBlob:
		got.data.proof = got.proof
		return nil
	case got.proof != nil:
		if err := l.store.PutBadEncoding(k.Epoch, k.Commitment, got.proof); err != nil {
			return fmt.Errorf("store bad-encoding proof of %s: %w", k.Commitment.Short(), err)
		}
	case why == readOnly:
		return nil
	case why == reducedPayload && !l.keepsWhole(k, e):
		return l.storeShare(k, got.share)
	}
	return l.storeData(k, got.data, got.share, e.self.Member)
}

// storeShare stores this node's share, unless it is nil.
func (l *Layer) storeShare(k key, share []byte) error {
	if share == nil {
		return nil
	}
	if err := l.store.PutShare(k.Epoch, k.Commitment, share); err != nil {
		return fmt.Errorf("store own share of %s: %w", k.Commitment.Short(), err)
	}
	return nil
}

// BadEncoding returns the proof that a payload was encoded incorrectly, or nil if this node has none. It can be checked
// with savoiardi.Params.VerifyBadEncoding.
func (l *Layer) BadEncoding(e types.Epoch, commitment types.Hash) ([]byte, error) {
	return l.store.BadEncoding(e, commitment)
}

// Obtain fetches this node's share of a proposed block if the proposal had no valid one. It requests the share from the
// proposer, and falls back to retrieving the whole payload. A hub always fetches the payload, and a leaf only does
// so for the block of a lane. If Obtain returns nil, the node may vote for the block.
func (l *Layer) Obtain(ctx context.Context, b *types.Block) error {
	e, err := l.admit(b)
	if err != nil {
		return err
	}
	if !e.self.Member && b.Header.PayloadSize > 0 {
		return ErrNotMember
	}
	if l.hubs(b.Slot.Epoch) != nil {
		return l.obtainFromHubs(ctx, e, b)
	}
	if holds, err := l.Holds(b); err != nil || holds {
		return err
	}
	k := key{b.Slot.Epoch, b.Header.Payload}
	if l.awaitArrival(ctx, k) && l.Accept(ctx, b, nil) == nil {
		return nil
	}
	if b.Header.Proposer != e.self.Index && int(b.Header.Proposer) < e.params.Operators() {
		share, err := l.send(ctx, b.Header.Proposer, request{kindShare, k, e.self.Index},
			e.params.ShareLen(e.self.Index,
				b.Header.PayloadSize))
		if err == nil {
			err = l.Accept(ctx, b, share)
		}
		var refusal *Refusal
		if err == nil || ctx.Err() != nil {
			return err
		} else if errors.As(err, &refusal) {
			l.cfg.Report(k.Epoch, b.Header.Proposer, refusal)
		}
	}
	d, err := l.Retrieve(ctx, b)
	if err != nil {
		return err
	}
	if !d.Sound {
		return reject(fmt.Errorf("%w: %s", savoiardi.ErrBadEncoding, k.Commitment))
	}
	return nil // the share can be computed from the payload
}

// reencode encodes a payload, compares the commitment, and sets d's shard roots. It returns this node's share if the
// node is a member. The caller must not have shared d yet.
func (l *Layer) reencode(ctx context.Context, e *epoch, enc *savoiardi.Encoder, d *Data, commitment types.Hash,
	from *savoiardi.Recovery) ([]byte, error) {
	if !e.self.Member {
		return nil, l.compare(ctx, enc, d, commitment, e.params.KeepNone(), from)
	}
	if err := l.compare(ctx, enc, d, commitment, e.params.KeepOf(e.self.Index), from); err != nil {
		return nil, err
	}
	size := e.params.ShareLen(e.self.Index, uint64(len(d.Payload)))
	return enc.AppendShare(make([]byte, 0, size), e.self.Index)
}

// compare erasure-codes a payload and checks the result against the commitment. Unlike reencode, it does not return a
// share.
func (l *Layer) compare(ctx context.Context, enc *savoiardi.Encoder, d *Data, commitment types.Hash,
	keep savoiardi.Keep, from *savoiardi.Recovery) error {
	claim := savoiardi.Claim{Commitment: commitment, Size: uint64(len(d.Payload)),
		Table: payload.HashTable(d.Namespaces)}
	got, err := l.encode(ctx, enc, d.Payload, claim.Table, keep, from)
	if err != nil {
		return err
	}
	if err := claim.Matches(got); err != nil {
		return err
	}
	d.Roots, d.Sound = enc.ShardRoots(), true
	return nil
}

// Namespace returns the proof for one namespace of a certified block, or for its absence, and the namespace table that
// the proof refers to. It retrieves the payload if necessary. If the payload was encoded incorrectly, the error is a
// *Refusal that wraps savoiardi.ErrBadEncoding.
func (l *Layer) Namespace(ctx context.Context, b *types.Block,
	id types.NamespaceID) (*payload.Proof, []types.Namespace, error) {
	d, err := l.Retrieve(ctx, b)
	if err != nil {
		return nil, nil, err
	}
	return l.Prove(b, d, id)
}

// Prove is like Namespace, for a block whose payload the caller has already retrieved.
func (l *Layer) Prove(b *types.Block, d *Data, id types.NamespaceID) (*payload.Proof, []types.Namespace, error) {
	if !d.Sound {
		return nil, nil, reject(fmt.Errorf("%w: %s", savoiardi.ErrBadEncoding, b.Header.Payload))
	}
	e, err := l.epoch(b.Slot.Epoch)
	if err != nil {
		return nil, nil, err
	}
	proof, err := payload.Prove(d.Payload, d.Namespaces, e.params.Code, d.Roots, id)
	return proof, d.Namespaces, err
}
