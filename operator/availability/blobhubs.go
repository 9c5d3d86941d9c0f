package availability

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
)

// This file reaches the data of blobs at operators without a socket, after the network has selected hubs.

// retrieveBlob fetches a blob from a relay or from the operators that this node can dial. If that is not enough and the
// network has hubs, it asks the groups for the missing shares, and finally for the proof of a bad encoding. If the blob
// was dispersed through hubs, it starts with the groups, because no relay has it and few operators are connected.
func (l *Layer) retrieveBlob(ctx context.Context, e *epoch, b *types.Block) (*retrievalResult, error) {
	direct, err := l.newRetrieval(ctx, e, b, readBlob)
	if err != nil {
		return nil, err
	}
	now := l.current(b.Slot.Epoch)
	hubs := l.hubs(now)
	if hubs != nil && l.hubs(b.Slot.Epoch) != nil && !direct.recovery.Ready() {
		if got, err := (hubRetrieval{direct, b}).recoverFromGroups(ctx, now); !errors.Is(err, ErrUnavailable) ||
			ctx.Err() != nil {
			return got, err
		}
		if direct, err = l.newRetrieval(ctx, e, b, readBlob); err != nil {
			return nil, err
		}
	}
	r := hubRetrieval{direct, b}
	got, err := direct.run(ctx)
	if hubs == nil || !errors.Is(err, ErrUnavailable) {
		return got, err
	}
	if got, err = r.recoverFromGroups(ctx, now); !errors.Is(err, ErrUnavailable) {
		return got, err
	}
	var attempts []attempt
	for _, from := range r.groupSources(hubs, true) {
		// The attempt names no source, because an invalid proof is not the fault of the node that forwards it.
		attempts = append(attempts, attempt{run: func(ctx context.Context) (*retrievalResult, error) {
			return r.fetchGroupProof(ctx, now, from)
		}})
	}
	return r.firstOf(ctx, attempts)
}

// fetchGroupProof fetches and verifies the proof of a bad encoding that a member of a group stores.
func (r hubRetrieval) fetchGroupProof(ctx context.Context, now types.Epoch,
	from groupSource) (*retrievalResult, error) {
	q := hubRequest{request: request{kindBlobProof, r.key, types.OperatorIndex(from.group)}, Now: now,
		Size: r.claim.Size}
	limit := blob.Receipt{Size: uint32(q.Size)}.MaxOpening(r.e.params)
	_, proof, err := r.l.askHub(ctx, source{now, from.index}, q, limit)
	if err != nil {
		return nil, err
	}
	return r.checkProof(ctx, proof)
}

// IsBlobRequest reports whether a request to a HubServer is for the data of a blob, which must yield the uplink.
func IsBlobRequest(raw []byte) bool {
	q, err := decodeHubRequest(raw)
	return err == nil && (q.Kind == kindBlobGroup || q.Kind == kindBlobProof)
}

// serveBlob responds to a request for the data of a blob in a group.
func (s *HubServer) serveBlob(ctx context.Context, from types.Address, q hubRequest) []byte {
	s.layer.mu.Lock()
	l := s.layer.blobs
	s.layer.mu.Unlock()
	switch {
	case l == nil:
		return notFound()
	case q.Kind == kindBlobGroup:
		return s.serveGroup(ctx, l, &s.blobQuota, from, q)
	}
	e, members := l.connectedMembers(q)
	if len(members) == 0 || !s.proofQuota.allow(from, len(members)*requestCost+int(q.Size)) {
		return notFound()
	}
	limit := blob.Receipt{Size: uint32(q.Size)}.MaxOpening(e.params)
	for _, k := range rand.Perm(len(members)) { // In a fixed order, a faulty member could hide the proofs of others.
		if proof, err := l.send(ctx, members[k], request{Kind: kindBadEncoding, key: q.key}, limit); err == nil {
			return append([]byte{proofTag}, proof...)
		}
	}
	return notFound()
}
