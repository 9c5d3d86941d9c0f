package newrollup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// Ethereum finalizes one epoch at a time, so the distance from the head to the finalized block cycles between these
// values. Measure uses the larger one, so that the defaults do not depend on when the command runs.
const minEthereumFinality, maxEthereumFinality = 60, 96

// Network is the state of the network on which a rollup is created. Intervals are in L1 blocks.
type Network struct {
	L1Chain     uint64         `json:"l1_chain"`
	AVS         common.Address `json:"espresso_avs"`
	Permissions common.Address `json:"permission_controller"`

	SlotSeconds uint64 `json:"slot_seconds"`
	Finality    uint64 `json:"finality_blocks"`
	// CheckpointInterval is 0 if there have been fewer than two recent checkpoints.
	CheckpointInterval uint64 `json:"checkpoint_interval_blocks"`
	// CheckpointAge is the distance from the last checkpoint to the finalized L1 block.
	CheckpointAge   uint64 `json:"checkpoint_age_blocks"`
	SlashableWindow uint64 `json:"slashable_window_blocks"`
	EpochBlocks     uint64 `json:"epoch_blocks"` // in sequencer blocks

	// The rollup starts after the finalized L1 block, and after the last sequencer block that had a checkpoint on
	// Ethereum at that point.
	StartL1Block uint64       `json:"start_l1_block"`
	StartHeight  types.Height `json:"start_height"`
	StartHash    common.Hash  `json:"start_hash"`
	StartTime    uint64       `json:"start_time"` // in Unix seconds
}

// Measure reads the network's timing and the rollup's starting point at the finalized L1 block.
func Measure(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment) (Network, error) {
	final, err := l1.Finalized(ctx)
	if err != nil {
		return Network{}, fmt.Errorf("read the finalized L1 block: %w", err)
	}
	n := Network{L1Chain: d.ChainID, AVS: d.EspressoAVS, Permissions: d.PermissionController,
		StartL1Block: final.Number}
	if err := n.measureL1(ctx, l1, final); err != nil {
		return Network{}, fmt.Errorf("measure Ethereum's timing: %w", err)
	}
	if err := n.readLightClient(ctx, l1, d, final); err != nil {
		return Network{}, fmt.Errorf("read the light client: %w", err)
	}
	if n.CheckpointInterval, err = checkpointInterval(ctx, l1, d, final); err != nil {
		return Network{}, fmt.Errorf("read the recent checkpoints: %w", err)
	}
	return n, nil
}

func (n *Network) measureL1(ctx context.Context, l1 *chain.Chain, final types.L1Ref) error {
	head, err := l1.Head(ctx)
	if err != nil {
		return err
	}
	n.Finality = max(head.Number-min(head.Number, final.Number), 1)
	if n.Finality >= minEthereumFinality {
		n.Finality = max(n.Finality, maxEthereumFinality)
	}
	pace, err := registry.ReadPace(ctx, l1, final)
	if err != nil {
		return err
	}
	n.SlotSeconds = max(uint64(pace.Each/time.Second), 1)
	// The clock of a test chain can run ahead, and the rollup has no block until its genesis time has passed.
	n.StartTime = uint64(min(pace.Time.Unix(), time.Now().Unix()))
	return nil
}

func (n *Network) readLightClient(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, final types.L1Ref) error {
	last, err := registry.LightClient(ctx, l1, d, final)
	if err != nil {
		return err
	}
	n.StartHeight, n.StartHash, n.CheckpointAge = last.Height, common.Hash(last.Block), final.Number-last.L1Block
	light, err := d.LightClientCaller(l1.At(final))
	if err != nil {
		return err
	}
	window, err := light.Window(&bind.CallOpts{Context: ctx})
	if err != nil {
		return err
	}
	params, err := light.Parameters(&bind.CallOpts{Context: ctx})
	if err != nil {
		return err
	}
	n.SlashableWindow, n.EpochBlocks = window.Uint64(), params.EpochBlocks
	return nil
}

// checkpointInterval returns the upper quartile of the distances between recent checkpoints, which ignores both a
// single outage and the additional checkpoints at the end of an epoch. It starts with a range of logs that every
// provider serves, and only widens it if checkpoints are rare.
func checkpointInterval(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, final types.L1Ref) (uint64, error) {
	var gaps []uint64
	for _, blocks := range []uint64{50, 400, 3200} {
		from := max(final.Number-min(final.Number, blocks), d.DeployedAtBlock)
		list, err := registry.Checkpoints(ctx, l1, d, from, final)
		if err != nil {
			return 0, err
		}
		gaps = gaps[:0]
		for i := 1; i < len(list); i++ {
			if gap := list[i].L1.Number - list[i-1].L1.Number; gap > 0 {
				gaps = append(gaps, gap)
			}
		}
		if len(gaps) >= 3 || from == d.DeployedAtBlock {
			break
		}
	}
	if len(gaps) == 0 {
		return 0, nil
	}
	slices.Sort(gaps)
	return gaps[(len(gaps)-1)*3/4], nil
}

// CheckOperators returns an error unless an operator serves the block after which the rollup starts. This catches the
// URL of a different network before any ETH is spent.
func (n *Network) CheckOperators(ctx context.Context, operators *client.Client) error {
	header, err := operators.Header(ctx, n.StartHeight)
	if err != nil {
		return fmt.Errorf("fetch sequencer block %d: %w", n.StartHeight, err)
	}
	if fields := header.Words(); common.Hash(fields.Hash()) != n.StartHash {
		return fmt.Errorf("the operator belongs to a different network: its block %d differs from the checkpoint",
			n.StartHeight)
	}
	return nil
}

// check returns an error if the sequencer's checkpoints are too rare to derive any delay from them.
func (n *Network) check() error {
	if n.CheckpointInterval == 0 {
		return errors.New("the network has fewer than two recent checkpoints that are final on Ethereum; check that " +
			"its aggregator is running, and try again later")
	}
	return nil
}

// Duration returns the time that the given number of L1 blocks takes.
func (n *Network) Duration(blocks uint64) time.Duration {
	return time.Duration(blocks*n.SlotSeconds) * time.Second
}

// blocks returns the number of L1 blocks that take at least d.
func (n *Network) blocks(d time.Duration) uint64 {
	slot := n.Duration(1)
	return uint64(d/slot) + uint64(min(d%slot, 1))
}

// latency returns the number of L1 blocks from a sequencer block until its checkpoint is final.
func (n *Network) latency() uint64 { return n.CheckpointInterval + n.Finality }
