// Package apiview presents an operator's node to its API: the indexed chain, the evidence and the health check.
package apiview

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/optional"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/admission"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/internal/resumption"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// View implements the API's view of the node. It only exposes blocks that are decided, retrieved and indexed.
type View struct {
	cfg   Config
	names names
}

// Config holds the parts of the node that a View reads.
type Config struct {
	Name            string
	Version         string
	Self            types.Address
	Domain          types.Domain
	Params          types.Params
	Tables          *epochs.Tables
	Planned         func(types.Epoch) (*committee.Committee, error)
	Disk            *store.Store
	Dir             string // The data directory.
	Retain          store.Retention
	IsMissing       func(*types.Block) (bool, error)
	LastOmitted     func() types.Height
	FindAtHubs      func(context.Context, types.Hash) (store.Location, error)
	Now             func() time.Time
	Data            *availability.Layer
	ReadPayload     func(context.Context, *types.Block) (*availability.Data, error)
	Soundness       *soundness.Collector
	Pool            *proposer.Pool
	Batches         *batches.Exchange
	Decryption      *decryption.Service
	FairOrder       *fairorder.Service
	Dealing         func(types.Hash) ([]byte, error)
	Evidence        *cases.Store
	FallbackFile    string
	ConflictFile    string
	Halted          func() bool
	Progress        *progress.Progress
	Admission       *admission.Gate
	Resumptions     *resumption.Service
	Peers           func() []types.Address // Returns the connected operators.
	Upgrade         *upgrade.Coordinator
	L1Events        *l1reader.Events
	Account         *l1reader.Account
	OperatorMetrics *l1reader.Metrics
	Links           func() []p2p.Status // Returns the state of the connections to other operators.
	ClockOffset     func() time.Duration
	Socket          func() string // Describes any problem with the registered socket.
	SocketConfirmed func() bool
	BlobService     func() api.Service
	StallAfter      time.Duration // The health check fails after this long without a new block.
	Signer          Signer
	// Observing reports whether the node cannot sign because its saved voting state is lost or outdated.
	Observing func() bool
	Archive   *history.Archive
}

// New returns a view of the given parts.
func New(cfg Config) *View { return &View{cfg: cfg} }

var _ api.Node = (*View)(nil)

// Submit implements api.Node.
func (v *View) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	return v.cfg.Admission.Submit(ctx, tx)
}

// Tip implements api.Node.
func (v *View) Tip() types.Height { return v.cfg.Progress.IndexedHeight() }

// Await implements api.Node.
func (v *View) Await(ctx context.Context, h types.Height) error {
	return v.cfg.Progress.AwaitIndexed(ctx, h)
}

// Block implements api.Node.
func (v *View) Block(_ context.Context, h types.Height) (*types.Block, error) {
	if h > v.cfg.Progress.IndexedHeight() {
		return nil, api.ErrNotFound
	}
	b, err := v.cfg.Disk.BlockAt(h)
	return b, v.explainMissing(h, err)
}

var _ optional.PostedBlocks = (*View)(nil)

// PostedBlock implements optional.PostedBlocks.
func (v *View) PostedBlock(h types.Height) *types.Block { return v.cfg.Resumptions.PostedBlock(h) }

// HeightOf implements api.Node.
func (v *View) HeightOf(_ context.Context, block types.Hash) (types.Height, error) {
	h, err := v.cfg.Disk.HeightOf(block)
	if err == nil && h > v.cfg.Progress.IndexedHeight() {
		return 0, api.ErrNotFound
	}
	return h, WrapError(err)
}

// Checkpoint implements api.Node.
func (v *View) Checkpoint(_ context.Context, h types.Height) (*types.Checkpoint, error) {
	c, err := v.cfg.Disk.Checkpoint(h)
	return c, WrapError(err)
}

// Path implements api.Node.
func (v *View) Path(_ context.Context, h, anchor types.Height) ([]types.Hash, error) {
	path, err := v.cfg.Disk.Path(h, anchor)
	return path, WrapError(err)
}

// Payload implements api.Node.
func (v *View) Payload(ctx context.Context, h types.Height) ([]byte, error) {
	b, err := v.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	if err := v.checkRetention(b); err != nil {
		return nil, err
	}
	data, err := v.cfg.ReadPayload(ctx, b)
	if err != nil {
		return nil, WrapError(err)
	}
	return data.Payload, nil
}

