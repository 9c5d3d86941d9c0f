package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// historySize is the number of finalized blocks that the light client keeps in its ring buffer (LightClient.HISTORY).
const historySize = 64

// CheckpointCursor is the position of a reader that follows the light client's checkpoints.
type CheckpointCursor struct {
	Next uint64 // the first L1 block that has not been read
	// Entry is the position in the light client's history of the last event before Next, or nil if none was
	// seen.
	Entry *uint64
}

// Checkpoints returns the accepted checkpoints in a range of L1 blocks up to a finalized one, oldest first. It returns
// an error if the logs are incomplete. If the light client was replaced, the result has the predecessor's checkpoints
// up to the transaction of the takeover, and the successor's after it.
func Checkpoints(ctx context.Context, c *chain.Chain, d *deployment.Deployment, from uint64,
	to types.L1Ref) ([]Checkpoint, error) {
	found, _, err := CheckpointsAfter(ctx, c, d, CheckpointCursor{Next: from}, to)
	return found, err
}

// CheckpointsAfter is like Checkpoints, but also verifies that no checkpoint is missing between the previous call and
// this one. It returns the cursor for the next call.
func CheckpointsAfter(ctx context.Context, c *chain.Chain, d *deployment.Deployment, cursor CheckpointCursor,
	to types.L1Ref) (found []Checkpoint, next CheckpointCursor, err error) {
	r, err := openCurrent(ctx, c, d, to)
	if err == nil {
		found, next, err = r.checkpoints(ctx, cursor)
	}
	if err != nil {
		return nil, cursor, fmt.Errorf("read checkpoints: %w", err)
	}
	return found, next, nil
}

// checkpoints reads the checkpoint events from the cursor's L1 block up to the block that c reads at, and verifies them
// against the state of the light clients.
func (c *contracts) checkpoints(ctx context.Context, cursor CheckpointCursor) ([]Checkpoint, CheckpointCursor, error) {
	from, to := max(cursor.Next, c.d.DeployedAtBlock), c.view.Ref().Number
	if from > to {
		return nil, cursor, nil
	}
	// Read the state first, because providers can prune it while a long range of logs is being read.
	sources, err := c.checkpointSources(ctx, from)
	if err != nil {
		return nil, cursor, err
	}
	var history []historyEvent
	entry := cursor.Entry
	for _, source := range sources {
		events, err := c.historyEvents(ctx, source.address, source.from, to)
		if err != nil {
			return nil, cursor, err
		}
		if entry, err = source.verify(events, entry); err != nil {
			return nil, cursor, ethlogs.Unreadable(source.from, to, err)
		}
		if source.tookOver {
			// Anyone can still post to the predecessor, but its events after the takeover do not count.
			history = slices.DeleteFunc(history, func(e historyEvent) bool { return e.isAfter(&events[0]) })
		}
		history = append(history, events...)
	}
	var found []Checkpoint
	for _, e := range history {
		if e.name == checkpointEvent {
			found = append(found, e.Checkpoint)
		}
	}
	return found, CheckpointCursor{Next: to + 1, Entry: entry}, nil
}

// checkpointSource is a light client that the network used in a range of L1 blocks.
type checkpointSource struct {
	address  common.Address
	from     uint64     // The first L1 block to read.
	tookOver bool       // Whether it replaced its predecessor in block from.
	newest   Checkpoint // Its latest finalized block, according to its state.
}

// checkpointSources returns the light clients that the network has used since an L1 block, oldest first.
func (c *contracts) checkpointSources(ctx context.Context, from uint64) ([]checkpointSource, error) {
	takeovers, err := c.d.Takeovers(options(ctx), c.view, c.lightAddress, from)
	if err != nil {
		return nil, err
	}
	sources := []checkpointSource{{address: c.lightAddress, from: from}}
	if len(takeovers) > 0 {
		sources[0].address = takeovers[0].Predecessor
	}
	for _, t := range takeovers {
		sources = append(sources, checkpointSource{address: t.Successor, from: t.L1Block, tookOver: true})
	}
	for i := range sources {
		if sources[i].newest, err = c.newestEvent(ctx, sources[i].address); err != nil {
			return nil, err
		}
	}
	return sources, nil
}

