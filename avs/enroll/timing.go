package enroll

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	core "github.com/espresso-avs/espresso/core/types"
)

// paceBlocks are the numbers of recent blocks over which Pace measures the block time. It uses the fastest result, so
// that a stall, which is common on a devnet, does not distort it.
var paceBlocks = []uint64{1, 16, 1_000}

// Pace returns the chain's recent block time, or 0 if it cannot be measured.
func Pace(ctx context.Context, chain Chain) (pace time.Duration) {
	newest, err := chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return 0
	}
	for _, blocks := range paceBlocks {
		if blocks = min(blocks, newest.Number.Uint64()); blocks == 0 {
			return 0
		}
		older, err := chain.HeaderByNumber(ctx, new(big.Int).Sub(newest.Number, new(big.Int).SetUint64(blocks)))
		if err != nil || older.Time >= newest.Time {
			continue
		}
		each := time.Duration(newest.Time-older.Time) * time.Second / time.Duration(blocks)
		if pace == 0 || each < pace {
			pace = each
		}
	}
	return pace
}

func (o *Operator) blockTime(ctx context.Context) time.Duration {
	if o.pace == 0 {
		o.pace = Pace(ctx, o.chain)
	}
	return o.pace
}

// durationOf returns the duration of a number of blocks at the given block time.
func durationOf(blocks uint64, each time.Duration) time.Duration {
	return time.Duration(min(blocks, 1<<31)) * each
}

// About formats an approximate duration, with at most two units.
func About(d time.Duration) string {
	const day = 24 * time.Hour
	switch d = max(d, 0); {
	case d >= 2*day:
		return fmt.Sprintf("%d days %d h", d/day, d%day/time.Hour)
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d h %d min", d/time.Hour, d%time.Hour/time.Minute)
	case d >= 2*time.Minute:
		return fmt.Sprintf("%d min", d/time.Minute)
	default:
		return fmt.Sprintf("%d s", d/time.Second)
	}
}

// FirstVote is the first epoch whose stake table includes a new operator.
type FirstVote struct {
	Epoch uint64 `json:"epoch"`
	// Certain is true if that table is already on Ethereum. Otherwise, Epoch is the earliest possible one.
	Certain bool `json:"certain"`
	// FromBlock is the estimated L1 block at which the epoch starts, or 0 if it is unknown or has begun.
	FromBlock uint64 `json:"from_block,omitempty"`
	// Begun is true if the chain has reached the epoch.
	Begun bool `json:"begun"`
}

// newTables is the number of epochs that are searched for the first stake table with a new operator. Several may not
// include it, because the light client lags behind the sequencer.
const newTables = 8

// firstVote finds the first epoch whose stake table was read after the operator joined.
func (o *Operator) firstVote(opts *bind.CallOpts, joined, epoch uint64) (*FirstVote, error) {
	c, err := o.cfg.Deployment.LightClientCaller(o.chain)
	if err != nil {
		return nil, err
	}
	r := &reader{opts: opts}
	var at uint64
	for last := epoch + newTables; epoch < last; epoch++ {
		if at = readAt(r, c, epoch); at == 0 || at >= joined {
			break
		}
	}
	first := &FirstVote{Epoch: epoch, Certain: at >= joined && at > 0}
	// Finalized reverts until the light client has started, and only a started one has stake tables.
	reached := at > 0 && read(r, "LightClient.finalized", func(opts *bind.CallOpts) (bool, error) {
		f, err := c.Finalized(opts)
		return f.Epoch >= epoch, err
	})
	first.Begun = first.Certain && reached
	if !reached {
		first.FromBlock = o.epochStart(opts, c, core.Epoch(epoch))
	}
	return first, r.err
}

// readAt returns the L1 block at which an epoch's stake table was read, or 0 if the light client does not have it yet.
func readAt(r *reader, c *bindings.LightClientCaller, epoch uint64) uint64 {
	return read(r, "LightClient.epochAge", func(opts *bind.CallOpts) (uint64, error) {
		age, err := c.EpochAge(opts, epoch)
		return age.L1Block, err
	})
}

// epochStart estimates the L1 block at which an epoch starts. It assumes that the sequencer keeps the speed that it has
// had since the block that fixed the light client's current stake table. It returns 0 if there is not enough data.
func (o *Operator) epochStart(opts *bind.CallOpts, c *bindings.LightClientCaller, epoch core.Epoch) uint64 {
	r := &reader{opts: opts}
	blocks := read(r, "LightClient.parameters", func(opts *bind.CallOpts) (uint64, error) {
		p, err := c.Parameters(opts)
		return p.EpochBlocks, err
	})
	var height, l1, now uint64
	read(r, "LightClient.finalized", func(opts *bind.CallOpts) (_ struct{}, err error) {
		f, err := c.Finalized(opts)
		height, l1, now = f.Height, f.L1Block, f.Epoch
		return struct{}{}, err
	})
	since := readAt(r, c, now)
	if r.err != nil || blocks == 0 {
		return 0
	}
	params, root := core.Params{EpochBlocks: blocks}, uint64(0)
	if now > 1 { // Epochs 0 and 1 use the genesis table.
		root = uint64(params.Root(core.Epoch(now - 2)))
	}
	if height <= root || l1 <= since {
		return 0
	}
	to := uint64(params.First(epoch))
	to -= min(to, height)
	return l1 + to*(l1-since)/(height-root) + o.finality(opts)
}

// finality returns the distance from the head to the finalized block. The sequencer only refers to finalized L1 blocks.
func (o *Operator) finality(opts *bind.CallOpts) uint64 {
	final, err := o.chain.HeaderByNumber(opts.Context, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil || final.Number.Cmp(opts.BlockNumber) > 0 {
		return 0
	}
	return new(big.Int).Sub(opts.BlockNumber, final.Number).Uint64()
}
