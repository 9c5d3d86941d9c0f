package branches

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestConflictOfAReleaseHasBothCommits(t *testing.T) {
	dir := released.Rare050.Unpack(t, ".")
	var conflict Conflict
	var stored schema.StakeTable
	for name, into := range map[string]any{"evidence.conflict": &conflict, "table.json": &stored} {
		raw, err := os.ReadFile(filepath.Join(dir, name))
		if err := errors.Join(err, json.Unmarshal(raw, into)); err != nil {
			t.Fatal(err)
		}
	}
	table, tableErr := stored.Committee()
	c, err := conflict.Commit()
	if err := errors.Join(err, tableErr); err != nil || c.Rival == nil {
		t.Fatalf("got %+v, %v", c, err)
	}
	if c.Height != 9 || c.Slot.View != 5 || c.Rival.Height != 9 || c.Rival.Slot.View != 1 {
		t.Errorf("got %+v and %+v", c, c.Rival)
	}
	for _, m := range slices.Concat(c.Proof, c.Rival.Proof) {
		q := m.(*types.QCMsg)
		if err := table.VerifyAggregate(q.Signers, stored.Domain().Digest(q.Vote()), q.Sig); err != nil {
			t.Errorf("the QC of %s is invalid: %v", q.Slot, err)
		}
	}
}
