package vouchers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
)

const (
	// depositLifetime is how long a Payee relies on a deposit that it has read. It reads a deposit that is too small
	// again after retryAfter.
	depositLifetime = time.Minute
	retryAfter      = 2 * time.Second
	// While a deposit is read again, a Payee uses the previous value if that is at most staleLifetime old. A leader's
	// deadline can be shorter than a request to Ethereum, and its views can be many minutes apart.
	staleLifetime = time.Hour
	readTimeout   = 30 * time.Second
	// maxUnknownReads limits the reads per second for payers without a voucher, because anyone can name such a payer.
	maxUnknownReads = 20
)

// ErrBusy means that too many unknown payers were looked up on Ethereum in this second. Retry later.
var ErrBusy = errors.New("too many requests for unknown payers")

// ErrUnderpaid means that a voucher adds less than a price to what its payer has already paid.
var ErrUnderpaid = errors.New("the voucher does not pay the price")

// Deposit is the state of a payer in the contract, with respect to one payee.
type Deposit struct {
	BalanceGwei  uint64 // The balance backs the vouchers of all payees.
	Leaving      bool   // The payer has given notice that it will withdraw the balance.
	RedeemedGwei uint64 // The total that this payee has redeemed.
}

// Deposits reads a Vouchers contract at a finalized Ethereum block. Package avs/market implements it.
type Deposits interface {
	Contract() Contract
	Deposit(ctx context.Context, payer, payee types.Address) (Deposit, error)
}

// PayeeConfig holds the settings and dependencies of a Payee.
type PayeeConfig struct {
	Dir      string        // The directory in which the vouchers are stored.
	Self     types.Address // The account that the vouchers pay.
	Deposits Deposits
	Now      func() time.Time
}

// Payee verifies and stores the vouchers that one account receives. It is safe for concurrent use.
type Payee struct {
	cfg     PayeeConfig
	ledger  *ledger
	running sync.WaitGroup // The reads of deposits.

	mu           disklock.Mutex // Guards the fields below, and the ledger's files.
	records      map[types.Address]Record
	deposits     map[types.Address]cachedDeposit
	reads        map[types.Address]*depositRead
	second       int64 // The Unix time for which unknownReads is counted.
	unknownReads int
	closed       bool
}

type cachedDeposit struct {
	Deposit
	at time.Time
}

// depositRead is a request for a payer's deposit. It continues after its caller's deadline, and fills the cache.
type depositRead struct {
	cancel  context.CancelFunc
	done    chan struct{} // It is closed once the fields below are set.
	deposit Deposit
	err     error
}

// OpenPayee returns a Payee with the vouchers in cfg.Dir. It fails if another Payee uses that directory.
func OpenPayee(cfg PayeeConfig) (*Payee, error) {
	l, records, err := openLedger(cfg.Dir, kindReceived, cfg.Deposits.Contract())
	if err != nil {
		return nil, err
	}
	p := &Payee{cfg: cfg, ledger: l, records: map[types.Address]Record{}, deposits: map[types.Address]cachedDeposit{},
		reads: map[types.Address]*depositRead{}}
	for _, r := range records {
		if r.Payee == cfg.Self {
			p.records[r.Payer] = r
		}
	}
	return p, nil
}

// Close ends the requests to Ethereum, and releases the directory.
func (p *Payee) Close() error {
	p.mu.Lock()
	for _, r := range p.reads {
		r.cancel()
	}
	p.closed = true
	p.mu.Unlock()
	p.running.Wait()
	return p.ledger.lock.Close()
}

// Contract returns the contract whose vouchers the Payee accepts.
func (p *Payee) Contract() Contract { return p.cfg.Deposits.Contract() }

