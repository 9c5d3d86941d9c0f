package availability

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// Store stores shares and payloads by epoch and payload commitment. Writes must reach the disk in order, and must be
// durable before the node signs for them. They are synced either before the call returns, or by the fsync that precedes
// the signature (store.Unsynced). A missing value is returned as nil without an error. The caller owns returned slices.
type Store interface {
	PutShare(epoch types.Epoch, commitment types.Hash, share []byte) error
	Share(epoch types.Epoch, commitment types.Hash) ([]byte, error)
	PutPayload(epoch types.Epoch, commitment types.Hash, record ...[]byte) error // concatenates the parts
	Payload(epoch types.Epoch, commitment types.Hash) ([]byte, error)
	PutBadEncoding(epoch types.Epoch, commitment types.Hash, proof []byte) error
	BadEncoding(epoch types.Epoch, commitment types.Hash) ([]byte, error)
}

// Fetcher sends a request to an operator of an epoch, and returns the response of that operator's Layer.Serve. It
// rejects responses of more than limit bytes.
type Fetcher interface {
	Fetch(ctx context.Context, epoch types.Epoch, to types.OperatorIndex, request []byte, limit int) ([]byte, error)
}

// Report is called when a peer responds with invalid data. For the relay, from is RelayIndex. It must not block.
type Report func(epoch types.Epoch, from types.OperatorIndex, refusal *Refusal)

// Config holds the limits and optional dependencies of a Layer. Zero fields get their defaults.
type Config struct {
	MaxPayload uint64 // maximum payload size, at most savoiardi.MaxPayload (the default)
	Cores      int    // cores for one encoding or verification (default: all)
	// Encodings is the number of payloads that are verified concurrently, in addition to one being dispersed (default
	// 2). Each needs about 5 times its size in memory.
	Encodings int
	// Requests is the initial number of concurrent share requests per payload (default 8). It doubles whenever the time
	// in the Hedge field passes without a result.
	Requests int
	// delay before also trying the next source, used until its p95 latency is measured (default 250 ms)
	Hedge      time.Duration
	Patience   time.Duration // timeout for one small request (default 10 s)
	Dispersals int           // this node's own encoded payloads that are cached for resending (default 3)
	Recent     int           // payloads that are cached for namespace proofs and peers (default 4)
	PerPeer    int           // concurrent requests to one operator (default 8)
	Relay      Relay         // an untrusted server that speeds up payload distribution, or nil
	Report     Report        // called when a peer sends invalid data; may be nil
	// Reopen is called to open a past epoch again when a peer requests one of its shares. It may be nil.
	Reopen func(types.Epoch) bool
	// DACommittee returns the operators that retain an epoch's whole payloads. Old payloads are requested from them
	// first. It may be nil.
	DACommittee func(types.Epoch) []types.OperatorIndex
	// SharesOnly is set if this node deletes whole payloads after a while, except in the epochs in which it is on the
	// DA committee (see Layer.Reduce).
	SharesOnly bool
	// Rebuild tries to store a block's payload from local data, such as batches, before peers are asked for it. It must
	// not call Retrieve, and may be nil.
	Rebuild func(context.Context, *types.Block)
	// IsRelayed reports whether a member is connected through another operator. It is then asked later. It may be nil.
	IsRelayed func(types.Epoch, types.OperatorIndex) bool
	// Uplink returns this node's upload speed in bytes per second, or 0 if that is unknown. It may be nil.
	//
	// Deprecated: Set Link, which replaces it.
	Uplink func() int
	// Link measures this node's links. It is implemented by *p2p.Network, and may be nil.
	Link capacity.Meter
	// Topology is needed in epochs with hubs, whose hubs replace DACommittee. It may be nil.
	Topology Topology
}

