package operator

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/api"
)

// Consensus needs the same RPCs, and anybody may look at the page. Where they have forgotten old logs, or give them ten
// blocks at a time, a reading is given up soon and not tried again for long.
const (
	accountTimeout = 10 * time.Second
	historyPause   = time.Hour
)

// accountReader reads the delays and rewards of this node's operator while somebody looks at them.
type accountReader struct {
	self  types.Address
	head  func() types.L1Ref // finalized
	now   func() time.Time
	asked chan struct{} // holds a token when somebody looked
	log   zerolog.Logger

	// run owns these.
	l1       Ethereum
	history  *registry.History // nil: this node has no real Ethereum
	extendAt time.Time         // no older logs are asked for before

	mu      sync.Mutex
	account schema.Account // replaced, never changed
}

func newAccountReader(l1 finalizedChain, self types.Address, head func() types.L1Ref, now func() time.Time,
	log zerolog.Logger) *accountReader {
	r := &accountReader{self: self, head: head, now: now, asked: make(chan struct{}, 1), log: log,
		account: schema.Account{Delays: []schema.Delay{}, Rewards: []schema.Reward{}}}
	if e, ok := l1.(Ethereum); ok {
		r.l1, r.history = e, registry.NewHistory(e.Chain, e.deployment, self)
	}
	return r
}

var _ api.AccountReader = (*apiView)(nil)

// Account implements api.AccountReader.
func (v *apiView) Account() schema.Account {
	select {
	case v.account.asked <- struct{}{}:
	default:
	}
	account, left := v.account.known(), v.standing.epochsLeft()
	account.Changes = []schema.TableChange{}
	for _, change := range slices.Sorted(maps.Keys(left)) {
		account.Changes = append(account.Changes,
			schema.TableChange{Kind: string(change), Epochs: uint64(left[change])})
	}
	return account
}

func (r *accountReader) known() schema.Account {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.account
}

// run reads until ctx ends. What L1 refuses is tried again with a later look.
func (r *accountReader) run(ctx context.Context) error {
	for r.history != nil {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.asked:
		}
		pause := newsPause
		if err := r.read(ctx); err != nil {
			r.log.Debug().Err(err).Msg("delays and rewards not read; tried again while somebody looks at them")
			pause = time.Minute
		}
		if err := clock.Sleep(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// read asks L1 nothing while it has finalized nothing and the history does not grow.
func (r *accountReader) read(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, accountTimeout)
	defer cancel()
	head := r.head()
	if err := r.history.Advance(ctx, head); err != nil {
		r.history = registry.NewHistory(r.l1.Chain, r.l1.deployment, r.self) // the gap would only grow
		return err
	}
	r.extendHistory(ctx)
	if known := r.known(); known.L1Block == head.Number && known.From == r.history.From {
		return nil
	}
	delays, err := registry.ReadDelays(ctx, r.l1.Chain, r.l1.deployment, r.self, head, r.history)
	if err != nil {
		return err
	}
	pace, err := registry.ReadPace(ctx, r.l1.Chain, head)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.account = accountOf(r.history, delays, pace)
	return nil
}

func (r *accountReader) extendHistory(ctx context.Context) {
	if r.now().Before(r.extendAt) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, accountTimeout/2)
	defer cancel()
	if err := r.history.Extend(ctx); err != nil {
		r.extendAt = r.now().Add(historyPause)
		r.log.Debug().Err(err).Msg("older rewards not read")
	}
}

func accountOf(h *registry.History, delays []registry.Delay, pace registry.Pace) schema.Account {
	a := schema.Account{L1Block: pace.Block, From: h.From, Complete: h.Complete(),
		Delays: make([]schema.Delay, len(delays)), Rewards: make([]schema.Reward, len(h.Rewards))}
	for i, d := range delays {
		a.Delays[i] = schema.Delay{Kind: string(d.Kind), L1Block: d.Ends,
			Ends: uint64(max(0, pace.At(d.Ends).UnixMilli()))}
	}
	for i, r := range h.Rewards {
		a.Rewards[i] = schema.Reward{Token: r.Token, Symbol: r.Symbol, Decimals: r.Decimals, Amount: r.Amount.String(),
			Start: uint64(r.Start), Duration: uint64(r.Duration), L1Block: r.L1Block}
	}
	return a
}