// newestEvent returns a light client's latest finalized block, as its finalized() function reports it. It returns zero
// values if the light client has not been started.
func (c *contracts) newestEvent(ctx context.Context, address common.Address) (Checkpoint, error) {
	light, err := bindings.NewLightClientCaller(address, c.view)
	if err != nil {
		return Checkpoint{}, err
	}
	final, err := light.Finalized(options(ctx))
	if err != nil {
		if age, failed := light.EpochAge(options(ctx), 0); failed == nil && !age.Known {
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

// verify checks that none of the light client's events is missing. entry is the history position before the events, or
// nil if it is unknown. It returns the position after them.
func (s *checkpointSource) verify(events []historyEvent, entry *uint64) (*uint64, error) {
	if s.tookOver && (len(events) == 0 || events[0].name != takeoverEvent) {
		return nil, fmt.Errorf("the provider omitted the takeover by the light client %s in block %d", s.address,
			s.from)
	}
	for i, e := range events {
		// A takeover sets the position. If it starts at a new block, it also emits a checkpoint for that position.
		atTakeover := s.tookOver && (i == 0 || i == 1 && e.Height == events[0].Height && e.Tx == events[0].Tx)
		if !atTakeover && entry != nil && e.Entry != (*entry+1)%historySize {
			return nil, fmt.Errorf("the provider omitted a checkpoint before block %d: history position %d follows %d",
				e.L1.Number, e.Entry, *entry)
		}
		entry = &e.Entry
	}
	return entry, checkNewest(s.newest, s.from, events)
}

// checkNewest verifies that the events since a block end with the newest one that the contract reports.
func checkNewest(newest Checkpoint, from uint64, events []historyEvent) error {
	complete := newest.L1.Number < from || newest.Height == 0 // starting the light client is not a checkpoint
	if len(events) > 0 {
		last := events[len(events)-1]
		// After a takeover, the successor reports the L1 block of its predecessor's last checkpoint.
		complete = last.Height == newest.Height && last.Block == newest.Block &&
			(last.L1.Number == newest.L1.Number || last.name == takeoverEvent && newest.L1.Number < last.L1.Number)
	}
	if !complete {
		return fmt.Errorf("the provider's logs do not end with the checkpoint for height %d, which the contract "+
			"accepted in block %d", newest.Height, newest.L1.Number)
	}
	return nil
}

// The events that set a position in the light client's history of finalized blocks.
const (
	checkpointEvent = "Checkpoint"
	resumeEvent     = "Resumed"  // a recovery after the stake tables expired
	takeoverEvent   = "TookOver" // the first event of a light client that replaces another one
)

// historyEvent is an event that sets a position in the light client's history of finalized blocks.
type historyEvent struct {
	Checkpoint
	name     string
	logIndex uint // The position among the logs of its L1 block.
}

func (e *historyEvent) isAfter(other *historyEvent) bool {
	return e.L1.Number > other.L1.Number || e.L1.Number == other.L1.Number && e.logIndex > other.logIndex
}

func (c *contracts) historyEvents(ctx context.Context, light common.Address, from, to uint64) ([]historyEvent, error) {
	var ids []common.Hash
	names := []string{checkpointEvent, resumeEvent, takeoverEvent}
	for _, name := range names {
		id, err := eventID(bindings.LightClientMetaData, name)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	decoder, err := bindings.NewLightClientFilterer(light, nil)
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c.chain, light, from, to, ids...)
	if err != nil {
		return nil, err
	}
	events := make([]historyEvent, len(raw))
	for i, l := range raw {
		name := checkpointEvent // Decoding fails if the log has an unknown topic.
		if len(l.Topics) > 0 && slices.Contains(ids, l.Topics[0]) {
			name = names[slices.Index(ids, l.Topics[0])]
		}
		if events[i], err = parseHistoryEvent(decoder, l, name); err != nil {
			return nil, fmt.Errorf("decode a light client event in block %d: %w", l.BlockNumber, err)
		}
	}
	return events, nil
}

func parseHistoryEvent(decoder *bindings.LightClientFilterer, l gethtypes.Log, name string) (historyEvent, error) {
	out := historyEvent{name: name, logIndex: l.Index}
	out.L1, out.Tx = types.L1Ref{Number: l.BlockNumber, Hash: types.Hash(l.BlockHash)}, types.Hash(l.TxHash)
	switch name {
	case resumeEvent:
		e, err := decoder.ParseResumed(l)
		if err == nil {
			out.Height, out.Block, out.Entry = types.Height(e.Height), e.BlockHash, e.Entry.Uint64()
		}
		return out, err
	case takeoverEvent:
		e, err := decoder.ParseTookOver(l)
		if err == nil {
			out.Height, out.Block, out.Entry = types.Height(e.Height), e.BlockHash, e.Entry.Uint64()
		}
		return out, err
	default:
		e, err := decoder.ParseCheckpoint(l)
		if err == nil {
			out.Height, out.Block, out.Entry = types.Height(e.Height), e.BlockHash, e.Entry.Uint64()
		}
		return out, err
	}
}
