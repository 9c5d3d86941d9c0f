package l1reader

import (
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// These are the timeout for reading the operator's account from L1, and the delay before older logs are requested
// again. Any visitor of the web page can trigger these reads, and they share their RPC endpoints with consensus. If the
// endpoints have pruned old logs, or only serve a few blocks per request, a read therefore times out quickly and is not
// retried for a long time.
const (
	accountTimeout       = 10 * time.Second
	historyRetryInterval = time.Hour
)

// Account reads the operator's rewards, and the waiting periods that are running for it, from L1. It only does so
// while API clients request them.
type Account struct {
	l1         *chain.Chain
	deployment *deployment.Deployment
	self       types.Address
	head       func() types.L1Ref // Returns the latest finalized L1 block.
	now        func() time.Time
	requested  chan struct{} // Holds a token if a client has requested the account.
	log        zerolog.Logger

	// Only Run accesses these fields.
	history  *registry.History // Nil if the node is not connected to a real Ethereum chain.
	extendAt time.Time         // Older logs are not requested before this time.

	mu      sync.Mutex
	account schema.Account // Replaced as a whole, and never modified in place.
}

// NewAccount returns a reader whose account stays empty if l1 is nil.
func NewAccount(l1 *chain.Chain, d *deployment.Deployment, self types.Address, head func() types.L1Ref,
	now func() time.Time, log zerolog.Logger) *Account {
	r := &Account{l1: l1, deployment: d, self: self, head: head, now: now, requested: make(chan struct{}, 1), log: log,
		account: schema.Account{Delays: []schema.Delay{}, Rewards: []schema.Reward{}}}
	if l1 != nil {
		r.history = registry.NewHistory(l1, d, self)
	}
	return r
}

// Latest returns the cached account, and triggers a refresh in the background.
func (r *Account) Latest() schema.Account {
	select {
	case r.requested <- struct{}{}:
	default:
	}
	return r.known()
}

func (r *Account) known() schema.Account {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.account
}

// Run refreshes the account after each request until ctx ends. A failed read is retried after a later request.
func (r *Account) Run(ctx context.Context) error {
	for r.history != nil {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.requested:
		}
		pollInterval := minPollInterval
		if err := r.read(ctx); err != nil {
			r.log.Debug().Err(err).Msg("failed to read this operator's withdrawal delays and rewards for the web page")
			pollInterval = time.Minute
		}
		if err := clock.Sleep(ctx, pollInterval); err != nil {
			return err
		}
	}
	return nil
}

// read updates the operator's account from L1. It only reads the waiting periods again if L1 has finalized a new block
// or the history of the operator's logs has grown.
func (r *Account) read(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, accountTimeout)
	defer cancel()
	head := r.head()
	if err := r.history.Advance(ctx, head); err != nil {
		// The history of the operator's L1 logs could not reach the latest finalized block. Start a new one, because
		// the range of unread blocks would only grow.
		r.history = registry.NewHistory(r.l1, r.deployment, r.self)
		return err
	}
	r.extendHistory(ctx)
	if known := r.known(); known.L1Block == head.Number && known.From == r.history.From {
		return nil
	}
	delays, err := registry.ReadDelays(ctx, r.l1, r.deployment, r.self, head, r.history)
	if err != nil {
		return err
	}
	pace, err := registry.ReadPace(ctx, r.l1, head)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.account = accountOf(r.history, delays, pace)
	return nil
}

func (r *Account) extendHistory(ctx context.Context) {
	if r.now().Before(r.extendAt) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, accountTimeout/2)
	defer cancel()
	if err := r.history.Extend(ctx); err != nil {
		r.extendAt = r.now().Add(historyRetryInterval)
		r.log.Debug().Err(err).Msg("failed to read this operator's older rewards from Ethereum for the web page")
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
