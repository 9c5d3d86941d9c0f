package availability

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// encodedBytes is the size of the cache of payloads that were encoded for the shares that leaves have missed.
const encodedBytes = 64 << 20

// HubServer serves the requests of a network with hubs: whole payloads, any operator's share of them, and the shares of
// a group. Every node runs one, because it can be a gateway, or a former hub that still has payloads. It is safe for
// concurrent use.
type HubServer struct {
	layer    *Layer
	reader   *Reader            // fetches payloads on behalf of leaves
	groups   singleflight.Group // lets the hubs that recover the same payload share the requests to the leaves
	quota    groupQuota
	encoding chan struct{} // a semaphore with one slot, which also guards idleUntil
	// idleUntil follows each encoding by that encoding's duration, so old shares take at most half of the time.
	idleUntil time.Time
	// proofQuota is separate from quota, which the caller has just used up for the shares of the same blob.
	proofQuota groupQuota
	blobQuota  groupQuota

	mu      sync.Mutex   // guards encoded
	encoded []*Dispersal // newest last
}

// NewHubServer returns a server for a layer that has a Topology. The arguments limit and enable the fetching of
// payloads on behalf of leaves, as in NewReader.
func NewHubServer(l *Layer, bytesPerSecond int, blockAt func(types.Height) *types.Block) *HubServer {
	return &HubServer{layer: l, reader: NewReader(l, bytesPerSecond, blockAt), encoding: make(chan struct{}, 1),
		blobQuota: groupQuota{forBlobs: true}}
}

// Serve responds to an authenticated operator's request. Invalid input results in a *Refusal.
func (s *HubServer) Serve(ctx context.Context, from types.Address, raw []byte) ([]byte, error) {
	q, err := decodeHubRequest(raw)
	if err != nil {
		return nil, reject(err)
	}
	if q.Kind == kindGroup {
		return s.serveGroup(ctx, s.layer, &s.quota, from, q), nil
	}
	if q.Kind == kindBlobGroup || q.Kind == kindBlobProof {
		return s.serveBlob(ctx, from, q), nil
	}
	if encoded := s.cached(q.key); encoded != nil && q.Kind == kindShare {
		return shareResponse(encoded, q.Of), nil
	}
	d, err := s.load(ctx, q)
	switch {
	case err != nil || d == nil:
		return notFound(), err
	case !d.Sound:
		proof, err := s.layer.BadEncoding(q.Epoch, q.Commitment)
		if err != nil || proof == nil {
			return notFound(), err
		}
		return append([]byte{proofTag}, proof...), nil
	case q.Kind == kindPayload:
		return payloadResponse(d), nil
	}
	encoded, err := s.encode(ctx, q.key, d)
	if err != nil {
		return nil, fmt.Errorf("compute a share of %s: %w", q.Commitment.Short(), err)
	}
	return shareResponse(encoded, q.Of), nil
}

// shareResponse returns an operator's share in the format of a payload, because the receiver needs the table too.
func shareResponse(d *Dispersal, of types.OperatorIndex) []byte {
	if int(of) >= d.params.Operators() {
		return notFound()
	}
	return payloadResponse(&Data{Namespaces: d.Namespaces, Payload: d.Share(of)})
}

// load returns the requested payload, or nil if this node neither has it nor can fetch it for the caller.
func (s *HubServer) load(ctx context.Context, q hubRequest) (*Data, error) {
	l := s.layer
	d, err := l.peek(q.key)
	if err != nil || d != nil || q.Height == 0 || !l.isHub(l.cfg.Topology.Epoch()) {
		return d, err
	}
	b := s.reader.blockAt(q.Height)
	if b == nil || keyOf(b) != q.key || b.Header.PayloadSize == 0 {
		return nil, nil
	}
	if _, err = l.reopen(q.Epoch); err == nil {
		d, err = s.reader.Read(ctx, b)
	}
	if errors.Is(err, ErrUnavailable) || errors.Is(err, ErrUnknownEpoch) {
		return nil, nil
	}
	return d, err
}

// encode returns all shares of a payload. It encodes one payload at a time, and caches the results.
func (s *HubServer) encode(ctx context.Context, k key, d *Data) (encoded *Dispersal, err error) {
	e, err := s.layer.reopen(k.Epoch)
	if err != nil {
		return nil, err
	}
	err = withEncoder(ctx, s.encoding, e, func(enc *savoiardi.Encoder) error {
		if encoded = s.cached(k); encoded != nil {
			return nil
		}
		if err := clock.Sleep(ctx, time.Until(s.idleUntil)); err != nil {
			return err
		}
		began := time.Now()
		defer func() { s.idleUntil = time.Now().Add(time.Since(began)) }()
		// Copy d, because it is shared and encodeForLeaves modifies its argument.
		encoded, err = s.layer.encodeForLeaves(ctx, e, enc, k, &Data{Payload: d.Payload, Namespaces: d.Namespaces})
		if err == nil {
			s.remember(encoded)
		}
		return err
	})
	return encoded, err
}

func (s *HubServer) cached(k key) *Dispersal {
	if d := s.layer.dispersal(k); d != nil {
		return d
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range s.encoded {
		if d.Epoch == k.Epoch && d.Claim.Commitment == k.Commitment {
			return d
		}
	}
	return nil
}

// remember caches an encoded payload. It evicts the oldest ones, but never the newest.
func (s *HubServer) remember(d *Dispersal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.encoded = append(s.encoded, d)
	for size, i := 0, len(s.encoded)-1; i > 0; i-- {
		one := s.encoded[i]
		size += memoryOf(one.data) + one.params.N*(one.params.ShardSize(one.Claim.Size)+3*len(types.Hash{}))
		if size > encodedBytes {
			s.encoded = slices.Delete(s.encoded, 0, i)
			return
		}
	}
}

// serveGroup returns the shares of the connected members of a group. Each request causes one to each of those members,
// so it counts toward a quota, unless both sides are hubs.
func (s *HubServer) serveGroup(ctx context.Context, l *Layer, quota *groupQuota, from types.Address,
	q hubRequest) []byte {
	com, open := l.cfg.Topology.Table(q.Now)
	if !open || com.Hubs() == nil || int(q.Of) >= com.Hubs().Groups() || q.Now+1 < l.cfg.Topology.Epoch() {
		return notFound()
	}
	var result any
	if caller, member := com.Index(from); member && com.Hubs().Has(caller) && l.isHub(q.Now) {
		result, _, _ = s.groups.Do(string(q.encode()), func() (any, error) {
			// The first caller must not cancel the others' request. collectGroup has its own timeout.
			return l.collectGroup(context.WithoutCancel(ctx), q, func(int) bool { return true }), nil
		})
	} else {
		result = l.collectGroup(ctx, q, func(cost int) bool { return quota.allow(from, cost) })
	}
	if shares, _ := result.([]byte); len(shares) > 0 {
		return found(shares)
	}
	return notFound()
}
