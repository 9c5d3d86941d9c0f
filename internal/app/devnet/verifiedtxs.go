package devnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// resubmitAfter is how long to wait before an undecided transaction is submitted again. This is needed because a killed
// operator loses its pending transactions.
const resubmitAfter = 5 * time.Second

// verifiedTxs counts how often each transaction occurs in the verified blocks.
type verifiedTxs struct {
	d           *Network
	tip         types.Height // the last height that was read
	fullBlocks  int          // number of blocks with transactions
	took        time.Duration
	proofWait   time.Duration       // how long a block may lack its proofs
	resubmitted map[types.Hash]bool // transactions that were submitted a second time
	mu          sync.Mutex          // guards seen
	seen        map[types.Hash]int
}

func newVerifiedTxs(d *Network, from types.Height) *verifiedTxs {
	return &verifiedTxs{d: d, tip: from - min(from, 1), proofWait: waitTimeout, resubmitted: map[types.Hash]bool{},
		seen: map[types.Hash]int{}}
}

// waitForAll reads the chain until every accepted transaction of the load is decided, and returns an error if one was
// decided twice. A lost transaction is an error, unless the node that accepted it may have been killed. It is then
// submitted again.
func (v *verifiedTxs) waitForAll(ctx context.Context, l *load) error {
	if v.d.cfg.killsHubs() { // The newest blocks only get their proofs once new hubs lead.
		v.proofWait = hubLossTimeouts * v.d.cfg.Timeout
	}
	all := func() (bool, error) { return v.hasAll(ctx, l) }
	done, err := all() // has no timeout, because its duration depends on the chain's length
	mayLose := v.d.kills.Load() > 0 && !v.d.cfg.killsHubs()
	if !done && err == nil {
		wait := waitTimeout
		if v.d.cfg.killsHubs() {
			wait = hubLossTimeouts * v.d.cfg.Timeout
		} else if mayLose {
			wait = resubmitAfter
		}
		err = waitUntil(ctx, wait, all)
	}
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil && mayLose {
		if err = v.resubmit(ctx, l); err == nil {
			err = waitUntil(ctx, waitTimeout, all)
		}
	}
	if err != nil {
		return fmt.Errorf("%d of %d accepted transactions are not decided at height %d: %w", len(v.missing(l)),
			len(l.accepted), v.tip, err)
	}
	v.d.events.emit("verified", map[string]any{"height": v.tip, "blocks": v.fullBlocks,
		"took_ms": v.took.Milliseconds()},
		"verified every namespace of %d blocks with transactions, up to height %d, in %.1f s", v.fullBlocks, v.tip,
		v.took.Seconds())
	for hash := range l.accepted {
		if v.seen[hash] != 1 && !v.resubmitted[hash] { // a resubmitted transaction may be decided twice
			return fmt.Errorf("transaction %s was decided %d times", hash, v.seen[hash])
		}
	}
	return nil
}

// missing returns the sequence numbers of the accepted transactions that are not in the chain.
func (v *verifiedTxs) missing(l *load) (out []uint64) {
	for hash, n := range l.accepted {
		if v.seen[hash] == 0 {
			out = append(out, n)
		}
	}
	return out
}

// hasAll reads the chain up to the latest block, and reports whether it contains every accepted transaction.
func (v *verifiedTxs) hasAll(ctx context.Context, l *load) (bool, error) {
	tip, err := v.d.stableOperators()[0].Height(ctx)
	if err != nil {
		return false, err
	}
	if tip > v.tip {
		began := time.Now()
		if err := v.read(ctx, v.tip+1, tip); err != nil {
			return false, err
		}
		v.tip, v.took = tip, v.took+time.Since(began)
	}
	return v.tip > 0 && len(v.missing(l)) == 0, nil
}

// resubmit submits the missing transactions again.
func (v *verifiedTxs) resubmit(ctx context.Context, l *load) error {
	for _, n := range v.missing(l) {
		ns, data := l.transaction(n)
		hash, err := v.d.stableOperators()[0].Submit(ctx, ns, data)
		if err != nil {
			return fmt.Errorf("resubmit a transaction: %w", err)
		}
		v.resubmitted[hash] = true
	}
	return nil
}

// read fetches every namespace of the blocks from from to tip, verifies it against the stake table on L1, and counts
// its transactions.
func (v *verifiedTxs) read(ctx context.Context, from, tip types.Height) error {
	full, err := v.d.fullBlocks(ctx, from, tip)
	if err != nil {
		return err
	}
	v.fullBlocks += len(full)
	verifier := client.NewFollower(v.d.tables)
	steady := v.d.stableOperators()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(8)
	for i, b := range full {
		group.Go(func() error { return v.block(ctx, verifier, steady[i%len(steady)], b) })
	}
	return group.Wait()
}

// block counts the transactions of one block. It retries while the operator is behind or restarting, but returns an
// error immediately if a proof is invalid. If the operator has pruned an old block, it reads that from the archive.
func (v *verifiedTxs) block(ctx context.Context, verifier *client.Verifier, node *client.Client, b fullBlock) error {
	var txs []payload.Transaction
	var last error
	err := waitUntil(ctx, v.proofWait, func() (bool, error) {
		var rejected *client.Error
		var unreachable *url.Error
		txs, last = Transactions(ctx, verifier, node, b.height)
		if errors.As(last, &rejected) && rejected.Status == http.StatusGone && v.d.cfg.mayBePruned(b.proposed) {
			node = v.d.nodes[0]
		}
		if errors.As(last, &rejected) || errors.As(last, &unreachable) {
			return false, nil
		}
		return true, last
	})
	if err != nil {
		return errors.Join(err, last)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, tx := range txs {
		v.seen[tx.Hash()]++
	}
	return nil
}

// Transactions returns all transactions of a block, after verifying the proof of each namespace.
func Transactions(ctx context.Context, verifier *client.Verifier, node *client.Client,
	h types.Height) (all []payload.Transaction, err error) {
	whole, err := node.Payload(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("fetch payload %d: %w", h, err)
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

// mayBePruned reports whether an operator may have pruned a block that was proposed at the given time. It allows that
// after half of the retention period, because operators count that period in L1 blocks and not in time.
func (c *Config) mayBePruned(proposed time.Time) bool {
	retention := cmp.Or(c.Retention, uint64(c.chain().Delays.Withdrawal))
	return time.Since(proposed) > time.Duration(retention)*c.BlockTime/2
}

// fullBlock is a block that contains transactions.
type fullBlock struct {
	height   types.Height
	proposed time.Time
}

// fullBlocks returns the blocks from from to tip that contain transactions.
func (d *Network) fullBlocks(ctx context.Context, from, tip types.Height) ([]fullBlock, error) {
	var full []fullBlock
	errEnd := errors.New("reached the last header")
	err := d.stableOperators()[0].Headers(ctx, from, func(h *schema.Header) error {
		words := h.Words()
		if words.Header.PayloadSize > 0 {
			full = append(full, fullBlock{words.Height, time.UnixMilli(int64(words.Header.TimestampMs))})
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
