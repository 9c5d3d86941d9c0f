package fairorder

import (
	"context"
	"encoding/binary"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// accepted is a transaction that a user submitted to this operator.
type accepted struct {
	data   []byte
	hash   types.Hash
	timeMs uint64       // when it was submitted
	lane   mempool.Lane // zero if it is free
}

func (a *accepted) isFree() bool { return a.lane.Rate == 0 }

func (a *accepted) size() int { return max(minCountedBytes, 4+len(a.data)) }

// listCapacity returns the space for transactions in a list that com signs.
func (s *Service) listCapacity(com verify.Committee) int {
	const fixedBytes, groupBytes = 64, 80
	return s.cfg.MaxBytes - fixedBytes - min(com.N(), fair.MaxGroups)*(groupBytes+com.N()/8)
}

// Check returns those errors of Submit that do not depend on the load.
func (s *Service) Check(data []byte) error {
	com, err := s.acceptingCommittee()
	if err != nil {
		return err
	}
	return s.checkSize(com, &accepted{data: data})
}

func (s *Service) checkSize(com verify.Committee, tx *accepted) error {
	if limit := s.listCapacity(com); tx.size() > limit {
		return &mempool.Refusal{Reason: mempool.TooLarge, Have: tx.size(), Limit: limit}
	}
	return nil
}

// IsPending reports whether this operator has accepted a transaction that is not delivered yet.
func (s *Service) IsPending(id types.NamespaceID, data []byte) bool {
	hash := types.Keccak(data)
	s.mu.Lock()
	defer s.mu.Unlock()
	ns := s.namespaces[id]
	return ns != nil && ns.accepted[hash]
}

// Submit accepts a transaction for fair ordering, and keeps it until a cut-off has delivered it. The error is
// ErrInactive, ErrHubs, or a *mempool.Refusal if the transaction is too large, is already pending, or exceeds the
// limits. If the lane is not zero, its reservation has paid Cost, and the limits on free transactions do not apply.
func (s *Service) Submit(id types.NamespaceID, data []byte, lane mempool.Lane) error {
	com, err := s.acceptingCommittee()
	if err != nil {
		return err
	}
	tx := &accepted{data: data, hash: types.Keccak(data), timeMs: s.nowMs(), lane: lane}
	if err := s.checkSize(com, tx); err != nil {
		return err
	}
	budget, peers := capacity.For(s.cfg.Link, com.N()), len(s.cfg.Peers())
	s.mu.Lock()
	defer s.mu.Unlock()
	if ns := s.namespaces[id]; ns != nil && ns.accepted[tx.hash] {
		return &mempool.Refusal{Reason: mempool.Duplicate}
	}
	if tx.isFree() {
		s.freeLists.SetLimitAt(s.cfg.Now(), freeListRate(com.Protocol(), budget, peers, s.creators()))
		err = s.countFree(id, tx, com.N(), ownLimit(budget, peers))
	} else {
		err = s.countReserved(tx)
	}
	if err == nil {
		ns := s.open(id)
		ns.queue, ns.accepted[tx.hash] = append(ns.queue, tx), true
	}
	return err
}

// publishList has a quorum timestamp transactions, sends the list to all operators and submits it. If there is no
// quorum, it returns the transactions to the queue.
func (s *Service) publishList(ctx context.Context, ns *namespace, com verify.Committee, txs []*accepted) {
	l, err := s.timestamp(ctx, ns.id, com, txs)
	if err != nil {
		s.metrics.failures.WithLabelValues("timestamp").Inc()
		s.cfg.Log.Debug().Err(err).Msg("failed to timestamp transactions for fair ordering; retrying")
		s.mu.Lock()
		defer s.mu.Unlock()
		ns.queue = append(txs, ns.queue...)
		return
	}
	stamp := l.Stamp()
	s.mu.Lock()
	data := l.Encode(ns.salt)
	ns.own[stamp] = txs
	s.hold(ns, stamp, &pendingList{List: l, sender: s.cfg.Self, lane: txs[0].lane, bytes: len(data)})
	s.mu.Unlock()
	s.metrics.lists.Inc()
	// All peers get the list, because the operators of the next epoch may have to sign its cut-off.
	request := append(binary.BigEndian.AppendUint64(nil, uint64(ns.id)), data...)
	for _, to := range s.cfg.Peers() {
		// A peer that misses the list does not wait for it. If that makes it late, requeueLost handles it.
		s.tasks.Go(func() { _, _ = s.cfg.Request(ctx, to, ProtocolList, request) })
	}
	s.submit(payload.Transaction{Namespace: ns.id, Data: data}, txs[0].lane)
}

// timestamp returns a list of the transactions with a quorum's signatures.
func (s *Service) timestamp(ctx context.Context, id types.NamespaceID, com verify.Committee,
	txs []*accepted) (l *fair.List, err error) {
	l = &fair.List{Epoch: com.Epoch()}
	for _, tx := range txs {
		l.Transactions = append(l.Transactions, tx.data)
	}
	hash, w := l.Hash(), types.Writer{}
	w.U64(uint64(l.Epoch))
	w.U64(uint64(id))
	w.Raw(hash[:])
	l.Groups, err = s.gather(ctx, &round{
		com:      com,
		protocol: ProtocolStamp,
		serve:    s.serveStamp,
		request:  w.Bytes(),
		usable:   func(timeMs uint64) bool { return timeMs <= s.nowMs()+fair.TickMs },
		statement: func(timeMs uint64) types.Statement {
			return fair.Received{Epoch: com.Epoch(), Namespace: id, Transactions: hash, TimeMs: timeMs}
		},
	})
	return l, err
}

// noteDelivered forgets the accepted transactions in a delivered list. The caller must hold s.mu.
func (s *Service) noteDelivered(ns *namespace, stamp fair.Stamp) {
	now := s.nowMs()
	for _, tx := range ns.own[stamp] {
		s.forget(ns, tx)
		s.metrics.delivery.Observe(float64(now-min(now, tx.timeMs)) / 1000)
	}
	delete(ns.own, stamp)
}

// forget stops counting an accepted transaction. The caller must hold s.mu.
func (s *Service) forget(ns *namespace, tx *accepted) {
	delete(ns.accepted, tx.hash)
	if tx.isFree() {
		ns.ownBytes, s.ownBytes = ns.ownBytes-tx.size(), s.ownBytes-tx.size()
	} else if s.reserved[tx.lane.Account].bytes -= tx.size(); s.reserved[tx.lane.Account].bytes == 0 {
		delete(s.reserved, tx.lane.Account)
	}
}

// requeueLost puts the transactions of this operator's late and expired lists back into the queue. The caller must hold
// s.mu.
func (s *Service) requeueLost(ns *namespace) {
	for stamp, txs := range ns.own {
		if ns.pending[stamp] == nil && !ns.waiting[stamp] {
			delete(ns.own, stamp)
			ns.queue = append(txs, ns.queue...)
			s.metrics.failures.WithLabelValues("late").Inc()
		}
	}
}
