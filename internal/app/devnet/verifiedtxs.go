package devnet

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// resubmitAfter is when a user who does not see a transaction decided submits it again: an operator that is killed
// forgets what waited there.
const resubmitAfter = 5 * time.Second

// verifiedTxs is what the verifier accepted of the chain: every transaction, and how often it was decided.
type verifiedTxs struct {
	d           *Network
	tip         types.Height // read so far
	fullBlocks  int          // blocks with transactions
	took        time.Duration
	resubmitted map[types.Hash]bool // submitted a second time
	mu          sync.Mutex          // guards seen
	seen        map[types.Hash]int
}

func newVerifiedTxs(d *Network, from types.Height) *verifiedTxs {
	return &verifiedTxs{d: d, tip: from - min(from, 1), resubmitted: map[types.Hash]bool{}, seen: map[types.Hash]int{}}
}

// waitForAll reads the chain until all that a load had accepted is decided, and none of it twice. What got lost with a
// killed program is submitted again, as a user would; when none was killed, nothing may be lost.
func (b *verifiedTxs) waitForAll(ctx context.Context, l *load) error {
	all := func() (bool, error) { return b.hasAll(ctx, l) }
	done, err := all() // takes as long as the chain is
	if !done && err == nil {
		wait := patience
		if b.d.kills.Load() > 0 {
			wait = resubmitAfter
		}
		err = waitUntil(ctx, wait, all)
	}
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil && b.d.kills.Load() > 0 {
		if err = b.resubmit(ctx, l); err == nil {
			err = waitUntil(ctx, patience, all)
		}
	}
	if err != nil {
		return fmt.Errorf("%d of %d accepted transactions are not decided at height %d: %w", len(b.missing(l)),
			len(l.accepted), b.tip, err)
	}
	b.d.events.tell("verified", map[string]any{"height": b.tip, "blocks": b.fullBlocks,
		"took_ms": b.took.Milliseconds()},
		"every namespace of %d blocks with transactions (height %d) verified in %.1f s", b.fullBlocks, b.tip,
		b.took.Seconds())
	for hash := range l.accepted {
		if b.seen[hash] != 1 && !b.resubmitted[hash] { // who submits again may be decided again
			return fmt.Errorf("transaction %s was decided %d times", hash, b.seen[hash])
		}
	}
	return nil
}

// missing are the numbers of accepted transactions that the chain does not hold.
func (b *verifiedTxs) missing(l *load) (out []uint64) {
	for hash, n := range l.accepted {
		if b.seen[hash] == 0 {
			out = append(out, n)
		}
	}
	return out
}

// hasAll reads on, up to the newest block, and reports whether everything is there.
func (b *verifiedTxs) hasAll(ctx context.Context, l *load) (bool, error) {
	tip, err := b.d.unchangedOperators()[0].Height(ctx)
	if err != nil {
		return false, err
	}
	if tip > b.tip {
		began := time.Now()
		if err := b.read(ctx, b.tip+1, tip); err != nil {
			return false, err
		}
		b.tip, b.took = tip, b.took+time.Since(began)
	}
	return b.tip > 0 && len(b.missing(l)) == 0, nil
}

// resubmit gives an operator what the chain does not hold.
func (b *verifiedTxs) resubmit(ctx context.Context, l *load) error {
	for _, n := range b.missing(l) {
		ns, data := l.transaction(n)
		hash, err := b.d.unchangedOperators()[0].Submit(ctx, ns, data)
		if err != nil {
			return fmt.Errorf("submit again: %w", err)
		}
		b.resubmitted[hash] = true
	}
	return nil
}

// read fetches every namespace of every block from one height to another, verifies it against the table on L1 alone,
// and counts each transaction.
func (b *verifiedTxs) read(ctx context.Context, from, tip types.Height) error {
	full, err := b.d.fullBlocks(ctx, from, tip)
	if err != nil {
		return err
	}
	b.fullBlocks += len(full)
	verifier := client.NewFollower(b.d.tables)
	steady := b.d.unchangedOperators()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(8)
	for i, h := range full {
		group.Go(func() error { return b.block(ctx, verifier, steady[i%len(steady)], h) })
	}
	return group.Wait()
}

// block counts one block's transactions. An operator that is behind, or was killed and starts again, is asked until it
// has the block and its proof; a proof that is wrong ends it at once.
func (b *verifiedTxs) block(ctx context.Context, verifier *client.Verifier, node *client.Client, h types.Height) error {
	var txs []payload.Transaction
	var last error
	err := waitUntil(ctx, patience, func() (bool, error) {
		var refused *client.Error
		var unreachable *url.Error
		txs, last = Transactions(ctx, verifier, node, h)
		if errors.As(last, &refused) || errors.As(last, &unreachable) {
			return false, nil
		}
		return true, last
	})
	if err != nil {
		return errors.Join(err, last)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, tx := range txs {
		b.seen[tx.Hash()]++
	}
	return nil
}

// Transactions is every transaction of a block, each namespace by its proof.
func Transactions(ctx context.Context, verifier *client.Verifier, node *client.Client,
	h types.Height) (all []payload.Transaction, err error) {
	whole, err := node.Payload(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("payload %d: %w", h, err)
	}
	for _, row := range whole.Data.Namespaces {
		ns, err := node.Verified(ctx, verifier, h, types.NamespaceID(row.ID))
		if err != nil {
			return nil, fmt.Errorf("verify namespace %d of height %d: %w", row.ID, h, err)
		}
		all = append(all, ns.Transactions...)
	}
	return all, nil
}

// fullBlocks lists the heights in a range whose blocks have transactions.
func (d *Network) fullBlocks(ctx context.Context, from, tip types.Height) ([]types.Height, error) {
	var full []types.Height
	errEnd := errors.New("that was the last one")
	err := d.unchangedOperators()[0].Headers(ctx, from, func(h *schema.Header) error {
		words := h.Words()
		if words.Header.PayloadSize > 0 {
			full = append(full, words.Height)
		}
		if words.Height >= tip {
			return errEnd
		}
		return nil
	})
	if !errors.Is(err, errEnd) {
		return nil, fmt.Errorf("read headers: %w", err)
	}
	return full, nil
}
