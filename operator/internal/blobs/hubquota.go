package blobs

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator/api"
)

// This file limits the shares of epochs with hubs. Half of the capacity is open to all. The other half is divided among
// the retained epochs, and each epoch's budget among the seats of this node's group. A faulty hub can therefore only
// use up the open half and its own budget, and a new draw adds no budget.

// retainedBlocks is the assumed number of blocks in the retention period, which is one per second for 14 days.
const retainedBlocks = 14 * 24 * 3600

// These accounts are charged in addition to those of the seats, and have the same budget.
const (
	heldAccount = committee.HubsPerGroup + iota // The shares that this hub holds for others.
	lateAccount                                 // The shares that hubs have held for this node.
)

// seatOf returns the seat of a hub in this member's group, or -1 if it has none there.
func (s *Service) seatOf(com *committee.Committee, hub types.OperatorIndex) int {
	self, _ := com.Index(s.Self)
	return slices.Index(com.Hubs().Of(com.Hubs().GroupOf(self)), hub)
}

// keep stores a share until the shares of its epoch expire. The account may use the given percentage of its budget.
func (s *Service) keep(id blob.ID, r blob.Receipt, account int, percent uint8, share []byte) error {
	h := header{types.Address{18: 1, 19: byte(account)}, r.From, r.Until(&s.Params)}
	part := float64(percent) / wholeQuota / committee.HubsPerGroup
	return s.storeOnce(id, r, share, func() error {
		return s.Store.keep(id, h, part, retainedBlocks/int(s.Params.EpochBlocks), share)
	})
}

// passKey identifies the requests of one author for one group.
type passKey struct {
	epoch  types.Epoch
	group  int
	author types.Address
}

// countRequest returns the number of such requests, including this one. The k-th may only use 1/k of this hub's budget
// at each member, so that a few authors cannot use up all of it.
func (s *Service) countRequest(k passKey) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.passed[k]++; s.passed[k] == 1 {
		maps.DeleteFunc(s.passed, func(old passKey, _ int) bool { return old.epoch+1 < k.epoch })
	}
	return s.passed[k]
}

// keep returns nil once a share is durable, and will only be deleted with its epoch. Beyond the open half of the
// capacity, h.author may use the given part of an epoch's budget. That budget assumes at least so many epochs.
func (s *Store) keep(id blob.ID, h header, part float64, epochs int, share []byte) error {
	s.files[id.Commitment[0]].Lock()
	defer s.files[id.Commitment[0]].Unlock()
	cost := costOf(int64(headerSize + len(share)))
	if err := s.chargeBudget(id.Epoch, h.author, part, epochs, cost); err != nil {
		return err
	}
	err := atomicfile.MkdirAll(s.epochDir(id.Epoch), 0o700)
	if err == nil {
		err = atomicfile.Write(s.path(id), slices.Concat(h.encode(), share), 0o600)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && s.open[id.Epoch] != nil {
		s.charge(id.Epoch, h.author, -cost)
	}
	return err
}

func (s *Store) chargeBudget(e types.Epoch, account types.Address, part float64, epochs int, cost int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.loaded.Load() {
		return fmt.Errorf("%w: the store is not open for epoch %d", api.ErrBlobBusy, e)
	}
	if err := errors.Join(s.unseal(e), s.openEpoch(e)); err != nil {
		return err
	}
	total, capacity, used := s.total.Load(), s.capacity(), s.open[e][account]
	budget := int64(part * float64(capacity/2) / float64(max(epochs, len(s.open)+len(s.sealed))))
	if total+cost > capacity || total+cost > capacity/2 && used+cost > budget {
		return fmt.Errorf("%w: the share needs %d bytes, its hub uses %d of %d in this epoch, and all shares use %d "+
			"of %d", api.ErrBlobQuota, cost, used, budget, total, capacity)
	}
	s.charge(e, account, cost)
	return nil
}
