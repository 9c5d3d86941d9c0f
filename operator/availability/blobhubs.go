package availability

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// This file reaches the data of blobs at operators without a socket, after the network has selected hubs.

// proofDelay is how long a node only requests the shares of a blob. Trying every source of shares can take longer than
// a read may last, so it then also requests the proof of a bad encoding.
const proofDelay = 30 * time.Second

// retrieveBlob fetches a blob from a relay or from the operators that this node can dial. If the network has hubs, it
// also asks the groups for shares, and for the proof of a bad encoding.
func (l *Layer) retrieveBlob(ctx context.Context, e *epoch, b *types.Block) (*retrievalResult, error) {
	direct, err := l.newRetrieval(ctx, e, b, readBlob)
	if err != nil {
		return nil, err
	}
	now := l.current(b.Slot.Epoch)
	hubs := l.hubs(now)
	if hubs == nil || direct.recovery.Ready() {
		return direct.run(ctx)
	}
	if got := direct.storedProof(ctx); got != nil {
		return got, nil
	}
	sharesEnded, r := make(chan struct{}), l.newHubRetrieval(e, b) // Only the first attempt may use direct.
	shares := attempt{run: func(ctx context.Context) (*retrievalResult, error) {
		defer close(sharesEnded)
		return hubRetrieval{direct, b}.recoverBlob(ctx, now)
	}}
	proof := attempt{run: func(ctx context.Context) (*retrievalResult, error) {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-sharesEnded:
		case <-time.After(proofDelay):
		}
		return r.findGroupProof(ctx, now, hubs)
	}}
	return r.firstOf(ctx, []attempt{shares, proof})
}

// recoverBlob tries a relay and the operators that this node can dial, and then the groups. If the blob was dispersed
// through hubs, it starts with the groups, because no relay has it and few operators are connected.
func (r hubRetrieval) recoverBlob(ctx context.Context, now types.Epoch) (got *retrievalResult, err error) {
	if r.l.hubs(r.key.Epoch) != nil {
		if got, err = r.recoverFromGroups(ctx, now); !errors.Is(err, ErrUnavailable) || ctx.Err() != nil {
			return got, err
		}
		if r.retrieval, err = r.l.newRetrieval(ctx, r.e, r.block, readBlob); err != nil {
			return nil, err
		}
	}
	if got, err = r.run(ctx); !errors.Is(err, ErrUnavailable) {
		return got, err
	}
	return r.recoverFromGroups(ctx, now)
}

// findGroupProof asks the sources of all groups for the proof of a bad encoding.
func (r hubRetrieval) findGroupProof(ctx context.Context, now types.Epoch,
	hubs *committee.Hubs) (*retrievalResult, error) {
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
