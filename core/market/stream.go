package market

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// A preconfirmation is in time until Lag blocks after the sequencer's timestamp is Grace seconds past its second. The
// contract uses the same values. A deadline in seconds alone would let one leader's timestamp, or a halt of the
// sequencer, break every pending promise.
const (
	Grace = 2
	Lag   = 32
)

const (
	// AnnounceAhead is the number of rounds before a round in which its announcement counts.
	AnnounceAhead = 3
	// MaxNamespaces is the largest namespace table that fits into a transaction that answers a challenge on Ethereum.
	MaxNamespaces = 4_096
)

// These errors only concern a Stream that receives preconfirmations before they are final.
var (
	ErrNotNext = errors.New("the preconfirmation is not the next one of an open round")
	ErrBroken  = errors.New("a preconfirmation was contradicted or did not reach the sequencer in time")
)

// Marketplace holds the constants of a Marketplace contract that readers need.
type Marketplace struct {
	Domain    types.Domain      // see DomainOf
	Namespace types.NamespaceID // holds the announcements and preconfirmations
	Genesis   uint64            // the Unix second at which round 0 begins
	Round     uint8             // the length of a round in seconds; not zero
	Padded    bool              // the contract is a PaddedMarketplace, so messages only count in runs
	// Recover replaces the function Recover with a faster one that accepts the same signatures. It may be nil.
	Recover func(types.Hash, types.AccountSignature) (types.Address, error)
	// Parallel calls do for every number below n, and returns when all calls have ended. A Stream uses it to check
	// signatures on several cores, so Recover must then be safe for concurrent use. It may be nil.
	Parallel func(n int, do func(i int))
}

// Start returns the first Unix second of a round.
func (m *Marketplace) Start(round uint64) uint64 { return m.Genesis + round*uint64(m.Round) }

// RoundOf returns the round that contains a Unix second. It returns 0 for the time before round 0.
func (m *Marketplace) RoundOf(second uint64) uint64 {
	return (second - min(second, m.Genesis)) / uint64(m.Round)
}

// Signer returns the account that signed a preconfirmation.
func (m *Marketplace) Signer(p *Preconfirmation) (types.Address, error) {
	return m.recover(p.Digest(m.Domain), p.Signature)
}

func (m *Marketplace) recover(digest types.Hash, signature types.AccountSignature) (types.Address, error) {
	if m.Recover == nil {
		return Recover(digest, signature)
	}
	return m.Recover(digest, signature)
}

// Holding states who bought the right to order a seller's rollups in a round.
type Holding struct {
	Holder    types.Address // zero if the round is not sold
	Right     uint64        // group << 8 | bundle
	SettledAt uint64        // the L1 block in which the sale was settled
}

// Holdings returns the contract's Holding for one seller and a round. It must read a finalized L1 block that is not
// older than l1. Which of those blocks it reads makes no difference, because a settled sale never changes.
type Holdings func(round, l1 uint64) (Holding, error)

// Block is what a Stream needs of a finalized sequencer block.
type Block struct {
	Second     uint64 // the timestamp in Unix seconds
	L1         uint64 // the finalized L1 block that it refers to
	Bytes      []byte // all bytes of the marketplace's namespace
	Namespaces int    // the number of namespaces in the block; only Round.Provable depends on it
}

// Stream reads the marketplace's namespace for the rollups of one seller, and decides which messages count.
//
// A round has a preconfer if its holder announced one during the AnnounceAhead rounds before it. A preconfirmation
// counts if it and all its predecessors are in blocks that are in time. If two have the same number, the first counts.
// All streams that have read the blocks of those earlier rounds get the same result for a round.
type Stream struct {
	market   *Marketplace
	holdings Holdings
	times    []uint64 // the seconds of the last Lag+1 blocks
	rounds   []*Round // in ascending order
}

// NewStream returns a stream that has read no block.
func NewStream(m *Marketplace, holdings Holdings) *Stream {
	return &Stream{market: m, holdings: holdings}
}

