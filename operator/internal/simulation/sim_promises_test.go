package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file checks that a node keeps the data that it has signed for, for as long as each promise lasts.

const (
	simPromiseInterval = 30 * time.Second
	// simPromiseDelay is the time after which a broken promise is checked again. The ledger may not have the block yet
	// that has ended the promise.
	simPromiseDelay = 5 * time.Second
	simRepairLimit  = 2 * time.Minute // From the last event until a node has restored the data that it lost.
	simL1Margin     = 10              // The L1 blocks by which a node's view of a retention period may differ.
)

// simPromise is a signed statement that obliges the node to store data.
type simPromise struct {
	statement types.Statement // A types.Vote, a types.Availability or a blob.Receipt.
	block     *types.Block    // The block of a vote.
	isBatch   bool            // Set if the Availability is for a batch of pending transactions.
	mayReduce bool            // Set if the node may replace the whole payload of an Availability with its share.
	lostBy    string          // The event that removed the data, which the node must then restore.
}

func (p *simPromise) String() string {
	switch st := p.statement.(type) {
	case types.Vote:
		return fmt.Sprintf("the share or the block of its vote at height %d", p.block.Height)
	case blob.Receipt:
		return fmt.Sprintf("its share of the blob %s of epoch %d", st.Commitment.Short(), st.Epoch)
	case types.Availability:
		kind := map[bool]string{true: "batch", false: "payload"}[p.isBatch]
		return fmt.Sprintf("the %s %s of epoch %d", kind, st.Payload.Short(), st.Epoch)
	}
	return fmt.Sprint(p.statement)
}

// isRetained reports whether the block at height h is within a retention period of the given number of L1 blocks.
func (s *sim) isRetained(h types.Height, l1Blocks uint64) bool {
	return s.blocks[h].Header.L1.Number+l1Blocks > s.blocks[s.height()].Header.L1.Number+simL1Margin
}

// retention returns the operator's retention period in L1 blocks, as the manual defines it.
func (o *simOperator) retention() uint64 {
	return max(o.cfg.Storage.Retention, cmp.Or(o.period, o.s.scenario.window()))
}

// lasts reports whether a promise still binds the operator.
func (o *simOperator) lasts(p *simPromise) bool {
	s, soon := o.s, o.s.height()+8 // A node can be a few blocks ahead of the ledger.
	switch st := p.statement.(type) {
	case types.Vote:
		if h := p.block.Height; h <= s.height() {
			return s.blocks[h].Hash() == st.Block && s.isRetained(h, o.retention())
		}
		return true
	case blob.Receipt:
		if h, ordered := s.references[st.ID()]; ordered {
			return s.isRetained(h, o.retention()) && (p.lostBy == "" || !slices.Contains(s.blobLog.forged, st.ID()))
		}
		return soon < st.Until(&s.start.Params) && p.lostBy == ""
	case types.Availability:
		if p.isBatch {
			e, draw := batch.SplitTerm(st.Epoch)
			s.noteTerms()
			return s.start.Params.EpochOf(soon) <= s.lastEpochOfBatch(e) && draw >= s.draws[e] &&
				s.hasPendingTransaction(st.Payload)
		}
		if h, ordered := s.payloads[st]; ordered {
			return s.isRetained(h, o.retention())
		}
		return s.start.Params.EpochOf(soon) <= st.Epoch && p.lostBy == ""
	}
	return false
}

// lastEpochOfBatch returns the last epoch in which a batch of epoch e can be ordered. Batches expire whenever an epoch
// with hubs begins or ends. The checks of delivery show that their transactions are submitted again.
func (s *sim) lastEpochOfBatch(e types.Epoch) types.Epoch {
	if first := s.start.Params.First(e); s.hasHubs() || first <= s.height() && s.blocks[first].WithHubs() {
		return e
	}
	return e + 1
}

func (s *sim) hasPendingTransaction(digest types.Hash) bool {
	txs, _ := s.audit.batches.Load(digest)
	return slices.ContainsFunc(txs.([]types.Hash), func(tx types.Hash) bool { return s.ordered[tx] == 0 })
}

// simFiles is a node's data, as far as its promises concern it.
type simFiles struct {
	store   *store.Store
	dir     string
	batches map[types.Hash][]byte
}

