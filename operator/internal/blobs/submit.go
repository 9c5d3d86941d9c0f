package blobs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// These limits apply to blobs without a reservation.
const (
	// freePerSecond limits their number, because even the smallest costs every operator a sync and a signature.
	// Without it, WAN='n=4,mbit=4,p2p.uplink_mbit=4,kB=20,blobkB=10,blob=12;for=2;for=3' orders less than half as much.
	freePerSecond = 20
	// dispersalBytes limits the blobs that are dispersed at once. Each counts as 1/16 to 1/2 of it. Without it,
	// TestBlobFloodDoesNotStallASlowUplinkOfUnknownSpeed fails, because too many blobs share the uplink and time out.
	dispersalBytes = 4 << 20
	// queueTimeout is how long a blob waits for that limit before it is rejected. Without it, that test fails too,
	// because the excess waits in memory.
	queueTimeout = 2 * time.Second
	// Blobs below smallBlob bytes only get half of the free quota, because they fill it at little cost to their sender.
	// TestFreeBlobsLeaveQuotaForReservationsOnEveryDisk fails without that.
	smallBlob = 64 << 10
)

// wholeQuota is an author's quota in percent.
const wholeQuota = 100

// maxAttempts is how often a blob is dispersed if its reference expires before it is ordered, or if hubs change.
const maxAttempts = 3

var errExpired = fmt.Errorf("%w: its receipts expired before the chain ordered them", api.ErrBlobBusy)

// Submission is a blob that a client has sent to this node.
type Submission struct {
	Namespace types.NamespaceID
	Data      []byte
	Reserved  bool // A reservation has paid for it.
	// OnSend is called before any part of the blob is sent to another machine.
	OnSend func()
	// Queue adds the reference, whose hash is given, to the mempool.
	Queue func(payload.Transaction, types.Hash) error
}

// Submit returns once a valid reference to the blob is final, so a crash cannot lose an acknowledged blob. After an
// error, the blob may still be ordered.
func (s *Service) Submit(ctx context.Context, sub Submission) (ordered schema.OrderedBlob, err error) {
	defer func() { s.metrics.submissions.WithLabelValues(resultOf(err)).Inc() }()
	count, err := blob.Count(sub.Data)
	if err != nil {
		return ordered, err
	}
	r := blob.Receipt{Namespace: sub.Namespace, Size: uint32(len(sub.Data)), Count: count}
	for range maxAttempts {
		if ordered, err = s.attempt(ctx, sub, r); !errors.Is(err, errExpired) {
			break
		}
	}
	return ordered, err
}

// attempt disperses a blob for the next heights, and orders its reference.
func (s *Service) attempt(ctx context.Context, sub Submission, r blob.Receipt) (none schema.OrderedBlob, err error) {
	release, err := s.admit(ctx, sub)
	if err != nil {
		return none, err
	}
	r.From = s.Chain.Tip() + 1
	r.Epoch = s.Params.EpochOf(r.From)
	began := s.term(ctx)
	tx, err := s.disperse(ctx, sub, r)
	release()
	if errors.Is(err, api.ErrBlobBusy) && ctx.Err() == nil &&
		(s.Chain.Tip() >= r.Until(&s.Params) || s.term(ctx) != began) {
		return none, errExpired
	}
	if err != nil {
		return none, err
	}
	return s.order(ctx, sub, tx)
}

// admit waits until a blob may be dispersed. The caller must call release afterward.
func (s *Service) admit(ctx context.Context, sub Submission) (release func(), err error) {
	if sub.Reserved {
		return func() {}, nil
	}
	least := max(dispersalBytes/16, s.term(ctx).groups*dispersalBytes/queuedGroups)
	weight := int64(min(max(len(sub.Data), least), dispersalBytes/2))
	ctx, cancel := context.WithTimeout(ctx, queueTimeout)
	defer cancel()
	if !s.freeRate.Allow() || s.freeBytes.Acquire(ctx, weight) != nil {
		return nil, fmt.Errorf("%w: this node receives more blobs than it can disperse", api.ErrBlobBusy)
	}
	return func() { s.freeBytes.Release(weight) }, nil
}