// Next reads the next block. If Holdings returns an error, Next returns it and can be called again with the same
// block. After ErrBroken, the stream must be replaced. Forged messages cost at most one signature check each, and
// in a padded marketplace at most one for every Padding bytes.
func (s *Stream) Next(b Block) error {
	if err := s.readAnnouncements(b); err != nil {
		return err
	}
	s.times = append(s.times[max(len(s.times), Lag)-Lag:], b.Second)
	s.readPreconfirmations(b)
	for _, r := range s.rounds {
		if !r.extend(s.market.Round) || r.final < len(r.chain) && s.late(r.start+uint64(r.chain[r.final].Second)) {
			return fmt.Errorf("round %d, number %d, preconfer %s: %w", r.Round, r.final, r.Preconfer, ErrBroken)
		}
	}
	return nil
}

// Receive adds a preconfirmation before it is final. A caller that relies on it must submit it to the sequencer if it
// is slow to arrive, so that the preconfer cannot break it by withholding it.
func (s *Stream) Receive(p *Preconfirmation) error {
	r := s.Round(p.Round)
	if r == nil || s.Over(r) || s.late(r.start+uint64(p.Second)) || !r.follows(len(r.chain), p, s.market.Round) {
		return ErrNotNext
	}
	if repeatsTag(p.Encode()[:PreconfirmationHead], preconfirmationTag) {
		return errRepeatedTag
	}
	err := s.check(r, p)
	if err == nil {
		r.append(s.keep(p))
	}
	return err
}

// Now returns the second of the last block, or 0 before the first.
func (s *Stream) Now() uint64 {
	if len(s.times) == 0 {
		return 0
	}
	return s.times[len(s.times)-1]
}

// Rounds returns the announced rounds that have not been forgotten, in ascending order.
func (s *Stream) Rounds() []*Round { return s.rounds }

// Round returns nil if the round has no preconfer or has been forgotten.
func (s *Stream) Round(number uint64) *Round {
	if i, found := s.find(number); found {
		return s.rounds[i]
	}
	return nil
}

// Over reports whether no further preconfirmation can count in a round, because its end is final or because the next
// one would be late.
func (s *Stream) Over(r *Round) bool {
	_, second := r.before(r.final)
	return second == s.market.Round || s.late(r.start+uint64(second)+1)
}

// Between returns the known preconfirmations for the Unix seconds after the first argument, up to and including the
// second, without the first skip of them. Later calls with the same seconds can only append to that list.
func (s *Stream) Between(after, upTo uint64, skip int) (out []*Preconfirmation) {
	for _, r := range s.rounds {
		last := min(upTo, r.start+uint64(s.market.Round)-1)
		list := r.chain[r.countUpTo(min(after, last)):r.countUpTo(last)]
		out, skip = append(out, list[min(skip, len(list)):]...), max(skip-len(list), 0)
		if !s.Over(r) {
			break
		}
	}
	return out
}

// Sealed reports whether all preconfirmations up to a Unix second are known, provided that those passed to Receive
// will count. The last second of a round is only sealed once it is final, so that the next preconfer does not build on
// promises that the previous one can still break.
func (s *Stream) Sealed(second uint64) bool {
	return s.complete(second, func(r *Round) int { return len(r.chain) })
}

// Final reports whether all preconfirmations up to a Unix second are known and count.
func (s *Stream) Final(second uint64) bool {
	return s.complete(second, func(r *Round) int { return r.final })
}

func (s *Stream) complete(second uint64, known func(*Round) int) bool {
	return s.Now() >= second && !slices.ContainsFunc(s.rounds, func(r *Round) bool {
		_, reached := r.before(known(r))
		return r.start <= second && !s.Over(r) && r.start+uint64(min(reached, s.market.Round-1)) <= second
	})
}

// Forget drops the rounds whose last second is the given Unix second or an earlier one.
func (s *Stream) Forget(second uint64) {
	for len(s.rounds) > 0 && s.rounds[0].start+uint64(s.market.Round)-1 <= second {
		s.rounds = s.rounds[1:]
	}
}

// late reports whether the last block is too late for a preconfirmation of a Unix second.
func (s *Stream) late(second uint64) bool { return len(s.times) > Lag && s.times[0] >= second+Grace }

func (s *Stream) find(round uint64) (int, bool) {
	return slices.BinarySearchFunc(s.rounds, round, func(r *Round, n uint64) int { return cmp.Compare(r.Round, n) })
}
