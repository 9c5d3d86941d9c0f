package epochs

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// beaconShifts is the number of parts into which an epoch is divided, so that members start computing the next random
// seed at different times. Every member starts by the middle of the epoch.
const beaconShifts = 16

// isBeaconTurn reports whether this node should have started the VDF that yields an epoch's random seed. The output
// must be included in a header of the previous epoch.
func (e *Epochs) isBeaconTurn(epoch types.Epoch) bool {
	host, open := e.tables.Table(epoch - 1)
	tip := e.disk.Tip()
	return open && tip != nil && isBeaconTurn(&e.params, host, e.tables.self, tip.Height+1)
}

// isBeaconTurn reports whether an operator should have started the VDF for the next random seed by the given height.
// One output is enough, so the members start one after another. While no block has the output, one more member starts
// at each sixteenth of the epoch. All remaining members start at the halfway point, which is still early enough (see
// package beacon). A silent, slow or dishonest operator therefore only causes a delay.
func isBeaconTurn(p *types.Params, host *committee.Committee, operator types.Address, next types.Height) bool {
	i, member := host.Index(operator)
	if !member || RoleIn(host, operator) == RoleLeaf {
		return false // Neither a non-member nor a leaf proposes a header that could carry the VDF output.
	}
	return uint64(next) >= uint64(p.First(host.Epoch()))+p.EpochBlocks*beaconShift(host, i)/beaconShifts
}

// beaconShift returns the sixteenth of the epoch in which an operator starts to evaluate the beacon. The leaders of the
// first eight views, which are drawn by stake, get the first eight. An attacker with a third of the stake gets all
// eight in only one of 6,561 epochs, and the other members still finish in time.
func beaconShift(c *committee.Committee, i types.OperatorIndex) uint64 {
	for shift := range uint64(beaconShifts / 2) {
		if c.Leader(types.Slot{Epoch: c.Epoch(), View: types.View(shift + 1)}) == i {
			return shift
		}
	}
	return beaconShifts / 2
}
