// Package resumption signs and collects the statement that restarts an expired light client on Ethereum.
package resumption

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/singleflight"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/gather"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// Protocol is the protocol for requesting a Resume signature, which authorizes restarting the L1 light client. The
// request is an epoch.
var Protocol = p2p.Protocol{Name: "resume", MaxRequest: 8, MaxResponse: len(types.Signature{}),
	Timeout: 3 * time.Second, Concurrent: 16, PerPeer: 1, Rate: 2}

// Service signs the Resume statement that restarts the light client after all of its stake tables have expired
// (docs/admin/deploying.md).
//
// A node builds the statement only from its own decided chain, so all honest nodes sign the same one
// regardless of the requester. It contains the epoch's first block, the stake tables of this epoch and the next, and
// the L1 block at which the older table was read. That L1 block ensures that the light client never accepts a table for
// longer than its stake is slashable. If that block is too old, as after a long halt, only the operator can decide to
// name a recent one (see tableRenewer).
type Service struct {
	cfg     Config
	renewer *tableRenewer
	posted  atomic.Pointer[types.Block] // The light client's latest block, once a renewal has named it.
	fetches singleflight.Group          // Public requests must not multiply the requests for that block.
}

// Config holds what a Service needs from the node.
type Config struct {
	Self         types.Address
	Params       types.Params
	Window       uint64 // The slashable window, in L1 blocks.
	ApprovalFile string // The path of the operator's approval to renew old stake tables.
	Disk         *store.Store
	Sign         func(types.Statement) (types.Signature, error)
	L1           Source              // Nil if the node's L1 has no light client.
	Finalized    func() *types.L1Ref // Returns nil until a finalized L1 block is known.
	Requester    p2p.Requester
	Peers        func() []types.Address // Returns the connected operators.
	// FetchBlock requests a block from the peers. It returns nil if none has it.
	FetchBlock func(context.Context, types.Hash) *types.Block
	Hubs       func(types.Epoch) *committee.Hubs
	Gather     *gather.Service // Collects the signatures in an epoch with hubs.
	Log        zerolog.Logger
}

// New returns a service. The caller must pass the requests of Protocol to Serve.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, renewer: &tableRenewer{file: cfg.ApprovalFile, window: cfg.Window, params: cfg.Params,
		l1: cfg.L1, finalized: cfg.Finalized}}
}

// errOtherEpoch is returned if a peer requests a different epoch than this node's current one.
var errOtherEpoch = errors.New("this node is in another epoch")

// Statement returns the message that authorizes restarting the L1 light client, for the epoch of the newest decided
// block. After a halt at the end of an epoch, it is for the next epoch if the light client has reached that.
func (r *Service) Statement(ctx context.Context) (types.Resume, error) {
	agenda, err := hotshot.DecodeAgenda(r.cfg.Disk.Tip().Agenda)
	if err != nil {
		return types.Resume{}, err
	}
	now, next := agenda.Now, agenda.Next
	s := types.Resume{Height: r.cfg.Params.First(now.Epoch)}
	if posted, ok := r.renewer.postedInNextEpoch(ctx, &agenda); ok {
		now, next, s.Height, s.Block = agenda.Next, agenda.After, posted.Height, posted.Block
	}
	s.Epoch, s.Table, s.NextTable, s.L1 = now.Epoch, now.Table, next.Table, now.L1
	if s, err = r.renewer.renew(ctx, s, next.L1.Number); err != nil {
		return types.Resume{}, fmt.Errorf("renew the stake tables: %w", err)
	}
	return r.withBlock(ctx, s)
}

// withBlock sets the hashes of the block at the statement's height. The light client's latest block may be above this
// node's tip, if operators posted a QC that they sent to no peer. The light client then shows that the block is final.
func (r *Service) withBlock(ctx context.Context, s types.Resume) (types.Resume, error) {
	b, err := r.cfg.Disk.BlockAt(s.Height)
	if tip := r.cfg.Disk.Tip(); tip != nil && s.Height > tip.Height && !s.Block.IsZero() {
		b, err = r.undecidedBlock(ctx, s.Block)
	}
	if err != nil { // No block has been decided after genesis yet, or no peer has the block.
		return types.Resume{}, fmt.Errorf("block %d of epoch %d: %w", s.Height, s.Epoch, err)
	}
	if b.Hash() == s.Block {
		r.posted.Store(b)
	}
	s.Block, s.TreeRoot = b.Hash(), b.Header.TreeRoot
	return s, nil
}

