package deploy

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/core/types"
)

// Conditions are the properties of EigenLayer, Ethereum and the operators' configuration that a network's parameters
// must suit. They are checked before deployment, because the parameters cannot be changed afterward.
type Conditions struct {
	Window      uint64 // The slashable window, in L1 blocks.
	L1Block     time.Duration
	Finality    uint64        // The maximum number of L1 blocks between the head and the finalized block.
	ViewTimeout time.Duration // The operators' consensus.view_timeout.
	L1Delay     time.Duration // The operators' consensus.l1_delay.
}

const (
	// l1Epoch is the number of blocks that Ethereum finalizes at a time.
	l1Epoch = 32
	// squaringTime is the assumed time that the fastest attacker needs for one step of the verifiable delay function
	// that yields the seed for leader election. maxGrindTimeouts is the number of view timeouts for which an attacker
	// is assumed to be able to compute (see core/beacon/doc.go).
	squaringTime     = 10 * time.Nanosecond
	maxGrindTimeouts = 20
)

// Measure reads the slashable window, block time and finality delay of a chain that has EigenLayer.
func Measure(ctx context.Context, backend Backend, core CoreAddresses) (Conditions, error) {
	window, lasts, err := SlashableWindow(ctx, backend, core)
	if err != nil {
		return Conditions{}, err
	}
	head, err := backend.HeaderByNumber(ctx, nil)
	if err != nil {
		return Conditions{}, fmt.Errorf("read the head block: %w", err)
	}
	final, err := backend.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return Conditions{}, fmt.Errorf("read the finalized block: %w", err)
	}
	behind := head.Number.Uint64() - min(final.Number.Uint64(), head.Number.Uint64())
	return Conditions{Window: window, L1Block: max(lasts/time.Duration(max(window, 1)), time.Millisecond),
		Finality: behind + l1Epoch}, nil
}

// timing returns the timing of a network in which every second leader is offline. Stake tables must remain valid even
// at that speed.
func (c *Conditions) timing() ChainTiming {
	return ChainTiming{Block: c.ViewTimeout, L1Block: c.L1Block, Finality: c.Finality}
}

// minRootLag returns how many L1 blocks an honest leader may be behind a voter's finalized L1 block when it proposes an
// epoch root, the block that fixes a future stake table. That is the leader's consensus.l1_delay plus one advance of
// Ethereum's finality.
func (c *Conditions) minRootLag() uint64 { return uint64(c.L1Delay/c.L1Block) + 1 + l1Epoch }

// minBeaconSteps returns how many steps the verifiable delay function for leader election needs, so that a proposer
// cannot learn its output while it can still choose the input.
func (c *Conditions) minBeaconSteps() uint64 {
	return uint64(maxGrindTimeouts * c.ViewTimeout / squaringTime)
}

// maxEpochBlocks returns the longest epoch for which stake tables do not expire while in use.
func (c *Conditions) maxEpochBlocks(p types.Params) uint64 {
	spent := p.RootLag + c.Finality + postingMargin
	if c.Window/2 <= spent {
		return 0
	}
	blocks := uint64(time.Duration(c.Window/2-spent) * c.L1Block / c.ViewTimeout)
	return min(blocks/2-min(blocks/2, 8), types.MaxEpochBlocks)
}

// Fill sets those of the chain parameters RootLag, BeaconSteps and EpochBlocks that are zero to values that suit the
// slashable window and the timing in c.
func (c *Conditions) Fill(p *types.Params) {
	if p.RootLag == 0 {
		p.RootLag = 2 * c.minRootLag()
	}
	if p.BeaconSteps == 0 {
		p.BeaconSteps = c.minBeaconSteps()
	}
	if p.EpochBlocks == 0 {
		p.EpochBlocks = max(c.maxEpochBlocks(*p), types.MinEpochBlocks)
	}
}

// Check returns an error that lists every parameter that does not suit the conditions, with the limit that it violates.
func (c *Conditions) Check(p types.Params) error {
	var errs []error
	addError := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if least := c.minRootLag(); p.RootLag < least {
		addError("root_lag: %d L1 blocks is too small, because leaders use a block that has been finalized for %v, "+
			"and finality advances %d blocks at a time: use at least %d",
			p.RootLag, c.L1Delay, l1Epoch, least)
	}
	if least := c.minBeaconSteps(); p.BeaconSteps < least {
		addError("beacon_steps: %d steps take about %v on fast hardware, so with a view timeout of %v a proposer "+
			"could bias the randomness: use at least %d",
			p.BeaconSteps, time.Duration(p.BeaconSteps)*squaringTime, c.ViewTimeout, least)
	}
	if life := TableLife(p, c.timing()); c.Window/2 < life {
		addError("epoch_blocks: %d is too long, because a stake table is valid for %d L1 blocks here (half of the "+
			"slashable window), but is used for up to %d: %s",
			p.EpochBlocks, c.Window/2, life, c.epochAdvice(p))
	}
	return errors.Join(errs...)
}

// epochAdvice returns advice for an epoch length that is too long.
func (c *Conditions) epochAdvice(p types.Params) string {
	if longest := c.maxEpochBlocks(p); longest >= types.MinEpochBlocks {
		return fmt.Sprintf("use at most %d", longest)
	}
	return fmt.Sprintf(
		"no epoch is short enough, because finality and root_lag alone take %d blocks; this EigenLayer's slashable "+
			"window is too short",
		c.Finality+p.RootLag)
}
