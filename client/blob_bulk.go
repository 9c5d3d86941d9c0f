package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Nodes return up to maxBulkBlobs blobs of at most smallBlobBytes in one response.
const (
	maxBulkBlobs   = 32
	smallBlobBytes = 128 << 10
)

// bulk is one request for several small blobs of a block. Without it, a flood of tiny blobs would cost a reader a round
// trip for each, and stall it.
type bulk struct {
	receipts map[int]blob.Receipt // by Entry.Index
	done     chan struct{}        // closed when blobs is set
	blobs    map[int]*Blob        // those that were received and verified
}

func isSmallBlob(e blob.Entry) bool { return e.Reference != nil && e.Reference.Size <= smallBlobBytes }

// covers reports whether the request, which may be nil, includes an entry.
func (r *bulk) covers(e blob.Entry) bool {
	if r == nil {
		return false
	}
	_, found := r.receipts[e.Index]
	return found
}

// startBulk requests the first small blobs among entries. It returns nil if there are fewer than two.
func (s *blobStream) startBulk(ctx context.Context, b *Namespace, entries []blob.Entry) *bulk {
	r := &bulk{receipts: map[int]blob.Receipt{}, done: make(chan struct{})}
	for i := 0; i < len(entries) && len(r.receipts) < maxBulkBlobs; i++ {
		if isSmallBlob(entries[i]) {
			r.receipts[entries[i].Index] = entries[i].Reference.Receipt
		}
	}
	if len(r.receipts) < 2 {
		return nil
	}
	s.tasks.Go(func() error {
		defer close(r.done)
		// The missing blobs are then requested one by one, which also reports the errors.
		r.blobs, _ = spread(ctx, &s.load, s.nodes, true, func(ctx context.Context, u nodeURL) (map[int]*Blob, error) {
			return s.nodes.fetchBulkVia(ctx, u, s.verifier, b.Height, b.ID, r.receipts)
		})
		return nil
	})
	return r
}

// FetchBlobs is like FetchBlob, for up to 32 blobs of one namespace in one request. The keys of both maps are the
// indexes of the references. The result lacks the blobs that are larger than 128 KiB, or that the node does not
// provide. A node of version 0.4.0 provides none. Use FetchBlob for those.
func (c *Client) FetchBlobs(ctx context.Context, v *Verifier, h types.Height, ns types.NamespaceID,
	receipts map[int]blob.Receipt) (map[int]*Blob, error) {
	if len(receipts) == 0 || len(receipts) > maxBulkBlobs {
		return nil, fmt.Errorf("cannot request %d blobs at once; request 1 to %d", len(receipts), maxBulkBlobs)
	}
	return failover.First(ctx, c.group, func(ctx context.Context, base nodeURL) (map[int]*Blob, error) {
		return c.fetchBulkVia(ctx, base, v, h, ns, receipts)
	})
}

func (c *Client) fetchBulkVia(ctx context.Context, base nodeURL, v *Verifier, h types.Height, ns types.NamespaceID,
	receipts map[int]blob.Receipt) (map[int]*Blob, error) {
	indexes := slices.Sorted(maps.Keys(receipts))
	list, limit := make([]string, len(indexes)), 0
	for i, index := range indexes {
		receipt := receipts[index]
		encoder, err := c.borrowEncoder(ctx, v, receipt.Epoch)
		if err != nil {
			return nil, err
		}
		list[i], limit = strconv.Itoa(index), limit+4+receipt.MaxOpening(encoder.Params())
		v.blobEncoders.Put(encoder)
	}
	path := fmt.Sprintf("/v0/availability/blobs/%d/%d/%s", h, ns, strings.Join(list, ","))
	body, err := c.downloadBlob(ctx, base, path, limit)
	if refusal := (*Error)(nil); errors.As(err, &refusal) && refusal.Status == http.StatusNotFound {
		return map[int]*Blob{}, nil
	} else if err != nil {
		return nil, err
	}
	r, out := types.NewReader(body), map[int]*Blob{}
	for _, index := range indexes {
		opening := r.Var(limit)
		if len(opening) == 0 {
			continue
		}
		encoder, err := c.borrowEncoder(ctx, v, receipts[index].Epoch)
		if err != nil {
			return nil, err
		}
		txs, err := blob.Open(encoder.Encoder, receipts[index], opening)
		if v.blobEncoders.Put(encoder); err != nil {
			return nil, unproven("%s%s: %w", base, path, err)
		}
		out[index] = &Blob{Transactions: txs, Opening: opening}
	}
	if err := r.Finish(); err != nil {
		return nil, unproven("%s%s: %w", base, path, err)
	}
	return out, nil
}

// downloadBlob returns a binary response of at most limit bytes. It fails if the download stops making progress.
func (c *Client) downloadBlob(ctx context.Context, base nodeURL, path string, limit int) ([]byte, error) {
	ctx, progress, stop := c.whileProgressing(ctx, uint64(limit))
	defer stop()
	response, err := c.open(ctx, base, httpx.Request{Path: path, Stream: true})
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := httpx.ReadAll(io.TeeReader(response.Body, progress), int64(limit))
	if err != nil {
		return nil, fmt.Errorf("%s%s: read response: %w", base, path, err)
	}
	return body, nil
}