// disperse returns a reference to a blob. If the blob was ordered recently, it returns that reference again.
func (s *Service) disperse(ctx context.Context, sub Submission, r blob.Receipt) ([]byte, error) {
	if !s.Chain.IsCurrent(r.From - 1) {
		return nil, fmt.Errorf("%w: this node has no recent block", api.ErrBlobBusy)
	}
	if _, _, err := s.committeeOf(ctx, r.Epoch, s.Self); err != nil {
		return nil, err
	}
	encoded, err := s.Data.Encode(ctx, r, sub.Data)
	if err != nil {
		return nil, err
	}
	r.Commitment = encoded.Claim.Commitment
	if tx := s.recentReference(ctx, r); tx != nil {
		return tx, nil
	}
	return s.collect(ctx, dispersal{Receipt: r, share: encoded.Share, data: sub.Data, reserved: sub.Reserved,
		percent: s.quotaPercent(sub), onSend: sub.OnSend})
}

// quotaPercent returns the part of this node's quota up to which operators are to accept a blob.
func (s *Service) quotaPercent(sub Submission) uint8 {
	percent := uint8(wholeQuota)
	if !sub.Reserved && s.Reservations {
		percent /= 2
	}
	if !sub.Reserved && len(sub.Data) < smallBlob {
		percent /= 2
	}
	return percent
}

// recentReference returns the first reference to r's commitment in the blocks that were read recently, if it is valid.
func (s *Service) recentReference(ctx context.Context, r blob.Receipt) []byte {
	s.mu.Lock()
	recent := maps.Clone(s.references)
	s.mu.Unlock()
	for _, h := range slices.Sorted(maps.Keys(recent)) {
		for _, e := range []types.Epoch{r.Epoch - 1, r.Epoch} {
			index, found := recent[h][blob.ID{Epoch: e, Commitment: r.Commitment}]
			if !found {
				continue
			}
			if ref, tx, err := s.referenceAt(ctx, h, r.Namespace, index); err == nil && ref.Commitment == r.Commitment {
				return tx
			}
			return nil
		}
	}
	return nil
}

// order submits a reference, and waits until it is final at a height at which it is valid.
func (s *Service) order(ctx context.Context, sub Submission, data []byte) (none schema.OrderedBlob, err error) {
	ref, err := blob.Decode(data)
	if err != nil {
		return none, err
	}
	tx := payload.Transaction{Namespace: sub.Namespace, Data: data}
	hash := tx.Hash()
	var refusal *mempool.Refusal
	if err := sub.Queue(tx, hash); err != nil &&
		(!errors.As(err, &refusal) || refusal.Reason != mempool.Duplicate && refusal.Reason != mempool.Decided) {
		return none, err
	}
	for {
		tip := s.Chain.Tip()
		at, err := s.Chain.Transaction(ctx, hash)
		// A current or former leaf cannot tell whether a transaction that it does not find is final.
		unknown := errors.Is(err, api.ErrUnavailable) && (s.hasHubs() || s.hadHubs(ctx, ref.Epoch))
		switch {
		case err != nil && !errors.Is(err, api.ErrNotFound) && !unknown:
			return none, err
		case err == nil && at.Height <= tip && ref.Covers(&s.Params, at.Height):
			_, _ = s.referencesAt(ctx, at.Height) // This only lets an immediate repetition find the reference.
			return schema.OrderedBlob{Height: uint64(at.Height), Index: uint32(at.Index), Hash: schema.TxHash(hash),
				Commitment: schema.PayloadHash(ref.Commitment)}, nil
		case tip >= ref.Until(&s.Params):
			return none, errExpired
		}
		if s.Chain.Await(ctx, tip+1) != nil {
			return none, fmt.Errorf("%w: the chain has not ordered its reference yet", api.ErrBlobBusy)
		}
	}
}
