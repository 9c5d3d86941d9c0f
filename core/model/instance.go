package model

// Mutant selects one rule to break, in order to check that the model detects the resulting violation.
type Mutant uint8

// The mutants, each with the rule that it breaks.
const (
	None Mutant = iota
	// R3: after a timeout certificate, a block may extend a lower QC than the timeouts reported.
	NoTCMax
	VoteAfterTimeout // R4: a replica votes in a view that it has timed out.
	// R9: a vote for the second block of a fallback chain does not record the first block's QC.
	NoLaneLock
	LaneQCNotMerged // R11: leaving the fallback era ignores the QC of the chain that the coin elected.
	LaneTwice       // R9: a replica votes twice at one height of one proposer's fallback chain.
	AnyLane         // Every proposer's fallback chain counts as elected by the coin.
	TwoCoins        // R10: replicas disagree about which fallback chain the coin elects.
	GapCommit       // R6: QCs from nonconsecutive views commit a block.
	EraIgnored      // R6: a light client accepts consecutive views from different eras.
	LowTimeout      // R4: a timeout reports any rank.
	HighNotRaised   // R3: a vote does not raise the high QC.
	QuorumTwoF      // A quorum is 2f instead of 2f+1.
	NoEntryTC       // R11: view 1 of an era needs no TC for view 0.
	UnendorsedLane  // A QC from a fallback chain that the coin did not elect can be extended.
	// LaneTwoCounts makes timeouts that ignore a vote for the second block of a fallback chain slashable (offense E3),
	// whether or not the coin elects that chain.
	LaneTwoCounts
	HandOverUncommitted // R12: a single QC proves the end of an epoch.
	HandOverByPair      // R12: an epoch's opening certificate has the rank of the QCs that prove it.
	NoLanesNamed        // R14: timeouts name no elected lanes, as before protocol 4.
	LatestLaneNamed     // R14: a timeout only names the lane that won the latest fallback era.
	LanesUnchecked      // R14: a TC may include timeouts that name different lanes.
	WrongLaneNamed      // R14: a replica names a different lane than the one whose QC it has merged.

	groupsNotMerged     // The contract weighs each group of a TC separately.
	checkpointsOnly     // A slasher only gets the second QC of a commit, which is the one in a checkpoint.
	closingBlocksUnread // A slasher does not get the certificates of closing blocks.
	handOverUnread      // A slasher only gets the QC of a reader's proof, and not the handover before it.

	ownBlockProven  // R15: a QC of the next epoch also proves its own block.
	wholeTreeProven // R15: it proves all ancestors of its block, including those of its own epoch.
	closingQCProves // R15: a QC for a closing block proves the epoch.
	laneQCProves    // R15: a reader accepts the commit of any lane.
)

// Instance holds the size of a model to explore.
type Instance struct {
	Honest int // Number of honest replicas, at most 5.
	Need   int // Number of honest replicas that form a quorum with the Byzantine ones.

	Views    int // Number of views in era 0, before the fallback.
	Fallback int // Number of views in era 2, which follows the fallback, or 0 for no fallback.
	Again    int // Number of views in era 4, which follows a second fallback, or 0 for no second fallback.
	Last     int // Height of the epoch's last block, or 0 if the epoch does not end.
	Next     int // Number of views in the next epoch.

	Mutant Mutant

	// nextFallback adds the lanes of a fallback era after the views of the next epoch.
	nextFallback bool
	// coalition is the number of Byzantine replicas. Accountability is only checked if it is set.
	coalition int
	// untilConvicted skips the successors of states in which more than one third of the replicas contradict a QC. Every
	// later fork meets the contract's rule, because evidence never disappears.
	untilConvicted bool
}

// Four returns an instance with n = 4 and f = 1, in which a quorum needs two of the three honest replicas.
func Four(m Mutant) Instance {
	in := Instance{Honest: 3, Need: 2, Mutant: m}
	if m == QuorumTwoF {
		in.Need = 1
	}
	return in
}

// Seven returns an instance with n = 7 and f = 2.
func Seven() Instance { return Instance{Honest: 5, Need: 3} }

// The lanes of the model. A lane is one proposer's chain in a fallback era. Proposers do not know the coin, and lanes
// are otherwise identical, so one lane represents the elected lane and one represents all others.
const (
	steady  = 0
	elected = 1
	other   = 2
)

// slot is a position at which blocks can be proposed and certified.
type slot struct {
	epoch, era, view int
	lane             int
	rank             uint8 // Position in the order of (epoch, era, view).
	// timeoutSet identifies the previous view's timeouts, which can justify a block in this slot. It is -1 if there are
	// none.
	timeoutSet int
	before     int // Slot of the previous view, or -1.
	handOver   bool
}

