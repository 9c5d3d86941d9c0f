package vault

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A faulty node requests votes for second blocks, and timeouts that name arbitrary lanes. In between, the journal is
// stored, exported, and merged with older copies of itself.
func TestJournalNeverAllowsTimeoutThatHidesANamedLane(t *testing.T) {
	lowAndSigned := 0
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 14))
		var j, old journal
		var votes []types.Vote
		lanes := types.ElectedLanes{1, 1, 1, 1}
		for step := range 24 {
			era := types.Era(1 + step/3)
			if random.IntN(3) == 0 {
				lanes[random.IntN(4)], old = types.Lane(1+random.IntN(3)), j
			}
			named, _ := lanes.Before(era)
			timeout := types.Timeout{Era: era, View: types.View(step), Elected: named.Root(),
				High: types.Rank{Era: types.Era(random.IntN(int(era))), View: 1}}
			vote, s := lane(era, 2, types.Lane(1+random.IntN(3)), 1), types.Statement(timeout)
			if vote.Justify = (types.Rank{Era: era, View: 1}); !era.Steady() {
				s = vote
			}
			record := hotshot.EncodeRecord(&hotshot.Record{Era: types.Era(random.IntN(int(era) + 3)), Elected: lanes})
			next, err := Protection{journal: j}.WithRecord(record, s)
			if err != nil {
				continue
			}
			if j = old.merge(reloaded(t, next)); !era.Steady() {
				votes = append(votes, vote)
				continue
			}
			for _, v := range votes {
				if !timeout.High.Less(v.Justify) {
					continue
				}
				if lowAndSigned++; named.Of(v.Slot.Era) == v.Slot.Lane {
					t.Fatalf("seed %d: signed the vote for %s, and %+v with lanes %v", seed, v.Slot, timeout, named)
				}
			}
		}
	}
	if lowAndSigned == 0 {
		t.Error("votes in lanes that were not elected blocked every lower timeout")
	}
}

// reloaded returns the journal after a round trip through its stored format and through an interchange file.
func reloaded(t *testing.T, p Protection) journal {
	t.Helper()
	p, err := DecodeProtection(p.Encode())
	if err != nil {
		t.Fatal(err)
	}
	key := newKey(t, 1).Public()
	text, err := EncodeInterchange(Portable{Protection: p, key: key}, domain)
	if err != nil {
		t.Fatal(err)
	}
	in, _, err := DecodeInterchange(text, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	return in.Protection.journal
}

// The journal must accept everything that the state machine signs under protocol 4, and an export must stay complete.
func TestExportKeepsElectedLanes(t *testing.T) {
	withLanes := 0
	for i := range testsize.Of(t, "VAULT_ELECTED", 20, 1) {
		seed := 4*i + 2 + i%2 // These seeds start with the latest protocol.
		for _, scenario := range []string{"async", "eras"} {
			for _, s := range snapshots(t, scenario, seed)[0] {
				if len(s.journal.elected) == 0 || !s.journal.hasMarks() {
					continue
				}
				withLanes++
				in, _, err := DecodeInterchange(s.export(t), newKey(t, 1).Public(), domain)
				if err != nil || !in.Whole() || len(in.Protection.journal.elected) < len(s.journal.elected) {
					t.Fatalf("%s, seed %d: incomplete import in era %d: %v", scenario, seed, s.record.Era, err)
				}
			}
		}
	}
	if withLanes == 0 {
		t.Error("no journal had elected lanes")
	}
}
