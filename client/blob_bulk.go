package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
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
	entries []blob.Entry
	done    chan struct{}    // closed when blobs is set
	blobs   map[int][][]byte // the transactions of the blobs that were received and verified, by Entry.Index
}

func isSmallBlob(e blob.Entry) bool { return e.Reference != nil && e.Reference.Size <= smallBlobBytes }

// covers reports whether the request, which may be nil, includes an entry at or after its first one.
func (r *bulk) covers(e blob.Entry) bool {
	return r != nil && isSmallBlob(e) && e.Index <= r.entries[len(r.entries)-1].Index
}

// startBulk requests the first small blobs among entries. It returns nil if there are fewer than two.
func (s *blobStream) startBulk(ctx context.Context, b *Namespace, entries []blob.Entry) *bulk {
	r := &bulk{done: make(chan struct{})}
	for i := 0; i < len(entries) && len(r.entries) < maxBulkBlobs; i++ {
		if isSmallBlob(entries[i]) {
			r.entries = append(r.entries, entries[i])
		}
	}
	if len(r.entries) < 2 {
		return nil
	}
	s.tasks.Go(func() error {
		defer close(r.done)
		// The missing blobs are then requested one by one, which also reports the errors.
		_ = s.load.spread(ctx, s.nodes, func(ctx context.Context, base nodeURL) (err error) {
			r.blobs, err = s.nodes.fetchBulkVia(ctx, base, s.verifier, b, r.entries)
			return err
		})
		return nil
	})
	return r
}

// fetchBulkVia returns the verified transactions of those blobs that the node provides, by Entry.Index. A node of
// version 0.4.0 provides none.
func (c *Client) fetchBulkVia(ctx context.Context, base nodeURL, v *Verifier, b *Namespace,
	entries []blob.Entry) (map[int][][]byte, error) {
	indexes, limit := make([]string, len(entries)), 0
	for i, e := range entries {
		encoder, err := c.borrowEncoder(ctx, v, e.Reference.Epoch)
		if err != nil {
			return nil, err
		}
		indexes[i], limit = strconv.Itoa(e.Index), limit+4+e.Reference.MaxOpening(encoder.Params())
		v.blobEncoders.Put(encoder)
	}
	path := fmt.Sprintf("/v0/availability/blobs/%d/%d/%s", b.Height, b.ID, strings.Join(indexes, ","))
	body, err := c.downloadBlob(ctx, base, path, limit)
	if refusal := (*Error)(nil); errors.As(err, &refusal) && refusal.Status == http.StatusNotFound {
		return map[int][][]byte{}, nil
	} else if err != nil {
		return nil, err
	}
	r, out := types.NewReader(body), map[int][][]byte{}
	for _, e := range entries {
		opening := r.Var(limit)
		if len(opening) == 0 {
			continue
		}
		encoder, err := c.borrowEncoder(ctx, v, e.Reference.Epoch)
		if err != nil {
			return nil, err
		}
		out[e.Index], err = blob.Open(encoder.Encoder, e.Reference.Receipt, opening)
		if v.blobEncoders.Put(encoder); err != nil {
			return nil, unproven("%s%s: %w", base, path, err)
		}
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
