package poster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/internal/heads"
)

const (
	// failuresBeforeUnhealthy is how many calls of Step or balance checks must fail in a row before Health reports the
	// error.
	failuresBeforeUnhealthy = 3
	// reserveGas is the gas that an idle account must be able to pay for. It is about that of posting one checkpoint to
	// the light client.
	reserveGas = 500_000
	// maxPendingBlocks is the number of blocks for which a transaction may be pending before Health reports it.
	maxPendingBlocks = 32

	// The balance is read more often while there is a problem, so that a refill is noticed quickly.
	balanceInterval          = time.Minute
	balanceIntervalOnProblem = 5 * time.Second
)

var errFeesAboveBudget = errors.New("gas costs more than account.max_cost_gwei allows")

// health is what Poster.Health and Poster.Balance report. Its mutex guards all fields, so that a health check never
// waits for a step.
type health struct {
	mu      sync.Mutex
	balance *big.Int
	low     error // the balance does not cover reserveGas
	checked time.Time
	steps   streak
	reads   streak // Failures to read the balance.
	delays  streak // Steps in which a transaction was overdue or could not be mined.
	newest  heads.Newest
	stale   error // The newest block was too old when the balance was last read.
}

// streak counts consecutive failures.
type streak struct {
	count int
	last  error
}

func (s *streak) record(err error) {
	if s.count, s.last = s.count+1, err; err == nil {
		s.count = 0
	}
}

// Health returns nil if the account can send transactions. Otherwise, the error names the account and the reason: the
// balance is too low, fees exceed the budget, transactions are not mined, the Ethereum endpoints are stale, or they,
// the pool or the signer keep failing.
func (p *Poster) Health() error {
	stuck := p.stuck()
	h := &p.health
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.reads.count >= failuresBeforeUnhealthy {
		return fmt.Errorf("account %s cannot reach Ethereum: %w", p.signer.Address, h.reads.last)
	}
	var delayed error
	if h.delays.count >= failuresBeforeUnhealthy {
		delayed = fmt.Errorf("account %s: %w", p.signer.Address, h.delays.last)
	}
	return errors.Join(cmp.Or(stuck, h.low), h.stale, delayed)
}

// stuck returns the reason why the current jobs cannot be sent, or nil if there is none or it may be temporary.
func (p *Poster) stuck() error {
	h := &p.health
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case errors.Is(h.steps.last, ErrInsufficientFunds):
		return h.steps.last
	case h.steps.count >= failuresBeforeUnhealthy:
		return fmt.Errorf("account %s cannot send transactions: %w", p.signer.Address, h.steps.last)
	default:
		return nil
	}
}

// Balance returns the account's last known balance in wei, or nil if it has not been read yet. Run refreshes it at
// least once a minute.
func (p *Poster) Balance() *big.Int {
	p.health.mu.Lock()
	defer p.health.mu.Unlock()
	if p.health.balance == nil {
		return nil
	}
	return new(big.Int).Set(p.health.balance)
}

// watchBalance reads the account's balance periodically. A service such as the slasher may send nothing for months, and
// must not find out only then that it cannot pay.
func (p *Poster) watchBalance(ctx context.Context) {
	if !p.health.balanceDue(time.Now()) || p.acquire(ctx) != nil {
		return
	}
	defer p.release()
	v, err := p.readChain(ctx)
	if err == nil {
		err = p.checkBalance(ctx, v, nil, new(big.Int))
	}
	// A low balance is not a failure to read it, and recordBalance has already recorded it.
	if errors.Is(err, ErrInsufficientFunds) {
		err = nil
	}
	p.health.mu.Lock()
	defer p.health.mu.Unlock()
	p.health.checked = time.Now()
	p.health.reads.record(err)
	if v != nil {
		p.health.newest.Saw(v.head)
		p.health.stale = p.health.newest.Stale()
	}
}

// watchDelay records whether the journal's transactions are being mined.
func (p *Poster) watchDelay(v *chainState) {
	err, head := p.nonceGap(v), v.head.Number.Uint64()
	for _, s := range p.j.Nonces {
		if s.Nonce == v.used && len(s.Attempts) > 0 && head > s.Attempts[0].SentAt+maxPendingBlocks {
			err = fmt.Errorf("transaction %s is not mined, although its nonce was first sent %d blocks ago; check the "+
				"fee limit and the endpoints", s.last().Tx, head-s.Attempts[0].SentAt)
		}
	}
	p.health.mu.Lock()
	defer p.health.mu.Unlock()
	if p.health.delays.record(err); p.health.delays.count == failuresBeforeUnhealthy {
		p.log.Warn().Err(err).Msg("transactions are not being mined")
	}
}

// nonceGap returns an error if the journal is ahead of the account, and has no pending transaction for the account's
// next nonce. None of its transactions can then be mined, at any fee.
func (p *Poster) nonceGap(v *chainState) error {
	if slices.ContainsFunc(p.j.Nonces, func(s *nonceEntry) bool { return s.Nonce == v.used }) {
		return nil
	}
	for _, s := range slices.Concat(p.j.Nonces, p.j.Settled) {
		if s.Nonce >= v.used {
			return fmt.Errorf("the transaction journal has used nonce %d, but the next nonce at block %d is %d: "+
				"the endpoints are behind, or a development chain was recreated, which needs an empty data_dir",
				s.Nonce, v.head.Number, v.used)
		}
	}
	return nil
}

func (h *health) balanceDue(now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.low != nil || h.reads.count > 0 || h.newest.Stale() != nil {
		return now.Sub(h.checked) >= balanceIntervalOnProblem
	}
	return now.Sub(h.checked) >= balanceInterval
}

func (h *health) recordBalance(account common.Address, balance *big.Int, v *chainState) {
	h.mu.Lock()
	defer h.mu.Unlock()
	reserve := new(big.Int).Mul(big.NewInt(reserveGas), new(big.Int).Add(v.head.BaseFee, v.tip))
	h.balance, h.low = balance, covers(account, balance, reserve)
	h.reads.record(nil)
}

func (h *health) recordStep(err error, overBudget bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil && overBudget {
		err = errFeesAboveBudget
	}
	// A node that is still indexing fails receipt lookups for a while, but transactions are sent all the same.
	if err != nil && strings.Contains(err.Error(), "indexing is in progress") {
		return
	}
	h.steps.record(err)
}
