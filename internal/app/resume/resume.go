// Package resume recovers a light client whose stake tables have all expired, for `espresso aggregator resume` and
// `espresso operator approve-resume`.
package resume

import (
	"context"
	"errors"
	"fmt"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// maxInFlight is the maximum number of pending transactions. A large snapshot takes many, and expires after 256 L1
// blocks.
const maxInFlight = 16

// Block is the block after which the light client accepts checkpoints again.
type Block struct {
	Height  uint64     `json:"height"`
	Hash    types.Hash `json:"hash"`
	Epoch   uint64     `json:"epoch"`
	Signers int        `json:"signers"`
	Weight  uint64     `json:"weight_gwei,string"` // The weight of the signers.
	Total   uint64     `json:"total_gwei,string"`
}

// String describes the block and its signers.
func (b *Block) String() string {
	return fmt.Sprintf("block %d (%s), in epoch %d, signed by %d operators with %d of %d gwei", b.Height,
		b.Hash, b.Epoch, b.Signers, b.Weight, b.Total)
}

// Run returns the block that a quorum of the current operators has signed. If send is set, it also resumes the light
// client there. The block is nil if Run only had to complete the transactions of an interrupted run.
func Run(ctx context.Context, cfg *aggregator.Config, send bool, log zerolog.Logger) (block *Block, err error) {
	if cfg.Remote.LightClient != "" {
		return nil, errors.New("this aggregator posts to a second chain, whose light client cannot be resumed; its " +
			"owner can restart it with `espresso remote anchor`")
	}
	signer, err := daemon.OpenAccount(ctx, &cfg.Account)
	if err != nil {
		return nil, err
	}
	eth, err := daemon.OpenEthereum(ctx, &cfg.Config, false, log)
	if err != nil {
		return nil, err
	}
	defer eth.Close()
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: eth.Deployment.ChainID, Log: log})
	if err != nil {
		return nil, err
	}
	defer l1.Close()
	target := *eth.Deployment
	if target.LightClient, err = eth.AggregatorLightClient(ctx, cfg); err != nil {
		return nil, err
	}
	r := &aggregator.Recovery{Deployment: &target, L1: eth.Client, Sources: cfg.Endorsers(), Log: log,
		Now: func(ctx context.Context) (*committee.Committee, error) { return CurrentTable(ctx, l1, eth.Deployment) }}
	if r.TableCheck, err = eth.OpenTableChecker(&cfg.Config); err != nil {
		return nil, err
	}
	if !send {
		return blockOf(r.Look(ctx))
	}
	eth.OneShot = true
	p, err := eth.OpenPoster(ctx, &cfg.Account, signer, cfg.Journal(), maxInFlight)
	if err != nil {
		return nil, err
	}
	r.Poster = p
	group, ctx := errgroup.WithContext(ctx)
	posting, stop := context.WithCancel(ctx)
	group.Go(func() error { return p.Run(posting) })
	group.Go(func() (err error) {
		defer stop()
		block, err = runRecovery(ctx, r, p)
		return err
	})
	err = group.Wait()
	return block, err
}

// runRecovery sends the transactions that restart the L1 light client after its stake tables have expired. It first
// completes those of an interrupted run.
func runRecovery(ctx context.Context, r *aggregator.Recovery, p *poster.Poster) (*Block, error) {
	completed, err := p.Drain(ctx)
	if err != nil {
		return nil, err
	}
	e, err := r.Run(ctx)
	if completed > 0 && errors.Is(err, aggregator.ErrNotExpired) {
		return nil, nil //nolint:nilnil // the interrupted run's block is not known
	}
	return blockOf(e, err)
}

func blockOf(e *aggregator.Endorsed, err error) (*Block, error) {
	if err != nil {
		return nil, err
	}
	return &Block{
		Height:  uint64(e.Statement.Height),
		Hash:    e.Statement.Block,
		Epoch:   uint64(e.Statement.Epoch),
		Signers: e.Signers.Count(),
		Weight:  uint64(e.Weight),
		Total:   uint64(e.Total),
	}, nil
}

// CurrentTable returns the stake table at the latest finalized L1 block, which is the table that consensus would now
// choose for a future epoch.
func CurrentTable(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment) (*committee.Committee, error) {
	table, _, err := readCurrent(ctx, l1, d)
	return table, err
}

func readCurrent(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment) (*committee.Committee, *registry.Table,
	error) {
	at, err := l1.Finalized(ctx)
	if err != nil {
		return nil, nil, err
	}
	t, err := registry.ReadTable(ctx, l1, d, at)
	if err != nil {
		return nil, nil, err
	}
	if len(t.Members) == 0 {
		return nil, nil, errors.New("no operator has stake in the operator set")
	}
	table, err := committee.New(0, types.Hash{}, t.Members)
	return table, t, err
}
