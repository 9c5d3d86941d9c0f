package availability

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Store is where shares and payloads live, by epoch and payload commitment. What was put is durable (fsync) before
// anything is signed about it: when the call returns, or with the fsync that the signature waits for (store.Unsynced);
// writes reach the disk in their order. An absent value is nil without an error. Returned bytes belong to the caller.
type Store interface {
	PutShare(epoch types.Epoch, commitment types.Hash, share []byte) error
	Share(epoch types.Epoch, commitment types.Hash) ([]byte, error)
	PutPayload(epoch types.Epoch, commitment types.Hash, record ...[]byte) error // the parts, one behind the other
	Payload(epoch types.Epoch, commitment types.Hash) ([]byte, error)
	PutBadEncoding(epoch types.Epoch, commitment types.Hash, proof []byte) error
	BadEncoding(epoch types.Epoch, commitment types.Hash) ([]byte, error)
}

// Fetcher sends a request to an operator of an epoch, whose Serve answers it, and refuses answers of more than limit
// bytes.
type Fetcher interface {
	Fetch(ctx context.Context, epoch types.Epoch, to types.OperatorIndex, request []byte, limit int) ([]byte, error)
}

// Report is told of bad data that a peer, or TheRelay, sent in answer to a request. It must not block.
type Report func(epoch types.Epoch, from types.OperatorIndex, refusal *Refusal)

// Config bounds a Layer. Zero fields get the defaults.
type Config struct {
	MaxPayload uint64 // bytes of one payload; at most savoiardi.MaxPayload, which is the default
	Cores      int    // for one encoding or verification; default: all
	// payloads checked at once, each with about 5 times its size of memory, beside one that is dispersed; default 2
	Encodings  int
	Requests   int           // share requests in flight per payload at first, doubled at every hedge; default 8
	Hedge      time.Duration // before the next source is asked too, while no p95 is known; default 250 ms
	Patience   time.Duration // for one request; default 10 s
	Dispersals int           // own dispersals kept in memory to send again; default 3
	Recent     int           // retrieved payloads kept in memory for namespace proofs and peers; default 4
	PerPeer    int           // requests in flight to one operator; default 8
	Relay      Relay         // the fast layer; may be nil
	Report     Report        // may be nil
	// Reopen opens an epoch again that is long over, when somebody asks for a share of it; may be nil.
	Reopen func(types.Epoch) bool
}

func (c Config) withDefaults() Config {
	set(&c.MaxPayload, savoiardi.MaxPayload)
	set(&c.Cores, runtime.GOMAXPROCS(0))
	set(&c.Encodings, 2)
	set(&c.Requests, 8)
	set(&c.Hedge, 250*time.Millisecond)
	set(&c.Patience, 10*time.Second)
	set(&c.Dispersals, 3)
	set(&c.Recent, 4)
	set(&c.PerPeer, 8)
	if c.Report == nil {
		c.Report = func(types.Epoch, types.OperatorIndex, *Refusal) {}
	}
	return c
}

func set[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// key names a payload's data on disk and on the wire: the same commitment means other shares under another committee.
type key struct {
	Epoch      types.Epoch
	Commitment types.Hash
}

// Membership is this node's place in a committee.
type Membership struct {
	Index  types.OperatorIndex
	Member bool // false: an observer, which retrieves but holds no share
}

// epoch is an open committee.
type epoch struct {
	params   *savoiardi.Params
	self     Membership
	encoders chan *savoiardi.Encoder // at most Config.Encodings, made when first needed
}

// cachedData is a payload in memory.
type cachedData struct {
	key  key
	data *Data
}

// Layer is an operator's data availability.
type Layer struct {
	cfg      Config
	store    Store
	fetcher  Fetcher
	leading  chan struct{} // one token: an own payload being dispersed never waits for the checks of others'
	checking chan struct{} // one token per payload being decoded or encoded again
	small    chan struct{} // one token per small payload being encoded for a vote, which waits for no large one
	cores    chan struct{} // one token per share being hashed
	cutting  chan struct{} // one token: a share that somebody asked for is cut out of its payload

	mu         sync.Mutex // guards what follows
	epochs     map[types.Epoch]*epoch
	retrievals map[retrievalKey]*retrievalCall
	dispersals []*Dispersal // newest last
	recent     []cachedData // newest last
	latency    [tiers]latency

	unproposed unproposedShares
	arriving   map[key]chan struct{} // closed when a payload that came ahead is stored, or refused

	reputations *reputations
}

// New builds a layer over a store and a way to reach peers.
func New(cfg Config, store Store, fetcher Fetcher) (*Layer, error) {
	cfg = cfg.withDefaults()
	if cfg.MaxPayload > savoiardi.MaxPayload || cfg.Cores < 1 || cfg.Encodings < 1 || cfg.Requests < 1 ||
		cfg.Dispersals < 1 || cfg.Recent < 1 || cfg.PerPeer < 1 || cfg.Hedge < 0 || cfg.Patience < 0 {
		return nil, errors.New("availability: a bound is negative, or max_payload above the format's")
	}
	return &Layer{
		cfg: cfg, store: store, fetcher: fetcher,
		leading: make(chan struct{}, 1), checking: make(chan struct{}, cfg.Encodings), small: make(chan struct{},
			cfg.Cores), cores: make(chan struct{}, cfg.Cores),
		cutting: make(chan struct{}, 1),
		epochs:  map[types.Epoch]*epoch{}, retrievals: map[retrievalKey]*retrievalCall{},
		reputations: newReputations(cfg.PerPeer),
		arriving:    map[key]chan struct{}{}, unproposed: unproposedShares{shares: map[key]unproposedShare{},
			by: map[source][]key{}},
	}, nil
}

// Open makes an epoch's committee known: its weights in committee order, and this node's membership. Idempotent.
func (l *Layer) Open(e types.Epoch, weights []types.Weight, self Membership) error {
	params, err := savoiardi.NewParams(weights)
	if err != nil {
		return fmt.Errorf("open epoch %d: %w", e, err)
	}
	if self.Member && int(self.Index) >= params.Operators() {
		return fmt.Errorf("open epoch %d: operator %d of %d", e, self.Index, params.Operators())
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.epochs[e] == nil {
		l.epochs[e] = &epoch{params: params, self: self, encoders: make(chan *savoiardi.Encoder, l.cfg.Encodings)}
	}
	return nil
}

// Close forgets an epoch, when its data is no longer retrieved. What is on disk is still served.
func (l *Layer) Close(e types.Epoch) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.epochs, e)
	l.reputations.forget(e)
	l.forgetUnproposed(e)
}

