package market

import (
	"sort"

	"github.com/espresso-avs/espresso/core/types"
)

// Round is a round that has a preconfer, with the preconfirmations that a Stream knows. Callers must not modify the
// preconfirmations or the slices that its methods return.
type Round struct {
	Announcement
	start   uint64
	chain   []*Preconfirmation // by number; those after final were only passed to Stream.Receive
	digests []types.Hash       // of chain
	final   int
	// provable is how many of the final preconfirmations were in blocks with at most MaxNamespaces namespaces,
	// counting up to the first that was not.
	provable int
	arrived  map[uint32]arrival  // in the sequencer's chain in time, but waiting for a predecessor
	signed   map[SignedHead]bool // the messages of runs whose signature has been found valid
}

// arrival is a preconfirmation whose signature and body have been checked.
type arrival struct {
	*Preconfirmation
	digest   types.Hash
	provable bool
}

// Final returns the preconfirmations that count, in order.
func (r *Round) Final() []*Preconfirmation { return r.chain[:r.final:r.final] }

// Pending returns the preconfirmations that were passed to Stream.Receive and do not count yet.
func (r *Round) Pending() []*Preconfirmation { return r.chain[r.final:len(r.chain):len(r.chain)] }

// Provable returns how many preconfirmations, starting with number 0, count and can also be proven on Ethereum.
func (r *Round) Provable() int { return r.provable }

// Next returns the round, number and parent of the next preconfirmation, and the second of the last one.
func (r *Round) Next() Preconfirmation {
	parent, second := r.before(len(r.chain))
	return Preconfirmation{Round: r.Round, Second: second, Number: uint32(len(r.chain)), Parent: parent}
}

// before returns the digest and the second of the preconfirmation that precedes a number.
func (r *Round) before(number int) (parent types.Hash, second uint8) {
	if number == 0 {
		return types.Hash{}, 0
	}
	return r.digests[number-1], r.chain[number-1].Second
}

// countUpTo returns how many known preconfirmations are for the given Unix second or an earlier one.
func (r *Round) countUpTo(second uint64) int {
	return sort.Search(len(r.chain), func(i int) bool { return r.start+uint64(r.chain[i].Second) > second })
}

// follows reports whether p can have this number in the hash chain of a round with the given length.
func (r *Round) follows(number int, p *Preconfirmation, length uint8) bool {
	parent, second := r.before(number)
	return int64(p.Number) == int64(number) && p.Parent == parent && second < length &&
		(p.Second == second || p.Second == second+1)
}

func (r *Round) append(a arrival) {
	r.chain, r.digests = append(r.chain, a.Preconfirmation), append(r.digests, a.digest)
}

// extend makes the preconfirmations count that have arrived and follow those that already count. It returns false if
// one of them differs from the one that Stream.Receive got for the same number.
func (r *Round) extend(length uint8) bool {
	for {
		a, found := r.arrived[uint32(r.final)]
		if !found || !r.follows(r.final, a.Preconfirmation, length) {
			return true
		}
		if r.final == len(r.chain) {
			r.append(a)
		} else if r.digests[r.final] != a.digest {
			return false
		}
		delete(r.arrived, a.Number)
		if a.provable && r.provable == r.final {
			r.provable++
		}
		r.final++
	}
}
