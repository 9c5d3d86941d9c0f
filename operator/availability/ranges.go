package availability

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
)

// A range is a list of payloads of one epoch that is requested from one operator at once.
const (
	// RangePayloads is the maximum number of payloads in a range.
	RangePayloads = 32
	// RangeBytes is the maximum size of the payloads in a range. A larger payload is a range of its own.
	RangeBytes = 1 << 20
	// MaxRangeRequest is the maximum size of a request for a range.
	MaxRangeRequest = 1 + 8 + 4 + RangePayloads*32

	// rangeSources is the number of operators that are asked for a range before its payloads are retrieved one by one.
	// It applies to the committee and to the outsiders separately.
	rangeSources = 3
	// rangesPerPeer is the number of concurrent requests for ranges to one operator of an epoch. The indexer works on
	// two epochs at once, and an operator rejects more than eight such requests.
	rangesPerPeer = 4
	// singleRetrievals is the number of a range's payloads that are retrieved one by one at the same time.
	singleRetrievals = 8
)

// RangeFetcher is a Fetcher that can also request ranges. Without it, payloads are retrieved one by one.
type RangeFetcher interface {
	// FetchRange is like Fetch, but returns the response of the operator's Layer.ServeRange.
	FetchRange(ctx context.Context, epoch types.Epoch, to types.OperatorIndex, request []byte,
		limit int) ([]byte, error)
}

// FitsRange reports whether b's payload can be added to a range with the payloads of blocks.
func FitsRange(blocks []*types.Block, b *types.Block) bool {
	size := b.Header.PayloadSize
	for _, other := range blocks {
		size += other.Header.PayloadSize
	}
	return len(blocks) == 0 ||
		len(blocks) < RangePayloads && size <= RangeBytes && b.Slot.Epoch == blocks[0].Slot.Epoch
}

// ServeRange responds to a peer's request for a range: version u8 ‖ epoch u64 ‖ count u32 ‖ commitments. The response
// has one length-prefixed payload per commitment, which is empty if this node does not have it. It ends early if the
// payloads exceed RangeBytes.
func (l *Layer) ServeRange(ctx context.Context, raw []byte) ([]byte, error) {
	r := types.NewReader(raw)
	if v := r.U8(); v != wireVersion {
		r.Fail("range request version %d", v)
	}
	e := types.Epoch(r.U64())
	var commitments []types.Hash
	for range r.Count(RangePayloads, len(types.Hash{})) {
		commitments = append(commitments, r.Hash())
	}
	if err := r.Finish(); err != nil {
		return nil, reject(err)
	}
	w, size := types.Writer{}, 0
	for _, commitment := range commitments {
		d, err := l.peek(key{e, commitment})
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		if d == nil || !d.Sound {
			w.Var(nil)
			continue
		}
		if size > 0 && size+len(d.Payload) > RangeBytes {
			break
		}
		size += len(d.Payload)
		w.Var(encodePayload(d))
	}
	return w.Bytes(), nil
}

// RetrieveRange is like Retrieve for old blocks with payloads that fit into one range (see FitsRange). It requests the
// missing payloads together from one operator, which is a different one for each call. Those that no operator provides
// in that way are retrieved one by one, from shares if necessary.
//
// The result has one entry per block, which is nil if the payload could not be retrieved. Calling Retrieve for that
// block tries again, and returns the cause if it fails too. If reduced is true, the blocks are so old that only the
// data that Reduce would keep is stored.
func (l *Layer) RetrieveRange(ctx context.Context, blocks []*types.Block, reduced bool) []*Data {
	why := oldPayload
	if reduced {
		why = reducedPayload
	}
	out := make([]*Data, len(blocks))
	for i, b := range blocks {
		out[i], _ = l.peek(keyOf(b)) // Retrieve reports an error of the store
		if out[i] == nil && !reduced && l.cfg.Rebuild != nil {
			l.cfg.Rebuild(ctx, b)
			out[i], _ = l.peek(keyOf(b))
		}
	}
	l.fetchRange(ctx, blocks, out, why)
	var group errgroup.Group
	group.SetLimit(singleRetrievals)
	for i, b := range blocks {
		if out[i] == nil && ctx.Err() == nil {
			group.Go(func() error {
				if d, err := l.retrieveFor(ctx, b, why); err == nil {
					out[i] = d
				}
				return nil
			})
		}
	}
	_ = group.Wait() // the goroutines return no errors
	return out
}

