package poster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// Chain is the part of an Ethereum client that a Poster needs. *ethclient.Client implements it.
type Chain interface {
	ChainID(ctx context.Context) (*big.Int, error)
	HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error)
	NonceAt(ctx context.Context, account common.Address, number *big.Int) (uint64, error)
	SuggestGasTipCap(ctx context.Context) (*big.Int, error)
	EstimateGas(ctx context.Context, call ethereum.CallMsg) (uint64, error)
	SendTransaction(ctx context.Context, tx *types.Transaction) error
	TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error)
}

// Relay is a private transaction endpoint, such as a block builder's eth_sendRawTransaction. It receives transactions
// that must not be public before they are mined. *ethclient.Client implements it.
type Relay interface {
	SendTransaction(ctx context.Context, tx *types.Transaction) error
}

// Config configures a Poster. A zero number selects the default that is given in parentheses.
type Config struct {
	Journal       string        // Path of the journal file. Its directory is created if necessary.
	Confirmations uint64        // Required confirmations, counting the transaction's own block (2).
	BumpAfter     uint64        // Number of blocks after which a pending transaction's fees are raised (3).
	MaxInFlight   int           // Maximum number of unconfirmed nonces (4).
	MaxCost       *big.Int      // Limit on gas times fee cap in wei, per operation in Job.Deeds (0.05 ETH).
	Poll          time.Duration // Interval at which Run polls the chain (1 s).
	CallTimeout   time.Duration // Timeout of one RPC call (10 s).
	Relay         Relay         // Endpoint for private jobs. If it is nil, they are sent publicly.
	PublicAfter   uint64        // Number of blocks after which a private job is sent publicly (4).
	// StopOnFailure makes Run return the error once jobs cannot be sent, instead of retrying. The jobs stay in the
	// journal. It is for CLI commands that use the transaction journal of a long-running service.
	StopOnFailure bool
}

func (c Config) withDefaults() Config {
	if c.Confirmations == 0 {
		c.Confirmations = 2
	}
	if c.BumpAfter == 0 {
		c.BumpAfter = 3
	}
	if c.MaxInFlight == 0 {
		c.MaxInFlight = 4
	}
	if c.MaxCost == nil || c.MaxCost.Sign() == 0 {
		c.MaxCost = big.NewInt(5e16)
	}
	if c.Poll == 0 {
		c.Poll = time.Second
	}
	if c.CallTimeout == 0 {
		c.CallTimeout = 10 * time.Second
	}
	if c.PublicAfter == 0 {
		c.PublicAfter = 4
	}
	return c
}

// Poster is the transaction manager for services. It assigns the nonces of one account, and sends, replaces and
// confirms its transactions.
type Poster struct {
	cfg    Config
	chain  Chain
	signer Signer
	log    zerolog.Logger
	locks  []io.Closer
	store  disk // nil keeps the journal in memory
	// feeLimit limits the fee per gas, and replaces the budget in Config.MaxCost. It is only set if the Poster works
	// for a CLI command's Sender.
	feeLimit *big.Int
	health   health

	token        chan struct{} // Holds one token. Taking the token grants access to the fields in this group.
	j            *journal
	onDisk       []byte   // The last content that was written to the journal file.
	chainID      *big.Int // Nil until it has been read from the chain.
	tooExpensive tooExpensive
	blocks       ethrpc.Blocks

	next atomic.Int64 // Unix time in nanoseconds until which Run stays idle, unless a job is submitted.

	wake     chan struct{}
	mu       sync.Mutex // Guards outcomes and changed.
	outcomes map[common.Hash]Outcome
	changed  chan struct{} // Closed and replaced whenever outcomes is updated.
}

