package availability

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// blobRequests is the value of Config.Requests for blobs, which are usually decoded from shares.
const blobRequests = 128

// Fetching a blob of at most smallBlobBytes mostly waits for round trips, so concurrentSmallBlobs of them are fetched
// at once.
const (
	smallBlobBytes       = 128 << 10
	concurrentSmallBlobs = 32
)

// Blobs encodes, verifies, serves and retrieves blobs (docs/internals/blobs.md). It uses the epochs and the relay of a
// Layer, but has its own limits, so that votes never wait for blobs. It stores nothing, and is safe for concurrent use.
type Blobs struct {
	layer  *Layer
	reader *Reader
}

// BlobShares returns this node's stored share of a blob, or nil if it has none.
type BlobShares func(blob.ID) ([]byte, error)

// NewBlobs returns a Blobs that fetches at most bytesPerSecond on average. The fetcher must reach Blobs.Serve on other
// operators. Call it at most once for each Layer.
func NewBlobs(parent *Layer, shares BlobShares, fetcher Fetcher, bytesPerSecond int) (*Blobs, error) {
	cfg := parent.cfg
	cfg.MaxPayload, cfg.Cores, cfg.Encodings, cfg.Requests = blob.MaxSize, 1, max(1, cfg.Cores/2), blobRequests
	l, err := New(cfg, blobStore{shares: shares}, fetcher)
	if err != nil {
		return nil, err
	}
	parent.mu.Lock()
	defer parent.mu.Unlock()
	l.parent, parent.blobs = parent, l
	reader := NewReader(l, bytesPerSecond, func(types.Height) *types.Block { return nil })
	reader.why, reader.smallSlots = readBlob, make(chan struct{}, concurrentSmallBlobs)
	return &Blobs{l, reader}, nil
}

// blobStore is a read-only Store that only has shares. Blobs never calls its methods for writing.
type blobStore struct {
	Store
	shares BlobShares
}

// proofPrefix starts a stored value that is the proof of a bad encoding. A share starts with savoiardi.Version.
const proofPrefix = "\xff"

// Share implements Store. An unreadable share counts as missing, because the blob could otherwise be neither read nor
// restored on this node.
func (s blobStore) Share(e types.Epoch, commitment types.Hash) ([]byte, error) {
	share, _ := s.shares(blob.ID{Epoch: e, Commitment: commitment})
	if bytes.HasPrefix(share, []byte(proofPrefix)) {
		return nil, nil
	}
	return share, nil
}

// Payload implements Store.
func (blobStore) Payload(types.Epoch, types.Hash) ([]byte, error) { return nil, nil }

// BadEncoding implements Store.
func (s blobStore) BadEncoding(e types.Epoch, commitment types.Hash) ([]byte, error) {
	stored, err := s.shares(blob.ID{Epoch: e, Commitment: commitment})
	if proof, ok := bytes.CutPrefix(stored, []byte(proofPrefix)); ok {
		return proof, err
	}
	return nil, err
}

// Encode erasure-codes the blob that r describes. It ignores r.Commitment.
func (b *Blobs) Encode(ctx context.Context, r blob.Receipt, data []byte) (*Dispersal, error) {
	e, d, err := b.layer.newDispersal(r.Epoch, data, r.Table())
	if err == nil {
		_, err = b.layer.encodeShares(ctx, e, d, data)
	}
	return d, err
}

// MaxShare returns the size of this node's share of the largest blob, in any open epoch.
func (b *Blobs) MaxShare() (size int) {
	l := b.layer.parent
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.epochs {
		if e.self.Member {
			size = max(size, e.params.ShareLen(e.self.Index, blob.MaxSize))
		}
	}
	return size
}

// MaxShares returns the size of the shares of the largest blob for the operators first to end-1, or 0 if the epoch is
// not open.
func (b *Blobs) MaxShares(number types.Epoch, first, end types.OperatorIndex) (size int) {
	e, err := b.layer.epoch(number)
	for i := first; err == nil && i < end; i++ {
		size += e.params.ShareLen(i, blob.MaxSize)
	}
	return size
}

