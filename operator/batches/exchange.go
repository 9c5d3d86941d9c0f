package batches

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/pebblefs"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// Kind is the type of a request between operators.
type Kind uint8

// Disperse sends a batch and returns a signature. Announce sends a certificate and returns nothing. Fetch sends a
// digest and returns the batch.
const (
	Disperse Kind = iota
	Announce
	Fetch
)

// Limits returns the maximum sizes of this kind's request and response, in bytes.
func (k Kind) Limits() (request, response int) {
	switch k {
	case Disperse:
		return batch.MaxEncoded, len(types.Signature{})
	case Announce:
		return batch.MaxCertificate, 0
	case supply:
		return 4 + supplyBytes, 0
	default:
		return len(types.Hash{}), batch.MaxEncoded
	}
}

// Network sends a request to an operator of an epoch, and returns the response of that operator's Exchange.Serve. It
// must limit the response size and apply a timeout.
type Network interface {
	Ask(ctx context.Context, k Kind, e types.Epoch, to types.OperatorIndex, request []byte) ([]byte, error)
}

// Signer signs statements with the operator's BLS key.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Pool is the node's mempool (core/mempool with a lock). It rejects transactions that are already in the chain.
type Pool interface {
	Lend(limit, count int) ([]payload.Transaction, []types.Hash)
	Fills(limit, count int) bool // reports whether Lend has enough to reach limit bytes or count transactions
	MarkBatched(txs []types.Hash)
	Reclaim(txs []types.Hash)
	// Restore adds a transaction that another operator accepted earlier. It does nothing if the transaction is already
	// pending or the pool is full.
	Restore(tx payload.Transaction)
}

// Requeuer is a Pool that decides when the transactions of expired batches are batched again.
type Requeuer interface {
	// Requeue replaces Reclaim and Restore for the batches that expire when epoch e begins.
	Requeue(e types.Epoch, expired []types.Hash, orphans []payload.Transaction)
}

// Chain looks up finalized transactions of any age.
type Chain interface {
	Decided(txs []types.Hash) ([]types.Hash, error) // returns those that are final
}

// Config holds the settings and dependencies of an Exchange. Zero limits get their defaults.
type Config struct {
	Self       types.Address
	Domain     types.Domain
	Committees verify.Committees // a *Holders, if an epoch may have hubs
	Crypto     verify.Crypto
	Signer     Signer
	Network    Network
	Peers      Peers // sends the pieces of batches; if it is nil, batches are always sent whole
	Pool       Pool
	Filled     <-chan struct{} // signals that the pool may have new transactions
	Chain      Chain
	Dir        string // directory for batch files, not shared with other nodes
	Log        zerolog.Logger
	// Blame is called for an operator that announced an invalid certificate for its own batch. Certificates are only
	// verified when needed, so this happens after the announcement was acknowledged.
	Blame func(batch.Author, error)
	// Recent returns the oldest term whose transactions the node could submit again without missing a block that has
	// ordered them. Batches that a change of hubs has expired stay on disk for that long. If it is nil, they do not.
	Recent func() types.Epoch
	// IsRelayed reports whether an operator is connected through another one. It may be nil.
	IsRelayed func(types.Address) bool

	// Payload is the payload size that every leader of the chain supports (default batch.MaxBytes). Larger transactions
	// are rejected.
	Payload int
	Bytes   int           // maximum batch size, at most batch.MaxBytes (the default)
	Linger  time.Duration // minimum interval between this node's batches (default 20 ms)
	Epoch   types.Epoch   // the term of the newest decided block at startup
	Gather  time.Duration // how long to hold a partial batch while an earlier one is pending (default 0)
	Making  int           // maximum number of this node's uncertified batches (default 4)
	Backlog int           // pending bytes at which this node stops batching (default 3 MiB)
	Room    int           // pending bytes of all authors together (default 512 MiB)
	Asking  int           // concurrent requests for one batch (default 16)
	Pause   time.Duration // initial backoff after a failed request (default 100 ms)
	Decided int           // finalized transaction hashes to cache (default batch.MaxTxs)
}

