package blobs

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file passes the lists of blocks from hubs to leaves. Every node saves them, because it may become a hub.

const (
	// listBlocks is the most blocks in one request. It divides segmentBlocks.
	listBlocks = 64
	// listDelay is the age of a block from which a leaf requests its list. Honest hubs have checked it by then, and its
	// shares have arrived. One request also covers all blocks of that time.
	listDelay = arrivalTime + 5*time.Second
	// cachedRanges is the number of responses that stay in memory, which is one for each goroutine of a Scan.
	cachedRanges = 3
)

// fetchedLists holds the responses of a leaf's hubs for one range.
type fetchedLists struct {
	heightRange
	at    time.Time
	ofHub map[types.Address]segment
}

// listCache holds the latest responses. It is safe for concurrent use.
type listCache struct {
	mu      sync.Mutex   // Guards the fields below.
	aged    types.Height // The blocks up to this height have been final for listDelay.
	fetched []*fetchedLists
}

// find returns the recent responses that cover height h, or nil. It also returns the field aged.
func (c *listCache) find(h types.Height) (*fetchedLists, types.Height) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range slices.Backward(c.fetched) {
		if f.first <= h && h <= f.last && time.Since(f.at) < listDelay {
			return f, c.aged
		}
	}
	return nil, c.aged
}

func (c *listCache) add(f *fetchedLists) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fetched = append(slices.Delete(c.fetched, 0, max(0, len(c.fetched)-cachedRanges+1)), f)
}

func (c *listCache) noteAged(h types.Height) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.aged = max(c.aged, h)
}

// listsAt returns a block's list from each hub that knows it, unless that hub has recently sent a wrong one.
func (s *Service) listsAt(ctx context.Context, hubs []types.Address,
	h types.Height) (map[types.Address][]blob.Receipt, error) {
	f, aged := s.lists.find(h)
	if h > aged {
		aged = max(h, s.Chain.Tip())
		if err := clock.Sleep(ctx, listDelay); err != nil {
			return nil, err
		}
		s.lists.noteAged(aged)
	}
	if f == nil {
		first := h - (h-1)%listBlocks
		f = s.fetchLists(ctx, hubs, heightRange{first, min(aged, first+listBlocks-1)})
		s.lists.add(f)
	}
	lists := map[types.Address][]blob.Receipt{}
	for hub, blocks := range f.ofHub {
		if list, known := blocks[h]; known && !s.wrongListers.has(hub) {
			lists[hub] = list
		}
	}
	return lists, ctx.Err()
}

// fetchLists requests a range from all connected hubs at once, and omits those that fail.
func (s *Service) fetchLists(ctx context.Context, hubs []types.Address, q heightRange) *fetchedLists {
	responses := make([]segment, len(hubs))
	var requests sync.WaitGroup
	for k, hub := range hubs {
		if !s.Connected(hub) {
			continue
		}
		requests.Go(func() {
			if raw, err := s.Network.Request(ctx, hub, protoLists, q.encode()); err == nil {
				if blocks, err := decodeLists(q, raw); err == nil {
					responses[k] = blocks
				}
			}
		})
	}
	requests.Wait()
	f := &fetchedLists{heightRange: q, at: time.Now(), ofHub: map[types.Address]segment{}}
	for k, hub := range hubs {
		f.ofHub[hub] = responses[k]
	}
	return f
}

func (s *Service) serveLists(_ context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	q, err := decodeHeightRange(request)
	if err != nil {
		return nil, err
	}
	return encodeLists(q, s.ordered.read(segmentStart(q.first))), nil
}

// isProven reports whether one of the hubs sends a valid reference for a query. The block's payload has this size. The
// reference may not be in that block, but a quorum stores the blob in any case.
func (s *Service) isProven(ctx context.Context, hubs []types.Address, q referenceQuery, size int) bool {
	com, err := s.Chain.Committee(ctx, q.Epoch)
	if err != nil {
		return false
	}
	tx := make([]byte, blob.ReferenceSize(com.N()))
	for _, hub := range hubs {
		if s.wrongListers.has(hub) {
			continue
		}
		raw, _ := s.Network.Request(ctx, hub, protoReferences, q.encode()) // A failure is like an empty response.
		for r, left := types.NewReader(raw), size/len(tx); left > 0 && r.Len() > 0 && r.Err() == nil; left-- {
			clear(tx)
			copy(tx, r.Var(len(tx)))
			if ref, err := s.verifier(ctx).Verify(q.height, q.Namespace, tx); err == nil && ref.Receipt == q.Receipt {
				return true
			}
		}
	}
	return false
}

// serveReferences returns a block's references with one receipt. Each has a length prefix, and lacks its padding. It
// does not verify them, because a whole group may request the same ones.
func (s *Service) serveReferences(ctx context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	q, err := decodeReferenceQuery(request)
	if err != nil {
		return nil, err
	}
	if len(s.LeafHubs()) > 0 || !s.hasHubs() {
		return nil, p2p.ErrNotFound
	}
	references, _, err := s.readReferences(ctx, q.height)
	w := types.Writer{}
	for _, r := range references {
		if r.Receipt == q.Receipt {
			w.Var(bytes.TrimRight(r.tx, "\x00"))
		}
	}
	return w.Bytes(), err
}
