package doppelganger

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
)

// Recovery queries peers until their answers bound what a key may have signed before it lost its voting state.
type Recovery struct {
	Self  types.Address
	Peers func() []types.Address // Returns the connected operators.
	Ask   func(ctx context.Context, to types.Address, question []byte) ([]byte, error)
	Table func(types.Epoch) (Committee, bool) // Returns the stake table of a certified epoch.
	Every time.Duration                       // The time between two rounds. The default is 1 s.
	Log   zerolog.Logger
	// Fresh replaces the responses of a quorum in a network with hubs. It returns the rank of a final block that was
	// certified after Run was called, or false if it knows of none. It may be nil.
	Fresh func() (types.Rank, bool)
}

// maxQuestions is the maximum number of concurrent requests.
const maxQuestions = 16

// Run returns the epoch, era and view that bound what the key may have signed, to pass to Vault.Return and then to the
// state machine. It keeps querying until it has that bound or ctx ends.
func (r *Recovery) Run(ctx context.Context) (types.Rank, error) {
	every := r.Every
	if every == 0 {
		every = time.Second
	}
	t := NewTally(r.Self)
	timer := time.NewTimer(every)
	defer timer.Stop()
	for {
		if err := r.round(ctx, t); err != nil {
			return types.Rank{}, err
		}
		if m, ok := t.Max(r.Table); ok {
			r.Log.Info().Stringer("highest", m).Int("answers",
				len(t.answers)).Msg("a quorum of peers has reported how far this key can have signed before its " +
				"record was lost")
			return m, nil
		}
		if r.Fresh != nil {
			if m, ok := r.Fresh(); ok {
				r.Log.Info().Stringer("highest", m).
					Msg("a new block shows how far this key can have signed before its record was lost")
				return m, nil
			}
		}
		r.Log.Warn().Int("answers",
			len(t.answers)).Msg("the slashing protection record is lost; waiting until a quorum reports its latest " +
			"views, or with hubs, until a block refers to a newly finalized Ethereum block")
		timer.Reset(every)
		select {
		case <-ctx.Done():
			return types.Rank{}, ctx.Err()
		case <-timer.C:
		}
	}
}

// Watch keeps querying peers while waits returns true. Each response carries proof of the latest signature that the
// peer has seen from this key. If that signature was made after the voting state was lost, the Detector reports another
// instance with this key.
func (r *Recovery) Watch(ctx context.Context, waits func() bool) error {
	ticker := time.NewTicker(r.Every)
	defer ticker.Stop()
	for waits() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
		if err := r.round(ctx, NewTally(r.Self)); err != nil {
			return err
		}
	}
	return nil
}

// round queries every peer once, each with a different challenge.
func (r *Recovery) round(ctx context.Context, t *Tally) error {
	var mu sync.Mutex // Guards t.
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxQuestions)
	for _, to := range r.Peers() {
		q := Question{Asker: r.Self}
		if _, err := rand.Read(q.Challenge[:]); err != nil {
			return fmt.Errorf("generate challenge: %w", err)
		}
		group.Go(func() error {
			answer, err := r.Ask(ctx, to, q.Encode())
			if err == nil {
				mu.Lock()
				err = t.Add(to, q, answer)
				mu.Unlock()
			}
			if err != nil {
				r.Log.Debug().Err(err).Stringer("operator", to).Msg(
					"failed to query peer about this key's signing history")
			}
			return ctx.Err()
		})
	}
	return group.Wait()
}