func (c Config) withDefaults() Config {
	setDefault(&c.MaxPayload, savoiardi.MaxPayload)
	setDefault(&c.Cores, runtime.GOMAXPROCS(0))
	setDefault(&c.Encodings, 2)
	setDefault(&c.Requests, 8)
	setDefault(&c.Hedge, 250*time.Millisecond)
	setDefault(&c.Patience, 10*time.Second)
	setDefault(&c.Dispersals, 3)
	setDefault(&c.Recent, 4)
	setDefault(&c.PerPeer, 8)
	if c.DACommittee == nil {
		c.DACommittee = func(types.Epoch) []types.OperatorIndex { return nil }
	}
	if c.Report == nil {
		c.Report = func(types.Epoch, types.OperatorIndex, *Refusal) {}
	}
	return c
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// budget returns the node's budget. Votes are left out, because a Layer serves committees of several epochs.
func (l *Layer) budget() capacity.Budget {
	if l.cfg.Link == nil {
		return capacity.For(capacity.SpeedFunc(l.cfg.Uplink), 1)
	}
	return capacity.For(l.cfg.Link, 1)
}

// uploadBudget returns the size limit for the whole copies of one payload, but not more than most.
func (l *Layer) uploadBudget(most uint64) uint64 { return min(most, uint64(l.budget().CopyBytes())) }

// key identifies a payload on disk and in requests. It includes the epoch, because the shares of a commitment depend on
// the committee.
type key struct {
	Epoch      types.Epoch
	Commitment types.Hash
}

func keyOf(b *types.Block) key { return key{b.Slot.Epoch, b.Header.Payload} }

// Membership is this node's position in a committee.
type Membership struct {
	Index  types.OperatorIndex
	Member bool // false for an observer, which retrieves payloads but holds no share
}

// epoch is the state of an open epoch.
type epoch struct {
	params   *savoiardi.Params
	self     Membership
	turn     int                     // this node's start in a list of sources; random for an observer
	encoders chan *savoiardi.Encoder // idle encoders, created on demand, at most Config.Encodings
}

// cachedData is a payload in memory.
type cachedData struct {
	key  key
	data *Data
}

// Layer is an operator's data availability layer. It erasure-codes payloads into one share per operator, and stores,
// serves and retrieves them.
type Layer struct {
	cfg     Config
	store   Store
	fetcher Fetcher
	parent  *Layer // for a layer of blobs, the layer whose epochs it uses
	// leading is a semaphore with one slot for encoding this node's own payload, which therefore never waits for the
	// verification of other payloads.
	leading  chan struct{}
	checking chan struct{} // a semaphore for the payloads being decoded or re-encoded
	// small is a separate semaphore for verifying small payloads, so that votes do not wait for large ones.
	small chan struct{}
	cores chan struct{} // a semaphore for the shares being hashed
	// cutting is a semaphore with one slot for computing a requested share from a stored payload.
	cutting chan struct{}

	mu         sync.Mutex // guards the fields below
	epochs     map[types.Epoch]*epoch
	blobs      *Layer // the layer whose parent this is, or nil
	retrievals map[retrievalKey]*retrievalCall
	dispersals []*Dispersal // newest last
	recent     []cachedData // newest last
	latency    [tiers]latency
	ranges     int // the number of range requests so far, which rotates their first source
	upstream   upstreamState
	recoveries []*groupRecovery // those that ran out of time, newest last
	speed      float64          // the bytes per second of the last large response, or 0

	unproposed unproposedShares
	arriving   map[key]chan struct{} // closed when a payload sent ahead of its proposal is stored or rejected

	reputations *reputations
}

// New returns a Layer that uses store for its data and fetcher to reach peers. It fails if cfg is invalid.
func New(cfg Config, store Store, fetcher Fetcher) (*Layer, error) {
	cfg = cfg.withDefaults()
	if cfg.MaxPayload > savoiardi.MaxPayload || cfg.Cores < 1 || cfg.Encodings < 1 || cfg.Requests < 1 ||
		cfg.Dispersals < 1 || cfg.Recent < 1 || cfg.PerPeer < 1 || cfg.Hedge < 0 || cfg.Patience < 0 {
		return nil, errors.New("availability: a limit is negative, or max_payload exceeds the largest supported size")
	}
	return &Layer{
		cfg: cfg, store: store, fetcher: fetcher,
		leading: make(chan struct{}, 1), checking: make(chan struct{}, cfg.Encodings), small: make(chan struct{},
			cfg.Cores), cores: make(chan struct{}, cfg.Cores),
		cutting: make(chan struct{}, 1),
		epochs:  map[types.Epoch]*epoch{}, retrievals: map[retrievalKey]*retrievalCall{},
		reputations: newReputations(cfg.PerPeer, cfg.IsRelayed),
		arriving:    map[key]chan struct{}{}, unproposed: unproposedShares{shares: map[key]unproposedShare{},
			by: map[source][]key{}},
	}, nil
}

// Open registers an epoch's committee, given its weights in committee order and this node's membership. It is
// idempotent.
func (l *Layer) Open(e types.Epoch, weights []types.Weight, self Membership) error {
	params, err := savoiardi.NewParams(weights)
	if err != nil {
		return fmt.Errorf("open epoch %d: %w", e, err)
	}
	if self.Member && int(self.Index) >= params.Operators() {
		return fmt.Errorf("open epoch %d: operator index %d is out of range for %d operators", e, self.Index,
			params.Operators())
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.epochs[e] == nil {
		turn := int(self.Index)
		if !self.Member {
			turn = rand.IntN(params.Operators())
		}
		l.epochs[e] = &epoch{params: params, self: self, turn: turn,
			encoders: make(chan *savoiardi.Encoder, l.cfg.Encodings)}
	}
	return nil
}

// Close releases an epoch whose payloads no longer need to be retrieved. Its stored data is still served.
func (l *Layer) Close(e types.Epoch) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.epochs, e)
	l.reputations.forget(e)
	if l.blobs != nil {
		l.blobs.reputations.forget(e)
	}
	l.forgetUnproposed(e)
}