// Record returns what a payer has paid and spent.
func (p *Payee) Record(ctx context.Context, payer types.Address) (Record, error) {
	d, err := p.deposit(ctx, payer, depositLifetime)
	if err != nil {
		return Record{}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.record(payer, d), nil
}

// Cached is like Record, but does not read the contract.
func (p *Payee) Cached(payer types.Address) Record {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.record(payer, p.deposits[payer].Deposit)
}

// record returns the stored record of a payer. If the contract has paid out more, the files were lost or restored from
// a backup. The redeemed amount then counts as spent, so that an old voucher buys nothing. The caller must hold mu.
func (p *Payee) record(payer types.Address, d Deposit) Record {
	r := p.records[payer]
	r.Contract, r.Payer, r.Payee = p.Contract(), payer, p.cfg.Self
	if d.RedeemedGwei > r.TotalGwei {
		r.Received, r.SpentGwei = Received{TotalGwei: d.RedeemedGwei}, d.RedeemedGwei
	}
	return r
}

// Covers returns an error that wraps ErrDeposit unless the payer's deposit covers a voucher with the given total.
func (p *Payee) Covers(ctx context.Context, payer types.Address, totalGwei uint64) error {
	_, err := p.covering(ctx, payer, totalGwei)
	return err
}

func (p *Payee) covering(ctx context.Context, payer types.Address, total uint64) (d Deposit, err error) {
	for _, age := range []time.Duration{depositLifetime, retryAfter} {
		if d, err = p.deposit(ctx, payer, age); err != nil {
			return d, err
		}
		if !d.Leaving && total-min(total, d.RedeemedGwei) <= d.BalanceGwei {
			return d, nil
		}
	}
	if d.Leaving {
		return d, fmt.Errorf("%w: %s has given notice to withdraw it", ErrDeposit, payer)
	}
	return d, fmt.Errorf("%w: %s would owe %d gwei, but has %d gwei in the last finalized Ethereum block", ErrDeposit,
		payer, total-d.RedeemedGwei, d.BalanceGwei)
}

// Accept stores a payer's voucher, unless it already has one with at least that total. The error wraps ErrInvalid or
// ErrDeposit if the voucher could not be redeemed.
func (p *Payee) Accept(ctx context.Context, payer types.Address, v *Voucher) error {
	return p.Collect(ctx, payer, v, 0, nil)
}

// Collect is like Accept, but the error wraps ErrUnderpaid unless the voucher raises the payer's total by at least
// gwei. Two concurrent sales can therefore not count the same increase. If prepare is not nil, it must succeed directly
// before the voucher is stored, and must not call the Payee.
func (p *Payee) Collect(ctx context.Context, payer types.Address, v *Voucher, gwei uint64, prepare func() error) error {
	if err := v.Check(p.Contract(), payer, p.cfg.Self); err != nil {
		return err
	}
	d, err := p.covering(ctx, payer, v.TotalGwei)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.record(payer, d)
	switch added := v.TotalGwei - min(v.TotalGwei, r.TotalGwei); {
	case added < gwei:
		return fmt.Errorf("%w of %d gwei: its total is %d, and %s has already paid %d for other purchases",
			ErrUnderpaid, gwei, v.TotalGwei, payer, r.TotalGwei)
	case added == 0:
		return nil
	case prepare != nil:
		if err := prepare(); err != nil {
			return err
		}
	}
	r.Received = Received{v.TotalGwei, v}
	if err := p.ledger.write(r); err != nil {
		return err
	}
	p.records[payer] = r
	return nil
}

// Spend deducts gwei from a payer's credit. The deduction applies in this process even if it cannot be stored.
func (p *Payee) Spend(payer types.Address, gwei uint64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.record(payer, p.deposits[payer].Deposit)
	r.SpentGwei = min(r.TotalGwei, r.SpentGwei+gwei)
	p.records[payer] = r
	return p.ledger.write(r)
}

// ReceivedGwei returns the sum of the totals of all payers, including what has been redeemed.
func (p *Payee) ReceivedGwei() (sum uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.records {
		sum += r.TotalGwei
	}
	return sum
}

// deposit returns a payer's deposit, which it reads from the contract if the cached value is older than maxAge. If that
// takes more than half of the time until the context's deadline, it returns the previous value.
func (p *Payee) deposit(ctx context.Context, payer types.Address, maxAge time.Duration) (Deposit, error) {
	now := p.cfg.Now()
	deadline, hasDeadline := ctx.Deadline()
	p.mu.Lock()
	cached, ok := p.deposits[payer]
	read, usable := p.reads[payer], ok && hasDeadline && now.Sub(cached.at) < staleLifetime
	if ok && now.Sub(cached.at) < maxAge || usable && read != nil {
		p.mu.Unlock()
		return cached.Deposit, nil
	}
	if read == nil && !p.closed && p.mayRead(payer, now) {
		read = p.startRead(ctx, payer, now)
	}
	p.mu.Unlock()
	if read == nil {
		return Deposit{}, ErrBusy
	}
	var slow <-chan time.Time
	if usable {
		slow = time.After(time.Until(deadline) / 2)
	}
	var err error
	select {
	case <-slow:
		return cached.Deposit, nil
	case <-ctx.Done():
		err = ctx.Err()
	case <-read.done:
		err = read.err
	}
	if err != nil {
		return Deposit{}, fmt.Errorf("read the voucher deposit of %s: %w", payer, err)
	}
	return read.deposit, nil
}

// startRead starts to read a payer's deposit into the cache. The caller must hold mu.
func (p *Payee) startRead(ctx context.Context, payer types.Address, now time.Time) *depositRead {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
	read := &depositRead{cancel: cancel, done: make(chan struct{})}
	p.reads[payer] = read
	p.running.Go(func() {
		defer close(read.done)
		defer cancel()
		read.deposit, read.err = p.cfg.Deposits.Deposit(ctx, payer, p.cfg.Self)
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.reads, payer)
		maps.DeleteFunc(p.deposits, func(_ types.Address, c cachedDeposit) bool {
			return now.Sub(c.at) >= staleLifetime || c.BalanceGwei == 0 && now.Sub(c.at) >= depositLifetime
		})
		if read.err == nil {
			p.deposits[payer] = cachedDeposit{read.deposit, now}
		}
	})
	return read
}

// mayRead counts a read of the contract, and reports whether it is within the limit. The caller must hold mu.
func (p *Payee) mayRead(payer types.Address, now time.Time) bool {
	if _, known := p.records[payer]; known {
		return true
	}
	if now.Unix() != p.second {
		p.second, p.unknownReads = now.Unix(), 0
	}
	p.unknownReads++
	return p.unknownReads <= maxUnknownReads
}
