package operator

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/upgrade"
)

var errOutdatedSlasher = errors.New("the slasher contract cannot verify the timeouts of protocol 4, so the AVS admin " +
	"must replace it first")

// slasherSource checks the slasher contracts on L1. The Ethereum type implements it.
type slasherSource interface {
	CheckSlashers(ctx context.Context, at types.L1Ref) error
}

var _ slasherSource = Ethereum{}

// electedGate decides whether this node may report readiness for protocol 4. That protocol has a new type of timeout,
// which the slasher contract must be able to verify, and which the node's signer must be able to sign.
type electedGate struct {
	l1        finalizedChain
	signer    upgrade.Signer
	log       zerolog.Logger
	finalized atomic.Pointer[types.L1Ref]

	// Only the goroutine that calls check uses these fields.
	checked types.L1Ref
	result  error
}

// check returns the reason why the node is not ready, or nil. It checks once per finalized L1 block, and logs a warning
// when the reason changes.
func (g *electedGate) check(ctx context.Context) error {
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

func (g *electedGate) checkAt(ctx context.Context, at types.L1Ref) error {
	// An outdated remote signer rejects this statement. The signature is discarded.
	if _, err := g.signer.Sign(types.Ready{Protocol: types.ProtocolElected}); err != nil {
		return err
	}
	source, ok := g.l1.(slasherSource)
	if !ok {
		return errors.New("this node's L1 reader cannot check the slasher contract")
	}
	return source.CheckSlashers(ctx, at)
}

// CheckSlashers returns an error unless the slashers of both operator sets at an L1 block can verify timeouts that name
// elected lanes. Those are the slashers that have the function AUDITOR.
func (e Ethereum) CheckSlashers(ctx context.Context, at types.L1Ref) error {
	view, opts := e.At(at), &bind.CallOpts{Context: ctx}
	manager, err := AllocationManager.NewAllocationManagerCaller(e.deployment.AllocationManager, view)
	if err != nil {
		return fmt.Errorf("bind the AllocationManager: %w", err)
	}
	for id := range uint32(2) {
		set := AllocationManager.OperatorSet{Avs: e.deployment.EspressoAVS, Id: id}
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
