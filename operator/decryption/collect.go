package decryption

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// A collector keeps maxMessages messages, divided equally among the committee, but at least minMessagesPerSender for
// each member. A sender that exceeds its part loses its own oldest message, so invented runs cannot displace the key
// shares of other operators.
const (
	maxMessages          = 8192
	minMessagesPerSender = 64
)

// resubmitAfter is the time after which a collector accepts key shares for a run again, if the keys that it submitted
// are not final. A node whose mempool is full only keeps a key transaction for that long.
const resubmitAfter = 10 * time.Second

// finishedRun is a run whose keys this node has submitted, or has seen in a final block.
type finishedRun struct {
	height  types.Height
	retryAt time.Time // When to collect again, or zero if the keys are final.
}

// collecting is the state of this operator as a collector. Service.mu guards it.
type collecting struct {
	collections map[runID]*collection
	bySender    map[types.Address][]*collection // The collections that hold a message of the sender, oldest first.
	finished    map[runID]finishedRun           // The runs for which key shares are ignored.
	offenders   map[types.Address]types.Epoch   // The last epoch for which an operator sent invalid key shares.
}

func newCollecting() collecting {
	return collecting{collections: map[runID]*collection{}, bySender: map[types.Address][]*collection{},
		finished: map[runID]finishedRun{}, offenders: map[types.Address]types.Epoch{}}
}

// collection holds the key shares that have arrived for a run.
type collection struct {
	description
	id        runID
	committee *committee.Committee
	shares    map[types.OperatorIndex][]byte
	bytes     int  // The total size of shares.
	queued    bool // Whether a job to combine them is in the queue or running.
}

// Receive handles the key shares that an operator sent to this collector, and keeps message. It returns an error if the
// message is malformed or this node cannot collect for its block.
func (s *Service) Receive(from types.Address, message []byte) error {
	d, shares, err := decodeMessage(message)
	if err != nil {
		return err
	}
	if tip := s.cfg.Chain.Tip(); d.height < windowStart(tip) || d.height > tip+encrypted.ShareWindow {
		return fmt.Errorf("key shares for height %d, but this node is at height %d", d.height, tip)
	}
	com, ok := s.cfg.Committee(s.cfg.Params.EpochOf(d.height))
	if !ok || dealingOf(com) == nil {
		return fmt.Errorf("this node has no encryption key for height %d", d.height)
	}
	sender, member := com.Index(from)
	if want := len(d.ids) * len(dealingOf(com).Shares(sender)) * encrypted.KeyBytes; !member || want == 0 ||
		len(shares) != want {
		return errors.New("the key shares do not match the sender's stake")
	}
	s.store(&collection{description: d, id: d.id(), committee: com}, sender, shares)
	return nil
}

// store adds key shares to the existing collection with the ID of c, or else to c.
func (s *Service) store(c *collection, sender types.OperatorIndex, shares []byte) {
	from := c.committee.Operator(sender)
	s.mu.Lock()
	defer s.mu.Unlock()
	finished, done := s.finished[c.id]
	if done && (finished.retryAt.IsZero() || s.cfg.Now().Before(finished.retryAt)) ||
		s.offenders[from] >= c.committee.Epoch() {
		return
	}
	if known := s.collections[c.id]; known != nil {
		c = known
	} else {
		c.shares, s.collections[c.id] = map[types.OperatorIndex][]byte{}, c
	}
	if c.shares[sender] != nil {
		return
	}
	c.shares[sender], c.bytes = shares, c.bytes+len(shares)
	s.bySender[from] = append(s.bySender[from], c)
	if held := s.bySender[from]; len(held) > max(minMessagesPerSender, maxMessages/c.committee.N()) {
		s.discard(held[0], from)
	}
	s.queueCombine(c)
}

// discard removes one sender's key shares from a collection, and removes the collection if it is then empty.
func (c *collecting) discard(from *collection, operator types.Address) {
	sender, _ := from.committee.Index(operator)
	from.bytes -= len(from.shares[sender])
	if delete(from.shares, sender); len(from.shares) == 0 && c.collections[from.id] == from {
		delete(c.collections, from.id)
	}
	c.bySender[operator] = slices.DeleteFunc(c.bySender[operator], func(held *collection) bool { return held == from })
	if len(c.bySender[operator]) == 0 {
		delete(c.bySender, operator)
	}
}