func (l *Layer) epoch(e types.Epoch) (*epoch, error) {
	if l.parent != nil {
		return l.parent.epoch(e)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if found := l.epochs[e]; found != nil {
		return found, nil
	}
	return nil, fmt.Errorf("%w: %d", ErrUnknownEpoch, e)
}

// reopen is like epoch, but opens a past epoch again if necessary.
func (l *Layer) reopen(number types.Epoch) (*epoch, error) {
	e, err := l.epoch(number)
	if err != nil && l.cfg.Reopen != nil && l.cfg.Reopen(number) {
		return l.epoch(number)
	}
	return e, err
}

// Check validates a block's payload size, commitment and namespace table, without the payload itself. Invalid input
// results in a *Refusal.
func (l *Layer) Check(b *types.Block) error {
	if b.Header.PayloadSize > l.cfg.MaxPayload {
		return reject(fmt.Errorf("%w: %d bytes, this chain allows %d", savoiardi.ErrOversize, b.Header.PayloadSize,
			l.cfg.MaxPayload))
	}
	return reject(payload.Check(&b.Header, b.Namespaces))
}

// Accept verifies and stores this node's erasure-coded share of a proposed block's payload. If it returns nil, the node
// may vote for the block (rule R3 in docs/internals/protocol.md). If share is nil, Accept uses a share that arrived
// earlier (AcceptUnproposed) or is on disk. The empty payload needs no share. Invalid input results in a *Refusal.
func (l *Layer) Accept(ctx context.Context, b *types.Block, share []byte) error {
	e, err := l.admit(b)
	if err != nil || b.Header.PayloadSize == 0 {
		return err
	}
	if !e.self.Member {
		return ErrNotMember
	}
	claim := payload.ClaimOf(&b.Header, b.Namespaces)
	if ahead := l.unproposedShare(key{b.Slot.Epoch, b.Header.Payload}, claim); ahead != nil {
		share = ahead // this share came before the proposal, and was verified then
	} else if holds, err := l.Holds(b); share == nil && (err != nil || holds) {
		return err
	} else if _, err := l.verifyShare(ctx, e, claim, e.self.Index, share); err != nil {
		return reject(err)
	}
	if err := l.store.PutShare(b.Slot.Epoch, b.Header.Payload, share); err != nil {
		return fmt.Errorf("store own share of %s: %w", b.Header.Payload.Short(), err)
	}
	l.dropUnproposed(key{b.Slot.Epoch, b.Header.Payload})
	return nil
}

// Holds reports whether this node has the data that it needs to vote for a block. That is the case if the payload is
// empty, or if its share or the whole payload is stored.
func (l *Layer) Holds(b *types.Block) (bool, error) {
	if b.Header.PayloadSize == 0 {
		return true, nil
	}
	k := key{b.Slot.Epoch, b.Header.Payload}
	if l.fromCache(k) == nil {
		if share, err := l.storedShare(k); err != nil || share != nil {
			return err == nil, err
		}
	}
	d, err := l.stored(k)
	return d != nil && d.Sound, err
}

// admit checks a block's payload fields and finds its epoch.
func (l *Layer) admit(b *types.Block) (*epoch, error) {
	if err := l.Check(b); err != nil {
		return nil, err
	}
	return l.epoch(b.Slot.Epoch)
}

// Serve responds to a peer's request for a payload or a share of it, from the store or from this node's recent
// proposals. It encodes a payload at most twice to compute shares, so all further requests are cheap.
func (l *Layer) Serve(ctx context.Context, raw []byte) ([]byte, error) {
	q, err := decodeRequest(raw)
	if err != nil {
		return nil, reject(err)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if q.Kind == kindPayload {
		d, err := l.stored(q.key)
		if err != nil || d == nil || !d.Sound {
			return notFound(), err
		}
		return payloadResponse(d), nil
	}
	if q.Kind == kindBadEncoding {
		proof, err := l.store.BadEncoding(q.Epoch, q.Commitment)
		if err != nil || proof == nil {
			return notFound(), err
		}
		return found(proof), nil
	}
	if d := l.dispersal(q.key); d != nil {
		if response := d.appendShare([]byte{1}, q.Of); len(response) > 1 {
			return response, nil
		}
	}
	share, err := l.ownShare(ctx, q.key, q.Of)
	if err != nil {
		return nil, err
	}
	if share == nil || !isShareOf(share, q.Of) {
		return notFound(), nil
	}
	return found(share), nil
}

func (l *Layer) storedShare(k key) ([]byte, error) {
	share, err := l.store.Share(k.Epoch, k.Commitment)
	if err != nil {
		return nil, fmt.Errorf("read own share of %s: %w", k.Commitment.Short(), err)
	}
	return share, nil
}

// ownShare returns this node's share. If only the payload is stored and of is this node's index, it computes and stores
// the share. It does so for one payload at a time, to leave capacity for voting.
func (l *Layer) ownShare(ctx context.Context, k key, of types.OperatorIndex) (share []byte, err error) {
	if share, err = l.storedShare(k); err != nil || share != nil {
		return share, err
	}
	d, err := l.peek(k)
	if err != nil || d == nil || !d.Sound {
		return nil, err
	}
	e, err := l.reopen(k.Epoch)
	if err != nil || !e.self.Member || e.self.Index != of {
		return nil, nil //nolint:nilerr // the epoch is closed, and other operators have the data
	}
	err = withEncoder(ctx, l.cutting, e, func(enc *savoiardi.Encoder) (err error) {
		// A concurrent request may have computed the share in the meantime.
		if share, err = l.storedShare(k); err != nil || share != nil {
			return err
		}
		// Copy d, because it is shared and reencode modifies its argument.
		again := &Data{Payload: d.Payload, Namespaces: d.Namespaces}
		if share, err = l.reencode(ctx, e, enc, again, k.Commitment, nil); err != nil {
			return err
		}
		return l.store.PutShare(k.Epoch, k.Commitment, share)
	})
	if err != nil {
		return nil, fmt.Errorf("compute own share of %s: %w", k.Commitment.Short(), err)
	}
	return share, nil
}

// isShareOf reports whether a stored, and therefore verified, share belongs to operator i.
func isShareOf(share []byte, i types.OperatorIndex) bool {
	of, err := savoiardi.ShareOperator(share)
	return err == nil && of == i
}

// stored returns a payload from the cache or from disk, or nil if this node does not have it.
func (l *Layer) stored(k key) (*Data, error) {
	d, err := l.peek(k)
	if d != nil {
		l.addToCache(k, d)
	}
	return d, err
}

// peek is like stored, but does not add the payload to the cache, where it would displace those of the newest blocks.
func (l *Layer) peek(k key) (*Data, error) {
	if d := l.fromCache(k); d != nil {
		return d, nil
	}
	record, err := l.store.Payload(k.Epoch, k.Commitment)
	if err != nil {
		return nil, fmt.Errorf("read payload %s: %w", k.Commitment.Short(), err)
	}
	if record == nil {
		return nil, nil
	}
	return decodeRecord(record)
}

func (l *Layer) fromCache(k key) *Data {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.recent {
		if r.key == k {
			return r.data
		}
	}
	return nil
}

// addToCache adds a stored payload to the cache, and evicts the oldest entries.
func (l *Layer) addToCache(k key, d *Data) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.recent {
		if r.key == k {
			return
		}
	}
	l.recent = append(l.recent, cachedData{k, d})
	if n := len(l.recent) - l.cfg.Recent; n > 0 {
		l.recent = append([]cachedData(nil), l.recent[n:]...)
	}
}
