package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// recentBlocks is the size of the cache of decoded blocks. One response can read a block and its children several
// times.
const recentBlocks = 16_384

// view implements api.Node on top of the archive.
type view struct {
	archive  archive.Archive
	keep     Keep
	tables   *stakeTables
	dealings *dealings
	sources  *failover.Group[*source] // the upstream nodes
	relay    *relay
	proofs   *prover
	verified *verifiedSet
	blocks   *lru.Cache[types.Height, *types.Block]
	identity api.Status // the constant fields of Status
	// network returns the highest block count that an upstream node reports, and the upstream nodes' current errors.
	network     func() (count uint64, errs string)
	pruneStall  *atomic.Pointer[string] // why syncing is blocked by pruned payloads; shared with the follower
	disk        *archive.Disk           // nil if the archive is not on disk
	progress    *health.Progress        // tracks when the tip last advanced
	events      func() explorer.News    // nil if the node has no L1 endpoint
	unreachable atomic.Bool             // the last poll of the database failed
	unwritable  atomic.Bool             // the follower's last use of the database failed
	first       atomic.Uint64           // the height from which the archive has all blocks
	inventory   *inventory
	blobs       *blobArchiver // nil without keep.blobs
	// blobSources ranks the upstream nodes separately, because one that lacks blobs can be the best for blocks.
	blobSources *failover.Group[*source]

	mu      sync.Mutex // guards all below
	tip     *archive.Tip
	last    *types.Block
	changed chan struct{} // closed and replaced when the chain grows
}

var _ api.Node = (*view)(nil)

// refresh reloads the tip from the archive, and wakes the callers of Await.
func (v *view) refresh(ctx context.Context) error {
	tip, err := v.archive.Tip(ctx)
	if err != nil || tip == nil {
		return err
	}
	last, err := v.Block(ctx, tip.Height)
	if err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.tip, v.last = tip, last
	v.progress.Set(uint64(tip.Height) + 1)
	close(v.changed)
	v.changed = make(chan struct{})
	return nil
}

func (v *view) state() (*archive.Tip, *types.Block, chan struct{}) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.tip, v.last, v.changed
}

// next returns the first height that is not stored.
func (v *view) next() types.Height {
	if tip, _, _ := v.state(); tip != nil {
		return tip.Height + 1
	}
	return 0
}

// apiError wraps an archive error in the corresponding error of package api.
func apiError(err error) error {
	switch {
	case errors.Is(err, archive.ErrNotFound):
		return fmt.Errorf("%w: %w", api.ErrNotFound, err)
	case errors.Is(err, archive.ErrNotKept):
		return fmt.Errorf("%w: %w", api.ErrPruned, err)
	case errors.Is(err, archive.ErrNoIndex):
		return fmt.Errorf("%w: %w", api.ErrNoIndex, err)
	case errors.Is(err, archive.ErrUnavailable):
		return fmt.Errorf("%w: %w", api.ErrUnavailable, err)
	default:
		return err
	}
}

// Submit implements api.Node by forwarding the transaction to the operators.
func (v *view) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	if err := diskwatch.Check(ctx); err != nil { // This node could not serve the result.
		return tx.Hash(), err
	}
	hash, err := failover.First(ctx, v.sources, func(ctx context.Context, s *source) (types.Hash, error) {
		return s.submit(ctx, v.identity.Domain, tx)
	})
	var apiErr *client.Error
	if errors.As(err, &apiErr) {
		if reason := mempool.Reason(apiErr.Answer.Reason); slices.Contains(mempool.Reasons(), reason) {
			return hash, &mempool.Refusal{Reason: reason, Have: tx.Size()}
		}
		if apiErr.Answer.Reason == schema.ReasonBodyLarge {
			return hash, &mempool.Refusal{Reason: mempool.TooLarge, Have: tx.Size()}
		}
		if apiErr.Status == http.StatusBadRequest { // For example, operators reject a ciphertext for a past epoch.
			return hash, api.BadRequest(apiErr.Answer.Hint, "%s", apiErr.Answer.Error)
		}
	}
	if err != nil {
		return hash, fmt.Errorf("%w: %w", api.ErrUnavailable, err)
	}
	return hash, nil
}

// Tip implements api.Node.
func (v *view) Tip() types.Height {
	tip, _, _ := v.state()
	return tip.Height
}

// Await implements api.Node.
func (v *view) Await(ctx context.Context, h types.Height) error {
	for {
		tip, _, changed := v.state()
		if tip != nil && tip.Height >= h {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		}
	}
}

// Block implements api.Node. It omits the fields that have not been verified (see WithTable and WithCertificates).
func (v *view) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	if err := v.checkFirst(h); err != nil {
		return nil, err
	}
	if b, ok := v.blocks.Get(h); ok {
		return b, nil
	}
	b, err := v.archive.Block(ctx, h)
	if errors.Is(err, archive.ErrNotFound) && v.loadFirst(ctx) == nil { // Another node may prune a shared database.
		return nil, cmp.Or(v.checkFirst(h), apiError(err))
	}
	if err != nil {
		return nil, apiError(err)
	}
	b = v.verified.strip(b)
	v.blocks.Add(h, b)
	return b, nil
}

// HeightOf implements api.Node.
func (v *view) HeightOf(ctx context.Context, block types.Hash) (types.Height, error) {
	h, err := v.archive.HeightOf(ctx, block)
	return h, apiError(err)
}