// fetchRange requests the payloads whose entries in out are nil from a few operators in turn, and fills in those that
// it receives and verifies.
func (l *Layer) fetchRange(ctx context.Context, blocks []*types.Block, out []*Data, why purpose) {
	fetcher, ok := l.fetcher.(RangeFetcher)
	if !ok || !slices.Contains(out, nil) {
		return
	}
	number := blocks[0].Slot.Epoch
	e, err := l.epoch(number)
	if err != nil {
		return
	}
	if l.fetchFromUpstream(ctx, e, blocks, out, why); !slices.Contains(out, nil) {
		return
	}
	for _, at := range l.sourcesOfRange(blocks[0], e) {
		began := time.Now()
		err := l.fetchRangeFrom(ctx, fetcher, e, at, blocks, out, why)
		switch l.reportRefusal(at, err); {
		case err != nil && !errors.Is(ctx.Err(), context.Canceled):
			l.reputations.penalize(at, badPenalty) // a slow range delays many blocks, so the penalty is the long one
		case !slices.Contains(out, nil):
			l.reputations.clearPenalty(at)
			l.noteCommitteeTime(time.Since(began))
			return
		}
		if ctx.Err() != nil {
			return
		}
	}
}

// sourcesOfRange returns the operators to ask for a range that starts with b.
func (l *Layer) sourcesOfRange(b *types.Block, e *epoch) (list []source) {
	number := b.Slot.Epoch
	if l.hubs(l.current(number)) != nil {
		return l.hubSources(b, false)
	}
	outsiders := l.outsiders(number, e, int(b.Header.Payload[0]))
	for _, from := range append(l.chooseRangeSources(number, e), outsiders[:min(len(outsiders), rangeSources)]...) {
		list = append(list, source{number, from})
	}
	return list
}

// reportRefusal reports a source if err shows that it has sent invalid data.
func (l *Layer) reportRefusal(from source, err error) {
	var refusal *Refusal
	if errors.As(err, &refusal) {
		l.cfg.Report(from.epoch, from.index, refusal)
	}
}

// chooseRangeSources returns the next members of the epoch's DA committee in rotation, or the next operators if there
// is no such committee. Penalized operators come last.
func (l *Layer) chooseRangeSources(number types.Epoch, e *epoch) []types.OperatorIndex {
	isSelf := func(i types.OperatorIndex) bool { return e.self.Member && i == e.self.Index }
	list := slices.DeleteFunc(slices.Clone(l.holders(number)), isSelf)
	if len(list) == 0 {
		for i := range e.params.Operators() {
			list = append(list, types.OperatorIndex(i))
		}
		if list = slices.DeleteFunc(list, isSelf); len(list) == 0 {
			return nil
		}
	}
	l.mu.Lock()
	l.ranges++
	at := (e.turn + l.ranges) % len(list)
	l.mu.Unlock()
	list = slices.Concat(list[at:], list[:at])
	l.reputations.sort(number, list)
	return list[:min(len(list), rangeSources)]
}

// fetchRangeFrom sends one request for the payloads whose entries in out are nil.
func (l *Layer) fetchRangeFrom(ctx context.Context, fetcher RangeFetcher, e *epoch, from source,
	blocks []*types.Block, out []*Data, why purpose) error {
	var missing []int
	for i := range blocks {
		if out[i] == nil {
			missing = append(missing, i)
		}
	}
	w, limit := types.Writer{}, 0
	w.U8(wireVersion)
	w.U64(uint64(blocks[0].Slot.Epoch))
	w.U32(uint32(len(missing)))
	for _, i := range missing {
		size := blocks[i].Header.PayloadSize
		w.Raw(blocks[i].Header.Payload[:])
		limit += 4 + payloadResponseLimit(size)
	}
	short, cancel := context.WithTimeout(ctx, l.patience(limit))
	defer cancel()
	leave, err := l.reputations.acquireRange(short, from)
	if err != nil {
		return err
	}
	raw, err := fetcher.FetchRange(short, from.epoch, from.index, w.Bytes(), limit)
	if leave(); err != nil {
		return fmt.Errorf("request to operator %d: %w", from.index, err)
	}
	r := types.NewReader(raw)
	for _, i := range missing {
		document := r.Var(payloadResponseLimit(blocks[i].Header.PayloadSize))
		if len(document) == 0 {
			continue
		}
		if out[i], err = l.acceptDocument(ctx, e, blocks[i], document, why); err != nil {
			return err
		}
	}
	return reject(r.Finish())
}

// acceptDocument verifies one payload of a range, and stores what the purpose requires.
func (l *Layer) acceptDocument(ctx context.Context, e *epoch, b *types.Block, document []byte,
	why purpose) (*Data, error) {
	d, err := parsePayload(document, b.Header.PayloadSize)
	if err != nil {
		return nil, err
	}
	got, err := l.verifyPayload(ctx, e, d, b.Header.Payload)
	if err == nil {
		err = l.storeResult(e, keyOf(b), got, why)
	}
	if err != nil {
		return nil, err
	}
	return d, nil
}
