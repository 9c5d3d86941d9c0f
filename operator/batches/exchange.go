package batches

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

// Kind is what one operator asks another.
type Kind uint8

// The kinds, with their bounds: an encoded batch in, a signature out; an encoded certificate in, nothing out; a digest
// in, an encoded batch out.
const (
	Disperse Kind = iota
	Announce
	Fetch
)

// Limits of a kind's request and answer, in bytes.
func (k Kind) Limits() (request, answer int) {
	switch k {
	case Disperse:
		return batch.MaxEncoded, len(types.Signature{})
	case Announce:
		return batch.MaxCertificate, 0
	default:
		return len(types.Hash{}), batch.MaxEncoded
	}
}

// Network reaches an operator of an epoch, whose Serve answers. It bounds the answer and the time.
type Network interface {
	Ask(ctx context.Context, k Kind, e types.Epoch, to types.OperatorIndex, request []byte) ([]byte, error)
}

// Signer is the one authority to sign.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Pool is where accepted transactions wait (core/mempool behind its lock). It accepts nothing that Chain has.
type Pool interface {
	Lend(limit, count int) ([]payload.Transaction, []types.Hash)
	Fills(limit, count int) bool // at least so many bytes, or transactions, are free to be lent
	MarkBatched(txs []types.Hash)
	Reclaim(txs []types.Hash)
	// Restore accepts a transaction again that another operator accepted once. What waits already, or has no room, is
	// passed over.
	Restore(tx payload.Transaction)
}

// Chain knows what is decided, however long ago.
type Chain interface {
	Decided(txs []types.Hash) ([]types.Hash, error) // those of them that are
}

// Config is what an Exchange is made of. Zero bounds get the defaults.
type Config struct {
	Self       types.Address
	Domain     types.Domain
	Committees verify.Committees
	Crypto     verify.Crypto
	Signer     Signer
	Network    Network
	Pool       Pool
	Filled     <-chan struct{} // holds a token when the pool may have something to lend
	Chain      Chain
	Dir        string // this node's batches; nobody else's
	Log        zerolog.Logger
	// Blame hears of an author that announced a bad certificate, which shows only after its request was answered.
	Blame func(batch.Author, error)

	// bytes of a payload that every leader of the chain makes room for: a transaction above it is refused; default
	// batch.MaxBytes
	Payload int
	Bytes   int           // of one batch; at most batch.MaxBytes, the default: a larger transaction would wait for ever
	Linger  time.Duration // between two batches of this node, to gather transactions; default 20 ms
	Gather  time.Duration // how long a batch that is not full is held behind a waiting one of this node; default 0
	Making  int           // batches of this node without a certificate; default 4
	Backlog int           // bytes of this node's waiting batches at which it makes no more; default 3 MiB
	Room    int           // bytes of waiting batches of all authors together; default 512 MiB
	Asking  int           // requests at once for one batch; default 16
	Pause   time.Duration // before an operator that did not answer is asked again; doubles; default 100 ms
	Decided int           // hashes of decided transactions in memory; default batch.MaxTxs
}

func (c Config) withDefaults() Config {
	set(&c.Payload, batch.MaxBytes)
	set(&c.Bytes, batch.MaxBytes)
	set(&c.Linger, 20*time.Millisecond)
	set(&c.Making, 4)
	set(&c.Backlog, 3*batch.MaxBytes)
	set(&c.Room, 512<<20)
	set(&c.Asking, 16)
	set(&c.Pause, 100*time.Millisecond)
	set(&c.Decided, batch.MaxTxs)
	c.Bytes = min(c.Bytes, batch.MaxBytes)
	return c
}

