package simulation

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// This file has the event that causes fallback eras around an epoch's root and its handover.

// simRenewalEras is the number of fallback eras per epoch in which Rule R16 keeps a lane from passing the root.
const simRenewalEras = 3

// forceFallback drops all leaders' proposals from a height near the next root, until the event's number of fallback
// eras have begun. Each era gets the time for a recovery, so the chain must keep moving.
func (s *sim) forceFallback(e simEvent) {
	s.sleepUntil(func() bool { return !s.leadersBlocked })
	p := &s.start.Params
	from := types.Height(int(p.Root(p.EpochOf(s.height()+12))) + e.Offset)
	var dropped atomic.Bool
	s.leadersBlocked = true
	s.blockLeaders(func(b *types.Block) bool {
		dropped.CompareAndSwap(false, b.Height >= from)
		return b.Height >= from
	})
	s.sleepUntil(dropped.Load)
	// The limit of blocks ends the event if a leader has a quorum alone, or a relay delivers the proposals.
	era, began, eras := s.newestEra(), time.Now(), 0
	for ; eras < e.Eras && s.height() < from+types.Height(p.EpochBlocks); s.sleep(100 * time.Millisecond) {
		if now := s.newestEra(); era.Less(now) {
			if era.Era.Steady() && (now.Era > era.Era || now.Epoch > era.Epoch && now.Era > 0) {
				eras++
			}
			era, began = now, time.Now()
		}
		for _, o := range s.operators {
			o.ordinary = o.ordinary.merge(simExcuse{fault: began, unsettled: time.Now().Add(time.Second)})
		}
	}
	s.counts[simForcedEras] += eras
	s.filterMessages(nil)
	s.leadersBlocked = false
}

// newestEra returns the newest epoch and era that a node has entered.
func (s *sim) newestEra() (newest types.Rank) {
	for _, o := range s.operators {
		if p := o.serving(); p != nil {
			var status api.Status
			if p.node.Progress.FillStatus(&status); newest.Less(status.Rank) {
				newest = status.Rank
			}
		}
	}
	return types.Rank{Epoch: newest.Epoch, Era: newest.Era}
}

// checkRenewal fails if a lane's root keeps the stake table in one of an epoch's first fallback eras, although all
// operators and Ethereum work.
func (s *sim) checkRenewal(b *simBlock) {
	if b.Height != s.start.Params.Root(b.Slot.Epoch) || b.Slot.Era == 0 || b.Slot.Era > 2*simRenewalEras ||
		time.Since(s.ethereumImpaired) < simRecoveryLimit ||
		slices.ContainsFunc(s.operators, func(o *simOperator) bool {
			return time.Since(o.voting.fault) < simDeliveryLimit
		}) {
		return
	}
	if s.counts["checked roots after a fallback era"]++; b.Header.NextTable.IsZero() {
		s.failf("%v keeps the stake table, although Ethereum works", b)
	}
}