// VerifyShareOf is like VerifyShare, for the share of another member.
func (b *Blobs) VerifyShareOf(ctx context.Context, r blob.Receipt, of types.OperatorIndex, share []byte) error {
	e, err := b.layer.epoch(r.Epoch)
	if err != nil {
		return err
	}
	_, err = b.layer.verifyShare(ctx, e, r.Claim(), of, share)
	return reject(err)
}

// VerifyShare checks that share is this node's share of a blob. Invalid input results in a *Refusal.
func (b *Blobs) VerifyShare(ctx context.Context, r blob.Receipt, share []byte) error {
	e, err := b.layer.epoch(r.Epoch)
	if err != nil {
		return err
	}
	if !e.self.Member {
		return ErrNotMember
	}
	_, err = b.layer.verifyShare(ctx, e, r.Claim(), e.self.Index, share)
	return reject(err)
}

// Relayed returns this node's share of a blob if a relay has recently pushed it, and nil otherwise.
func (b *Blobs) Relayed(r blob.Receipt) []byte {
	return b.layer.parent.unproposedShare(key(r.ID()), r.Claim())
}

// Serve responds to a peer's request for this node's share of a blob.
func (b *Blobs) Serve(ctx context.Context, request []byte) ([]byte, error) {
	return b.layer.Serve(ctx, request)
}

// Requested returns the blob that a request to Serve names.
func (b *Blobs) Requested(request []byte) blob.ID {
	q, _ := decodeRequest(request) // Serve rejects a malformed request.
	return blob.ID(q.key)
}

// Opening retrieves a blob from a relay or from shares, and returns the input of blob.Open. If the error wraps
// ErrUnavailable, the caller can retry later.
func (b *Blobs) Opening(ctx context.Context, r blob.Receipt) ([]byte, error) {
	d, err := b.reader.Read(ctx, blobAsBlock(r))
	if err != nil {
		return nil, fmt.Errorf("read blob: %w", err)
	}
	if !d.Sound {
		return slices.Concat([]byte{blob.OpeningBadEncoding}, d.proof), nil
	}
	return slices.Concat([]byte{blob.OpeningData}, d.Payload), nil
}

// Restore retrieves a blob and returns this node's share of it, for BlobShares to return later. If the blob is not
// sound, no share can be computed, and the result instead holds the proof of that. Restore waits for the rate limit of
// Opening, but uses neither its cache nor its slots. If the error wraps ErrUnavailable, the caller can retry later.
func (b *Blobs) Restore(ctx context.Context, r blob.Receipt) (share []byte, sound bool, _ error) {
	e, err := b.layer.epoch(r.Epoch)
	if err != nil {
		return nil, false, err
	}
	if !e.self.Member {
		return nil, false, ErrNotMember
	}
	block := blobAsBlock(r)
	if err := b.reader.limiter.WaitN(ctx, readCost(block)); err != nil {
		return nil, false, err
	}
	got, err := b.layer.retrieveBlob(ctx, e, block)
	if err != nil {
		return nil, false, err
	}
	if got.proof != nil {
		return slices.Concat([]byte(proofPrefix), got.proof), false, nil
	}
	return got.share, true, nil
}

// blobAsBlock returns a block whose payload is the blob, with the fields that a retrieval needs.
func blobAsBlock(r blob.Receipt) *types.Block {
	b := &types.Block{Namespaces: r.Table()}
	b.Slot.Epoch, b.Header.Payload, b.Header.PayloadSize = r.Epoch, r.Commitment, uint64(r.Size)
	return b
}

// Fetched returns the number of bytes of blobs that were retrieved.
func (b *Blobs) Fetched() uint64 { return b.reader.Fetched() }

// firstShare returns the operator whose share of a blob is requested first. It differs between blobs, because one node
// may read all of them.
func firstShare(c savoiardi.Claim, self types.OperatorIndex) int {
	return int(self) + int(c.Commitment[0])<<8 + int(c.Commitment[1])
}

// largeSharesLast moves the operators with more than twice the average share to the end of list. They would otherwise
// serve most reads of blobs, and a queue at their uplinks delays most blocks.
func largeSharesLast(code *savoiardi.Params, list []types.OperatorIndex) {
	size := func(i types.OperatorIndex) int {
		_, shards := code.Range(i)
		return max(shards*code.Operators(), 2*code.N)
	}
	slices.SortStableFunc(list, func(a, b types.OperatorIndex) int { return size(a) - size(b) })
}
