package vault

import (
	"bytes"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testsize"
)

// snapshot is what a vault held at some time in the life of a real consensus machine.
type snapshot struct {
	journal journal
	record  *hotshot.Record
	signed  []types.Statement // up to then
}

func (m *snapshot) keyHistory() keyHistory {
	return keyHistory{m.journal, hotshot.EncodeRecord(m.record), true}
}

// vault is one that holds the moment; merged is all that a test may ask of it.
func (m *snapshot) vault(t *testing.T) *Vault {
	return &Vault{key: newKey(t, 1), separator: domain.Separator(), recordFile: &recordFile{}, journal: m.journal,
		record: m.keyHistory().record}
}

func (m *snapshot) export(t *testing.T) []byte {
	t.Helper()
	p := Portable{Protection{domain.Separator(), m.journal, false}, m.keyHistory().record, newKey(t, 1).Public(), true}
	text, err := EncodeInterchange(p, domain)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// snapshots plays a schedule of the simulator and keeps moments of every operator's vault, in order.
func snapshots(t *testing.T, scenario string, seed uint64) map[types.OperatorIndex][]*snapshot {
	t.Helper()
	s, ok := sim.Named(scenario)
	if !ok {
		t.Fatalf("no scenario %q", scenario)
	}
	cfg, err := s.Config()
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(seed, 21))
	kept, now := map[types.OperatorIndex][]*snapshot{}, map[types.OperatorIndex]snapshot{}
	cfg.Persisted = func(op types.OperatorIndex, r *hotshot.Record, about []types.Statement) {
		m := now[op]
		for _, s := range about {
			next, _, err := m.journal.reserve(s, domain.Digest(s))
			if err != nil {
				t.Fatalf("%s, seed %d: the vault refuses its own machine: %v", scenario, seed, err)
			}
			m.journal, m.signed = next, append(m.signed, s)
		}
		m.record = r
		if now[op] = m; random.IntN(12) == 0 {
			kept[op] = append(kept[op], &m)
		}
	}
	if res, err := sim.Run(cfg, seed); err != nil || res.Violation != "" {
		t.Fatalf("%s, seed %d: %v %s", scenario, seed, err, res.Violation)
	}
	return kept
}