func (l *Layer) epoch(e types.Epoch) (*epoch, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if found := l.epochs[e]; found != nil {
		return found, nil
	}
	return nil, fmt.Errorf("%w: %d", ErrUnknownEpoch, e)
}

// Check is what may be said of a block's payload without its data. A refusal is a *Refusal.
func (l *Layer) Check(b *types.Block) error {
	if b.Header.PayloadSize > l.cfg.MaxPayload {
		return refuse(fmt.Errorf("%w: %d bytes, this chain allows %d", savoiardi.ErrOversize, b.Header.PayloadSize,
			l.cfg.MaxPayload))
	}
	return refuse(payload.Check(&b.Header, b.Namespaces))
}

// Accept verifies this node's own share of a proposed block and has it on disk when it returns nil: then the block may
// be voted for (Rule R3). A proposal without a share stands for the one that came ahead of it (Early) or is on disk.
// The empty payload needs none. Bad input is a *Refusal.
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
		share = ahead // verified when it came
	} else if holds, err := l.Holds(b); share == nil && (err != nil || holds) {
		return err
	} else if _, err := l.verifyShare(ctx, e, claim, e.self.Index, share); err != nil {
		return refuse(err)
	}
	if err := l.store.PutShare(b.Slot.Epoch, b.Header.Payload, share); err != nil {
		return fmt.Errorf("store own share of %s: %w", b.Header.Payload.Short(), err)
	}
	l.dropUnproposed(key{b.Slot.Epoch, b.Header.Payload})
	return nil
}

// Holds reports whether this node has what it needs to vote for a block: its own share on disk, the payload that it is
// cut from, or nothing to have.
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

// Serve answers a peer's request from what is on disk or was dispersed lately. It encodes a payload twice at most, to
// cut shares out of it: every other request costs no more than its answer.
func (l *Layer) Serve(ctx context.Context, raw []byte) ([]byte, error) {
	q, err := decodeRequest(raw)
	if err != nil {
		return nil, refuse(err)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if q.Kind == askPayload {
		d, err := l.stored(q.key)
		if err != nil || d == nil || !d.Sound {
			return notFound(), err
		}
		return payloadAnswer(d), nil
	}
	if q.Kind == askBadEncoding {
		proof, err := l.store.BadEncoding(q.Epoch, q.Commitment)
		if err != nil || proof == nil {
			return notFound(), err
		}
		return found(proof), nil
	}
	if d := l.dispersal(q.key); d != nil {
		if answer := d.appendShare([]byte{1}, q.Of); len(answer) > 1 {
			return answer, nil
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

// ownShare is this node's share, if somebody asks for that. Where the payload stands instead of it, it is cut out now
// and kept. One at a time, for votes come first.
func (l *Layer) ownShare(ctx context.Context, k key, of types.OperatorIndex) (share []byte, err error) {
	if share, err = l.storedShare(k); err != nil || share != nil {
		return share, err
	}
	d, err := l.stored(k)
	if err != nil || d == nil || !d.Sound {
		return nil, err
	}
	e, err := l.epoch(k.Epoch)
	if err != nil && l.cfg.Reopen != nil && l.cfg.Reopen(k.Epoch) {
		e, err = l.epoch(k.Epoch)
	}
	if err != nil || !e.self.Member || e.self.Index != of {
		return nil, nil //nolint:nilerr // of an epoch that is not known any more: others have it
	}
	err = withEncoder(ctx, l.cutting, e, func(enc *savoiardi.Encoder) (err error) {
		if share, err = l.storedShare(k); err != nil || share != nil { // somebody else asked, too
			return err
		}
		again := &Data{Payload: d.Payload, Namespaces: d.Namespaces} // d is shared
		if share, err = l.reencode(ctx, e, enc, again, k.Commitment, nil); err != nil {
			return err
		}
		return l.store.PutShare(k.Epoch, k.Commitment, share)
	})
	if err != nil {
		return nil, fmt.Errorf("cut own share of %s: %w", k.Commitment.Short(), err)
	}
	return share, nil
}

// isShareOf reads the index that a stored share, verified when it was put, carries.
func isShareOf(share []byte, i types.OperatorIndex) bool {
	of, err := savoiardi.ShareOperator(share)
	return err == nil && of == i
}

// stored gives retrieved data from memory or from disk; nil: not there.
func (l *Layer) stored(k key) (*Data, error) {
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
	d, err := decodeRecord(record)
	if err != nil {
		return nil, err
	}
	l.addToCache(k, d)
	return d, nil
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

// addToCache keeps data that is on disk in memory for a while.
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