// Open locks and loads the journal. It also locks the signer's key file, if there is one. It does not contact the
// chain. The first Step resends any transactions that were in flight.
func Open(cfg Config, chain Chain, signer Signer, log zerolog.Logger) (*Poster, error) {
	if cfg.Journal == "" || signer.Sign == nil {
		return nil, errors.New("the transaction manager requires a journal file and a signer")
	}
	if err := atomicfile.MkdirAll(filepath.Dir(cfg.Journal), 0o700); err != nil {
		return nil, fmt.Errorf("create the journal directory: %w", err)
	}
	held, err := lockJournal(cfg.Journal + ".lock")
	if err != nil {
		return nil, fmt.Errorf("lock journal: %w", err)
	}
	locks := []io.Closer{held}
	if signer.File != "" {
		if held, err = lockKey(signer.File); err != nil {
			return nil, errors.Join(fmt.Errorf("lock key: %w", err), closeAll(locks))
		}
		locks = append(locks, held)
	}
	p, err := open(cfg, chain, signer, file(cfg.Journal), log)
	if err != nil {
		return nil, errors.Join(err, closeAll(locks))
	}
	p.locks = locks
	return p, nil
}

func open(cfg Config, chain Chain, signer Signer, store disk, log zerolog.Logger) (*Poster, error) {
	j, err := loadJournal(store)
	if err != nil {
		return nil, err
	}
	if j.Account != (common.Address{}) && j.Account != signer.Address {
		return nil, fmt.Errorf("%w %s belongs to account %s, but the key is for %s", ErrJournal, cfg.Journal, j.Account,
			signer.Address)
	}
	return newPoster(cfg, chain, signer, store, j, log), nil
}

func newPoster(cfg Config, chain Chain, signer Signer, store disk, j *journal, log zerolog.Logger) *Poster {
	j.Account = signer.Address
	for _, s := range j.Nonces {
		s.resend = true
	}
	p := &Poster{
		cfg: cfg.withDefaults(), chain: chain, signer: signer, log: log.With().Str("account", signer.Address.Hex()).
			Logger(), store: store, j: j,
		token: make(chan struct{}, 1), wake: make(chan struct{}, 1), changed: make(chan struct{}),
	}
	p.token <- struct{}{}
	p.publish()
	return p
}

func closeAll(list []io.Closer) error {
	var errs []error
	for _, c := range list {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}

// Address returns the account that sends and pays for the transactions.
func (p *Poster) Address() common.Address { return p.signer.Address }

// Close releases the locks. Unfinished jobs stay in the journal, and resume after the next Open.
func (p *Poster) Close() error { return closeAll(p.locks) }

// ErrFull means that a job was not accepted because the queue is full.
var ErrFull = errors.New("the transaction queue is full")

// Submit writes the job to the journal and returns without waiting for Run to send it. It does nothing if a job with
// the same ID is in progress or confirmed. It returns ErrFull if the queue is full.
func (p *Poster) Submit(ctx context.Context, job Job) error {
	if err := job.check(); err != nil {
		return err
	}
	if err := p.acquire(ctx); err != nil {
		return err
	}
	defer p.release()
	if o, ok := p.Outcome(job.ID); ok && (!o.State.Final() || o.State == Confirmed) {
		return nil
	}
	if len(p.j.Queue) >= maxQueue {
		return ErrFull
	}
	p.j.Queue = append(p.j.Queue, job)
	if err := p.save(); err != nil {
		p.j.Queue = p.j.Queue[:len(p.j.Queue)-1]
		return err
	}
	select {
	case p.wake <- struct{}{}:
	default:
	}
	return nil
}

// Outcome returns the current state of a job, or false if the job is unknown. Only the last 256 finished jobs are
// remembered.
func (p *Poster) Outcome(id common.Hash) (Outcome, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	o, ok := p.outcomes[id]
	return o, ok
}

// Wait blocks until the job has ended, and returns its outcome. It returns an error if the job is unknown or the
// context ends first.
func (p *Poster) Wait(ctx context.Context, id common.Hash) (Outcome, error) {
	for {
		p.mu.Lock()
		o, ok, changed := p.outcomes[id], p.outcomes[id].ID == id, p.changed
		p.mu.Unlock()
		if !ok {
			return Outcome{}, fmt.Errorf("unknown job %s", id)
		}
		if o.State.Final() {
			return o, nil
		}
		select {
		case <-ctx.Done():
			return o, ctx.Err()
		case <-changed:
		}
	}
}

// Changed returns a channel that is closed the next time that the outcomes are updated.
func (p *Poster) Changed() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.changed
}

