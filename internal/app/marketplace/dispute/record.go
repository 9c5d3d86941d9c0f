package dispute

import (
	"cmp"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

// maxRecord is the number of messages at which a Record is full. An honest preconfer would have to sign more than
// 10,000 per second to reach it. A full record only accepts one answer to a challenge for each number below maxRecord.
// Without that exception, a preconfer could hide a delivered message behind a flood, and win the challenger's stake.
const maxRecord = 1 << 17

// Key identifies a chain of preconfirmations.
type Key struct {
	Preconfer common.Address `json:"preconfer"`
	Round     uint64         `json:"round"`
}

// Location is where a preconfirmation is in the sequencer's chain. In a padded marketplace, it covers the run
// from the start of the padding to the end of that preconfirmation.
type Location struct {
	Height     types.Height
	Offset     int // Within the marketplace's namespace.
	Length     int
	Namespaces int // The number of namespaces in the block, which determines the size of a proof.
}

// message is a preconfirmation without its body, which the contract does not need for a report.
type message struct {
	*market.Preconfirmation
	digest types.Hash
	inTime *Location // Nil if the message was not included in time.
}

// Record holds the distinct preconfirmations that one preconfer signed for one round.
type Record struct {
	Key
	market   *market.Marketplace
	limit    uint32 // It is maxRecord, except in tests.
	byDigest map[types.Hash]*message
	byNumber map[uint32][]*message // In the order in which they were seen.
	first    map[uint32]*message   // The first message of each number that was included in time.
	answered map[uint32]bool       // The numbers for which Delivery returns a message.
}

// NewRecord returns an empty record.
func NewRecord(m *market.Marketplace, key Key) *Record {
	return &Record{Key: key, market: m, limit: maxRecord, byDigest: map[types.Hash]*message{},
		byNumber: map[uint32][]*message{}, first: map[uint32]*message{}, answered: map[uint32]bool{}}
}

// Add adds a preconfirmation that the record's preconfer signed for its round. inTime is nil unless the message and its
// body were included in time. Add must be called in the order of the chain.
func (r *Record) Add(p *market.Preconfirmation, inTime *Location) {
	digest := p.Digest(r.market.Domain)
	m, answers := r.byDigest[digest], inTime != nil && r.canAnswer(p)
	if m == nil {
		if len(r.byDigest) >= int(r.limit) && (!answers || p.Number >= r.limit || r.answered[p.Number]) {
			return
		}
		head := *p
		head.Data = nil
		m = &message{Preconfirmation: &head, digest: digest}
		r.byDigest[digest], r.byNumber[p.Number] = m, append(r.byNumber[p.Number], m)
	}
	if inTime == nil {
		return
	}
	if answers {
		r.answered[p.Number] = true
	}
	if m.inTime == nil || inTime.Namespaces < m.inTime.Namespaces {
		m.inTime = inTime
	}
	if r.first[p.Number] == nil {
		r.first[p.Number] = m
	}
}

// Merge adds the messages of another record for the same key, as messages that were not included in time.
func (r *Record) Merge(other *Record) {
	for _, m := range other.sorted() {
		r.Add(m.Preconfirmation, nil)
	}
}

// addUnchecked adds the messages of a run that was not included in time, up to the first that the record's preconfer
// did not sign. A message that the record already has costs no signature check.
func (r *Record) addUnchecked(run []*market.Preconfirmation) {
	for _, p := range run {
		if r.byDigest[p.Digest(r.market.Domain)] != nil {
			continue
		}
		if signer, err := r.market.Signer(p); err != nil || common.Address(signer) != r.Preconfer {
			return
		}
		r.Add(p, nil)
	}
}

// addCase adds the messages of an earlier case for the same key, as messages that were not included in time.
func (r *Record) addCase(c *Case) {
	for _, p := range slices.Concat(c.Contradiction, c.Promises) {
		r.Add(p, nil)
	}
}

// Len returns the number of distinct messages.
func (r *Record) Len() int { return len(r.byDigest) }

// Delivery returns a preconfirmation with this number that the contract accepts as the answer to a challenge, and its
// location. It returns nil if there is none.
func (r *Record) Delivery(number uint32) (*market.Preconfirmation, *Location) {
	for _, m := range r.byNumber[number] {
		if m.inTime != nil && r.canAnswer(m.Preconfirmation) {
			return m.Preconfirmation, m.inTime
		}
	}
	return nil, nil
}

// canAnswer reports whether the contract accepts a message that was included in time as the answer to a challenge.
func (r *Record) canAnswer(p *market.Preconfirmation) bool {
	startsChain := p.Parent == types.Hash{} && p.Second <= 1
	return p.Second < r.market.Round && (p.Number != 0 || startsChain)
}

// Counted returns how many preconfirmations count, which means that rollups execute them. They have the numbers from 0.
// The message that ends the round is not among them.
func (r *Record) Counted() uint32 {
	previous := &message{Preconfirmation: new(market.Preconfirmation)}
	for number := uint32(0); ; number++ {
		m := r.first[number]
		if m == nil || m.Second >= r.market.Round || !follows(previous, m) {
			return number
		}
		previous = m
	}
}

// Counts reports whether rollups execute a preconfirmation.
func (r *Record) Counts(p *market.Preconfirmation) bool {
	return p.Number < r.Counted() && r.first[p.Number].digest == p.Digest(r.market.Domain)
}

// Judge returns the case against the preconfer, or nil if the record shows no contradiction and no broken promise with
// a cover of at least minCoverGwei. The record must contain all blocks in which a message of the round can be in time.
func (r *Record) Judge(minCoverGwei uint64) *Case {
	c, counted, messages := &Case{Key: r.Key}, r.Counted(), r.sorted()
	for _, m := range messages {
		if c.Contradiction == nil {
			c.Contradiction = r.contradictionOf(m)
		}
		if m.CoverGwei >= max(minCoverGwei, 1) && (m.Number >= counted || r.first[m.Number] != m) {
			c.Promises = append(c.Promises, m.Preconfirmation)
		}
	}
	for r.answered[c.Missing] {
		c.Missing++
	}
	if c.Missing >= r.limit { // The record may have ignored that message, so a challenge could be false.
		c.Promises = nil
	}
	if c.Contradiction == nil && len(c.Promises) == 0 {
		return nil
	}
	return c
}

// contradictionOf returns m after a message that it contradicts, or nil. If a number has several messages, they already
// contradict each other, so comparing m with the first message of each number is sufficient.
func (r *Record) contradictionOf(m *message) []*market.Preconfirmation {
	if other := r.byNumber[m.Number][0]; other != m {
		return []*market.Preconfirmation{other.Preconfirmation, m.Preconfirmation}
	}
	if before := r.byNumber[m.Number-1]; m.Number > 0 && len(before) > 0 && !follows(before[0], m) {
		return []*market.Preconfirmation{before[0].Preconfirmation, m.Preconfirmation}
	}
	return nil
}

// sorted returns all messages in ascending order of their numbers.
func (r *Record) sorted() (out []*message) {
	for _, list := range r.byNumber {
		out = append(out, list...)
	}
	slices.SortStableFunc(out, func(a, b *message) int { return cmp.Compare(a.Number, b.Number) })
	return out
}

func follows(parent, m *message) bool {
	return m.Parent == parent.digest && m.Second >= parent.Second && m.Second-parent.Second <= 1
}

// Contradiction returns two preconfirmations of one signer and round in the order that the contract expects. It returns
// nil if they can be in one chain.
func Contradiction(m *market.Marketplace, a, b *market.Preconfirmation) []*market.Preconfirmation {
	r := NewRecord(m, Key{})
	r.Add(a, nil)
	r.Add(b, nil)
	if c := r.Judge(0); c != nil {
		return c.Contradiction
	}
	return nil
}
