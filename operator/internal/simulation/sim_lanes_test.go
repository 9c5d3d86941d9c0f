package simulation

import (
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// This file has the excuse for a fallback era with hubs whose random draws select operators that the scenario keeps
// offline. No fixed limit can hold for such eras, because any number of them can follow each other.

const (
	// simLaneTaus is the number of view timeouts, plus one per draw, for which operators wait for offline lanes.
	simLaneTaus = 8
	// simExcusedEras limits the excuse to an epoch's first eight fallback eras. More suggest that a draw is not random.
	simExcusedEras = 16
)

// excuseOfflineLanes adds the wait for offline lanes to the limit for delivery, at the start of a fallback era.
func (s *sim) excuseOfflineLanes(table *committee.Committee, era types.Era) {
	lanes := table.Hubs().Lanes(era)
	for _, o := range s.operators {
		if era < simExcusedEras && lanes.Draws() > 0 && !lanes.AreDone(s.votersIn(table, o.zone)) {
			o.restartDeliveryLimit(time.Duration(simLaneTaus+lanes.Draws()) * o.cfg.Consensus.ViewTimeout)
		}
	}
}

// excuseLostCoins restarts the limit for delivery, once for each coin that has elected an offline operator.
func (s *sim) excuseLostCoins() {
	for key, checked := range s.audit.elections.Range {
		e := key.(types.Election)
		table, known := s.simLedger.Committee(e.Epoch)
		if checked == true || !known || e.Era >= simExcusedEras {
			continue
		}
		s.audit.elections.Store(e, true)
		s.notef("coin", "era %d/%d elects member %d", e.Epoch, e.Era, e.Lane-1)
		for _, o := range s.operators {
			if !s.votersIn(table, o.zone).Has(types.OperatorIndex(e.Lane - 1)) {
				o.restartDeliveryLimit(0)
			}
		}
	}
}

func (s *sim) votersIn(table *committee.Committee, zone int) (voters types.Bitmap) {
	for _, o := range s.operators {
		if i, ok := o.votesIn(table, zone); ok && o.canSync() {
			voters = voters.With(i)
		}
	}
	return voters
}

// restartDeliveryLimit gives pending work simDeliveryLimit after the delay, instead of the longer time for a recovery.
func (o *simOperator) restartDeliveryLimit(delay time.Duration) {
	o.ordinary = o.ordinary.merge(simExcuse{time.Now().Add(delay + simDeliveryLimit - simRecoveryLimit), time.Now()})
}
