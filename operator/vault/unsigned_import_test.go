package vault

import (
	"encoding/json"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// TestImportWithoutSignaturesIsTreatedAsLost imports a file whose lists of signed statements were emptied, and whose
// consensus state is from before those signatures. The key must not be able to vote a second time.
func TestImportWithoutSignaturesIsTreatedAsLost(t *testing.T) {
	for name, vote := range map[string]types.Vote{
		"first era":    {Slot: types.Slot{View: 5}, Block: types.Hash{1}, Justify: types.Rank{View: 4}},
		"fallback era": {Slot: types.Slot{Era: 1, View: 1, Lane: 2}, Block: types.Hash{1}},
		"steady era":   {Slot: types.Slot{Era: 2, View: 5}, Block: types.Hash{1}, Justify: types.Rank{Era: 2, View: 4}},
	} {
		t.Run(name, func(t *testing.T) {
			older := hotshot.NewRecord(types.Hash{9})
			older.Era = vote.Slot.Era
			j, _, err := journal{}.reserve(vote, domain.Digest(vote))
			if err != nil {
				t.Fatal(err)
			}
			var file map[string]any
			if err := json.Unmarshal((&snapshot{journal: j, record: older}).export(t), &file); err != nil {
				t.Fatal(err)
			}
			entry := file["data"].([]any)[0].(map[string]any)
			entry["signed_votes"] = []any{}
			delete(entry, "highest_justify")
			text, _ := json.Marshal(file)

			in, _, err := DecodeInterchange(text, newKey(t, 1).Public(), domain)
			if err != nil || in.Whole() {
				t.Fatalf("intact: %t, error: %v", in.Whole(), err)
			}
			merged, _ := Observer(newKey(t, 1), domain).merged(in)
			vote.Block[0]++
			if _, _, err := merged.reserve(vote, domain.Digest(vote)); err == nil {
				t.Errorf("the key signs a second vote for %s", vote.Slot)
			}
		})
	}
}