// Run calls Step repeatedly until the context ends. It returns an error only if the journal fails, or as
// Config.StopOnFailure describes.
func (p *Poster) Run(ctx context.Context) error {
	tick := time.NewTicker(p.cfg.Poll)
	defer tick.Stop()
	for {
		if err := p.Step(ctx); err != nil && ctx.Err() == nil {
			if errors.Is(err, ErrJournal) {
				return err
			}
			p.log.Warn().Err(err).Msg("cannot send transactions at the moment; retrying")
		}
		if err := p.stuck(); err != nil && p.cfg.StopOnFailure {
			return err
		}
		for waiting := true; waiting; {
			p.watchBalance(ctx)
			select {
			case <-ctx.Done():
				return nil
			case <-tick.C:
				waiting = time.Now().UnixNano() < p.next.Load()
			case <-p.wake:
				waiting = false
			}
		}
	}
}

func (p *Poster) acquire(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-p.token:
		return nil
	}
}

func (p *Poster) release() { p.token <- struct{}{} }

// save writes the transaction journal to disk if it has changed, and then makes the jobs' new states visible to
// callers.
func (p *Poster) save() error {
	if p.store == nil {
		p.publish()
		return nil
	}
	b, err := encodeJournal(p.j)
	if err != nil {
		return fmt.Errorf("%w: encode: %w", ErrJournal, err)
	}
	if !bytes.Equal(b, p.onDisk) {
		if err := p.store.write(b); err != nil {
			return fmt.Errorf("%w: write: %w", ErrJournal, err)
		}
		p.onDisk = b
	}
	p.publish()
	return nil
}

func (p *Poster) publish() {
	seen := make(map[common.Hash]Outcome, len(p.j.Outcomes)+len(p.j.Queue)+len(p.j.Nonces))
	for _, o := range p.j.Outcomes {
		seen[o.ID] = o
	}
	for i := range p.j.Queue {
		seen[p.j.Queue[i].ID] = Outcome{ID: p.j.Queue[i].ID, State: Queued, To: p.j.Queue[i].To}
	}
	for _, s := range p.j.Nonces {
		seen[s.Job.ID] = s.outcome()
		if s.Mined != nil && s.Mined.Job != s.Job.ID {
			seen[s.Mined.Job] = s.Mined.outcome(Mined, s.Job.To)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outcomes = seen
	close(p.changed)
	p.changed = make(chan struct{})
}

func (n *nonceEntry) outcome() Outcome {
	switch {
	case n.Mined != nil && n.Mined.Job == n.Job.ID:
		return n.Mined.outcome(Mined, n.Job.To)
	case len(n.Attempts) > 0:
		return Outcome{ID: n.Job.ID, State: Sent, Tx: n.Attempts[len(n.Attempts)-1].Tx, To: n.Job.To}
	default:
		return Outcome{ID: n.Job.ID, State: Queued, To: n.Job.To}
	}
}

func (m *mined) outcome(state State, to common.Address) Outcome {
	return Outcome{ID: m.Job, State: state, Tx: m.Tx, Block: m.Block, GasUsed: m.GasUsed, GasPrice: m.GasPrice, To: to}
}

// InFlight returns the number of nonces that are assigned to a job but not confirmed yet.
func (p *Poster) InFlight(ctx context.Context) (int, error) {
	if err := p.acquire(ctx); err != nil {
		return 0, err
	}
	defer p.release()
	return len(p.j.Nonces), nil
}

// Drain waits until every job in the journal has ended, and returns how many there were. Run must be running. Call it
// before planning new jobs, so that they do not repeat those of an interrupted run.
func (p *Poster) Drain(ctx context.Context) (int, error) {
	var open []common.Hash
	p.mu.Lock()
	for id, o := range p.outcomes {
		if !o.State.Final() {
			open = append(open, id)
		}
	}
	p.mu.Unlock()
	for _, id := range open {
		if _, err := p.Wait(ctx, id); err != nil {
			return 0, err
		}
	}
	return len(open), nil
}

func (p *Poster) removeNonce(s *nonceEntry) {
	p.j.Nonces = slices.DeleteFunc(p.j.Nonces, func(o *nonceEntry) bool { return o == s })
}
