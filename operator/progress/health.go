package progress

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// l1Silence is how long Ethereum may finalize nothing before health says so: it does every 6.4 minutes.
const l1Silence = 20 * time.Minute

// Health is what keeps a node that runs, and has its peers, from doing all that it should.
type Health struct {
	now func() time.Time

	mu       sync.Mutex // guards what follows
	inView   bool       // consensus has begun
	gaveUpAt *types.Rank
	l1SeenAt time.Time // the start until l1Read
	l1Read   bool
	l1Head   uint64
}

// NoteFinalizedL1 notes that Ethereum finalized a block.
func (t *Health) NoteFinalizedL1(number uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.l1SeenAt, t.l1Head, t.l1Read = t.now(), number, true
}

// l1 is the latest finalized block of Ethereum, and how long ago it was read.
func (t *Health) l1() (number uint64, ago time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.l1Head, max(0, t.now().Sub(t.l1SeenAt))
}

// tableReserve is the part of a stake table's life, one in so many, in which it ought to be replaced.
const tableReserve = 8

// TableLasts reports whether the stake table of the current epoch counts for a good while yet. When it ends first, the
// chain orders nothing until the next epoch, so epochs that run into this are too long for their chain.
func (t *Health) TableLasts(c *committee.Committee) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	life := c.Expires() - min(c.ReadAt().Number, c.Expires())
	return t.l1Head+life/tableReserve <= c.Expires()
}

// NoteGaveUp notes that this node signs nothing more in an era; enterRank, that another one began.
func (t *Health) NoteGaveUp(r types.Rank) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.gaveUpAt = &r
}

func (t *Health) enterRank(r types.Rank) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inView = true
	if t.gaveUpAt != nil && (r.Epoch != t.gaveUpAt.Epoch || r.Era != t.gaveUpAt.Era) {
		t.gaveUpAt = nil
	}
}