// shorten takes away from the newest of two exported files, or mixes it with the older one: one change at least.
func shorten(t *testing.T, random *rand.Rand, newest, older []byte) []byte {
	t.Helper()
	var file, old map[string]any
	for text, into := range map[*[]byte]*map[string]any{&newest: &file, &older: &old} {
		if err := json.Unmarshal(*text, into); err != nil {
			t.Fatal(err)
		}
	}
	entry, was := file["data"].([]any)[0].(map[string]any), old["data"].([]any)[0].(map[string]any)
	if random.IntN(3) == 0 { // one part of it is the older file's
		name := pick(random, was)
		if name != "epoch" && name != "era" {
			entry[name] = was[name]
		}
	}
	for range 1 + random.IntN(4) {
		lessen(random, entry)
	}
	if random.IntN(3) == 0 {
		entries := []any{entry, was}
		random.Shuffle(2, func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
		file["data"] = entries
	}
	text, err := json.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// isCopiedBy reports whether an imported file is a complete export of this moment, with at least one signature.
func (m *snapshot) isCopiedBy(in Portable) bool {
	j := in.Protection.journal
	return j.hasMarks() && bytes.Equal(in.Record, m.keyHistory().record) && sameMarks(j.votes, m.journal.votes) &&
		sameMarks(j.proposals, m.journal.proposals) && sameMarks(j.timeouts, m.journal.timeouts)
}

func pick(random *rand.Rand, from map[string]any) string {
	names := slices.Sorted(maps.Keys(from))
	return names[random.IntN(len(names))]
}

// lessen makes one field of an object, or of something in it, say less. Most of the time what is left is still a file.
func lessen(random *rand.Rand, object map[string]any) {
	if len(object) == 0 {
		return
	}
	name, rarely := pick(random, object), random.IntN(20) == 0
	switch v := object[name].(type) {
	case []any:
		switch {
		case rarely:
			delete(object, name)
		case len(v) == 0:
		case random.IntN(8) == 0:
			lessen(random, v[random.IntN(len(v))].(map[string]any))
		default:
			from := random.IntN(len(v))
			object[name] = slices.Delete(slices.Clone(v), from, from+1+random.IntN(len(v)-from))
		}
	case map[string]any:
		if rarely {
			lessen(random, v)
			return
		}
		delete(object, name)
	case string:
		switch optional := name == "record" || name == "digest"; {
		case rarely && name == "record":
			object[name] = v[:random.IntN(len(v)+1)]
		case rarely:
			object[name] = nil
		case optional || random.IntN(10) == 0:
			delete(object, name)
		}
	}
}

// differently is another statement for the same slot, and a timeout that a vote makes a lie (evidence E3).
func differently(s types.Statement) (out []types.Statement) {
	switch s := s.(type) {
	case types.Vote:
		if s.Slot.Lane == 0 || s.Slot.View == 1 {
			lie := types.Timeout{Epoch: s.Slot.Epoch, Era: s.Slot.Era + s.Slot.Era%2, View: s.Slot.View + 1,
				High: s.Justify}
			if lie.High.View > 0 {
				lie.High.View--
				out = append(out, lie)
			}
		}
		s.Block[0]++
		out = append(out, s)
	case types.Proposal:
		s.Block[0]++
		out = append(out, s)
	case types.Timeout:
		s.High = types.Rank{Epoch: s.Epoch, Era: s.High.Era + 1}
		out = append(out, s)
	}
	return out
}

// TestNoPartOfAFileLetsAKeyContradictItself: whatever is left of an exported file, and whatever it is mixed with,
// nothing that the exporting vault signed is signed differently, and the machine goes on only with the record that
// belongs to it. VAULT_SHORTENED=1000000 is the long size.
func TestNoPartOfAFileLetsAKeyContradictItself(t *testing.T) {
	all := int(testsize.Of(t, "VAULT_SHORTENED", 10_000, 1000))
	scenarios := []string{"epochs", "eras", "async", "twins"}
	cases, refused, back := 0, 0, 0
	for seed := uint64(0); testsize.More(t, cases < all); seed++ {
		random := rand.New(rand.NewPCG(seed, 22))
		scenario := scenarios[seed%uint64(len(scenarios))]
		lives := snapshots(t, scenario, seed)
		for _, op := range slices.Sorted(maps.Keys(lives)) { // in order, or a seed would not repeat its files
			life := lives[op]
			for range min(40, 2*len(life)) {
				at := random.IntN(len(life))
				newest, older := life[at], life[random.IntN(at+1)]
				text := shorten(t, random, newest.export(t), older.export(t))
				in, _, err := DecodeInterchange(text, newKey(t, 1).Public(), domain)
				if cases++; err != nil {
					refused++
					continue
				}
				if older.isCopiedBy(in) {
					newest = older // the changes reproduced the older export, which only has to protect its own moment
				}
				into := Observer(newKey(t, 1), domain)
				if random.IntN(2) == 0 {
					into = older.vault(t)
					into.journal.retired = random.IntN(2) == 0
				}
				j, record := into.merged(in)
				if _, lost := (Protection{journal: j}).Comeback(); lost {
					back++
				} else if !bytes.Equal(record, newest.keyHistory().record) {
					t.Fatalf("%s, seed %d, operator %d: the machine goes on without its record:\n%s", scenario, seed,
						op, text)
				}
				for _, s := range newest.signed {
					for _, other := range differently(s) {
						if _, _, err := j.reserve(other, domain.Digest(other)); err == nil {
							t.Fatalf("%s, seed %d, operator %d: after %T %+v the key signs %+v:\n%s", scenario, seed,
								op, s, s, other, text)
						}
					}
				}
			}
		}
	}
	t.Logf("%d files: %d refused, %d come back as after a loss", cases, refused, back)
	if refused < all/10 || back < all/10 || cases-refused-back < all/100 {
		t.Error("the files are too much alike")
	}
}

// TestWholeFilesGoOnWhereTheyStopped checks that a real export is accepted as intact if it contains a signature.
func TestWholeFilesGoOnWhereTheyStopped(t *testing.T) {
	odd := 0
	for seed := range uint64(testsize.Pick(16, 4)) {
		for _, scenario := range []string{"epochs", "eras", "async", "twins"} {
			for op, life := range snapshots(t, scenario, seed) {
				for _, m := range slices.DeleteFunc(life, func(m *snapshot) bool { return !m.journal.hasMarks() }) {
					in, _, err := DecodeInterchange(m.export(t), newKey(t, 1).Public(), domain)
					if err != nil || !in.Whole() {
						t.Fatalf("%s, seed %d, operator %d: %v, whole %v:\n%s", scenario, seed, op, err, in.Whole(),
							m.export(t))
					}
					j, record := Observer(newKey(t, 1), domain).merged(in)
					if !bytes.Equal(record, m.keyHistory().record) || j.at().Less(m.journal.at()) || j.lost != nil {
						t.Fatalf("%s, seed %d, operator %d: %+v became %+v", scenario, seed, op, m.journal, j)
					}
					if !m.journal.era.Steady() {
						odd++
					}
				}
			}
		}
	}
	if odd < 20 {
		t.Errorf("%d moments of fallback eras", odd)
	}
}
