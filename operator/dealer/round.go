package dealer

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// round holds the state for setting up one epoch's common coin.
type round struct {
	table     *coin.Table
	members   []committee.Member
	indices   map[types.Address]types.OperatorIndex
	self      types.OperatorIndex
	member    bool
	gatherers []types.Address // All members, in the order of their turns to collect contributions.
	// turn is this operator's position in the order of collecting contributions (gatherers), or -1 if it is not a
	// member. Later gatherers wait for earlier ones.
	turn int

	sample  []types.OperatorIndex // The dealers in an epoch with hubs, and otherwise nil.
	gathers atomic.Bool           // Set while this node is the gatherer of an epoch with hubs.

	verified *coin.Dealing // The sum of the verified contributions. Only the round's goroutine accesses it.

	found chan struct{} // Closed once a coin exists.
	coin  types.Hash    // The hash of the finished coin. It is set before found is closed.
	more  chan struct{} // Holds a token if a contribution has arrived.

	mu         sync.Mutex // Guards the fields below, and the closing of found.
	unverified []part     // The contributions that have not been verified yet.
	dealt      types.Bitmap
	accepted   map[types.Hash]bool // The hashes of the complete coins that passed verification.
}

// part is a single operator's contribution to the common coin.
type part struct {
	by      types.OperatorIndex
	dealing *coin.Dealing
}

func total(parts []part) (*coin.Dealing, error) {
	list := make([]*coin.Dealing, len(parts))
	for i := range parts {
		list[i] = parts[i].dealing
	}
	return coin.Sum(list...)
}

func newRound(separator types.Hash, epoch types.Epoch, members []committee.Member, self types.Address) *round {
	r := &round{table: newTable(separator, epoch, members), members: members,
		indices: map[types.Address]types.OperatorIndex{},
		found:   make(chan struct{}), more: make(chan struct{}, 1), accepted: map[types.Hash]bool{}}
	order := make([]types.Hash, len(members))
	for i, m := range members {
		r.indices[m.Operator] = types.OperatorIndex(i)
		r.gatherers = append(r.gatherers, m.Operator)
		order[i] = types.Keccak(binary.BigEndian.AppendUint64(m.Operator[:], uint64(epoch)))
	}
	slices.SortFunc(r.gatherers, func(a, b types.Address) int {
		return bytes.Compare(order[r.indices[a]][:], order[r.indices[b]][:])
	})
	r.self, r.member = r.indices[self], slices.ContainsFunc(members, func(m committee.Member) bool {
		return m.Operator == self
	})
	r.turn = slices.Index(r.gatherers, self)
	return r
}

// withEpoch prefixes encoded coin data (a dealing) with the round's epoch.
func (r *round) withEpoch(dealing []byte) []byte {
	return append(binary.BigEndian.AppendUint64(nil, uint64(r.table.Epoch())), dealing...)
}

func (r *round) hasEpoch(raw []byte) bool {
	return binary.BigEndian.Uint64(raw) == uint64(r.table.Epoch())
}

func (r *round) finished() bool {
	select {
	case <-r.found:
		return true
	default:
		return false
	}
}

// finish records a verified coin. The first one ends the round.
func (r *round) finish(hash types.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.accepted[hash] = true
	if !r.finished() {
		r.coin, r.unverified = hash, nil
		close(r.found)
	}
}

// isVerified reports whether the complete coin with this hash has passed verification.
func (r *round) isVerified(hash types.Hash) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.accepted[hash]
}

// isPart reports whether a dealing is the contribution of a single operator whose stake is not enough to form a common
// coin.
func (r *round) isPart(dealing []byte) bool {
	i, lone := coin.SoleDealer(dealing)
	return lone && int(i) < len(r.members) && !r.table.Enough(types.NewBitmap(i))
}

// read handles coin data (a dealing) from a peer. It keeps the peer's own contribution for later, and verifies and
// returns a complete coin.
func (r *round) read(from types.Address, raw []byte) (complete *coin.Dealing, err error) {
	if !r.isPart(raw) {
		return r.complete(raw)
	}
	dealing, err := r.table.Decode(raw)
	if err != nil {
		return nil, err
	}
	i, member := r.indices[from]
	if !member || !dealing.Dealers().Has(i) {
		return nil, fmt.Errorf("%w: a partial dealing must come from its dealer", coin.ErrDealing)
	}
	r.gather(i, dealing)
	return nil, nil
}

// complete decodes and verifies a dealing, which must sum the contributions of enough operators to form a common coin.
func (r *round) complete(raw []byte) (*coin.Dealing, error) {
	d, err := r.table.Decode(raw)
	if err != nil {
		return nil, err
	}
	if !r.table.Enough(d.Dealers()) {
		return nil, fmt.Errorf("%w: too few operators dealt", coin.ErrDealing)
	}
	return d, r.table.Verify(d)
}

// gather stores an operator's first contribution to the coin for later verification.
func (r *round) gather(i types.OperatorIndex, d *coin.Dealing) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.finished() || r.turn < 0 || r.dealt.Has(i) {
		return
	}
	r.dealt, r.unverified = r.dealt.With(i), append(r.unverified, part{i, d})
	select {
	case r.more <- struct{}{}:
	default:
	}
}

func (r *round) hasDealt(i types.OperatorIndex) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dealt.Has(i)
}

// isUnwanted reports whether a single contribution to the coin can be ignored without decoding it. That is the case if
// its sender has already contributed, or if this node does not collect contributions.
func (r *round) isUnwanted(from types.Address, dealing []byte) bool {
	return r.isPart(dealing) && (r.turn < 0 || r.hasDealt(r.indices[from]))
}

// due removes and returns the contributions to verify now. It returns them once they could complete the coin, or once
// there are maxUnverified.
func (r *round) due(turn int) (parts []part) {
	dealers := types.Bitmap(nil)
	if r.verified != nil {
		dealers = r.verified.Dealers()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.unverified {
		dealers = dealers.With(r.unverified[i].by)
	}
	if len(r.unverified) >= maxUnverified || turn >= r.turn && r.table.Enough(dealers) {
		parts, r.unverified = r.unverified, nil
	}
	return parts
}

// addVerified adds a verified sum of contributions to the round's total, from which the coin is formed.
func (r *round) addVerified(sum *coin.Dealing) (err error) {
	if r.verified != nil {
		sum, err = coin.Sum(r.verified, sum)
	}
	r.verified = sum
	return err
}

func shuffled(of []types.Address) []types.Address {
	out := slices.Clone(of)
	rand.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}
