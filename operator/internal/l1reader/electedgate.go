package l1reader

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/upgrade"
)

var errOutdatedSlasher = errors.New("the slasher contract cannot verify the timeouts of protocol 4, so the AVS admin " +
	"must replace it first")

// SlasherSource checks the slasher contracts on L1. If a Chain does not implement it, the gate stays closed.
type SlasherSource interface {
	CheckSlashers(ctx context.Context, at types.L1Ref) error
}

// ElectedGate decides whether this node may report readiness for protocol 4. That protocol has a new type of timeout,
// which the slasher contract must be able to verify, and which the node's signer must be able to sign.
type ElectedGate struct {
	l1        Chain
	signer    upgrade.Signer
	log       zerolog.Logger
	finalized atomic.Pointer[types.L1Ref]

	// Only the goroutine that calls Check uses these fields.
	checked types.L1Ref
	result  error
}

// NewElectedGate returns a gate that is closed until NoteFinalized is called.
func NewElectedGate(l1 Chain, signer upgrade.Signer, log zerolog.Logger) *ElectedGate {
	return &ElectedGate{l1: l1, signer: signer, log: log}
}

// NoteFinalized records a new finalized block.
func (g *ElectedGate) NoteFinalized(ref types.L1Ref) { g.finalized.Store(&ref) }

// Finalized returns the latest finalized block, or nil if none is known yet.
func (g *ElectedGate) Finalized() *types.L1Ref { return g.finalized.Load() }

// Check returns the reason why the node is not ready, or nil. It checks once per finalized L1 block, and logs a warning
// when the reason changes.
func (g *ElectedGate) Check(ctx context.Context) error {
	at := g.finalized.Load()
	if at == nil {
		return errors.New("no finalized L1 block is known yet")
	}
	if *at != g.checked {
		err := g.checkAt(ctx, *at)
		if err != nil && ctx.Err() == nil && (g.result == nil || g.result.Error() != err.Error()) {
			g.log.Warn().Err(err).Msg("not ready for protocol 4")
		}
		g.checked, g.result = *at, err
	}
	return g.result
}

func (g *ElectedGate) checkAt(ctx context.Context, at types.L1Ref) error {
	// An outdated remote signer rejects this statement. The signature is discarded.
	if _, err := g.signer.Sign(types.Ready{Protocol: types.ProtocolElected}); err != nil {
		return err
	}
	source, ok := g.l1.(SlasherSource)
	if !ok {
		return errors.New("this node's L1 reader cannot check the slasher contract")
	}
	return source.CheckSlashers(ctx, at)
}

// CheckSlashers returns an error unless the slashers of both operator sets at an L1 block can verify timeouts that name
// elected lanes. Those are the slashers that have the function AUDITOR.
func CheckSlashers(ctx context.Context, l1 *chain.Chain, d *deployment.Deployment, at types.L1Ref) error {
	view, opts := l1.At(at), &bind.CallOpts{Context: ctx}
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, view)
	if err != nil {
		return fmt.Errorf("bind the AllocationManager: %w", err)
	}
	for id := range uint32(2) {
		set := AllocationManager.OperatorSet{Avs: d.EspressoAVS, Id: id}
		slasher, err := manager.GetSlasher(opts, set)
		if err != nil {
			return fmt.Errorf("read the slasher of operator set %d: %w", id, err)
		}
		if id > 0 && slasher == (common.Address{}) {
			continue // The AVS has no such set.
		}
		current, err := deployment.HasAuditor(opts, view, slasher)
		if err != nil {
			return err
		}
		if !current {
			return fmt.Errorf("%w (operator set %d, slasher %s)", errOutdatedSlasher, id, slasher)
		}
	}
	return nil
}
