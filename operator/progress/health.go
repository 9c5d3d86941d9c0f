package progress

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// l1Timeout is how long the node may see no new finalized L1 block before it reports a problem. Ethereum normally
// finalizes every 6.4 minutes.
const l1Timeout = 20 * time.Minute

// Health tracks the conditions that can keep a running, connected node from doing its job.
type Health struct {
	now func() time.Time

	mu           sync.Mutex // Guards the fields below.
	inView       bool       // Set once consensus has entered its first view.
	eraTimeoutAt *types.Rank
	l1SeenAt     time.Time // When a finalized block was last read, or the start time until l1Read is set.
	l1Read       bool
	l1Head       uint64
	l1AdvancedAt time.Time // When the latest L1 block last advanced. It is zero unless WatchL1Head runs.
	pace         epochPace
	voteDue      bool      // Set if this node has entered a view as a member since its last vote.
	voted        bool      // Set if this node has voted since it started and since it became a member.
	votedAt      time.Time // When this node last voted, was last not a member, or started.
	advice       string    // Replaces the usual explanation of why the node is not a member.
}

// voteTimeout is how long a member may go without voting before it reports a problem.
const voteTimeout = 90 * time.Second

// NoteVoteDue records that this node has entered a view as a member. If due is false, it has voted or is not a member.
func (h *Health) NoteVoteDue(due bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.voteDue = due; !due {
		h.votedAt, h.voted = h.now(), true
	}
}

// NoteMembershipAdvice records what an operator that has left or replaced its key must do. It is empty otherwise.
func (h *Health) NoteMembershipAdvice(advice string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.advice = advice
}

// epochPace measures how fast the current epoch advances, compared with Ethereum.
type epochPace struct {
	epoch           types.Epoch
	firstL1         uint64 // The finalized L1 block when the measurement began.
	firstLeft, left uint64 // The epoch's remaining blocks when the measurement began, and now.
}

// NoteEpochProgress records how many blocks of an epoch remain. Call it after NoteFinalizedL1.
func (h *Health) NoteEpochProgress(e types.Epoch, blocksLeft uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.pace.epoch != e || h.pace.firstLeft == 0 {
		h.pace = epochPace{epoch: e, firstL1: h.l1Head, firstLeft: blocksLeft}
	}
	h.pace.left = blocksLeft
}

// endsBeforeExpiry reports whether the epoch of stake table c ends before the table expires, even at half the block
// rate measured so far. The caller must hold mu.
func (h *Health) endsBeforeExpiry(c *committee.Committee) bool {
	p := &h.pace
	if p.epoch != c.Epoch() || p.left >= p.firstLeft || h.l1Head <= p.firstL1 {
		return false
	}
	return h.l1Head+2*p.left*(h.l1Head-p.firstL1)/(p.firstLeft-p.left) < c.Expires()
}

// NoteFinalizedL1 records that a new finalized L1 block was read.
func (h *Health) NoteFinalizedL1(number uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.l1SeenAt, h.l1Head, h.l1Read = h.now(), number, true
}

// l1 returns the latest finalized L1 block, and how long ago it was read.
func (h *Health) l1() (number uint64, ago time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.l1Head, max(0, h.now().Sub(h.l1SeenAt))
}

// tableReserve defines when a stake table counts as expiring soon, which is in the last 1/tableReserve of its lifetime.
const tableReserve = 8

// TableLasts reports whether a stake table has at least an eighth of its lifetime left, or its epoch is about to end in
// time. If it expires before its epoch ends, no transactions are ordered until the next epoch. A false result suggests
// that the chain's epochs are too long.
func (h *Health) TableLasts(c *committee.Committee) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	life := c.Expires() - min(c.ReadAt().Number, c.Expires())
	return h.l1Head+life/tableReserve <= c.Expires() || h.endsBeforeExpiry(c)
}

// NoteGaveUp records that this node has signed a timeout for the whole era (a run of views in one consensus mode), and
// so has stopped voting. The condition is cleared when the node enters another era.
func (h *Health) NoteGaveUp(r types.Rank) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.eraTimeoutAt = &r
}

func (h *Health) enterRank(r types.Rank) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.inView = true
	h.voted = h.voted && h.voteDue // A view in which no vote is due is one as a non-member.
	if h.eraTimeoutAt != nil && (r.Epoch != h.eraTimeoutAt.Epoch || r.Era != h.eraTimeoutAt.Era) {
		h.eraTimeoutAt = nil
	}
}
