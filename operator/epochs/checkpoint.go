package epochs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file starts an empty store at the first block of the epoch that contains a checkpoint
// (docs/operators/syncing.md).

// Checkpoint is a block that the light client on Ethereum has accepted as final.
type Checkpoint struct {
	Height types.Height
	Block  types.Hash
	// Table and NextTable are the light client's commitments to the stake tables of the block's epoch and the next one.
	Table, NextTable types.Hash
}

// ErrNoSchedule means that too few operators have the epoch schedule that a start from the checkpoint needs.
var ErrNoSchedule = errors.New("too few operators can provide the state of consensus at the start of the " +
	"checkpoint's epoch, probably because they ran version 0.2.0 or earlier at that time")

const (
	// scheduleTimeout is how long a node waits for the epoch schedule although an honest operator lacks it.
	scheduleTimeout = 2 * time.Minute
	// maxRequestInterval limits the backoff between two rounds of requests.
	maxRequestInterval = 10 * time.Second
	maxPathNodes       = 64
)

// protoEpochStart returns the first block of the epoch that contains a given height, with the proof that it is an
// ancestor of the block at that height.
var protoEpochStart = p2p.Protocol{Name: "epoch-start", MaxRequest: 8, MaxResponse: 3 * types.MaxMessage,
	Timeout: 5 * time.Second, Concurrent: 16, PerPeer: 1, Rate: 5}

// serveHistory registers the handlers for peers that start from a checkpoint.
func (e *Epochs) serveHistory(network p2p.Registrar) {
	for p, serve := range map[p2p.Protocol]func([]byte) ([]byte, error){protoSchedule: e.serveSchedule,
		protoRecords: e.serveRecords, protoEpochStart: e.serveEpochStart, protoTree: e.serveTree} {
		network.Handle(p, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) { return serve(b) })
	}
}

func (e *Epochs) serveEpochStart(body []byte) ([]byte, error) {
	r := types.NewReader(body)
	height := types.Height(r.U64())
	if err := r.Finish(); err != nil {
		return nil, err
	}
	top, err := e.disk.BlockAt(height)
	if err != nil {
		return orEmpty(nil, err)
	}
	first, err := e.disk.BlockAt(e.params.First(top.Slot.Epoch))
	var path []types.Hash
	if err == nil && first.Height < height {
		path, err = e.disk.Path(first.Height, height)
	}
	if err != nil {
		return orEmpty(nil, err)
	}
	w := types.Writer{}
	w.Var(types.EncodeBlock(top))
	w.Var(types.EncodeBlock(first))
	w.U32(uint32(len(path)))
	for _, node := range path {
		w.Raw(node[:])
	}
	return w.Bytes(), nil
}

// decodeFirstBlock returns the first block of a trusted block's epoch from a response of protoEpochStart. It needs no
// stake table, because it only verifies the block's hashed fields and its hub note.
func (e *Epochs) decodeFirstBlock(raw []byte, trusted types.Hash) (*types.Block, error) {
	r := types.NewReader(raw)
	top, topErr := types.DecodeBlock(r.Var(types.MaxMessage))
	first, firstErr := types.DecodeBlock(r.Var(types.MaxMessage))
	var path []types.Hash
	for range r.Count(maxPathNodes, len(types.Hash{})) {
		path = append(path, r.Hash())
	}
	if err := errors.Join(topErr, firstErr, r.Finish()); err != nil {
		return nil, err
	}
	hash := first.Hash()
	if top.Hash() != trusted || first.Height != e.params.First(top.Slot.Epoch) || hash != trusted &&
		!types.VerifyTree(top.Header.TreeRoot, uint64(top.Height), uint64(first.Height), hash, path) {
		return nil, errors.New("the block is not an ancestor of the checkpoint on Ethereum")
	}
	if named := first.Header.DACert; first.DA == nil && !named.IsZero() || first.DA != nil && first.DA.Hash() != named {
		return nil, errors.New("the block's note or DA certificate does not match the header")
	}
	return first, nil
}

// fetchFirstBlock returns the fully verified first block of the checkpoint's epoch, which must be open.
func (e *Epochs) fetchFirstBlock(ctx context.Context, c *Checkpoint) (*types.Block, error) {
	return fetchValid(ctx, e, protoEpochStart, uint64(c.Height), func(raw []byte) (*types.Block, error) {
		first, err := e.decodeFirstBlock(raw, c.Block)
		if err != nil {
			return nil, err
		}
		verified, err := e.verifier.Block(first)
		return verified.Value(), err
	})
}

// AdmitOnly makes the network admit only the given operators. It prepares StartFrom, which must not accept the keys of
// the genesis table. An operator's socket may be empty or missing. If there are many operators, the network only dials
// those that FollowTopology selects, and those that get a request.
func (e *Epochs) AdmitOnly(members []committee.Member, sockets []string) {
	p := e.peerManager
	p.learnSockets(members, sockets)
	p.mu.Lock()
	p.registered, p.registeredOnly = members, true
	p.mu.Unlock()
	p.applyPeers()
}

