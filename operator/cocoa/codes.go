package cocoa

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// maxCodes is the number of epochs whose erasure codes are cached. The oldest epoch is evicted first.
const maxCodes = 4

// code holds an epoch's erasure code and a pool of idle encoders.
type code struct {
	params   *savoiardi.Params
	table    *committee.Committee
	encoders chan *savoiardi.Encoder
}

// codes caches the erasure codes of recent epochs. Its slots channel limits the number of concurrent encodings.
type codes struct {
	slots chan struct{}

	mu   sync.Mutex // guards open
	open map[types.Epoch]*code
}

func newCodes(encodings int) *codes {
	return &codes{slots: make(chan struct{}, encodings), open: map[types.Epoch]*code{}}
}

// of returns the erasure code for a committee.
func (c *codes) of(t *committee.Committee) (*code, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if found := c.open[t.Epoch()]; found != nil {
		return found, nil
	}
	params, err := savoiardi.NewParams(t.Weights())
	if err != nil {
		return nil, fmt.Errorf("code of epoch %d: %w", t.Epoch(), err)
	}
	oldest := t.Epoch()
	for e := range c.open {
		oldest = min(oldest, e)
	}
	if len(c.open) >= maxCodes {
		delete(c.open, oldest)
	}
	made := &code{params: params, table: t, encoders: make(chan *savoiardi.Encoder, cap(c.slots))}
	if len(c.open) < maxCodes { // otherwise this epoch is older than all cached ones
		c.open[t.Epoch()] = made
	}
	return made, nil
}

// encode waits for a free slot, encodes a payload, and calls f with the encoder, which holds all shares until f
// returns.
func (c *codes) encode(ctx context.Context, of *code, payload []byte, table types.Hash,
	f func(savoiardi.Claim, *savoiardi.Encoder) error) error {
	select {
	case c.slots <- struct{}{}:
		defer func() { <-c.slots }()
	case <-ctx.Done():
		return ctx.Err()
	}
	var enc *savoiardi.Encoder
	select {
	case enc = <-of.encoders:
	default:
		var err error
		if enc, err = savoiardi.NewEncoder(of.params); err != nil {
			return fmt.Errorf("create an encoder: %w", err)
		}
	}
	defer func() {
		select {
		case of.encoders <- enc:
		default:
		}
	}()
	claim, err := parallel(ctx, enc, payload, table)
	if err != nil {
		return err
	}
	return f(claim, enc)
}

// parallel erasure-codes a payload on all cores.
func parallel(ctx context.Context, enc *savoiardi.Encoder, payload []byte, table types.Hash) (savoiardi.Claim, error) {
	if err := enc.Start(payload, table, enc.Params().KeepAll()); err != nil {
		return savoiardi.Claim{}, err
	}
	workers := make([]*savoiardi.Worker, min(runtime.GOMAXPROCS(0), enc.Stripes()))
	for i := range workers {
		workers[i] = enc.Worker(i)
	}
	var next atomic.Int64
	stripes, stop := errgroup.WithContext(ctx)
	for _, w := range workers {
		stripes.Go(func() error {
			for j := int(next.Add(1)) - 1; j < enc.Stripes(); j = int(next.Add(1)) - 1 {
				if err := stop.Err(); err != nil {
					return err
				}
				if err := w.Stripe(j); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := stripes.Wait(); err != nil {
		return savoiardi.Claim{}, err
	}
	var roots errgroup.Group
	for i, w := range workers {
		n := enc.Params().N
		roots.Go(func() error {
			w.Roots(i*n/len(workers), (i+1)*n/len(workers))
			return nil
		})
	}
	if err := roots.Wait(); err != nil {
		return savoiardi.Claim{}, err
	}
	return enc.Finish(), nil
}
