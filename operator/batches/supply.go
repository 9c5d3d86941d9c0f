package batches

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// A certificate only shows that a quorum has a batch. If authors omit different operators from each batch, voters would
// have to fetch batches in every view. A leader that has seen such a fetch therefore sends the small batches of its
// proposal to the operators that have not signed them. That blames no author, so a false signal only costs some upload.

// supply is the kind of request that carries those batches, and returns nothing. Operators up to version 0.4.0 do not
// serve it, and fetch the batches instead.
const supply = Fetch + 1

const (
	// One request has at most supplyBatches batches, and supplyBytes bytes including their length prefixes.
	supplyBatches = 64
	supplyBytes   = 32 << 10
	// suppliedFor is how long a leader does not repeat a batch, and how long a voter keeps it.
	suppliedFor = 2 * time.Second
)

// supplyRequest is the list of encoded batches for one operator.
type supplyRequest struct {
	epoch   types.Epoch
	to      types.OperatorIndex
	batches [][]byte
	size    int
}

// noteFetched records that this node or one of its voters lacked a batch of a proposal.
func (ex *Exchange) noteFetched() {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	ex.early.supplyUntil = time.Now().Add(suspension)
}

// supplyVoters queues the requests for this node's proposal, if batches have recently been fetched.
func (ex *Exchange) supplyVoters(e types.Epoch, operators int, refs []batch.Ref) {
	ex.mu.Lock()
	needed := time.Now().Before(ex.early.supplyUntil)
	ex.mu.Unlock()
	if !needed || ex.isCongested(e) {
		return
	}
	budget := capacity.For(ex.cfg.Peers, operators).SupplyBytes()
	requests := make([]supplyRequest, operators)
	for _, ref := range refs {
		b, cert := ex.get(ref.Digest)
		if cert == nil || cert.Epoch != e || b.Size() > supplyBytes || !ex.markSupplied(ref.Digest) {
			continue
		}
		encoded := b.Encode()
		for i := range requests {
			r, size := &requests[i], 4+len(encoded)
			if !cert.Signers.Has(types.OperatorIndex(i)) && size <= min(budget, supplyBytes-r.size) &&
				len(r.batches) < supplyBatches {
				r.batches, r.size, budget = append(r.batches, encoded), r.size+size, budget-size
			}
		}
	}
	for i, r := range requests {
		if r.epoch, r.to = e, types.OperatorIndex(i); len(r.batches) > 0 {
			select {
			case ex.supplies <- r:
			default: // The operator fetches what it lacks.
			}
		}
	}
}

// markSupplied reports whether a batch is new. A leader may build its payload several times.
func (ex *Exchange) markSupplied(digest types.Hash) bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	repeated := ex.early.supplied.has(digest)
	ex.early.supplied[digest] = time.Now().Add(suppliedFor)
	return !repeated
}

// sendSupplies sends the queued requests until ctx ends.
func (ex *Exchange) sendSupplies(ctx context.Context, group *errgroup.Group) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case r := <-ex.supplies:
			w := types.Writer{}
			w.U32(uint32(len(r.batches)))
			for _, encoded := range r.batches {
				w.Var(encoded)
			}
			group.Go(func() error {
				_, _ = ex.cfg.Network.Ask(ctx, supply, r.epoch, r.to, w.Bytes()) // The operator can still fetch them.
				return nil
			})
		}
	}
}

// receiveSupply keeps the batches of a request. They are not signed for, and only help to resolve a proposal.
// Requests from outside the committee are ignored, which limits the number of senders.
func (ex *Exchange) receiveSupply(from types.Address, request []byte) error {
	e, _ := ex.current()
	com, known := ex.cfg.Committees.Committee(e)
	if !known || ex.earlyRoundTrip(e) == 0 {
		return nil
	}
	if _, member := com.Index(from); !member {
		return nil
	}
	r := types.NewReader(request)
	var list []suppliedBatch
	for range r.Count(supplyBatches, 4) {
		encoded := r.Var(supplyBytes)
		b, err := batch.Decode(encoded)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrOffence, err)
		}
		list = append(list, suppliedBatch{b.Digest(), b, len(encoded), time.Now().Add(suppliedFor)})
	}
	if err := r.Finish(); err != nil {
		return fmt.Errorf("%w: %w", ErrOffence, err)
	}
	if len(list) > 0 {
		ex.supplied.add(from, list)
	}
	return nil
}

type suppliedBatch struct {
	digest types.Hash
	batch  *batch.Batch
	size   int
	until  time.Time
}

// suppliedBatches holds the batches that leaders have sent. Each sender has its own space, so it cannot displace those
// of another. The zero value is ready.
type suppliedBatches struct {
	mu      sync.Mutex // guards the fields below
	from    map[types.Address][]suppliedBatch
	arrived chan struct{} // closed when batches arrive; it may be nil
}

func (s *suppliedBatches) add(from types.Address, list []suppliedBatch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.from == nil {
		s.from = map[types.Address][]suppliedBatch{}
	}
	list = append(list, s.from[from]...)
	size := 0
	for i, entry := range list {
		if size += entry.size; size > 2*supplyBytes || i == 2*supplyBatches {
			list = slices.Delete(list, i, len(list))
			break
		}
	}
	if s.from[from] = list; s.arrived != nil {
		close(s.arrived)
		s.arrived = nil
	}
}

// get returns a batch, or nil and a channel that is closed when further batches arrive. Any sender counts, because
// using only the proposer's batches lowers the block rate while authors omit operators.
func (s *suppliedBatches) get(digest types.Hash) (*batch.Batch, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, list := range s.from {
		for _, entry := range list {
			if entry.digest == digest {
				return entry.batch, nil
			}
		}
	}
	if s.arrived == nil {
		s.arrived = make(chan struct{})
	}
	return nil, s.arrived
}

// await returns a batch once it has arrived, or nil when ctx ends.
func (s *suppliedBatches) await(ctx context.Context, digest types.Hash) *batch.Batch {
	for {
		b, arrived := s.get(digest)
		if b != nil {
			return b
		}
		select {
		case <-arrived:
		case <-ctx.Done():
			return nil
		}
	}
}

func (s *suppliedBatches) expire() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for from, list := range s.from {
		if time.Now().After(list[0].until) { // The newest batch is the first.
			delete(s.from, from)
		}
	}
}
