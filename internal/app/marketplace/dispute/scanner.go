package dispute

import (
	"maps"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
)

// scanner reads consecutive blocks, and decides which messages are in time by the same rule as market.Stream and the
// contract.
type scanner struct {
	market *market.Marketplace
	times  []uint64                           // The seconds of the last market.Lag+1 blocks.
	signed map[Key]map[market.SignedHead]bool // Up to maxRecord checked messages for each round that is not closed.
}

func newScanner(m *market.Marketplace) *scanner {
	return &scanner{market: m, signed: map[Key]map[market.SignedHead]bool{}}
}

// scan calls found for each run in a block whose round is wanted. It only checks the signature of a run's first
// message, whose signer is in the key.
func (s *scanner) scan(b *client.Namespace, wanted func(round uint64) bool, found func(Key, []market.Placed)) {
	s.times = append(s.times[max(len(s.times), market.Lag)-market.Lag:], b.TimestampMs/1000)
	maps.DeleteFunc(s.signed, func(key Key, _ map[market.SignedHead]bool) bool { return s.closed(key.Round) })
	for run := range s.market.Runs(b.Bytes) {
		if !wanted(run[0].Round) {
			continue
		}
		if signer, err := s.market.Signer(run[0].Preconfirmation); err == nil {
			found(Key{Preconfer: common.Address(signer), Round: run[0].Round}, run)
		}
	}
}

// check takes a result of scan, and returns the run up to the first message with a different signer.
func (s *scanner) check(key Key, run []market.Placed) []market.Placed {
	for i := 1; i < len(run); i++ {
		head := run[i].SignedHead()
		if s.signed[key][head] {
			continue
		}
		signer, err := s.market.Signer(run[i].Preconfirmation)
		if err != nil || common.Address(signer) != key.Preconfer {
			return run[:i]
		}
		if s.signed[key] == nil {
			s.signed[key] = map[market.SignedHead]bool{}
		}
		if len(s.signed[key]) < maxRecord {
			s.signed[key][head] = true
		}
	}
	return run
}

// locate returns nil unless a message of the last block is intact and in time.
func (s *scanner) locate(b *client.Namespace, p market.Placed) *Location {
	start := s.market.Start(p.Round)
	if b.TimestampMs/1000 < start || s.late(start+uint64(p.Second)) || !p.Intact() {
		return nil
	}
	return &Location{Height: b.Height, Offset: p.Offset, Length: p.Length, Namespaces: b.Namespaces}
}

// late reports whether the last block is too late for a preconfirmation of a Unix second.
func (s *scanner) late(second uint64) bool {
	return len(s.times) > market.Lag && s.times[0] >= second+market.Grace
}

// closed reports whether no later block can contain a message of the round in time.
func (s *scanner) closed(round uint64) bool { return s.late(s.market.Start(round + 1)) }
