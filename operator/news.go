package operator

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/ethlogs"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// What the node's page costs L1: a few small requests each time that L1 finalized more, and one for each checkpoint and
// slash, but only while somebody looks, and never more often than this.
const (
	newsPause       = 3 * time.Second
	newsLookBack    = 7_200 // L1 blocks, a day
	keptCheckpoints = 16
	keptSlashes     = 64
)

// newsSource reads what happened to the AVS. A finalizedChain that has none leaves the page without it.
type newsSource interface {
	News(ctx context.Context, operator types.Address, from uint64, to types.L1Ref) (*registry.News, error)
}

// News implements newsSource.
func (e Ethereum) News(
	ctx context.Context, operator types.Address, from uint64, to types.L1Ref,
) (*registry.News, error) {
	return registry.ReadNews(ctx, e.Chain, e.deployment, operator, from, to)
}

// newsReader reads finalized L1 for people who look at the node.
type newsReader struct {
	l1    finalizedChain
	self  types.Address
	asked chan struct{} // holds a token when somebody looked
	log   zerolog.Logger

	// run owns these.
	next  uint64     // L1 block to read from
	timed types.Hash // the block whose time was asked for last
	time  uint64

	mu   sync.Mutex // guards the rest
	head types.L1Ref
	news explorer.News // replaced, never changed
}

func newNewsReader(l1 finalizedChain, self types.Address, log zerolog.Logger) *newsReader {
	return &newsReader{l1: l1, self: self, asked: make(chan struct{}, 1), log: log}
}

// seen takes a new finalized block.
func (r *newsReader) seen(ref types.L1Ref) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.head = ref
}

// finalized is the newest block that was seen.
func (r *newsReader) finalized() types.L1Ref {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.head
}

// latest gives what is known, and has the rest read.
func (r *newsReader) latest() explorer.News {
	select {
	case r.asked <- struct{}{}:
	default:
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.news
}

// run reads while somebody looks, until ctx ends. What L1 refuses is tried again with the next look.
func (r *newsReader) run(ctx context.Context) error {
	source, ok := r.l1.(newsSource)
	if !ok {
		return nil
	}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.asked:
		}
		if err := r.read(ctx, source); err != nil {
			r.log.Debug().Err(err).Msg("news of the AVS not read; tried again while somebody looks at the page")
		}
		if err := clock.Sleep(ctx, newsPause); err != nil {
			return err
		}
	}
}

// read takes what L1 finalized since the last time.
func (r *newsReader) read(ctx context.Context, source newsSource) error {
	r.mu.Lock()
	head, news := r.head, r.news
	r.mu.Unlock()
	if head.Number < max(1, r.next) {
		return nil
	}
	found, err := r.readNewest(ctx, source, head)
	if err != nil {
		return err
	}
	if news.Checkpoints, err = r.checkpoints(ctx, news.Checkpoints, found.Checkpoints); err != nil {
		return err
	}
	if news.Slashes, err = r.slashes(ctx, news.Slashes, found.Slashes); err != nil {
		return err
	}
	news.Ejection = nil
	if e := found.Ejection; e != nil {
		news.Ejection = &schema.Ejection{After: e.After, L1Block: head.Number, ForStake: e.ForStake}
	}
	r.next = head.Number + 1
	r.mu.Lock()
	defer r.mu.Unlock()
	r.news = news
	return nil
}

// readNewest reads the events since the last call. If the providers lack the older logs, it halves the range until they
// can serve it, and logs a warning.
func (r *newsReader) readNewest(ctx context.Context, source newsSource, head types.L1Ref) (*registry.News, error) {
	first := max(r.next, head.Number-min(head.Number, newsLookBack))
	var cause error
	for from := first; ; from += (head.Number - from + 1) / 2 {
		found, err := source.News(ctx, r.self, from, head)
		if errors.Is(err, ethlogs.ErrUnreadable) && from < head.Number && ctx.Err() == nil {
			cause = err
			continue
		}
		if err == nil && cause != nil {
			r.log.Warn().Err(cause).Uint64("from", first).Uint64("to", from-1).
				Msg("the web page omits the checkpoints and slashes in these L1 blocks")
		}
		return found, err
	}
}

// checkpoints are the known ones with those that were found, each with the time of its L1 block.
func (r *newsReader) checkpoints(
	ctx context.Context, known []schema.L1Checkpoint, found []registry.Checkpoint,
) ([]schema.L1Checkpoint, error) {
	out := known[:len(known):len(known)]
	for _, c := range found[max(0, len(found)-keptCheckpoints):] {
		at, err := r.timeOf(ctx, c.L1.Hash)
		if err != nil {
			return nil, err
		}
		out = append(out, schema.L1Checkpoint{
			Height: uint64(c.Height), L1Block: c.L1.Number, Tx: c.Tx, Timestamp: at,
		})
	}
	return out[max(0, len(out)-keptCheckpoints):], nil
}

// slashes does the same for them. When there are too many the old ones make room at once: each is rare.
func (r *newsReader) slashes(
	ctx context.Context, known map[types.Hash]schema.Slash, found []registry.Slash,
) (map[types.Hash]schema.Slash, error) {
	out := maps.Clone(known)
	for _, s := range found[max(0, len(found)-keptSlashes):] {
		at, err := r.timeOf(ctx, s.L1.Hash)
		if err != nil {
			return nil, err
		}
		if out == nil || len(out) >= keptSlashes {
			out = map[types.Hash]schema.Slash{}
		}
		out[s.Case] = schema.Slash{
			Part: max(s.Part, out[s.Case].Part), L1Block: s.L1.Number, Tx: s.Tx, Timestamp: at,
		}
	}
	return out, nil
}

// timeOf is an L1 block's. Many who forked the chain together are slashed in one.
func (r *newsReader) timeOf(ctx context.Context, block types.Hash) (uint64, error) {
	if r.timed != block {
		header, err := r.l1.Header(ctx, block)
		if err != nil {
			return 0, err
		}
		r.timed, r.time = block, header.Time
	}
	return r.time, nil
}