// keeps reports whether the files have the data of a promise.
func (f simFiles) keeps(p *simPromise) (bool, error) {
	switch st := p.statement.(type) {
	case types.Vote:
		if _, err := f.store.Block(st.Block); errors.Is(err, store.ErrNotFound) {
			return false, nil
		} else if err != nil || p.block.Header.PayloadSize == 0 {
			return true, err
		}
		return f.hasPayload(types.Availability{Epoch: st.Slot.Epoch, Payload: p.block.Header.Payload}, true)
	case types.Availability:
		if p.isBatch {
			return f.batches[st.Payload] != nil, nil
		}
		return f.hasPayload(st, p.mayReduce)
	case blob.Receipt:
		return slices.ContainsFunc(sharePaths(st), func(path string) bool {
			info, err := os.Stat(filepath.Join(f.dir, path))
			return err == nil && info.Size() > 0
		}), nil
	}
	return true, nil
}

func (f simFiles) hasPayload(a types.Availability, orShare bool) (bool, error) {
	data, err := f.store.Payload(a.Epoch, a.Payload)
	if data == nil && err == nil && orShare {
		data, err = f.store.Share(a.Epoch, a.Payload)
	}
	return data != nil, err
}

// sharePaths returns the names that the file of a blob's share has, in the order in which it gets them.
func sharePaths(r blob.Receipt) []string {
	path := filepath.Join("blobs", fmt.Sprint(uint64(r.Epoch)), r.Commitment.String())
	return []string{path + ".pending", path}
}

// brokenPromises forgets the promises that have ended. It returns those of the others that selects chooses, and whose
// data is missing. The node must be serving.
func (o *simOperator) brokenPromises(selects func(*simPromise) bool) (broken []*simPromise) {
	files := simFiles{store: o.process.node.Disk, dir: o.cfg.DataDir, batches: o.durableBatches()}
	o.promises = slices.DeleteFunc(o.promises, func(p *simPromise) bool { return !o.lasts(p) })
	for _, p := range o.promises {
		if selects(p) {
			o.s.counts["checks of promises"]++
			kept, err := files.keeps(p)
			if o.s.must(err); !kept {
				broken = append(broken, p)
			}
		}
	}
	return broken
}

// watchPromises checks the node's promises when it has started, and then regularly until it stops.
func (o *simOperator) watchPromises(p *simProcess) {
	for s := o.s; o.serving() == p; s.sleep(simPromiseInterval) {
		o.checkPromises(p)
	}
}

func (o *simOperator) checkPromises(p *simProcess) {
	suspects := o.brokenPromises(func(p *simPromise) bool { return p.lostBy == "" })
	if len(suspects) == 0 {
		return
	}
	if o.s.sleep(simPromiseDelay); o.serving() != p {
		return
	}
	for _, broken := range o.brokenPromises(func(p *simPromise) bool { return slices.Contains(suspects, p) }) {
		o.reportBroken(broken)
	}
}

// checkRepairs runs at the end. The node must have restored the data that it lost through a procedure of the manual.
func (o *simOperator) checkRepairs() {
	for began := time.Now(); ; o.s.sleep(simPromiseDelay) {
		broken := o.brokenPromises(func(*simPromise) bool { return true })
		if len(broken) == 0 {
			return
		} else if time.Since(began) > simRepairLimit {
			o.reportBroken(broken[0])
		}
	}
}

func (o *simOperator) reportBroken(p *simPromise) {
	o.s.failf("node %d lacks %v, which it has signed for", o.index, p)
}

// loseData removes files as a procedure of the manual does. The node must later restore what it has promised to keep,
// except for pending batches and blocks, which a quorum also has.
func (o *simOperator) loseData(event string, names ...string) {
	for _, name := range names {
		o.s.must(os.RemoveAll(filepath.Join(o.cfg.DataDir, name)))
	}
	o.s.must(o.disk.SyncAll())
	o.collectSignatures()
	o.synced, o.promises = false, slices.DeleteFunc(o.promises, func(p *simPromise) bool { return p.isBatch })
	for _, p := range o.promises {
		if _, isBlob := p.statement.(blob.Receipt); !isBlob || slices.Contains(names, "blobs") {
			p.lostBy = event
		}
	}
}