// Checkpoint implements api.Node. A block's finality proof needs the certificate for its child, which its grandchild
// carries. For the newest blocks, that certificate is in the finality proof that was stored with the tip.
func (v *view) Checkpoint(ctx context.Context, h types.Height) (*types.Checkpoint, error) {
	tip, _, _ := v.state()
	if f := tip.Final; f != nil && f.Parent.Height == h {
		return f, nil
	}
	if h+2 > tip.Height {
		return nil, api.ErrNotFound
	}
	var b [3]*types.Block
	for i := range b {
		var err error
		if b[i], err = v.Block(ctx, h+types.Height(i)); err != nil {
			return nil, err
		}
	}
	c, err := finality.SteadyCommit(b[0], b[1], b[2])
	if err != nil {
		return nil, fmt.Errorf("%w: no single certificate proves height %d", api.ErrNotFound, h)
	}
	return c, nil
}

// Path implements api.Node.
func (v *view) Path(ctx context.Context, h, anchor types.Height) ([]types.Hash, error) {
	path, err := v.archive.Path(ctx, h, anchor)
	return path, apiError(err)
}

// Payload implements api.Node.
func (v *view) Payload(ctx context.Context, h types.Height) ([]byte, error) {
	b, err := v.Block(ctx, h)
	if err != nil || b.Header.PayloadSize == 0 {
		return nil, err
	}
	data, err := v.archive.Data(ctx, b)
	if err == nil && data.Raw == nil && data.BadEncoding == nil {
		err = archive.ErrNotKept
	}
	if err != nil {
		return nil, apiError(err)
	}
	return data.Raw, nil
}

// Prove implements api.Node.
func (v *view) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	b, err := v.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	if b.Header.PayloadSize == 0 {
		return &payload.Proof{}, nil // the fixed commitment of the empty payload is proof enough
	}
	data, err := v.archive.Data(ctx, b)
	if err != nil {
		return nil, apiError(err)
	}
	if data.BadEncoding != nil {
		return nil, api.ErrBadEncoding
	}
	if data.Raw == nil {
		part, kept := data.Parts[ns]
		if !kept {
			return nil, fmt.Errorf("%w: namespace %d", api.ErrPruned, ns)
		}
		return payload.DecodeProof(part)
	}
	table, err := v.Committee(ctx, b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	if b, err = v.WithTable(ctx, b); err != nil {
		return nil, err
	}
	return v.proofs.prove(table, b, data.Raw, ns)
}

// Soundness implements api.Node.
func (v *view) Soundness(ctx context.Context, e types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error) {
	cert, err := v.archive.Soundness(ctx, e, commitment)
	return cert, apiError(err)
}

// BadEncoding implements api.Node.
func (v *view) BadEncoding(ctx context.Context, e types.Epoch, commitment types.Hash) ([]byte, error) {
	proof, err := v.archive.BadEncoding(ctx, e, commitment)
	return proof, apiError(err)
}

// Transaction implements api.Node.
func (v *view) Transaction(ctx context.Context, tx types.Hash) (*api.Location, error) {
	at, err := v.archive.Transaction(ctx, tx)
	if err != nil {
		return nil, apiError(err)
	}
	return &api.Location{Height: at.Height, Namespace: at.Namespace, Index: at.Index}, nil
}

// Committee implements api.Node.
func (v *view) Committee(ctx context.Context, e types.Epoch) (*committee.Committee, error) {
	table, err := v.tables.get(ctx, e)
	if first := v.FirstHeight(); errors.Is(err, archive.ErrNotFound) && e < v.identity.Params.EpochOf(first) {
		return nil, &api.BeforeFirstError{Height: v.identity.Params.First(e), First: first}
	}
	return table, apiError(err)
}

// Status implements api.Node.
func (v *view) Status() api.Status {
	s := v.identity
	tip, last, _ := v.state()
	s.Rank, s.Height, s.Transactions, s.Bytes = last.Slot.Rank(), tip.Height, tip.Transactions, tip.Bytes
	s.LastDecide = time.UnixMilli(int64(last.Header.TimestampMs))
	s.Upgrade = schema.Upgrade{Programs: []schema.Program{}}
	s.Health, s.Services = api.Healthy, v.services()
	if slices.ContainsFunc(s.Services, func(v api.Service) bool { return v.Status != api.Up }) {
		s.Health = api.PartiallyHealthy
	}
	return s
}

// Resumption implements api.Node. It always fails, because only operators sign the statement that restarts an expired
// light client.
func (v *view) Resumption(context.Context) (*api.Resumption, error) {
	return nil, fmt.Errorf("%w: only operators serve resumptions", api.ErrNotFound)
}

// Waits implements api.Node.
func (v *view) Waits(types.Hash) bool { return false }

// Peers implements api.Node.
func (v *view) Peers() map[types.Address]explorer.Peer { return nil }

// News implements api.Node.
func (v *view) News() explorer.News {
	if v.events == nil {
		return explorer.News{NoL1: true}
	}
	return v.events()
}

var _ explorer.PartialArchive = (*view)(nil)

// KeptNamespaces implements explorer.PartialArchive.
func (v *view) KeptNamespaces() []types.NamespaceID { return v.keep.Namespaces }
