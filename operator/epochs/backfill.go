package epochs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// protoTree returns the frontier of the Merkle tree of all blocks before a height.
var protoTree = p2p.Protocol{Name: "block-tree", MaxRequest: 8, MaxResponse: 8 + maxPathNodes*32,
	Timeout: 3 * time.Second, Concurrent: 16, PerPeer: 1, Rate: 50}

func (e *Epochs) serveTree(body []byte) ([]byte, error) {
	r := types.NewReader(body)
	height := types.Height(r.U64())
	if err := r.Finish(); err != nil {
		return nil, err
	}
	tree, err := e.disk.TreeBefore(height)
	return orEmpty(types.EncodeTree(tree), err)
}

// fetchValid repeats requestValid until it succeeds or ctx ends.
func fetchValid[T any](ctx context.Context, e *Epochs, p p2p.Protocol, number uint64,
	decode func([]byte) (T, error)) (none T, err error) {
	for retry := backoff.New(requestInterval, maxRequestInterval); err == nil; err = retry.Wait(ctx) {
		if value, found := requestValid(ctx, e, p, number, decode); found {
			return value, nil
		}
	}
	return none, err
}

// requestValid requests the object with the given number from one peer after another, until decode accepts a response.
// It returns false if no connected peer has sent a valid one.
func requestValid[T any](ctx context.Context, e *Epochs, p p2p.Protocol, number uint64,
	decode func([]byte) (T, error)) (none T, found bool) {
	w := types.Writer{}
	w.U64(number)
	for _, to := range ShuffledPeers("", e.peers()) {
		raw, err := e.requester.Request(ctx, to, p, w.Bytes())
		if err != nil || len(raw) == 0 {
			continue
		}
		value, err := decode(raw)
		if err == nil {
			return value, true
		}
		e.log.Warn().Err(err).Stringer("operator", to).Str("request", p.Name).
			Msg("a peer sent invalid data while this node syncs from a checkpoint; requesting it from another peer")
	}
	return none, false
}

// fetchTree returns the frontier of the block tree before a verified block.
func (e *Epochs) fetchTree(ctx context.Context, b *types.Block) (types.Tree, error) {
	return fetchValid(ctx, e, protoTree, uint64(b.Height), func(raw []byte) (types.Tree, error) {
		r := types.NewReader(raw)
		tree := r.Tree()
		if r.Finish() != nil || tree.Size() != uint64(b.Height) || tree.Root() != b.Header.TreeRoot {
			return tree, fmt.Errorf("the block tree does not match the header at height %d", b.Height)
		}
		return tree, nil
	})
}

// fetchOpeningHandOver fetches and stores the handover into the epoch that starts with the verified block first. The
// record of the previous epoch must be stored.
func (e *Epochs) fetchOpeningHandOver(ctx context.Context, first *types.Block) error {
	into := first.Slot.Epoch
	h, err := fetchValid(ctx, e, protoHandOver, uint64(into), func(raw []byte) (*types.HandOverMsg, error) {
		e.tables.TableOrStored(into - 1)
		e.tables.TableOrStored(into)
		m, _, err := e.verifier.Bytes(raw)
		if err != nil {
			return nil, err
		}
		h, ok := m.Value().(*types.HandOverMsg)
		if !ok || h.Into != into || h.HandOver.Last.Hash() != first.Parent {
			return nil, fmt.Errorf("the handover does not lead to the block at height %d", first.Height)
		}
		return h, nil
	})
	if err != nil {
		return err
	}
	return e.disk.PutHandOver(h)
}

// ErrNotServed means that no connected peer provided the older blocks, or the parameters of their epoch.
var ErrNotServed = errors.New("no peer provides the older blocks or the parameters of their epoch")

// Backfill extends the stored chain backward. Only one goroutine may use it.
type Backfill struct {
	epochs *Epochs
	blocks AncestorFetcher
	// started is the committee that the node started with. It can confirm old epoch records if the newest one cannot.
	started *committee.Committee
	records map[types.Epoch][]byte // The agreed records that are not stored yet.
	page    int                    // The number of records to request next.
}

// AncestorFetcher fetches a block and at most count-1 of its ancestors from peers, newest first. It verifies their
// hashes and certificates, and returns nil if no peer provides them.
type AncestorFetcher func(ctx context.Context, block types.Hash, count int) []*types.Block

// NewBackfill returns a Backfill that fetches blocks with the given function.
func (e *Epochs) NewBackfill(blocks AncestorFetcher) *Backfill {
	return &Backfill{epochs: e, blocks: blocks, started: e.tables.Newest(), records: map[types.Epoch][]byte{}, page: 2}
}

// Step stores some ancestors of oldest, which must be the first stored block. They are all from one epoch, whose stake
// table and coin are stored too. Step can be retried after ErrNotServed and after ctx has ended.
func (b *Backfill) Step(ctx context.Context, oldest *types.Block) error {
	e := b.epochs
	epoch := e.params.EpochOf(oldest.Height - 1)
	if err := b.storeRecord(ctx, oldest); err != nil {
		return err
	}
	e.tables.TableOrStored(epoch)
	blocks := b.blocks(ctx, oldest.Parent, int(oldest.Height-e.params.First(epoch)))
	blocks = slices.DeleteFunc(blocks, func(block *types.Block) bool { return block.Height < e.params.First(epoch) })
	if len(blocks) == 0 {
		return ErrNotServed
	}
	slices.Reverse(blocks)
	if epoch > 0 && blocks[0].Height == e.params.First(epoch) {
		if err := b.storeRecord(ctx, blocks[0]); err != nil {
			return err
		}
		if err := e.fetchOpeningHandOver(ctx, blocks[0]); err != nil {
			return err
		}
	}
	before, err := e.fetchTree(ctx, blocks[0])
	if err != nil {
		return err
	}
	return e.disk.Prepend(before, blocks)
}

// storeRecord fetches and stores the record of the epoch that contains child's parent, unless the store has it.
func (b *Backfill) storeRecord(ctx context.Context, child *types.Block) error {
	e, epoch := b.epochs, b.epochs.params.EpochOf(child.Height-1)
	if _, err := e.disk.Table(epoch); epoch < 2 || err == nil {
		return nil
	} else if !errors.Is(err, store.ErrNotFound) {
		return err
	}
	host, known := e.tables.TableOrStored(child.Slot.Epoch)
	committed := known && host.Protocol() >= types.ProtocolSchedule
	if b.records[epoch] == nil && (committed || e.tables.knowsHubs()) {
		var err error
		if b.records[epoch], err = e.requestRecord(ctx, e.tables.Newest(), child); err != nil {
			return err
		}
	}
	for _, table := range []*committee.Committee{e.tables.Newest(), b.started} {
		if b.records[epoch] == nil && !committed {
			for i, record := range e.agreedRecords(ctx, table, epoch, b.page, false) {
				b.records[epoch-types.Epoch(i)] = record
			}
			b.page = min(2*b.page, maxRecords)
		}
	}
	record := b.records[epoch]
	if record == nil {
		return ErrNotServed
	}
	delete(b.records, epoch)
	if err := e.adoptRecord(ctx, epoch, record); err != nil {
		return err
	}
	stored, rows, err := readEpochRecord(e.disk, epoch, e.keys)
	if err == nil && e.recallMembers(storedEpoch{rows, epoch, stored.l1.Number}) {
		e.peerManager.applyPeers() // The shares of this epoch may only be on the nodes of its members.
	}
	return err
}