// kind is the type of statement that is signed in a layer.
type kind uint8

const (
	votes kind = iota
	lateVotes
	timeouts
	entry // timeouts for view 0 of the era that follows the fallback
	handOver
)

// layer is a step in which each replica signs at most one statement. Its conditions only depend on earlier layers.
type layer struct {
	kind       kind
	slot       int // The slot of this step's votes. For an entry, it is the first slot of the elected lane.
	timeoutSet int // Identifies the view, if timeouts are signed in this step.
}

// rules is an Instance compiled into block positions (slots) and signing steps (layers).
type rules struct {
	Instance
	slots       []slot
	layers      []layer
	timeoutSets int
	epochs      []int // Epoch of each view that can be timed out.
	// ranks holds, for each view that can be timed out, the rank below which the signers of its timeouts can know
	// certificates.
	ranks   []int
	opening int // Slot of the certificate that opens the next epoch, or 0 if there is none.
}

// maxSlots and maxTimeoutSets limit the size of an instance.
const (
	maxSlots       = 12
	maxTimeoutSets = 9
)

func compile(in Instance) *rules {
	r := &rules{Instance: in}
	r.slots = []slot{{handOver: true, timeoutSet: -1, before: -1}} // genesis
	last := r.steadyEra(0, 0, in.Views, -1, 0)
	if in.Fallback > 0 {
		last = r.fallbackEra(1, in.Fallback, last)
		if in.Again > 0 {
			r.fallbackEra(3, in.Again, last)
		}
	}
	if in.Last > 0 {
		rank := r.slots[len(r.slots)-1].rank
		r.slots = append(r.slots, slot{epoch: 1, rank: rank + 1, timeoutSet: -1, before: -1, handOver: true})
		r.opening = len(r.slots) - 1
		r.layers = append(r.layers, layer{kind: handOver, slot: r.opening})
		if last = r.steadyEra(1, 0, in.Next, -1, r.opening); in.nextFallback {
			r.addLanes(1, 1, last)
		}
	}
	return r
}

// fallbackEra adds a fallback era after the given slot, and the views of the next steady era. It returns the last slot.
func (r *rules) fallbackEra(era, views, after int) int {
	rank := r.slots[after].rank
	e1, o2 := r.addLanes(0, era, after)
	set := r.addTimeoutSet(entry, 0, int(rank)+3)
	r.layers[len(r.layers)-1].slot = e1
	return r.steadyEra(0, era+1, views, set, o2)
}

// addLanes adds the era timeouts and the lanes of a fallback era. It returns their first and their last slot.
func (r *rules) addLanes(epoch, era, after int) (first, last int) {
	rank := r.slots[after].rank
	end := r.addTimeoutSet(timeouts, epoch, int(rank)+1)
	e1 := r.add(slot{epoch: epoch, era: era, view: 1, lane: elected, rank: rank + 1, timeoutSet: end, before: -1})
	o1 := r.add(slot{epoch: epoch, era: era, view: 1, lane: other, rank: rank + 1, timeoutSet: end, before: -1})
	r.add(slot{epoch: epoch, era: era, view: 2, lane: elected, rank: rank + 2, timeoutSet: -1, before: e1})
	return e1, r.add(slot{epoch: epoch, era: era, view: 2, lane: other, rank: rank + 2, timeoutSet: -1, before: o1})
}

// steadyEra adds the views of an era with leaders, each with one signing step (layer) for votes and one for timeouts.
// The last view only has timeouts if the first fallback era follows. No block depends on them.
func (r *rules) steadyEra(epoch, era, views, set, after int) int {
	before := -1
	if r.slots[after].handOver {
		before = after
	}
	for v := 1; v <= views; v++ {
		s := r.add(slot{epoch: epoch, era: era, view: v, rank: r.slots[after].rank + 1, timeoutSet: set,
			before: before})
		before, after = s, s
		if v < views || epoch == 0 && era == 0 && r.Fallback > 0 {
			set = r.addTimeoutSet(timeouts, epoch, int(r.slots[s].rank))
			if r.Mutant == VoteAfterTimeout {
				r.layers = append(r.layers, layer{kind: lateVotes, slot: s, timeoutSet: set})
			}
		}
	}
	return after
}

func (r *rules) add(s slot) int {
	r.slots = append(r.slots, s)
	r.layers = append(r.layers, layer{kind: votes, slot: len(r.slots) - 1})
	return len(r.slots) - 1
}

func (r *rules) addTimeoutSet(k kind, epoch, below int) int {
	r.layers = append(r.layers, layer{kind: k, timeoutSet: r.timeoutSets})
	r.ranks, r.epochs = append(r.ranks, below), append(r.epochs, epoch)
	r.timeoutSets++
	return r.timeoutSets - 1
}
