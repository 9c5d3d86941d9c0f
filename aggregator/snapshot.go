package aggregator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/eth/operatorset"
)

const (
	// snapshotRounds is the number of attempts to record all operators' stake in the light client while the operator
	// set keeps changing.
	snapshotRounds = 8
	// snapshotReserve is the number of L1 blocks for which the light client's stake snapshot must remain valid, which
	// leaves time to collect and post the signatures that resume it.
	snapshotReserve = 64
	// snapshotLogBlocks is the number of L1 blocks whose snapshot events are read in one request. Many providers return
	// at most 10,000 logs.
	snapshotLogBlocks = 16
	// queuedChunks is the number of chunks that are submitted together. The transaction manager queues at most 256.
	queuedChunks = 64
	// parallelChecks is the number of concurrent requests that check which operators a snapshot still needs.
	parallelChecks = 16
)

// takeSnapshot makes the light client record the current operators, in chunks, and returns them in the snapshot's
// order. It reuses a recent snapshot if there is one.
func (r *Recovery) takeSnapshot(ctx context.Context) (*committee.Committee, error) {
	// seen collects the operators of all attempts. It includes those that have since left the operator set, because the
	// snapshot must process them too.
	var seen []common.Address
	for range snapshotRounds {
		if table, err := r.sealedSnapshot(ctx); table != nil || err != nil {
			return table, err
		}
		members, err := operatorset.NewLister(r.L1, r.Deployment).Members(ctx, 0, nil)
		if err != nil {
			return nil, err
		}
		seen = append(seen, members...)
		slices.SortFunc(seen, func(a, b common.Address) int { return bytes.Compare(a[:], b[:]) })
		seen = slices.Compact(seen)
		left, err := r.unmarked(ctx, seen)
		if err != nil {
			return nil, err
		}
		head, err := r.L1.HeaderByNumber(ctx, nil)
		if err != nil {
			return nil, fmt.Errorf("read L1 head: %w", err)
		}
		chunks, err := deploy.SnapshotChunks(ctx, r.L1, head, r.Deployment.LightClient, left)
		if err != nil {
			return nil, err
		}
		if err := r.postChunks(ctx, chunks); err != nil {
			// Another transaction has already added one of these operators to the snapshot, or one of them has left the
			// operator set.
			r.Log.Warn().Err(err).Msg(
				"failed to record some operators' stake in the light client for its recovery; retrying")
		}
	}
	return nil, errors.New("the operator set changed too often to complete a snapshot: try again")
}

// unmarked is like deploy.Unmarked, but checks several operators at once.
func (r *Recovery) unmarked(ctx context.Context, members []common.Address) ([]common.Address, error) {
	group, ctx := errgroup.WithContext(ctx)
	left := slices.Collect(slices.Chunk(members, len(members)/parallelChecks+1))
	for i := range left {
		group.Go(func() (err error) {
			left[i], err = deploy.Unmarked(ctx, r.L1, r.Deployment.LightClient, left[i])
			return err
		})
	}
	err := group.Wait()
	return slices.Concat(left...), err
}

// postChunks adds chunks of operators to the snapshot. It submits them together, because a large snapshot would expire
// if each chunk waited for the one before it. Only the last chunk waits, because it seals the snapshot, and its gas can
// only be estimated after the others.
func (r *Recovery) postChunks(ctx context.Context, chunks [][]common.Address) error {
	contract, err := bindings.LightClientMetaData.GetAbi()
	if err != nil {
		return fmt.Errorf("read the light client's ABI: %w", err)
	}
	jobs := make([]poster.Job, len(chunks))
	for i, chunk := range chunks {
		jobs[i] = poster.Job{To: r.Deployment.LightClient, Deeds: uint64(len(chunk))}
		if jobs[i].Data, err = contract.Pack("snapshot", chunk); err != nil {
			return fmt.Errorf("encode snapshot: %w", err)
		}
	}
	last := max(len(jobs)-1, 0)
	for batch := range slices.Chunk(jobs[:last], queuedChunks) {
		if err := r.post(ctx, "snapshot", batch...); err != nil {
			return err
		}
	}
	return r.post(ctx, "snapshot", jobs[last:]...)
}

// sealedSnapshot returns the light client's latest complete snapshot of the operators' stake, or nil if there is none
// or it expires too soon.
func (r *Recovery) sealedSnapshot(ctx context.Context) (*committee.Committee, error) {
	light, err := r.lightClient()
	if err != nil {
		return nil, err
	}
	at := &bind.CallOpts{Context: ctx}
	s, err := light.SealedSnapshot(at)
	if err != nil {
		return nil, fmt.Errorf("read the sealed snapshot: %w", err)
	}
	life, err := light.SNAPSHOTBLOCKS(at)
	if err != nil {
		return nil, fmt.Errorf("read the lifetime of a snapshot: %w", err)
	}
	head, err := r.l1Head(ctx)
	if err != nil || s.L1Block == 0 || head+snapshotReserve > s.L1Block+life.Uint64() {
		return nil, err
	}
	members, err := r.snapshotMembers(ctx, s.Id, s.L1Block, head)
	if err != nil {
		return nil, err
	}
	// Only the last members can be missing, because snapshotMembers has checked that there are no gaps.
	if len(members) != int(s.Table.N) {
		return nil, ethlogs.Unreadable(s.L1Block, head, fmt.Errorf("the provider returned %d of the snapshot's %d "+
			"members: use an endpoint that has these logs", len(members), s.Table.N))
	}
	table, err := committee.New(0, types.Hash{}, members)
	if err == nil && table.Root() != s.Table.Root {
		return nil, fmt.Errorf("%w: the snapshot's events do not match the table in the light client",
			registry.ErrMismatch)
	}
	return table, err
}

// snapshotMembers reads the operators in a stake snapshot from the light client's events, between the L1 blocks since
// and head.
func (r *Recovery) snapshotMembers(ctx context.Context, id *big.Int, since, head uint64) ([]committee.Member, error) {
	contract, err := bindings.LightClientMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the light client's ABI: %w", err)
	}
	events, err := bindings.NewLightClientFilterer(r.Deployment.LightClient, nil) // It only decodes logs.
	if err != nil {
		return nil, fmt.Errorf("bind light client: %w", err)
	}
	var logs []gethtypes.Log
	for from := since; from <= head; from += snapshotLogBlocks {
		some, err := r.L1.FilterLogs(ctx, ethereum.FilterQuery{
			FromBlock: new(big.Int).SetUint64(from),
			ToBlock:   new(big.Int).SetUint64(min(from+snapshotLogBlocks-1, head)),
			Addresses: []common.Address{r.Deployment.LightClient},
			Topics:    [][]common.Hash{{contract.Events["MemberRead"].ID}, {common.BigToHash(id)}},
		})
		if err != nil {
			return nil, fmt.Errorf("read the rows of the snapshot: %w", err)
		}
		logs = append(logs, some...)
	}
	var rows []*bindings.LightClientMemberRead
	for _, l := range logs {
		row, err := events.ParseMemberRead(l)
		if err != nil {
			return nil, fmt.Errorf("read the rows of the snapshot: %w", err)
		}
		rows = append(rows, row)
	}
	return registry.Snapshot(rows, id)
}
