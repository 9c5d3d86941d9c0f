package bridge

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestHistoryOfAReleaseRejectsADifferentRoot(t *testing.T) {
	for _, r := range released.Since(t, "0.3.0") {
		t.Run(r.Release, func(t *testing.T) { checkReleasedHistories(t, r.Unpack(t, "operator-0/espresso-journal")) })
	}
}

func checkReleasedHistories(t *testing.T, dir string) {
	files, err := filepath.Glob(filepath.Join(dir, "attestations-*.json"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no history: %v", err)
	}
	for _, file := range files {
		name := strings.Split(strings.TrimSuffix(filepath.Base(file), ".json"), "-")
		var genesis common.Hash
		copy(genesis[:], common.FromHex(name[1]))
		h := newHistory(dir, genesis, common.HexToAddress(name[2]))
		roots, err := h.roots()
		if err != nil || len(roots) == 0 {
			t.Fatalf("%s has no roots: %v", file, err)
		}
		for number, root := range roots {
			ok(t, h.add(number, root))
			if err := h.add(number, common.Hash{1}); !errors.Is(err, errConflict) {
				t.Errorf("a second root for block %d: %v", number, err)
			}
		}
	}
}
