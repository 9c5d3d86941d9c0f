package history

import (
	"errors"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

func TestArchiveWarnsBeforeItsPeersPrune(t *testing.T) {
	disk := storetest.New(t)
	operatortest.DecideAcrossL1Jump(t, disk, 1000)
	oldest, err := disk.BlockAt(1)
	tip, tipErr := disk.BlockAt(disk.Tip().Height)
	if err := errors.Join(err, tipErr); err != nil {
		t.Fatal(err)
	}
	age, gaps := tip.Header.L1.Number-oldest.Header.L1.Number, &indexer.GapSet{}
	gaps.Add(indexer.Gap{From: 1, To: 1})
	for retention, want := range map[uint64]string{3 * age: "", 2 * age: "will prune soon", age: "other archives"} {
		a := NewArchive(Config{Disk: disk, Gaps: gaps, Promised: retention})
		if got, err := a.describeGaps(); err != nil || !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("age %d, retention %d: got %q and %v, want %q", age, retention, got, err, want)
		}
	}
}
