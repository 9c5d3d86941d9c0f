package daemon

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/builders"
)

const (
	// lookBack is the number of earlier blocks that a builder reads at startup, so that it does not offer their
	// transactions again.
	lookBack = 1024
	// nodeTimeout limits a small request to one sequencer node.
	nodeTimeout = 5 * time.Second
	// maxNodeLag is the number of blocks by which a node may trail the others before it is tried last.
	maxNodeLag = 20
	// headerTimeout is how long a builder waits for a block before it tries the next node.
	headerTimeout = 15 * time.Second
)

// decidedBlocks passes the chain's blocks to a builder. It reads from one node at a time, and checks that node's
// network each time that it connects, because the blocks decide which bundles are charged or expire.
type decidedBlocks struct {
	nodes   *failover.Group[*builderSource]
	domain  types.Domain
	builder *builders.Builder
	log     zerolog.Logger

	nextHeader, nextPayload types.Height // Only follow uses these. nextPayload is 0 until a node has responded.
	newestMs                atomic.Int64 // The timestamp of the last header.
}

type builderSource struct {
	*client.Client
	broken chan error // This holds the reason why a stream has failed. Further reasons are dropped.
}

func newDecidedBlocks(urls []string, domain types.Domain, b *builders.Builder,
	log zerolog.Logger) (_ *decidedBlocks, err error) {
	if len(urls) == 0 {
		return nil, errors.New("operators: a builder needs the URL of at least one node")
	}
	var members []*failover.Member[*builderSource]
	for _, url := range urls {
		s := &builderSource{broken: make(chan error, 1)}
		if s.Client, err = client.New([]string{url}, client.WithNotice(func(err error) {
			select {
			case s.broken <- err:
			default:
			}
		})); err != nil {
			return nil, err
		}
		members = append(members, &failover.Member[*builderSource]{Name: httpx.Redact(url), Endpoint: s})
	}
	nodes := failover.New(failover.Options{MaxLag: maxNodeLag, Skip: time.Minute}, members...)
	return &decidedBlocks{nodes: nodes, domain: domain, builder: b, log: log}, nil
}

// problems reports a builder that does not follow the chain. Such a builder offers transactions that were already
// decided, and leaders reject its payloads.
func (d *decidedBlocks) problems() []health.Problem {
	if time.Since(time.UnixMilli(d.newestMs.Load())) < health.ChainTimeout {
		return nil
	}
	return []health.Problem{{Reason: "chain", Detail: fmt.Sprintf("no block from the last %s was received; check "+
		"the log, operators and the system clock", health.ChainTimeout)}}
}

// follow streams from the best node until ctx ends.
func (d *decidedBlocks) follow(ctx context.Context) error {
	for retry := backoff.New(100*time.Millisecond, startRetry); ; {
		limited, cancel := context.WithTimeout(ctx, nodeTimeout)
		_, err := failover.Highest(limited, d.nodes, d.height, func(h types.Height) uint64 { return uint64(h) })
		cancel()
		before := d.nextHeader
		if err == nil {
			best := d.nodes.Ordered()[0]
			err = d.stream(ctx, best.Endpoint)
			d.nodes.Failed(best)
		}
		if d.nextHeader > before {
			retry.Reset()
		}
		if ctx.Err() == nil {
			Dependency{"chain", "a sequencer node (operators)"}.logWait(d.log, err)
		}
		if err := retry.Wait(ctx); err != nil {
			return err
		}
	}
}

// height returns a node's latest height, or an error if it belongs to a different network.
func (d *decidedBlocks) height(ctx context.Context, node *builderSource) (types.Height, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	status, err := node.Status(ctx)
	if err != nil {
		return 0, err
	}
	if status.ChainID != d.domain.ChainID || status.AVS != d.domain.AVS {
		return 0, errors.New("the node belongs to a different network")
	}
	return node.Height(ctx)
}

// stream reads from one node until that fails or stalls. Payloads have their own stream, so that downloading them does
// not delay the headers.
func (d *decidedBlocks) stream(ctx context.Context, node *builderSource) error {
	tip, err := d.height(ctx, node)
	if err != nil {
		return err
	}
	if d.nextPayload == 0 {
		d.nextHeader, d.nextPayload = tip, max(1, tip-min(tip, lookBack))
	}
	if len(node.broken) > 0 {
		<-node.broken // The error is from an earlier stream.
	}
	stalled := time.NewTimer(headerTimeout)
	defer stalled.Stop()
	return runAll(ctx, func(streaming context.Context) error {
		return node.Headers(streaming, d.nextHeader, func(h *schema.Header) error {
			w := h.Words()
			d.builder.NoteDecided(&w)
			d.newestMs.Store(int64(w.Header.TimestampMs))
			d.nextHeader++
			stalled.Reset(headerTimeout)
			return nil
		})
	}, func(streaming context.Context) error {
		return node.Headers(streaming, d.nextPayload, func(h *schema.Header) error {
			return d.notePayload(streaming, h.Words())
		})
	}, func(streaming context.Context) error {
		select {
		case <-streaming.Done():
			return nil
		case err := <-node.broken:
			return err
		case <-stalled.C:
			return fmt.Errorf("no block was received for %s", headerTimeout)
		}
	})
}

// notePayload removes a block's transactions from the builder, and charges for its bundles.
func (d *decidedBlocks) notePayload(ctx context.Context, w types.Words) error {
	txs, err := failover.First(ctx, d.nodes, func(ctx context.Context, node *builderSource) ([]types.Hash, error) {
		return transactionsOf(ctx, node.Client, &w)
	})
	if ctx.Err() != nil {
		return ctx.Err() // The next stream starts with this block.
	}
	if err != nil {
		d.log.Warn().Err(err).Uint64("height", uint64(w.Height)).
			Msg("failed to fetch a block's transactions; leaders may reject a payload that repeats them")
	}
	if err := d.builder.NoteTransactions(&w, txs); err != nil {
		d.log.Error().Err(err).
			Msg("failed to store the charge for a bundle; the payer keeps that credit after a restart")
	}
	d.nextPayload++
	return nil
}

// reviewUnsold looks up the transactions of payloads that leaders did not use, until ctx ends.
func (d *decidedBlocks) reviewUnsold(ctx context.Context) error {
	for {
		if err := d.builder.ReviewUnsold(ctx, d.hasTransaction); err != nil {
			return err
		}
	}
}

// hasTransaction reports whether the chain contains tx. It makes up to five attempts, because the nodes may be offline
// or rate limiting.
func (d *decidedBlocks) hasTransaction(ctx context.Context, tx types.Hash) (found bool, err error) {
	has := func(ctx context.Context, node *builderSource) (bool, error) { return node.Has(ctx, tx) }
	for range 5 {
		if found, err = failover.First(ctx, d.nodes, has); err == nil {
			return found, nil
		}
		if err := clock.Sleep(ctx, time.Second); err != nil {
			return false, err
		}
	}
	return false, err
}

// transactionsOf downloads a block's payload and returns the hashes of its transactions.
func transactionsOf(ctx context.Context, nodes *client.Client, w *types.Words) ([]types.Hash, error) {
	if w.Header.PayloadSize == 0 {
		return nil, nil
	}
	p, err := nodes.Payload(ctx, w.Height)
	if err != nil {
		return nil, err
	}
	table := schema.Table(p.Data.Namespaces)
	if err := payload.CheckTable(table, uint64(len(p.Data.Raw))); err != nil {
		return nil, err
	}
	return payload.HashAll(p.Data.Raw, table), nil
}
