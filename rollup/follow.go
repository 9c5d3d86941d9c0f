package rollup

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// follow derives rollup blocks until ctx ends or derivation fails. Whenever derivation lacks input, follow waits for an
// L1 update or stores the next sequencer block. It keeps storing blocks during a sequencer outage (a period without
// checkpoints), because the operators may have pruned them by the time it ends.
func (n *Node) follow(ctx context.Context) error {
	var current *download
	defer func() { current.stop() }()
	for ctx.Err() == nil {
		updated := n.l1.Updated()
		progressed, err := n.step(ctx)
		if errors.Is(err, errL1Unavailable) && ctx.Err() == nil {
			n.log.Warn().Err(err).Msg("the next rollup block needs data from Ethereum; retrying")
			progressed, err = true, clock.Sleep(ctx, time.Second)
		}
		if err != nil {
			return err
		}
		if progressed {
			continue
		}
		height, err := n.missingHeight()
		if err != nil {
			return err
		}
		n.wanted.Store(uint64(height))
		if current == nil || current.next != height {
			current.stop()
			current = n.startDownload(ctx, height)
		}
		select {
		case <-updated:
		case <-n.sold.woken():
		case <-current.done:
			return current.err
		case namespaces := <-current.blocks:
			if err := n.blocks.put(namespaces); err != nil {
				return err
			}
			current.next++
		case d := <-current.deliveries:
			if err := n.blocks.putDelivery(d); err != nil {
				return err
			}
			current.next = d.next
		}
	}
	return ctx.Err()
}

// download is a goroutine that receives verified sequencer blocks from the operators.
type download struct {
	blocks chan []*client.Namespace // one block at a time, with a namespace for each chain
	next   types.Height             // the height of the next block; the receiver updates it
	cancel context.CancelFunc
	done   chan struct{} // closed after err is set
	err    error

	deliveries chan delivery // replaces blocks on a rollup with an encrypted mempool or fair ordering
}

func (n *Node) startDownload(ctx context.Context, first types.Height) *download {
	n.log.Info().Uint64("block", number(n.own().CurrentBlock())).Uint64("from_height", uint64(first)).
		Msg("following the sequencer")
	ctx, cancel := context.WithCancel(ctx)
	d := &download{blocks: make(chan []*client.Namespace), next: first, cancel: cancel, done: make(chan struct{})}
	d.deliveries = make(chan delivery)
	go func() {
		defer close(d.done)
		if n.genesis.isProtected() {
			d.err = n.followProtected(ctx, first, d.deliveries)
			return
		}
		d.err = n.followAll(ctx, first, d.blocks)
	}()
	return d
}

func (n *Node) namespaces() []types.NamespaceID { return n.genesis.Namespaces() }

// stop ends the download and waits for it. It does nothing if d is nil.
func (d *download) stop() {
	if d != nil {
		d.cancel()
		<-d.done
	}
}

// streamBuffer is the number of sequencer blocks by which the stream of one namespace may be ahead of the others.
const streamBuffer = 8

// followAll sends every sequencer block, starting with first, once it has received and verified all the namespaces.
func (n *Node) followAll(ctx context.Context, first types.Height, out chan<- []*client.Namespace) error {
	namespaces, follow := n.namespaces(), n.from.Nodes.FollowRaw
	if n.genesis.Terms.Blobs {
		follow = n.followBlobs
	}
	group, ctx := errgroup.WithContext(ctx)
	streams := make([]chan *client.Namespace, len(namespaces))
	for i, id := range namespaces {
		streams[i] = make(chan *client.Namespace, streamBuffer)
		group.Go(func() error {
			return follow(ctx, n.from.Verifier, first, id, func(b *client.Namespace) error {
				return sendOrCancel(ctx, streams[i], b)
			})
		})
	}
	group.Go(func() error {
		for {
			all := make([]*client.Namespace, len(streams))
			for i, stream := range streams {
				select {
				case all[i] = <-stream:
				case <-ctx.Done():
					return ctx.Err()
				}
			}
			if err := sendOrCancel(ctx, out, all); err != nil {
				return err
			}
		}
	})
	return group.Wait()
}

func sendOrCancel[T any](ctx context.Context, to chan<- T, value T) error {
	select {
	case to <- value:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