func (c Config) withDefaults() Config {
	setDefault(&c.Payload, batch.MaxBytes)
	setDefault(&c.Bytes, batch.MaxBytes)
	setDefault(&c.Linger, 20*time.Millisecond)
	setDefault(&c.Making, 4)
	setDefault(&c.Backlog, 3*batch.MaxBytes)
	setDefault(&c.Room, 512<<20)
	setDefault(&c.Asking, 16)
	setDefault(&c.Pause, 100*time.Millisecond)
	setDefault(&c.Decided, batch.MaxTxs)
	c.Bytes = min(c.Bytes, batch.MaxBytes)
	if c.Recent == nil {
		c.Recent = func() types.Epoch { return math.MaxUint64 }
	}
	return c
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

const (
	authorCount      = 256     // maximum pending batches per author
	minAuthorBytes   = 4 << 20 // minimum bytes of pending batches that each operator may have
	blocks           = 512     // unfinalized blocks whose transactions are tracked
	wanted           = 1024    // queue size for certified batches that must be fetched
	announceAttempts = 3       // attempts to announce a certificate to an operator
)

// Exchange is one operator's part of the reliable mempool, in which a quorum stores each batch of pending transactions
// on disk and certifies that. Create it with New, and start it with Run.
type Exchange struct {
	cfg       Config
	disk      *disk
	certifier *availability.Certifier
	making    chan struct{} // one token per uncertified batch of this node
	missing   chan *types.AvailabilityCert
	announced *lru.Cache[types.Hash, announcedCert] // by the hash of the certificate
	watchers  []chan struct{}
	freed     chan struct{} // signals that batches were finalized or the epoch changed

	authorBytes int // maximum size of one author's pending batches
	references  notedReferences
	fetched     fetchedBatches
	supplied    suppliedBatches
	supplies    chan supplyRequest
	window      *twohop.Window
	buffers     *twohop.Buffers
	queueShares twohop.QueueShares
	complete    chan *twohop.Assembly // batches whose pieces have arrived
	tallies     sync.Map              // the *tally of each batch that this node is sending in pieces, by header ID
	watched     chan watchedProposal
	extraDelay  atomic.Int64 // see ExtraDelay
	requeuing   atomic.Int32 // the calls of expireForHubs that are moving transactions to the mempool
	metrics     metrics
	// lastMixed is this node's latest batch that was open to free data, for as long as it counts toward the window.
	lastMixed atomic.Pointer[batch.Batch]
	// lastMixedDigest still identifies that batch afterward. Only the producer uses it.
	lastMixedDigest types.Hash

	deferredReserved bool // whether the last batch had no space for reserved data; only the producer uses it
	extraReserved    bool // whether the last call of lendExtra preferred reserved data; only the producer uses it
	lentReserved     bool // whether reserved data was waiting for the last batch; only the producer uses it
	onlyReserved     bool // whether the last batch was closed to free data; only the producer uses it

	mu        sync.Mutex // guards the fields below
	pool      *batch.Pool
	epoch     types.Epoch // the current term
	first     types.Epoch // the oldest term whose batches are accepted
	standIns  []standIn
	kept      map[types.Hash]types.Epoch // the expired batches that are still on disk
	open      bool
	seq       uint64
	early     earlyState
	nextBatch time.Time     // when the next batch in two hops is due
	composed  time.Time     // when this node created its last batch
	restored  []storedBatch // batches from the previous run, until resumeCertifying takes them
	// awaitingSince is when this node created the first batch after its last certificate. It is zero if there is none.
	awaitingSince time.Time
	// nextEpoch holds complete batches of an epoch that this node has not entered yet. If it is full, the oldest is
	// dropped.
	nextEpoch []*twohop.Assembly
}

// Callers can test for these errors with errors.Is.
var (
	// ErrNotHere means that the batch was not found.
	ErrNotHere = errors.New("batch not found")
	// ErrEpoch means that the epoch's stake table is unknown, or that this node does not currently accept batches for
	// it.
	ErrEpoch = errors.New("batches are not accepted for this epoch")
	// ErrOffence means that a peer sent data that an honest operator would never send.
	ErrOffence = errors.New("invalid batch or certificate")
)

// New loads the pending batches from cfg.Dir. The number of operators determines how much space each one's batches may
// use. Call EnterEpoch before Run.
func New(cfg Config, operators int) (*Exchange, error) {
	cfg = cfg.withDefaults()
	x := &Exchange{cfg: cfg, certifier: availability.NewCertifier(cfg.Domain, cfg.Crypto),
		making: make(chan struct{}, cfg.Making), supplies: make(chan supplyRequest, committee.ExchangeUpTo),
		missing: make(chan *types.AvailabilityCert, wanted), freed: make(chan struct{}, 1),
		kept: map[types.Hash]types.Epoch{}, announced: lru.NewCache[types.Hash, announcedCert](maxAnnounced)}
	x.authorBytes = max(cfg.Room/max(operators, 1), minAuthorBytes)
	x.pool = batch.NewPool(batch.Limits{AuthorBytes: x.authorBytes, AuthorCount: authorCount, Decided: cfg.Decided,
		Blocks: blocks})
	x.references.byBlock, x.metrics = map[types.Hash][]batch.Ref{}, newMetrics()
	x.window, x.complete = twohop.NewWindow(x.authorBytes/2), make(chan *twohop.Assembly, maxComplete)
	x.buffers = twohop.NewBuffers(x.authorBytes, max(earlyRoom/max(operators, 1), minEarlyBytes))
	x.early, x.watched = newEarlyState(), make(chan watchedProposal, maxWatched)
	x.window.Scale(operators)
	d, found, err := openDisk(pebblefs.Default, cfg.Dir)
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

// restoreBatch makes a batch from the previous run pending again, and notes which of its transactions have been
// finalized since.
func (ex *Exchange) restoreBatch(k storedBatch) error {
	e, _ := batch.SplitTerm(k.batch.Author.Epoch)
	if batch.Precedes(e+2, ex.cfg.Epoch) { // It expired before the restart, and may be older than the index.
		return ex.disk.drop(k.digest)
	}
	if _, err := ex.noteDecided(k.batch.Hashes()); err != nil {
		return err
	}
	if ex.pool.Add(k.digest, k.batch) != nil {
		return ex.disk.drop(k.digest)
	}
	ex.seq = max(ex.seq, k.batch.Seq)
	if k.cert != nil {
		ex.pool.AddUnverified(k.cert)
	}
	ex.restored = append(ex.restored, k)
	return nil
}

// noteDecided looks up transactions in the chain, and records the finalized ones so that they are no longer pending. It
// reports whether there were any.
func (ex *Exchange) noteDecided(txs []types.Hash) (any bool, err error) {
	decided, err := ex.cfg.Chain.Decided(txs)
	if err != nil {
		return false, fmt.Errorf("look up a batch's transactions: %w", err)
	}
	if len(decided) == 0 {
		return false, nil
	}
	ex.mu.Lock()
	done := ex.pool.MarkDecided(decided)
	ex.mu.Unlock()
	return true, ex.dropBatches(done)
}

// dropBatches deletes batches that have no pending transactions left.
func (ex *Exchange) dropBatches(done []types.Hash) error {
	var errs []error
	for _, digest := range done {
		errs = append(errs, ex.disk.drop(digest))
	}
	if len(done) > 0 {
		notify(ex.freed)
	}
	return errors.Join(errs...)
}

// EnterEpoch sets the current epoch, which never decreases. Batches are accepted for this epoch, and for the previous
// one unless either has hubs. Unordered transactions from older batches return to the mempool, to be batched again.
// Nothing expires until a call at which the epoch's stake table is known. For the later draws of an epoch's hubs, e is
// the result of batch.Term.
func (ex *Exchange) EnterEpoch(e types.Epoch) error {
	ex.mu.Lock()
	e = batch.Later(e, ex.epoch)
	ex.epoch, ex.open = e, true
	var gone []batch.Expired
	var orphans []payload.Transaction
	if _, known := ex.cfg.Committees.Committee(e); known && !ex.changesHubs(e) {
		ex.first = batch.Later(ex.first, e-min(e, 1))
		gone, orphans = ex.pool.Expire(ex.first)
	}
	waiting := ex.nextEpoch
	ex.nextEpoch = nil
	obsolete := ex.releaseKept(gone, 0)
	ex.mu.Unlock()
	for _, a := range waiting {
		ex.enqueue(a)
	}
	ex.requeue(e, gone, nil, orphans)
	return errors.Join(ex.dropBatches(obsolete), ex.expireForHubs())
}

// current returns the term for new batches, or false if EnterEpoch has not been called.
func (ex *Exchange) current() (types.Epoch, bool) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.epoch, ex.open
}

// acceptingCommittee returns the committee of epoch e. The error wraps ErrEpoch if batches are not accepted for it.
func (ex *Exchange) acceptingCommittee(e types.Epoch) (verify.Committee, error) {
	now, ok := ex.current()
	if !ok || batch.Precedes(now, e) || ex.hasExpired(e) {
		return nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	com, ok := ex.cfg.Committees.Committee(e)
	if !ok || ex.isLeaf(com) {
		return nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	return com, nil
}

// hasExpired reports whether the batches of epoch e have been dropped.
func (ex *Exchange) hasExpired(e types.Epoch) bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return batch.Precedes(e, ex.first)
}

// nearCommittee returns the committee of a term that a peer has named, if that term is open or follows the current one.
// The peer may enter it a moment before this node does.
func (ex *Exchange) nearCommittee(term types.Epoch) (verify.Committee, bool) {
	now, open := ex.current()
	e, draw := batch.SplitTerm(now)
	if !open || ex.hasExpired(term) || batch.Precedes(batch.Term(e, draw+1), term) && term != e+1 {
		return nil, false
	}
	return ex.cfg.Committees.Committee(term)
}

// Watch returns a channel that is signaled when the transactions to propose may have changed. Call it before Run.
func (ex *Exchange) Watch() <-chan struct{} {
	c := make(chan struct{}, 1)
	ex.watchers = append(ex.watchers, c)
	return c
}

func (ex *Exchange) notifyWatchers() {
	for _, c := range ex.watchers {
		notify(c)
	}
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// fetchers is the number of missing batches that are fetched concurrently.
const fetchers = 4

// Run creates, certifies and fetches batches until ctx ends. It returns early if the disk fails.
func (ex *Exchange) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return ex.produce(ctx, group) })
	for range fetchers {
		group.Go(func() error { return ex.fetchMissing(ctx) })
	}
	for range assemblers {
		group.Go(func() error { return ex.assemble(ctx) })
	}
	group.Go(func() error { return ex.watchProposals(ctx) })
	group.Go(func() error { return ex.sendSupplies(ctx, group) })
	group.Go(func() error { return ex.expirePieces(ctx) })
	group.Go(func() error { return ex.disk.rotateRegularly(ctx) })
	return errors.Join(group.Wait(), ex.disk.close())
}

// Size returns the number of pending batches, how many of them are certified, and their total size in bytes.
func (ex *Exchange) Size() (batches, certified, bytes int) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.pool.Size()
}

// Bytes returns the total size of the pending batches.
func (ex *Exchange) Bytes() int {
	_, _, bytes := ex.Size()
	return bytes
}

// CertifiedBytes returns the total size of the certified batches, which leaders can order.
func (ex *Exchange) CertifiedBytes() int {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.pool.CertifiedBytes()
}
