package fairorder

import (
	"cmp"
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxIdle is the number of namespaces without pending lists that an operator follows. To open another namespace, it
	// closes the least recently used of them.
	maxIdle = 256
	// All operators share totalQuota namespaces with pending lists equally, within minQuota and maxQuota each.
	totalQuota, minQuota, maxQuota = 4096, 16, 128
	// maxHeldBytes limits the size of the pending lists from one sender. Further lists are rejected.
	maxHeldBytes = 2 * maxOwnBytes
	// resubmitMs is how long a list may be pending before an operator submits it, or submits it again.
	resubmitMs = 1500
)

var errFull = errors.New("too many lists or namespaces are waiting for fair ordering")

// namespace is an operator's state for one namespace that uses fair ordering.
type namespace struct {
	id     types.NamespaceID
	reader *fair.Reader // owned by follow; nil until the recent blocks have been read
	used   types.Height // the height at which a list or a cut-off was last seen
	// salt pads lists and cut-offs. The sequencer never orders the same bytes twice, so the salt must change before it
	// orders a list again that readers have ignored or forgotten. It is taken from a block's hash, because a leader
	// that could predict it could put the next copy into the ignored part of its block too.
	salt uint64

	// follow owns these fields.
	missing    types.Height // the last of the recent blocks that reader had to leave out, or 0
	unreadable types.Height // the last block that is left out because reading it failed too often
	failures   int          // the failed reads since reader last advanced

	pending  map[fair.Stamp]*pendingList // the lists that were received and are not final
	senders  map[types.Address]int       // the number of pending lists from each sender
	waiting  map[fair.Stamp]bool         // the lists that are final and wait for a cut-off
	cutOffMs uint64                      // the time of the latest final cut-off
	attempts map[uint64]*attempt         // the cut-offs that waiting lists need, by time

	queue     []*accepted                // the accepted transactions that are not in a list, oldest first
	own       map[fair.Stamp][]*accepted // the accepted transactions that are in a list
	accepted  map[types.Hash]bool        // the hashes of all accepted transactions that are not delivered
	ownBytes  int                        // the size of those that are free
	seniority uint64                     // from places.Table, as of the last free transaction
}

// pendingList is a list that is not final yet.
type pendingList struct {
	*fair.List
	sender     types.Address
	lane       mempool.Lane // zero unless a reservation at this operator paid for the list
	bytes      int
	receivedMs uint64
	submitMs   uint64 // when this operator submits it next
}

// open returns the state of a namespace, and starts to follow it if necessary. The caller must hold s.mu.
func (s *Service) open(id types.NamespaceID) *namespace {
	if ns := s.namespaces[id]; ns != nil {
		ns.used = s.height
		return ns
	}
	idle := slices.DeleteFunc(slices.Collect(maps.Values(s.namespaces)), func(ns *namespace) bool { return !ns.idle() })
	slices.SortFunc(idle, func(a, b *namespace) int { return cmp.Compare(b.used, a.used) })
	for _, ns := range idle[min(len(idle), maxIdle-1):] {
		delete(s.namespaces, ns.id)
	}
	ns := &namespace{
		id:       id,
		used:     s.height,
		pending:  map[fair.Stamp]*pendingList{},
		senders:  map[types.Address]int{},
		attempts: map[uint64]*attempt{},
		own:      map[fair.Stamp][]*accepted{},
		accepted: map[types.Hash]bool{},
	}
	s.namespaces[id] = ns
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return ns
}

// namespaceQuota returns the number of namespaces in which one operator's lists may be pending at each of its peers.
func namespaceQuota(operators int) int { return min(maxQuota, max(minQuota, totalQuota/operators)) }

// placesOf returns the number of namespaces other than id with pending lists from a sender. The caller must hold s.mu.
func (s *Service) placesOf(sender types.Address, id types.NamespaceID) (count int) {
	for _, ns := range s.namespaces {
		if ns.id != id && ns.senders[sender] > 0 {
			count++
		}
	}
	return count
}

// idle reports whether all state of the namespace can be read from the chain again.
func (ns *namespace) idle() bool { return len(ns.pending) == 0 && len(ns.accepted) == 0 }

// hold records a verified list until it is final, unless it is known or late. The caller must hold s.mu.
func (s *Service) hold(ns *namespace, stamp fair.Stamp, l *pendingList) {
	if ns.pending[stamp] != nil || ns.waiting[stamp] || stamp.TimeMs <= ns.cutOffMs {
		return
	}
	// Each operator waits a different time, so that usually only a few submit a list that its sender has withheld.
	jitter := types.Keccak(s.cfg.Self[:], stamp.Hash[:])
	l.receivedMs = s.nowMs()
	l.submitMs = l.receivedMs + resubmitMs + binary.BigEndian.Uint64(jitter[:])%resubmitMs
	ns.pending[stamp] = l
	ns.senders[l.sender]++
	s.heldBytes[l.sender] += l.bytes
}

// drop forgets a list if it is pending. The caller must hold s.mu.
func (s *Service) drop(ns *namespace, stamp fair.Stamp) {
	l := ns.pending[stamp]
	if l == nil {
		return
	}
	delete(ns.pending, stamp)
	if ns.senders[l.sender]--; ns.senders[l.sender] == 0 {
		delete(ns.senders, l.sender)
	}
	if s.heldBytes[l.sender] -= l.bytes; s.heldBytes[l.sender] == 0 {
		delete(s.heldBytes, l.sender)
	}
}

type overdueList struct {
	tx   payload.Transaction
	lane mempool.Lane
}

// overdue returns the pending lists that were due by retryMs, which this operator must submit now.
func (ns *namespace) overdue(nowMs, retryMs uint64) (out []overdueList) {
	for _, l := range ns.pending {
		if l.submitMs <= retryMs {
			l.submitMs = nowMs + resubmitMs
			out = append(out, overdueList{payload.Transaction{Namespace: ns.id, Data: l.Encode(ns.salt)}, l.lane})
		}
	}
	return out
}

// blocks reports whether a pending list forbids signing the cut-off for a time. A list that arrived after the window
// does not. Otherwise an operator could delay cut-offs forever, by sending old lists one after another. ns may be nil.
func (ns *namespace) blocks(timeMs uint64) bool {
	if ns == nil {
		return false
	}
	for stamp, l := range ns.pending {
		if stamp.TimeMs <= timeMs && l.receivedMs <= timeMs+fair.WindowMs {
			return true
		}
	}
	return false
}
