package registry

import (
	"context"
	"fmt"

	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/ethlogs"
)

// historySize is the number of finalized blocks that the light client keeps in its ring buffer (LightClient.HISTORY).
const historySize = 64

// CheckpointCursor is the position of a reader that follows the light client's checkpoints.
type CheckpointCursor struct {
	Next uint64 // the first L1 block that has not been read
	// Entry is the position in the light client's history of the last Checkpoint or Resumed event before Next, or nil
	// if none was seen.
	Entry *uint64
}

// Checkpoints returns the accepted checkpoints in a range of L1 blocks up to a finalized one, oldest first. It returns
// an error if the logs are incomplete.
func Checkpoints(ctx context.Context, c *chain.Chain, d *deploy.Deployment, from uint64,
	to types.L1Ref) ([]Checkpoint, error) {
	found, _, err := CheckpointsAfter(ctx, c, d, CheckpointCursor{Next: from}, to)
	return found, err
}

// CheckpointsAfter is like Checkpoints, but also verifies that no checkpoint is missing between the previous call and
// this one. It returns the cursor for the next call.
func CheckpointsAfter(ctx context.Context, c *chain.Chain, d *deploy.Deployment, cursor CheckpointCursor,
	to types.L1Ref) (found []Checkpoint, next CheckpointCursor, err error) {
	r, err := open(ctx, c, d, to)
	if err == nil {
		found, next, err = r.checkpoints(ctx, cursor)
	}
	if err != nil {
		return nil, cursor, fmt.Errorf("read checkpoints: %w", err)
	}
	return found, next, nil
}

// checkpoints reads the light client's checkpoint events from the cursor's L1 block up to the block that c reads at,
// and verifies them against the contract's state.
func (c *contracts) checkpoints(ctx context.Context, cursor CheckpointCursor) ([]Checkpoint, CheckpointCursor, error) {
	from, to := max(cursor.Next, c.d.DeployedAtBlock), c.view.Ref().Number
	if from > to {
		return nil, cursor, nil
	}
	// Read the state first, because providers can prune it while a long range of logs is being read.
	newest, err := c.newestEvent(ctx)
	if err != nil {
		return nil, cursor, err
	}
	events, err := c.historyEvents(ctx, from, to)
	if err != nil {
		return nil, cursor, err
	}
	var found []Checkpoint
	entry := cursor.Entry
	for _, e := range events {
		if entry != nil && e.Entry != (*entry+1)%historySize {
			return nil, cursor, ethlogs.Unreadable(from, to, fmt.Errorf("the provider omitted a checkpoint before "+
				"block %d: history position %d follows %d", e.L1.Number, e.Entry, *entry))
		}
		if entry = &e.Entry; !e.resumption {
			found = append(found, e.Checkpoint)
		}
	}
	if err := checkNewest(newest, from, events); err != nil {
		return nil, cursor, ethlogs.Unreadable(from, to, err)
	}
	return found, CheckpointCursor{Next: to + 1, Entry: entry}, nil
}

// newestEvent returns the light client's latest finalized block, as its finalized() function reports it. It returns
// zero values if the light client has not been started.
func (c *contracts) newestEvent(ctx context.Context) (Checkpoint, error) {
	final, err := c.light.Finalized(options(ctx))
	if err != nil {
		if age, failed := c.light.EpochAge(options(ctx), 0); failed == nil && !age.Known {
			return Checkpoint{}, nil // finalized() reverts until the light client is started
		}
		return Checkpoint{}, fmt.Errorf("read the light client's last checkpoint: %w", err)
	}
	return Checkpoint{
		Height: types.Height(final.Height),
		Block:  final.BlockHash,
		L1:     types.L1Ref{Number: final.L1Block},
	}, nil
}

// checkNewest verifies that the events since a block end with the newest one that the contract reports.
func checkNewest(newest Checkpoint, from uint64, events []historyEvent) error {
	complete := newest.L1.Number < from || newest.Height == 0 // starting the light client is not a checkpoint
	if len(events) > 0 {
		last := events[len(events)-1]
		complete = last.Height == newest.Height && last.Block == newest.Block && last.L1.Number == newest.L1.Number
	}
	if !complete {
		return fmt.Errorf("the provider's logs do not end with the checkpoint for height %d, which the contract "+
			"accepted in block %d", newest.Height, newest.L1.Number)
	}
	return nil
}

// historyEvent is a Checkpoint event, or a Resumed event from a recovery after the stake tables expired. Each takes the
// next position in the light client's history of finalized blocks.
type historyEvent struct {
	Checkpoint
	resumption bool
}

func (c *contracts) historyEvents(ctx context.Context, from, to uint64) ([]historyEvent, error) {
	checkpoint, err := eventID(bindings.LightClientMetaData, "Checkpoint")
	if err != nil {
		return nil, err
	}
	resumed, err := eventID(bindings.LightClientMetaData, "Resumed")
	if err != nil {
		return nil, err
	}
	decoder, err := bindings.NewLightClientFilterer(c.d.LightClient, nil)
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c.chain, c.d.LightClient, from, to, checkpoint, resumed)
	if err != nil {
		return nil, err
	}
	events := make([]historyEvent, len(raw))
	for i, l := range raw {
		if events[i], err = parseHistoryEvent(decoder, l, len(l.Topics) > 0 && l.Topics[0] == resumed); err != nil {
			return nil, fmt.Errorf("decode a light client event in block %d: %w", l.BlockNumber, err)
		}
	}
	return events, nil
}

func parseHistoryEvent(decoder *bindings.LightClientFilterer, l gethtypes.Log, resumption bool) (historyEvent, error) {
	out := historyEvent{resumption: resumption}
	out.L1, out.Tx = types.L1Ref{Number: l.BlockNumber, Hash: types.Hash(l.BlockHash)}, types.Hash(l.TxHash)
	if resumption {
		e, err := decoder.ParseResumed(l)
		if err == nil {
			out.Height, out.Block, out.Entry = types.Height(e.Height), e.BlockHash, e.Entry.Uint64()
		}
		return out, err
	}
	e, err := decoder.ParseCheckpoint(l)
	if err == nil {
		out.Height, out.Block, out.Entry = types.Height(e.Height), e.BlockHash, e.Entry.Uint64()
	}
	return out, err
}
