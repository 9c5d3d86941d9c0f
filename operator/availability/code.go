package availability

import (
	"context"
	"fmt"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// acquire takes a token from a semaphore, or returns the error of ctx.
func acquire(ctx context.Context, tokens chan struct{}) error {
	select {
	case tokens <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// withEncoder runs f with an erasure encoder for the epoch, once the semaphore tokens has a free slot.
func withEncoder(ctx context.Context, tokens chan struct{}, e *epoch, f func(*savoiardi.Encoder) error) error {
	if err := acquire(ctx, tokens); err != nil {
		return err
	}
	defer func() { <-tokens }()
	var encoder *savoiardi.Encoder
	select {
	case encoder = <-e.encoders:
	default:
		var err error
		if encoder, err = savoiardi.NewEncoder(e.params, savoiardi.WithGoroutines(2)); err != nil {
			return err
		}
	}
	defer func() {
		encoder.Release()
		select {
		case e.encoders <- encoder:
		default:
		}
	}()
	return f(encoder)
}

// encode erasure-codes a payload on several cores. If the payload was just decoded from shards, from holds those
// shards, which are then not hashed again. Otherwise from is nil.
func (l *Layer) encode(ctx context.Context, enc *savoiardi.Encoder, payload []byte, table types.Hash,
	keep savoiardi.Keep, from *savoiardi.Recovery) (savoiardi.Claim, error) {
	if err := enc.Start(payload, table, keep); err != nil {
		return savoiardi.Claim{}, err
	}
	if from != nil {
		if err := enc.SkipHashing(from); err != nil {
			return savoiardi.Claim{}, err
		}
	}
	workers := make([]*savoiardi.Worker, min(l.cfg.Cores, enc.Stripes()))
	for i := range workers {
		workers[i] = enc.Worker(i)
	}
	if err := l.parallel(ctx, len(workers), enc.Stripes(), func(w, j int) error {
		return workers[w].Stripe(j)
	}); err != nil {
		return savoiardi.Claim{}, err
	}
	n := enc.Params().N
	err := l.parallel(ctx, len(workers), len(workers), func(w, j int) error {
		workers[w].Roots(j*n/len(workers), (j+1)*n/len(workers))
		return nil
	})
	if err != nil {
		return savoiardi.Claim{}, err
	}
	return enc.Finish(), nil
}

// decode decodes a payload from its shards in parallel. It does not compare the result with the commitment.
func (l *Layer) decode(ctx context.Context, enc *savoiardi.Encoder, r *savoiardi.Recovery) ([]byte, error) {
	if err := r.Start(); err != nil {
		return nil, err
	}
	if err := l.parallel(ctx, l.cfg.Cores, r.Stripes(), func(_, j int) error { return r.Stripe(enc, j) }); err != nil {
		return nil, err
	}
	return r.Payload(), nil
}

// parallel runs jobs 0 to n-1 on at most workers goroutines, and waits for them.
func (l *Layer) parallel(ctx context.Context, workers, n int, job func(worker, j int) error) error {
	var next atomic.Int64
	work := func(ctx context.Context, w int) error {
		for j := int(next.Add(1)) - 1; j < n; j = int(next.Add(1)) - 1 {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := job(w, j); err != nil {
				return err
			}
		}
		return nil
	}
	if workers = min(workers, n); workers == 1 {
		return work(ctx, 0)
	}
	g, ctx := errgroup.WithContext(ctx)
	for w := range workers {
		g.Go(func() error { return work(ctx, w) })
	}
	return g.Wait()
}

// verifyShare verifies a share. It hashes the shards in parallel on the available cores.
func (l *Layer) verifyShare(ctx context.Context, e *epoch, c savoiardi.Claim, i types.OperatorIndex,
	raw []byte) (savoiardi.Piece, error) {
	share, err := e.params.DecodeShare(i, c.Size, raw)
	if err != nil {
		return savoiardi.Piece{}, err
	}
	_, count := e.params.Range(i)
	size, roots := e.params.ShardSize(c.Size), make([]types.Hash, count)
	parts := min(count, l.cfg.Cores)
	err = l.parallel(ctx, parts, parts, func(_, j int) error {
		if err := acquire(ctx, l.cores); err != nil {
			return err
		}
		defer func() { <-l.cores }()
		lo, hi := j*count/parts, (j+1)*count/parts
		savoiardi.HashShards(roots[lo:hi], share.Data[lo*size:hi*size], size)
		return nil
	})
	if err != nil {
		return savoiardi.Piece{}, fmt.Errorf("hash share of operator %d: %w", i, err)
	}
	return e.params.VerifyHashed(c, i, share, roots)
}
