package market_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

var padded = market.Marketplace{Domain: domain, Genesis: 100, Round: 4, Padded: true}

// paddedRound is like announcedRound, and counts the signature checks.
func paddedRound(t *testing.T) (s *soldRound, checks *int) {
	s, checks = newSoldRound(t), new(int)
	m := padded
	m.Recover = func(digest types.Hash, signature types.AccountSignature) (types.Address, error) {
		*checks++
		return market.Recover(digest, signature)
	}
	s.Stream = market.NewStream(&m, func(uint64, uint64) (market.Holding, error) {
		return market.Holding{Holder: s.holder.address(), Right: testRight}, nil
	})
	s.read(103, m.Pack(announce(s.holder, 1, testRight))...)
	return s, checks
}

func encodeEach(list []*market.Preconfirmation) (out [][]byte) {
	for _, p := range list {
		out = append(out, p.Encode())
	}
	return out
}

func runOf(messages ...[]byte) []byte {
	return append(make([]byte, market.Padding), slices.Concat(messages...)...)
}

func TestPaddedStreamChecksOneForgeryPerPadding(t *testing.T) {
	const size = 64 << 10
	holder, forger := newAccount(t, 1), newAccount(t, 2)
	valid := encodeEach(promises(holder, "a", make([]uint8, 21)...))
	forged := encodeEach(promises(forger, "b", make([]uint8, 21)...))
	wrongBody := append(bytes.Clone(valid[20][:len(valid[20])-1]), 'x')
	for name, junk := range map[string][]byte{
		"unpadded":               forged[20],
		"padded":                 runOf(forged[20]),
		"long runs":              runOf(forged...),
		"replayed, then forged":  runOf(slices.Concat(valid[1:20]...), forged[20]),
		"wrong bodies":           runOf(bytes.Repeat(wrongBody, 20)),
		"unpadded announcements": announce(forger, 2, testRight),
		"padded announcements":   runOf(bytes.Repeat(announce(forger, 2, testRight), 20)),
	} {
		s, checks := paddedRound(t)
		s.read(104, bytes.Repeat(junk, size/len(junk)), runOf(valid...), runOf(announce(holder, 2, testRight)))
		if wasted := *checks - len(valid) - 2; wasted > size/market.Padding {
			t.Errorf("%s: %d bytes of junk cost %d signature checks", name, size, wasted)
		}
		if len(s.Round(1).Final()) != len(valid) || s.Round(2) == nil {
			t.Errorf("%s: the junk has crowded out valid messages", name)
		}
	}
}

func TestPackReturnsRunsInWhichAllMessagesCount(t *testing.T) {
	for _, c := range []struct{ messages, bytes, runs int }{
		{market.MaxRun, 1, 1}, {market.MaxRun + 1, 1, 2}, {4, 10_000, 2}, {2, market.MaxBody - 12, 2},
	} {
		s, _ := paddedRound(t)
		list := encodeEach(promises(s.holder, string(make([]byte, c.bytes)), make([]uint8, c.messages)...))
		others := [][]byte{nil, announce(s.holder, 2, testRight), (&market.Preconfirmation{Round: 7}).Encode()}
		pieces := padded.Pack(slices.Concat(others, list)...)
		s.read(104, pieces...)
		if got := len(s.Round(1).Final()); got != c.messages || len(pieces) != len(others)+c.runs || s.Round(2) == nil {
			t.Errorf("%+v: %d messages in %d pieces count", c, got, len(pieces))
		}
	}
}

func FuzzRuns(f *testing.F) {
	holder := newAccount(f, 1)
	f.Add(slices.Concat(encodeEach(promises(holder, "a", 0, 1))...), announce(holder, 1, testRight))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		raw, checks := slices.Concat(runOf(first), runOf(second)), 0
		for run := range padded.Runs(raw) {
			checks++
			want := runOf()
			for _, p := range run {
				if want = append(want, p.Encode()...); !bytes.Equal(raw[p.Offset:][:p.Length], want) {
					t.Fatalf("the range at %d is not the run up to number %d", p.Offset, p.Number)
				}
			}
		}
		for range padded.Announcements(raw) {
			checks++
		}
		if checks > len(raw)/market.Padding {
			t.Fatalf("%d bytes hold %d runs", len(raw), checks)
		}
	})
}
