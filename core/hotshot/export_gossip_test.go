package hotshot

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// These mutations each break a rule of the fallback over gossip. Tests pass them to Broken.
var (
	ThirdEndsEra = func(r *Rules, _ Config) {
		r.endsEra = func(complaints, quorum types.Weight) bool { return 3*complaints >= quorum }
	}
	NothingEndsEra = func(r *Rules, _ Config) { r.endsEra = func(_, _ types.Weight) bool { return false } }
	KeepsHubs      = func(r *Rules, _ Config) {
		r.hubsInEra = func(h *committee.Hubs, _ types.Era) *committee.Hubs { return h }
	}
	AllHaveLanes = func(r *Rules, _ Config) {
		r.hasLane = func(*committee.Lanes, types.OperatorIndex) bool { return true }
	}
	WaitsForLanes = func(r *Rules, _ Config) {
		r.hasWaitedForLanes = func(*committee.Lanes, int) bool { return false }
	}
	IgnoresOmission  = func(r *Rules, _ Config) { r.omitsOverdue = func(*Machine) bool { return false } }
	LanesCensor      = func(r *Rules, _ Config) { r.proposesOverdue = func(types.Slot) bool { return false } }
	WaitsAtRoot      = func(r *Rules, _ Config) { r.rootHasFailed = func(*Machine) bool { return false } }
	AllBuildCoin     = func(r *Rules, _ Config) { r.coinTurn = func(uint64) int { return 0 } }
	KeepsTies        = func(r *Rules, _ Config) { r.breakTie = func(_, _ []byte) int { return 0 } }
	OldBlocksCount   = func(r *Rules, _ Config) { r.isRecent = func(*Machine, *types.Block) bool { return true } }
	ElectsDrawnLane  = func(r *Rules, _ Config) { r.hasDealtCoin = func(*Machine) bool { return false } }
	NeverListsAbsent = func(r *Rules, _ Config) {
		r.isSecondOfEra = func(types.Slot, *types.Block) bool { return false }
	}
	AlwaysListsAbsent = func(r *Rules, _ Config) {
		r.isSecondOfEra = func(_ types.Slot, parent *types.Block) bool { return parent.Height > 0 }
	}
	ForgetsWhoSigned = func(r *Rules, _ Config) { r.namesSigners = func(*types.Block) bool { return false } }
	AnyHubOffers     = func(r *Rules, _ Config) {
		r.mayOffer = func(*Machine, *types.Block, *Agenda, verify.Committee) bool { return true }
	}
	NamesInEveryView = func(r *Rules, _ Config) {
		r.isNamingSlot = func(_ *Machine, _, _ *types.Block) bool { return true }
	}
	VotesWithoutDealing = func(r *Rules, _ Config) {
		r.holdsNamedCoin = func(*Machine, *blockNode) bool { return true }
	}
)

// LeadersCensor makes a node ignore overdue batches whenever it leads a view, as if every new hub were bribed.
func LeadersCensor(r *Rules, _ Config) {
	r.proposesOverdue = func(s types.Slot) bool { return s.Lane != 0 }
}

// ComplainsAfterCommit reports whether a node has a reason to complain after it commits a block with this timestamp.
func (m *Machine) ComplainsAfterCommit(nowMs, timestampMs uint64) bool {
	m.nowMs = nowMs
	var b types.Block
	b.Header.TimestampMs = timestampMs
	m.noteProgress(&b)
	return m.hubsHaveFailed()
}