// undecidedBlock returns a block from the store or from a peer. It stores a fetched block, so that a hub can pass it on
// to its leaves.
func (r *Service) undecidedBlock(ctx context.Context, hash types.Hash) (*types.Block, error) {
	if b, err := r.cfg.Disk.Block(hash); !errors.Is(err, store.ErrNotFound) {
		return b, err
	}
	if _, err, _ := r.fetches.Do("", func() (any, error) {
		// A peer's request may time out first. The search continues, so that the next request finds its result.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewalTimeout)
		defer cancel()
		if b := r.cfg.FetchBlock(ctx, hash); b != nil {
			return nil, r.cfg.Disk.PutBlocks(b)
		}
		return nil, store.ErrNotFound
	}); err != nil {
		return nil, err
	}
	return r.cfg.Disk.Block(hash)
}

// PostedBlock returns the light client's latest block if it has height h and a renewal has named it, and otherwise nil.
func (r *Service) PostedBlock(h types.Height) *types.Block {
	if b := r.posted.Load(); b != nil && b.Height == h {
		return b
	}
	return nil
}

// Serve handles a Protocol request, and returns the signature.
func (r *Service) Serve(ctx context.Context, body []byte) ([]byte, error) {
	rd := types.NewReader(body)
	epoch := types.Epoch(rd.U64())
	if err := rd.Finish(); err != nil {
		return nil, err
	}
	s, err := r.Statement(ctx)
	if err != nil {
		return nil, err
	}
	if s.Epoch != epoch {
		return nil, errOtherEpoch
	}
	sig, err := r.cfg.Sign(s)
	return sig[:], err
}

// Collect signs the current statement for restarting the L1 light client, requests the same signature from every
// connected operator or through the hubs, and returns the signatures that it received. It does not verify them. The
// submitter must verify them against the current stake.
func (r *Service) Collect(ctx context.Context) (*api.Resumption, error) {
	s, err := r.Statement(ctx)
	if err != nil {
		return nil, err
	}
	out := &api.Resumption{Statement: s, Signatures: map[types.Address]types.Signature{}}
	own, err := r.cfg.Sign(s)
	if err == nil {
		out.Signatures[r.cfg.Self] = own
	} else { // A node that cannot sign can still collect the other operators' signatures.
		r.cfg.Log.Warn().Err(err).Uint64("epoch", uint64(s.Epoch)).
			Msg("failed to sign the statement that restarts the expired light client on Ethereum")
	}
	if r.cfg.Hubs(s.Epoch) == nil {
		r.requestFromPeers(ctx, s.Epoch, out.Signatures)
		return out, nil
	}
	gathered, err := r.cfg.Gather.Each(ctx, s, s.Epoch)
	if err != nil {
		return nil, err
	}
	maps.Copy(gathered, out.Signatures)
	out.Signatures = gathered
	return out, nil
}

// requestFromPeers adds the signatures of the connected operators to sigs.
func (r *Service) requestFromPeers(ctx context.Context, epoch types.Epoch, sigs map[types.Address]types.Signature) {
	w := types.Writer{}
	w.U64(uint64(epoch))
	var mu sync.Mutex // Guards sigs.
	var all sync.WaitGroup
	for _, to := range r.cfg.Peers() {
		all.Go(func() {
			answer, err := r.cfg.Requester.Request(ctx, to, Protocol, w.Bytes())
			if err != nil || len(answer) != len(types.Signature{}) {
				r.cfg.Log.Debug().Err(err).Stringer("operator", to).Msg(
					"peer did not sign the statement that restarts the expired light client on Ethereum")
				return
			}
			mu.Lock()
			defer mu.Unlock()
			sigs[to] = types.Signature(answer)
		})
	}
	all.Wait()
}
