package rollup

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"
)

const (
	// backlogAccounts limits the accounts in a backlog. The pooled transactions of further ones execute publicly.
	backlogAccounts = 256
	// backlogLifetime is how long an account stays in a backlog without progress.
	backlogLifetime = 10 * time.Second
	// backlogRequests is the number of pooled transactions that a node forwards at a time.
	backlogRequests = 16
)

// backlog is the set of accounts that have just used the wallet port, and that have transactions in the pool. Those
// would only execute at the end of a block. Until then, the preconfer rejects the account's next nonce, which then goes
// into the pool too, and so on. The node ends this by offering pooled transactions to the preconfer in their turn.
type backlog struct {
	added chan struct{} // signals that an account may be ready

	mu      sync.Mutex // guards expires
	expires map[common.Address]time.Time
}

func newBacklog() *backlog {
	return &backlog{added: make(chan struct{}, 1), expires: map[common.Address]time.Time{}}
}

// add has an account checked at once.
func (b *backlog) add(account common.Address) {
	b.keep(account, time.Now().Add(backlogLifetime))
	select {
	case b.added <- struct{}{}:
	default: // a signal is already pending
	}
}

// keep has an account checked later, unless it has expired.
func (b *backlog) keep(account common.Address, expires time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.expires) < backlogAccounts && expires.After(time.Now()) && expires.After(b.expires[account]) {
		b.expires[account] = expires
	}
}

// take removes and returns all accounts.
func (b *backlog) take() map[common.Address]time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := b.expires
	b.expires = map[common.Address]time.Time{}
	return taken
}

// forwardBacklog offers the backlog's transactions to the preconfer until ctx ends.
func (w *walletAPI) forwardBacklog(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-w.backlog.added:
		case <-time.After(overdueInterval): // a block, or a request to another node, can also close a gap
		}
		if w.s.currentRound() != nil {
			w.forwardNext(ctx, w.backlog.take())
		}
	}
}

// forwardNext offers each account's next transaction. If the preconfer rejects it, the account leaves the backlog, so a
// wallet's request causes at most one additional request that fails.
func (w *walletAPI) forwardNext(ctx context.Context, accounts map[common.Address]time.Time) {
	if len(accounts) == 0 {
		return
	}
	db, _, err := w.s.latest()
	if err != nil {
		w.s.d.log.Warn().Err(err).Msg("failed to read the open block; pooled transactions are submitted publicly")
		return
	}
	var requests errgroup.Group
	requests.SetLimit(backlogRequests)
	for account, expires := range accounts {
		nonce := db.GetNonce(account)
		switch txs := w.pooled(account, nonce); {
		case len(txs) == 0:
		case txs[0].Nonce() > nonce:
			w.backlog.keep(account, expires)
		default:
			requests.Go(func() error {
				if err := w.preconfirm(ctx, txs[0]); err == nil {
					w.backlog.add(account)
				} else if errors.Is(err, errOnlyPublic) || errors.Is(err, errNoPreconfer) { // no request was sent
					w.backlog.keep(account, expires)
				}
				return nil
			})
		}
	}
	_ = requests.Wait() // the functions return no errors
}
