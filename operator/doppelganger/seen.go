package doppelganger

import (
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// maxSeen is the number of operators that SeenRanks tracks, which is enough for two full committees.
const maxSeen = 2 * types.MaxOperators

// maxProof is the maximum size of a message that is kept as proof of an operator's latest signature. For a larger
// message, only its epoch, era and view are kept.
const maxProof = 64 << 10

// seenRank is the highest rank (epoch, era and view) at which an operator's signature was seen.
type seenRank struct {
	rank  types.Rank
	proof []byte // The message with that signature, or nil if it was too large. It is shared and read-only.
}

// SeenRanks records the highest rank (epoch, era and view) at which each operator's signature was seen, with the signed
// message as proof. It is not persisted.
type SeenRanks struct {
	mu    sync.Mutex // Guards the fields below.
	ranks map[types.Address]seenRank
	last  provenStatement // The last certificate. With hubs, many messages repeat it, and it has thousands of signers.
}

// NewSeenRanks returns an empty SeenRanks.
func NewSeenRanks() *SeenRanks { return &SeenRanks{ranks: map[types.Address]seenRank{}} }

// Observe records the signers of a verified message. The member function maps a committee index to its operator.
func (sr *SeenRanks) Observe(m types.Message, member func(types.Epoch, types.OperatorIndex) (types.Address, bool)) {
	sr.observe(provenStatements(m), types.EncodeMessage(m), member)
}

// observe records the signers of the statements in one message, whose encoding is in frame.
func (sr *SeenRanks) observe(list []provenStatement, frame []byte,
	member func(types.Epoch, types.OperatorIndex) (types.Address, bool)) {
	sr.mu.Lock()
	defer sr.mu.Unlock()
	var proof []byte // All signers share one copy, which is needed because the frame's buffer may be reused.
	for _, s := range list {
		if s.rank == sr.last.rank && s.signers.Within(sr.last.signers) {
			continue
		}
		if s.signers.Count() > 1 {
			sr.last = s
		}
		for i := range s.signers.All() {
			a, ok := member(s.rank.Epoch, i)
			if !ok || !sr.higher(a, s.rank) {
				continue
			}
			if proof == nil && len(frame) <= maxProof {
				proof = append([]byte(nil), frame...)
			}
			sr.note(a, seenRank{s.rank, proof})
		}
	}
}

func (sr *SeenRanks) higher(a types.Address, r types.Rank) bool {
	before, known := sr.ranks[a]
	return !known || before.rank.Less(r)
}

// note stores the latest view in which an operator was seen signing. If the map is full, it evicts the operator that is
// furthest behind. The caller must hold mu.
func (sr *SeenRanks) note(a types.Address, s seenRank) {
	if _, known := sr.ranks[a]; !known && len(sr.ranks) >= maxSeen {
		var oldest types.Address
		first := true
		for o, at := range sr.ranks {
			if first || at.rank.Less(sr.ranks[oldest].rank) {
				oldest, first = o, false
			}
		}
		delete(sr.ranks, oldest)
	}
	sr.ranks[a] = s
}

// Highest returns the latest epoch, era and view in which an operator's signature was seen, or false if none was.
func (sr *SeenRanks) Highest(a types.Address) (types.Rank, bool) {
	r, _, ok := sr.proof(a)
	return r, ok
}

func (sr *SeenRanks) proof(a types.Address) (types.Rank, []byte, bool) {
	sr.mu.Lock()
	defer sr.mu.Unlock()
	s, ok := sr.ranks[a]
	return s.rank, s.proof, ok
}