func set[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

const (
	authorCount = 256     // batches of one author that wait
	leastRoom   = 4 << 20 // of one author, however many there are
	blocks      = 512     // undecided blocks whose transactions are remembered
	wanted      = 1024    // certified batches that this node has yet to fetch
	announcing  = 3       // tries to tell an operator of a certificate
)

// Exchange is an operator's part of the reliable mempool. New reads the disk; Run works until its context ends.
type Exchange struct {
	cfg       Config
	disk      *disk
	certifier *availability.Certifier
	making    chan struct{} // one token per own batch without a certificate
	missing   chan *types.AvailabilityCert
	watchers  []chan struct{}
	freed     chan struct{} // holds a token when batches were decided or the epoch changed

	mu          sync.Mutex // guards what follows
	pool        *batch.Pool
	epoch       types.Epoch
	open        bool
	seq         uint64
	composed    time.Time     // when this node made its last batch
	uncertified []storedBatch // own batches of a former process without a certificate
}

// Errors that callers and peers branch on.
var (
	// ErrNotHere: this node does not have the batch.
	ErrNotHere = errors.New("batch not here")
	// ErrEpoch: no stake table, or one that this node does not take batches for now.
	ErrEpoch = errors.New("not an epoch for batches now")
	// ErrOffence: a peer sent what no honest operator sends.
	ErrOffence = errors.New("bad batch or certificate")
)

// New opens the disk and takes up what waits there. Call Enter before Run.
func New(cfg Config, operators int) (*Exchange, error) {
	cfg = cfg.withDefaults()
	x := &Exchange{cfg: cfg, certifier: availability.NewCertifier(cfg.Domain, cfg.Crypto), making: make(chan struct{},
		cfg.Making),
		missing: make(chan *types.AvailabilityCert, wanted), freed: make(chan struct{}, 1)}
	x.pool = batch.NewPool(batch.Limits{AuthorBytes: max(cfg.Room/max(operators, 1), leastRoom),
		AuthorCount: authorCount, Decided: cfg.Decided, Blocks: blocks})
	d, found, err := openDisk(vfs.Default, cfg.Dir)
	if err != nil {
		return nil, err
	}
	x.disk = d
	for _, k := range found {
		if err := x.restoreBatch(k); err != nil {
			return nil, err
		}
	}
	return x, nil
}

// restoreBatch puts a batch of the disk into the pool, with what was decided of it meanwhile.
func (x *Exchange) restoreBatch(k storedBatch) error {
	if _, err := x.noteDecided(k.batch.Hashes()); err != nil {
		return err
	}
	if x.pool.Add(k.digest, k.batch) != nil {
		return x.disk.drop(k.digest)
	}
	x.seq = max(x.seq, k.batch.Seq)
	if k.cert != nil {
		x.pool.AddUnverified(k.cert)
	} else {
		x.uncertified = append(x.uncertified, k)
	}
	return nil
}

// noteDecided tells the pool which of some transactions were decided, however long ago. False: none.
func (x *Exchange) noteDecided(txs []types.Hash) (any bool, err error) {
	decided, err := x.cfg.Chain.Decided(txs)
	if err != nil {
		return false, fmt.Errorf("look for a batch's transactions: %w", err)
	}
	if len(decided) == 0 {
		return false, nil
	}
	x.mu.Lock()
	done := x.pool.MarkDecided(decided)
	x.mu.Unlock()
	return true, x.dropBatches(done)
}

// dropBatches removes batches of which nothing waits any longer.
func (x *Exchange) dropBatches(done []types.Hash) error {
	var errs []error
	for _, digest := range done {
		errs = append(errs, x.disk.drop(digest))
	}
	if len(done) > 0 {
		notify(x.freed)
	}
	return errors.Join(errs...)
}

// EnterEpoch makes an epoch the current one: batches of it and of the epoch before are taken. What older committees
// certified and nobody ordered goes back to the pool, and into new batches. Epochs only grow.
func (x *Exchange) EnterEpoch(e types.Epoch) error {
	x.mu.Lock()
	e = max(e, x.epoch)
	x.epoch, x.open = e, true
	gone, orphans := x.pool.Expire(e - min(e, 1))
	x.mu.Unlock()
	var errs []error
	for _, g := range gone {
		x.cfg.Pool.Reclaim(g.Batch.Hashes())
		errs = append(errs, x.disk.drop(g.Digest))
	}
	for _, tx := range orphans {
		x.cfg.Pool.Restore(tx)
	}
	notify(x.freed)
	return errors.Join(errs...)
}

// current is the epoch that new batches are for.
func (x *Exchange) current() (types.Epoch, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.epoch, x.open
}

// acceptingCommittee finds the committee of an epoch whose batches are taken now.
func (x *Exchange) acceptingCommittee(e types.Epoch) (verify.Committee, error) {
	now, ok := x.current()
	if !ok || e > now || e+1 < now {
		return nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	com, ok := x.cfg.Committees.Committee(e)
	if !ok {
		return nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	return com, nil
}

// Watch gives a channel that holds a token when there may be something new to propose or to wait for. It is called
// before Run.
func (x *Exchange) Watch() <-chan struct{} {
	c := make(chan struct{}, 1)
	x.watchers = append(x.watchers, c)
	return c
}

func (x *Exchange) notifyWatchers() {
	for _, c := range x.watchers {
		notify(c)
	}
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// fetchers is how many batches are fetched at once.
const fetchers = 4

// Run makes, certifies and fetches batches until ctx ends. Errors are of the disk.
func (x *Exchange) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return x.produce(ctx, group) })
	for range fetchers {
		group.Go(func() error { return x.fetchMissing(ctx) })
	}
	return errors.Join(group.Wait(), x.disk.close())
}

// Size is how many batches wait, how many of them are certified, and their bytes.
func (x *Exchange) Size() (batches, certified, bytes int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pool.Size()
}

// Bytes of the batches that wait.
func (x *Exchange) Bytes() int {
	_, _, bytes := x.Size()
	return bytes
}

// CertifiedBytes are those of the batches that the next leaders can order.
func (x *Exchange) CertifiedBytes() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pool.CertifiedBytes()
}
