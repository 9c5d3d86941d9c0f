package explorer

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// The largest number of blocks in one live update, and of their signers, which take about 6 bytes each.
const (
	liveBlocks  = 256
	liveSigners = 1 << 18
)

// snapshotTTL is how long a snapshot is reused.
const snapshotTTL = time.Second

// Config holds an Explorer's data sources. The functions must return immediately, from memory.
type Config struct {
	Chain  Chain
	Moment func() schema.Moment
	Peers  func() map[types.Address]Peer
	News   func() News
	Now    func() time.Time
	// Names returns the display names of namespaces. It may be nil.
	Names func() []schema.NamespaceName
}

// News holds the recent AVS events that a node has read from finalized L1 blocks. It is immutable.
type News struct {
	Checkpoints []schema.L1Checkpoint // the latest ones, oldest first
	Slashes     map[types.Hash]schema.Slash
	Ejection    *schema.Ejection
	NoL1        bool // the node has no Ethereum endpoint, so it never learns of checkpoints
}

// Explorer builds snapshots and reports on demand. It is safe for concurrent use.
type Explorer struct {
	cfg    Config
	token  chan struct{} // a lock for the recent blocks, held while a snapshot is built
	window window
	latest atomic.Pointer[Snapshot]
	times  timeCache

	reports reports
}

// New returns an Explorer. It reads no blocks until the first request.
func New(cfg Config) *Explorer {
	e := &Explorer{cfg: cfg, token: make(chan struct{}, 1),
		reports: reports{token: make(chan struct{}, 1), attendance: map[time.Duration]*attendance{},
			history: map[time.Duration]*history{}}}
	e.token <- struct{}{}
	e.reports.token <- struct{}{}
	return e
}

// Snapshot is the encoded state of a node and its latest blocks. It is immutable.
type Snapshot struct {
	created time.Time
	moment  []byte // the node's status as JSON, without the closing brace so that fields can be appended
	blocks  *list
	seconds *list
	entries []entry

	totals    schema.Totals // without the operators
	operators operatorList
	allTotals func() []byte // encodes the totals of all operators on its first call
}

// Snapshot returns the cached snapshot, or builds a new one if that is a second old. Concurrent callers wait for the
// same new snapshot.
func (e *Explorer) Snapshot(ctx context.Context) (*Snapshot, error) {
	if s := e.fresh(); s != nil {
		return s, nil
	}
	select {
	case <-e.token:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { e.token <- struct{}{} }()
	if s := e.fresh(); s != nil {
		return s, nil
	}
	if err := e.window.update(ctx, e.cfg.Chain); err != nil {
		return nil, err
	}
	s, err := e.buildSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	e.latest.Store(s)
	return s, nil
}

func (e *Explorer) fresh() *Snapshot {
	if s := e.latest.Load(); s != nil && e.cfg.Now().Sub(s.created).Abs() < snapshotTTL {
		return s
	}
	return nil
}

// buildSnapshot encodes the node's status and the recent blocks that are in memory.
func (e *Explorer) buildSnapshot(ctx context.Context) (*Snapshot, error) {
	s := &Snapshot{created: e.cfg.Now(), entries: slices.Clip(e.window.entries)}
	moment := e.cfg.Moment()
	var err error
	if s.moment, err = json.Marshal(moment); err != nil {
		return nil, fmt.Errorf("encode explorer data: %w", err)
	}
	s.moment = s.moment[:len(s.moment)-1]
	s.blocks, err = encodeList(latestCertified(s.entries), func(b *schema.BlockSummary) uint64 { return b.Height })
	if err != nil {
		return nil, err
	}
	s.seconds, err = encodeList(seconds(s.entries), func(x *schema.Second) uint64 { return x.Timestamp })
	if err != nil {
		return nil, err
	}
	spaces, news := namespaces(s.entries), e.cfg.News()
	counted := e.window.tally.update(ctx, e.cfg.Chain, s.entries)
	s.operators = newOperatorList(ctx, e.cfg.Chain, counted, moment.Status.Epoch, e.cfg.Peers())
	s.totals = schema.Totals{
		Blocks:     uint64(len(s.entries)),
		Namespaces: spaces[:min(maxListedNamespaces, len(spaces))], Spaces: uint64(len(spaces)),
		Checkpoints: append([]schema.L1Checkpoint{}, news.Checkpoints...), Ejection: news.Ejection,
		NoL1: news.NoL1,
	}
	if e.cfg.Names != nil {
		s.totals.Names = e.cfg.Names()
	}
	if len(s.entries) > 0 {
		s.totals.From = s.entries[0].Height
	}
	s.allTotals = sync.OnceValue(func() []byte { return s.encodeTotals(s.operators.totals) })
	return s, nil
}

// latestCertified returns the newest blocks whose certificates are known.
func latestCertified(entries []entry) []schema.BlockSummary {
	out := []schema.BlockSummary{}
	for i, signers := len(entries)-2, 0; i >= 0 && len(out) < liveBlocks; i-- {
		if signers += entries[i+1].certifies.Count(); signers > liveSigners {
			break
		}
		out = append(out, entries[i].certified(entries[i+1].certifies))
	}
	slices.Reverse(out)
	return out
}

// Live returns an encoded schema.Live with the blocks starting at a height.
func (s *Snapshot) Live(from uint64) []byte {
	since := uint64(0)
	if from > 0 {
		since = s.timestampOf(from - 1)
	}
	return slices.Concat(s.moment, []byte(`,"blocks":[`), s.blocks.from(from),
		[]byte(`],"seconds":[`), s.seconds.from(since/1000), []byte("]}"))
}

// timestampOf returns the timestamp of a block, or of the nearest block that the snapshot contains.
func (s *Snapshot) timestampOf(height uint64) uint64 {
	if len(s.entries) == 0 {
		return 0
	}
	first := s.entries[0].Height
	return s.entries[min(max(height, first)-first, uint64(len(s.entries)-1))].Timestamp
}

// Namespace returns a namespace's totals in the snapshot's recent blocks, and up to limit of the newest heights that
// contain it.
func (s *Snapshot) Namespace(id types.NamespaceID, limit int) (schema.NamespaceTotals, []types.Height) {
	out := schema.NamespaceTotals{ID: uint64(id)}
	var heights []types.Height
	for i := len(s.entries) - 1; i >= 0; i-- {
		had := out.Blocks
		s.entries[i].sum(func(n types.NamespaceID) *schema.NamespaceTotals {
			if n == id {
				return &out
			}
			return nil
		})
		if out.Blocks > had && len(heights) < limit {
			heights = append(heights, types.Height(s.entries[i].Height))
		}
	}
	return out, heights
}