// checkRetention returns api.ErrPruned for a block whose payload is past the retention period, so that a request cannot
// make this node search all peers for pruned data. It returns api.ErrUnavailable if the payload is in a gap of the
// index. For any other block, it loads the stake table of the block's epoch.
func (v *View) checkRetention(b *types.Block) error {
	expired, err := v.cfg.Disk.Expired(b, v.cfg.Retain)
	if err != nil {
		return err
	}
	if expired && b.Header.PayloadSize > 0 {
		return fmt.Errorf("%w: the payload of height %d", api.ErrPruned, b.Height)
	}
	if missing, err := v.cfg.IsMissing(b); err != nil {
		return err
	} else if missing {
		return fmt.Errorf("%w: this node has not downloaded the payload of height %d yet", api.ErrUnavailable, b.Height)
	}
	v.cfg.Tables.TableOrStored(b.Slot.Epoch)
	return nil
}

// Prove implements api.Node.
func (v *View) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	b, err := v.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	if err := v.checkRetention(b); err != nil {
		return nil, err
	}
	data, err := v.cfg.ReadPayload(ctx, b)
	if err != nil {
		return nil, WrapError(err)
	}
	proof, _, err := v.cfg.Data.Prove(b, data, ns)
	return proof, WrapError(err)
}

// Soundness implements api.Node.
func (v *View) Soundness(_ context.Context, e types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error) {
	c, err := v.cfg.Soundness.Certificate(e, commitment)
	return c, WrapError(err)
}

// BadEncoding implements api.Node.
func (v *View) BadEncoding(_ context.Context, e types.Epoch, commitment types.Hash) ([]byte, error) {
	return v.cfg.Data.BadEncoding(e, commitment)
}

// Transaction implements api.Node.
func (v *View) Transaction(ctx context.Context, tx types.Hash) (*api.Location, error) {
	p, err := v.cfg.Disk.Transaction(tx)
	if errors.Is(err, store.ErrNotFound) {
		p, err = v.findOmitted(ctx, tx)
	}
	if err != nil {
		return nil, WrapError(err)
	}
	return &api.Location{Height: p.Height, Namespace: p.Namespace, Index: int(p.Index)}, nil
}

// Committee implements api.Node.
func (v *View) Committee(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	if c, ok := v.cfg.Tables.TableOrStored(e); ok {
		return c, nil
	}
	return nil, v.explainMissing(v.cfg.Params.Last(min(e, v.cfg.Progress.Epoch())), store.ErrNotFound)
}

var _ renewal.Planner = (*View)(nil)

// PlannedCommittee implements renewal.Planner.
func (v *View) PlannedCommittee(e types.Epoch) (*committee.Committee, error) {
	c, err := v.cfg.Planned(e)
	return c, WrapError(err)
}

// Resumption implements api.Node.
func (v *View) Resumption(ctx context.Context) (*api.Resumption, error) {
	r, err := v.cfg.Resumptions.Collect(ctx)
	return r, WrapError(err)
}

// WrapError wraps errors from the store and the availability layer in the matching API errors.
func WrapError(err error) error {
	var refused *availability.Refusal
	switch {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrNotFound):
		return fmt.Errorf("%w: %w", api.ErrNotFound, err)
	// ErrUnknownEpoch means that the epoch's stake table was dropped from memory during the request.
	case errors.Is(err, availability.ErrUnavailable), errors.Is(err, availability.ErrUnknownEpoch):
		return fmt.Errorf("%w: %w", api.ErrUnavailable, err)
	case errors.As(err, &refused) && refused.Reason == availability.BadEncoding:
		return fmt.Errorf("%w: %w", api.ErrBadEncoding, err)
	default:
		return err
	}
}

var _ api.DealingStore = (*View)(nil)

// Dealing implements api.DealingStore.
func (v *View) Dealing(_ context.Context, _ types.Epoch, hash types.Hash) ([]byte, error) {
	raw, err := v.cfg.Dealing(hash)
	if err == nil && raw == nil { // A node that did not vote for it fetches it when the epoch begins.
		err = api.ErrUnavailable
	}
	return raw, err
}
