package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

// A request for a blob in one of the last newBlobBlocks waits up to blobWait for its download.
const (
	newBlobBlocks = 32
	blobWait      = 2 * time.Second
	blobPoll      = 10 * time.Millisecond
)

var _ api.Blobs = (*view)(nil)

// MaxBlob implements api.Blobs. The operators may have a lower limit.
func (v *view) MaxBlob() int { return blob.MaxSize }

// SubmitBlob implements api.Blobs by forwarding the blob to the operators.
func (v *view) SubmitBlob(ctx context.Context, ns types.NamespaceID, data []byte) (schema.OrderedBlob, error) {
	if err := diskwatch.Check(ctx); err != nil {
		return schema.OrderedBlob{}, err
	}
	var failures []error
	// A source may use all of the remaining time, because a blob whose submission is cut off can be ordered twice.
	for _, m := range v.blobAuthors() {
		at, err := m.Endpoint.submitBlob(ctx, v.identity.Domain, ns, data)
		if err == nil {
			return *at, nil
		}
		v.blobSources.Failed(m)
		if failures = append(failures, err); ctx.Err() != nil {
			break
		}
	}
	return schema.OrderedBlob{}, blobRejection(failures)
}

// blobAuthors returns the sources to which a blob is forwarded. Those that are offline or behind come last.
func (v *view) blobAuthors() []*failover.Member[*source] {
	var current, others []*failover.Member[*source]
	for _, m := range v.blobSources.Ordered() {
		if s := m.Endpoint; s.confirmed.Load() && s.count.Load()+maxSourceLag >= uint64(v.next()) {
			current = append(current, m)
		} else {
			others = append(others, m)
		}
	}
	return append(current, others...)
}

// submitBlob forwards a blob. A node of another network would accept it too, so the network is checked first.
func (s *source) submitBlob(ctx context.Context, domain types.Domain, ns types.NamespaceID,
	data []byte) (*schema.OrderedBlob, error) {
	if !s.confirmed.Load() {
		if _, err := s.handshake(ctx, domain); err != nil {
			return nil, err
		}
	}
	return s.nodes.SubmitPackedBlob(ctx, nil, ns, data)
}

// blobRejection returns the response to a blob that no source has ordered. It only reports a rejection if every source
// rejected the blob, and then prefers the one that is easiest to overcome.
func blobRejection(failures []error) error {
	var best *client.Error
	order := []string{schema.ReasonBlobQuota, schema.ReasonBodyLarge, schema.ReasonBlobsOff}
	kinds := []error{api.ErrBlobQuota, api.ErrBlobLarge, api.ErrBlobsOff}
	for _, err := range failures {
		response, ok := errors.AsType[*client.Error](err)
		if !ok || !slices.Contains(order, response.Answer.Reason) {
			return fmt.Errorf("%w: no operator has confirmed it", api.ErrBlobBusy)
		}
		if best == nil || slices.Index(order, response.Answer.Reason) < slices.Index(order, best.Answer.Reason) {
			best = response
		}
	}
	kind := kinds[slices.Index(order, best.Answer.Reason)]
	return fmt.Errorf("%w at the operators: %s", kind, strings.TrimPrefix(best.Answer.Error, kind.Error()+": "))
}

// Blob implements api.Blobs.
func (v *view) Blob(ctx context.Context, h types.Height, ns types.NamespaceID, index int) ([]byte, error) {
	if v.blobs == nil || !v.keep.has(ns) {
		return nil, api.NotKept("Use an operator, or a full node with keep.blobs.",
			"this full node does not keep the blobs of this namespace")
	}
	shared, err, _ := v.blobs.reads.Do(fmt.Sprint(h), func() (any, error) { return v.searchedTransactions(ctx, h) })
	if err != nil {
		return nil, err
	}
	txs, _ := shared.([]archive.Transaction)
	found, err := v.blobsAmong(ctx, h, txs, func(tx archive.Transaction) bool {
		return tx.Namespace == ns && int(tx.Index) == index
	})
	if err != nil {
		return nil, err
	} else if len(found) == 0 {
		return nil, fmt.Errorf("%w: the transaction is not a valid blob reference", api.ErrNotFound)
	}
	opening, err := v.blobs.read(ctx, found[0])
	return opening, apiError(err)
}

// read returns a stored blob. It queues a blob that is missing or damaged.
func (a *blobArchiver) read(ctx context.Context, b archive.QueuedBlob) ([]byte, error) {
	opening, err := a.store.Blob(ctx, b.ID())
	if errors.Is(err, archive.ErrNotFound) && b.Height+newBlobBlocks >= a.view.Tip() {
		a.awaitDownload(ctx, b)
		opening, err = a.store.Blob(ctx, b.ID())
	}
	if !errors.Is(err, archive.ErrNotFound) {
		return opening, err
	}
	if b.Height < a.view.TablesFrom() {
		return nil, archive.ErrNotKept
	}
	queued, err := a.store.IsBlobQueued(ctx, b.ID())
	if err == nil && !queued {
		err = errors.Join(a.view.inventory.noteLost(ctx, gap{From: b.Height, Until: b.Height + 1, Blobs: true}),
			a.store.QueueBlob(ctx, b))
	}
	return nil, errors.Join(fmt.Errorf("%w: the blob has not been fetched yet", archive.ErrUnavailable), err)
}

// awaitDownload waits until the first attempt to fetch a blob has ended, for at most blobWait.
func (a *blobArchiver) awaitDownload(ctx context.Context, b archive.QueuedBlob) {
	for range blobWait / blobPoll {
		searched := uint64(b.Height) < a.next.Load()
		if _, busy := a.fetching.Load(b.ID()); searched && !busy || clock.Sleep(ctx, blobPoll) != nil {
			return
		}
	}
}
