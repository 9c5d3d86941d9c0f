package rollup

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// A rollup with blobs stores a sequencer block once it has all of its blobs, whose transactions take the place of their
// references (rule 14 in derive/doc.go). Derivation then reads it like any other.

const (
	// minBlobBytes is the least data that a node submits as a blob, because the reference alone has more than 8 KiB.
	minBlobBytes = 16 << 10
	blobTimeout  = 10 * time.Second
	// blobBackoff is how long a node submits ordinary batches after a blob has failed.
	blobBackoff = 30 * time.Second
)

var errBlobCrowdedOut = errors.New("other blobs in the same block may have used up the rollup's limit")

// followBlobs is like client.Client.FollowRaw, and applies rules 14 and 15. It waits for an unavailable blob.
func (n *Node) followBlobs(ctx context.Context, v *client.Verifier, first types.Height, id types.NamespaceID,
	deliver func(*client.Namespace) error) error {
	start, err := n.genesis.start()
	if err != nil {
		return err
	}
	var txs []payload.Transaction
	rules := client.BlobRules{First: start.Height + 1, Limit: n.genesis.Terms.BlobLimit()}
	return n.from.Nodes.StreamBlobs(ctx, v, first, id, rules, func(p *client.BlockPart) error {
		if txs = append(txs, p.Transactions...); !p.Last {
			return nil
		}
		whole := *p.Block
		whole.Transactions, txs = txs, nil
		return deliver(&whole)
	})
}

// publishBlob submits encoded batches as one blob. It returns an error unless the blob is final and within the limit.
func (n *Node) publishBlob(ctx context.Context, batches [][]byte) error {
	id := n.genesis.Terms.Namespace
	at, err := n.from.Nodes.SubmitBlob(ctx, n.from.Verifier, id, batches)
	if err != nil {
		return err
	}
	b, err := n.from.Nodes.Verified(ctx, n.from.Verifier, types.Height(at.Height), id)
	if err != nil {
		return err
	}
	if !isWithinLimit(n.genesis.Terms.BlobLimit(), b.Transactions, int(at.Index)) {
		return errBlobCrowdedOut
	}
	return nil
}

// isWithinLimit reports whether the reference txs[index] fits, even if all those that go before it count. Some may be
// invalid. At worst, that makes the node submit the batches a second time.
func isWithinLimit(limit blob.Limit, txs []payload.Transaction, index int) bool {
	own, err := blob.Decode(txs[index].Data)
	if err != nil {
		return false
	}
	size, ownIsSmall := uint64(0), own.Size < limit.MinBytes
	for i, tx := range txs {
		if other, err := blob.Decode(tx.Data); err == nil {
			if small := other.Size < limit.MinBytes; small == ownIsSmall && i <= index || ownIsSmall && !small {
				size += uint64(max(other.Size, limit.MinBytes))
			}
		}
	}
	return size <= uint64(limit.Bytes)
}

// submitBlobs submits batches in blobs, and returns those that must be submitted as ordinary transactions.
func (s *submitter) submitBlobs(ctx context.Context, batches [][]pendingTx) [][]pendingTx {
	for now := time.Now(); s.publishBlob != nil && !now.Before(s.blobsFrom); now = time.Now() {
		encoded, size := s.fillBlob(batches, now)
		if size < minBlobBytes {
			break
		}
		limited, cancel := context.WithTimeout(ctx, blobTimeout)
		err := s.publishBlob(limited, encoded)
		if cancel(); err != nil {
			if s.blobsFrom = time.Now().Add(blobBackoff); ctx.Err() == nil {
				s.log.Warn().Err(err).Msgf("failed to submit a blob; using ordinary batches for %v", blobBackoff)
			}
			break
		}
		for _, batch := range batches[:len(encoded)] {
			s.markSubmitted(batch, time.Now())
		}
		batches = batches[len(encoded):]
	}
	return batches
}

// fillBlob encodes as many of the first batches as fit into one blob.
func (s *submitter) fillBlob(batches [][]pendingTx, now time.Time) (encoded [][]byte, size int) {
	for _, batch := range batches {
		data, err := s.encode(batch, now) // the ordinary submission reports an error
		if err != nil || size+payload.PrefixSize+len(data) > derive.MaxBlobBytes {
			break
		}
		encoded, size = append(encoded, data), size+payload.PrefixSize+len(data)
	}
	return encoded, size
}
