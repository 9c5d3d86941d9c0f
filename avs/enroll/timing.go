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

// paceBlocks are how many of the newest blocks tell how long one takes. Ethereum that stood still for a while, as a
// devnet does, is not slow over all of them.
var paceBlocks = []uint64{1, 16, 1_000}

// Pace is how long a block has taken lately; 0 when the chain does not tell.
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

// lasting is how long so many blocks will take; 0 when nobody can tell.
func lasting(blocks uint64, each time.Duration) time.Duration {
	return time.Duration(min(blocks, 1<<31)) * each
}

// About says how long something will take, in two units at most.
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

// FirstVote is the first epoch whose stake table has an operator that joined.
type FirstVote struct {
	Epoch uint64 `json:"epoch"`
	// The table is on Ethereum; otherwise the operator votes in this epoch at the earliest.
	Certain bool `json:"certain"`
	// L1 block, estimated from the chain's pace, in which the epoch begins; 0: nobody can tell.
	FromBlock uint64 `json:"from_block,omitempty"`
}

// newTables is how many tables after its joining an operator can be missing in: Ethereum learns of epochs late.
const newTables = 8

// firstVote looks for the first table that was read after the operator joined.
func (o *Operator) firstVote(opts *bind.CallOpts, joined, epoch uint64) (*FirstVote, error) {
	c, err := bindings.NewLightClientCaller(o.cfg.Deployment.LightClient, o.chain)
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
	first.FromBlock = o.beginning(opts, c, core.Epoch(epoch))
	return first, r.err
}

// readAt is the L1 block whose stake an epoch's table has; 0 before Ethereum knows the table.
func readAt(r *reader, c *bindings.LightClientCaller, epoch uint64) uint64 {
	return read(r, "LightClient.epochAge", func(opts *bind.CallOpts) (uint64, error) {
		age, err := c.EpochAge(opts, epoch)
		return age.L1Block, err
	})
}

// beginning estimates in which L1 block an epoch begins: the chain goes on as fast as since the root that fixed the
// table of its newest epoch on Ethereum. It is 0 when nobody can tell, as before the chain has started.
func (o *Operator) beginning(opts *bind.CallOpts, c *bindings.LightClientCaller, epoch core.Epoch) uint64 {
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
	if now > 1 { // the first two tables are those of the start
		root = uint64(params.Root(core.Epoch(now - 2)))
	}
	if height <= root || l1 <= since {
		return 0
	}
	to := uint64(params.First(epoch))
	to -= min(to, height)
	return l1 + to*(l1-since)/(height-root) + o.finality(opts)
}

// finality is how many blocks the finalized one is behind: the chain names no newer one.
func (o *Operator) finality(opts *bind.CallOpts) uint64 {
	final, err := o.chain.HeaderByNumber(opts.Context, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil || final.Number.Cmp(opts.BlockNumber) > 0 {
		return 0
	}
	return new(big.Int).Sub(opts.BlockNumber, final.Number).Uint64()
}
