package consensus

import (
	"errors"
	"syscall"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

type failingStore struct{ effectHandler }

func (failingStore) storeBlocks([]hotshot.Store) error { return syscall.EIO }

// countingSigner counts the writes of the safety record.
type countingSigner struct {
	persistingSigner
	writes *int
}

func (c countingSigner) Persist([]byte, ...types.Statement) error {
	*c.writes++
	return nil
}

// A restarted node repeats its proposal and its fallback votes from the safety record. That record must therefore not
// reach the disk without their shares.
func TestLoopSyncsSharesBeforeRecordOfProposalOrFallbackVote(t *testing.T) {
	for _, s := range []types.Statement{types.Proposal{}, types.Vote{Slot: types.Slot{Era: 1, View: 1, Lane: 1}}} {
		writes := 0
		l := loop{signer: countingSigner{writes: &writes}, executor: failingStore{}}
		err := l.persist(hotshot.Persist{Record: &hotshot.Record{}}, []types.Statement{s})
		if !errors.Is(err, syscall.EIO) || writes > 0 {
			t.Errorf("%T: got %v after %d writes of the record, want the store's error and no write", s, err, writes)
		}
	}
}