func (c *collecting) discardAll(from *collection) {
	for sender := range from.shares {
		c.discard(from, from.committee.Operator(sender))
	}
}

// finishCollection stops collecting for a run.
func (c *collecting) finishCollection(id runID, finished finishedRun) {
	c.finished[id] = finished
	if held := c.collections[id]; held != nil {
		c.discardAll(held)
	}
}

func (c *collecting) expireCollections(start types.Height) {
	maps.DeleteFunc(c.finished, func(_ runID, r finishedRun) bool { return r.height < start })
	for _, held := range c.collections {
		if held.height < start {
			c.discardAll(held)
		}
	}
}

// queueCombine queues the job that combines the key shares, if there are enough. Dishonest operators alone never have
// enough, so they cannot cause this work for an invented run. The caller must hold mu.
func (s *Service) queueCombine(c *collection) {
	if !c.queued && c.bytes >= dealingOf(c.committee).Need()*len(c.ids)*encrypted.KeyBytes {
		c.queued = true
		s.queue.push(c.namespace, job{c.height, func(context.Context) { s.combine(c) }})
	}
}

// combine builds and submits a run's key transaction. It ignores the senders of invalid key shares for the rest of the
// epoch, so that each of them causes the expensive search for the invalid ones only once.
func (s *Service) combine(c *collection) {
	s.mu.Lock()
	shares := maps.Clone(c.shares)
	s.mu.Unlock()
	tx, invalid := c.combine(shares)
	var err error
	if tx != nil {
		err = s.submit(c.namespace, tx)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c.queued = false
	for _, sender := range invalid {
		s.exclude(c.committee.Operator(sender), c.committee.Epoch())
	}
	switch {
	case err != nil: // The senders retry.
		s.cfg.Log.Warn().Err(err).Uint64("height", uint64(c.height)).Msg("failed to submit decryption keys")
		s.discardAll(c)
	case tx != nil:
		s.metrics.submitted.Inc()
		s.finishCollection(c.id, finishedRun{c.height, s.cfg.Now().Add(resubmitAfter)})
	case len(invalid) > 0 || !maps.EqualFunc(shares, c.shares, slices.Equal):
		s.queueCombine(c)
	}
}

// submit submits a key transaction. Starting with types.ProtocolPadded, only a padded copy counts. The other one is
// then for readers of version 0.4.0 and earlier, which ignore the padded one.
func (s *Service) submit(ns types.NamespaceID, tx []byte) error {
	if com, ok := s.nextCommittee(); ok && com.Protocol() >= types.ProtocolPadded {
		if err := s.cfg.Submit(payload.Transaction{Namespace: ns, Data: tx}); err != nil {
			return err
		}
		tx = encrypted.PadKeys(tx)
	}
	return s.cfg.Submit(payload.Transaction{Namespace: ns, Data: tx})
}

func (c *collection) combine(shares map[types.OperatorIndex][]byte) (tx []byte, invalid []types.OperatorIndex) {
	collector := encrypted.NewCollector(dealingOf(c.committee), c.ids)
	for _, sender := range slices.Sorted(maps.Keys(shares)) {
		if collector.Add(sender, shares[sender]) != nil {
			invalid = append(invalid, sender)
		}
	}
	tx, found := collector.Keys(c.height)
	return tx, append(invalid, found...)
}

// exclude discards all key shares of an operator, and ignores its further ones for the epoch. The caller must hold mu.
func (s *Service) exclude(operator types.Address, e types.Epoch) {
	for _, c := range slices.Clone(s.bySender[operator]) {
		s.discard(c, operator)
	}
	if s.offenders[operator] < e {
		s.offenders[operator] = e
		s.metrics.offenders.Inc()
		s.cfg.Log.Warn().Stringer("operator", operator).Uint64("epoch", uint64(e)).
			Msg("an operator sent invalid decryption key shares; ignoring its key shares for this epoch")
	}
}