// StartFrom fills an empty store with the first block of the checkpoint's epoch, and with everything that consensus
// needs to continue from there. The checkpoint must be in epoch 2 or later. StartFrom retries until peers provide valid
// data. It returns ErrNoSchedule if the node has to sync from genesis instead.
func (e *Epochs) StartFrom(ctx context.Context, c *Checkpoint) error {
	epoch := e.params.EpochOf(c.Height)
	rows, err := e.findTable(ctx, c.Table)
	if err != nil {
		return err
	}
	table, err := rows.committee(epoch, types.Hash{})
	if err != nil {
		return err
	}
	registered := e.RegisteredMembers()
	e.peerManager.learnSockets(rows.members, rows.sockets)
	e.AdmitOnly(slices.Concat(rows.members, registered), nil)
	schedule, records, err := e.awaitSchedule(ctx, table, c)
	if errors.Is(err, errCommitted) {
		schedule, records, err = e.awaitCommitted(ctx, table, c)
	}
	if err != nil {
		return err
	}
	if err := checkSchedule(schedule, records[0], epoch, c); err != nil {
		return err
	}
	for i, record := range slices.Backward(records) {
		if err := e.adoptRecord(ctx, epoch-types.Epoch(i), record); err != nil {
			return err
		}
		if _, err := e.reopenEpoch(epoch - types.Epoch(i)); err != nil {
			return err
		}
	}
	first, err := e.fetchFirstBlock(ctx, c)
	if err != nil {
		return err
	}
	before, err := e.fetchTree(ctx, first)
	if err == nil {
		err = e.fetchOpeningHandOver(ctx, first)
	}
	if err != nil {
		return err
	}
	hash := first.Hash()
	start := store.Decided{Block: first, Hash: hash, Tree: before.Append(hash), Agenda: schedule}
	return e.disk.Begin(before, []store.Decided{start})
}

// awaitSchedule returns the agreed schedule at the first block of table's epoch, and the records of that epoch and the
// previous one. It returns ErrNoSchedule only if operators with more than one third of the stake lack the schedule, so
// that dishonest operators cannot force a sync from genesis. It returns errCommitted if that block commits to the
// schedule.
func (e *Epochs) awaitSchedule(ctx context.Context, table *committee.Committee, c *Checkpoint) (schedule []byte,
	records [][]byte, err error) {
	var first *types.Block
	w := types.Writer{}
	w.U64(uint64(table.Epoch()))
	timeout := time.NewTimer(scheduleTimeout)
	defer timeout.Stop()
	for retry, timedOut := backoff.New(requestInterval, maxRequestInterval), false; ; {
		if first == nil {
			first = e.requestFirstBlock(ctx, c.Height, c.Block)
		}
		if first != nil && commitsToSchedule(first) {
			return nil, nil, errCommitted
		}
		dial := first != nil // The network may have hubs by now, and this node may be connected to only a few members.
		got := e.askMembers(ctx, table, protoSchedule, w.Bytes(), 1, dial)
		if agreed := got.agreed(table); len(agreed) > 0 && first != nil {
			records = e.agreedRecords(ctx, table, table.Epoch(), 2, dial)
			if len(records) == min(2, int(table.Epoch())-1) {
				return agreed[0], records, nil
			}
		}
		select {
		case <-timeout.C:
			timedOut = true
		default:
		}
		othersLack := got.lacking(table)
		got[e.tables.self] = nil
		if table.Total()-got.lacking(table) < table.Blocking() || timedOut && othersLack >= table.Blocking() {
			return nil, nil, ErrNoSchedule
		}
		if err := retry.Wait(ctx); err != nil {
			return nil, nil, err
		}
	}
}

// checkSchedule compares an agreed schedule with the light client's stake tables, and with the epoch's record.
func checkSchedule(schedule, record []byte, epoch types.Epoch, c *Checkpoint) error {
	a, err := decodeSchedule(schedule, epoch)
	if err != nil {
		return err
	}
	if a.Now.Epoch != epoch || a.Now.Table != c.Table || a.Next.Table != c.NextTable ||
		!bytes.Equal(record, recordOf(&a).encode()) {
		return fmt.Errorf("operators with more than one third of the stake sent a schedule for epoch %d that "+
			"contradicts the light client on Ethereum", epoch)
	}
	return nil
}

func decodeSchedule(schedule []byte, epoch types.Epoch) (hotshot.Agenda, error) {
	a, err := hotshot.DecodeAgenda(schedule)
	if err != nil {
		return a, fmt.Errorf("decode the schedule of epoch %d: %w; this release may be too old", epoch, err)
	}
	return a, nil
}

// recordOf returns the record of a schedule's current epoch.
func recordOf(a *hotshot.Agenda) *epochRecord {
	return &epochRecord{table: a.Now.Table, seed: a.Seed, coinSeed: a.Now.CoinSeed, coin: a.Now.Coin, l1: a.Now.L1,
		protocol: a.Now.Protocol, dialable: a.Now.Dialable, offline: a.Offline}
}
