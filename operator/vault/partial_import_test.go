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
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// snapshot is the state of a vault at one point in a run of the real consensus state machine.
type snapshot struct {
	journal journal
	record  *hotshot.Record
	signed  []types.Statement // The statements signed up to that point.
}

func (s *snapshot) keyHistory() keyHistory {
	return keyHistory{s.journal, hotshot.EncodeRecord(s.record), true}
}

// vault returns a vault with the snapshot's state. It only supports the merged method.
func (s *snapshot) vault(t *testing.T) *Vault {
	return &Vault{key: newKey(t, 1), separator: domain.Separator(), recordFile: &recordFile{}, journal: s.journal,
		record: s.keyHistory().record}
}

func (s *snapshot) export(t *testing.T) []byte {
	t.Helper()
	p := Portable{Protection{domain.Separator(), s.journal, false}, s.keyHistory().record, newKey(t, 1).Public(), true}
	text, err := EncodeInterchange(p, domain)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// snapshots runs a simulator scenario, and returns the snapshots of every operator's vault in order.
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
	cfg.Persisted = func(op types.OperatorIndex, r *hotshot.Record, statements []types.Statement) {
		m := now[op]
		if m.journal, err = m.journal.electRecorded(hotshot.EncodeRecord(r), statements); err != nil {
			t.Fatalf("%s, seed %d: the vault rejects its own machine's lanes: %v", scenario, seed, err)
		}
		for _, s := range statements {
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

// shorten removes data from the newer of two exports, or mixes it with the older one. It makes at least one change.
func shorten(t *testing.T, random *rand.Rand, newest, older []byte) []byte {
	t.Helper()
	var file, old map[string]any
	for text, target := range map[*[]byte]*map[string]any{&newest: &file, &older: &old} {
		if err := json.Unmarshal(*text, target); err != nil {
			t.Fatal(err)
		}
	}
	entry, was := file["data"].([]any)[0].(map[string]any), old["data"].([]any)[0].(map[string]any)
	if random.IntN(3) == 0 { // Take one field from the older file.
		name := pick(random, was)
		if name != "epoch" && name != "era" {
			entry[name] = was[name]
		}
	}
	for range 1 + random.IntN(4) {
		weakenField(random, entry)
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
func (s *snapshot) isCopiedBy(in Portable) bool {
	j := in.Protection.journal
	return j.hasMarks() && bytes.Equal(in.Record, s.keyHistory().record) && sameMarks(j.votes, s.journal.votes) &&
		sameMarks(j.proposals, s.journal.proposals) && sameMarks(j.timeouts, s.journal.timeouts)
}

func pick(random *rand.Rand, from map[string]any) string {
	names := slices.Sorted(maps.Keys(from))
	return names[random.IntN(len(names))]
}

// weakenField removes or lowers one field of an object or of a nested value. The result is usually still a valid file.
func weakenField(random *rand.Rand, object map[string]any) {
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
		case random.IntN(8) == 0 && name != "elected_lanes":
			weakenField(random, v[random.IntN(len(v))].(map[string]any))
		default:
			from := random.IntN(len(v))
			object[name] = slices.Delete(slices.Clone(v), from, from+1+random.IntN(len(v)-from))
		}
	case map[string]any:
		if rarely {
			weakenField(random, v)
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

// conflictingStatements returns statements that are slashable together with s: a different statement for the same
// position and, for a vote, a timeout that under-reports the high QC (offense E3).
func conflictingStatements(s types.Statement) (out []types.Statement) {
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

// However an export is truncated or mixed with another, the importing vault must not contradict the exporting one. The
// node may only resume with the consensus state that matches the signing history. Set VAULT_SHORTENED=1000000 for a
// long run.
func TestImportOfPartialFileNeverAllowsConflict(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	all := int(testsize.Of(t, "VAULT_SHORTENED", 10_000, 1000))
	scenarios := []string{"epochs", "eras", "async", "twins"}
	cases, refused, back := 0, 0, 0
	for seed := uint64(0); testsize.More(t, cases < all); seed++ {
		random := rand.New(rand.NewPCG(seed, 22))
		scenario := scenarios[seed%uint64(len(scenarios))]
		lives := snapshots(t, scenario, seed)
		for _, op := range slices.Sorted(maps.Keys(lives)) { // Sorted, so that a seed is reproducible.
			timeline := lives[op]
			for range min(40, 2*len(timeline)) {
				at := random.IntN(len(timeline))
				newest, older := timeline[at], timeline[random.IntN(at+1)]
				text := shorten(t, random, newest.export(t), older.export(t))
				in, _, err := DecodeInterchange(text, newKey(t, 1).Public(), domain)
				if cases++; err != nil {
					refused++
					continue
				}
				if older.isCopiedBy(in) {
					// The random changes reproduced the older export, which only has to protect the statements signed
					// up to then.
					newest = older
				}
				target := Observer(newKey(t, 1), domain)
				if random.IntN(2) == 0 {
					target = older.vault(t)
					target.journal.retired = random.IntN(2) == 0
				}
				j, record := target.merged(in)
				if _, lostAt := (Protection{journal: j}).Comeback(); lostAt {
					back++
				} else if !bytes.Equal(record, newest.keyHistory().record) {
					t.Fatalf("%s, seed %d, operator %d: the machine goes on without its record:\n%s", scenario, seed,
						op, text)
				}
				for _, s := range newest.signed {
					for _, other := range conflictingStatements(s) {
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

// A real export must be accepted as intact if it contains a signature.
func TestImportOfCompleteExportResumes(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	odd := 0
	for seed := range uint64(testsize.Choose(16, 4)) {
		for _, scenario := range []string{"epochs", "eras", "async", "twins"} {
			for op, timeline := range snapshots(t, scenario, seed) {
				for _, m := range slices.DeleteFunc(timeline,
					func(m *snapshot) bool { return !m.journal.hasMarks() }) {
					in, _, err := DecodeInterchange(m.export(t), newKey(t, 1).Public(), domain)
					if err != nil || !in.Whole() {
						t.Fatalf("%s, seed %d, operator %d: %v, whole %v:\n%s", scenario, seed, op, err, in.Whole(),
							m.export(t))
					}
					j, record := Observer(newKey(t, 1), domain).merged(in)
					if !bytes.Equal(record, m.keyHistory().record) || j.at().Less(m.journal.at()) || j.lostAt != nil {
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
