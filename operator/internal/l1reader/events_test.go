package l1reader

import (
	"context"
	"encoding/binary"
	"errors"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
)

// eventfulL1 is a minimal L1 with a checkpoint and a slash in every block.
type eventfulL1 struct {
	Chain
	requested [][2]uint64 // The requested block ranges.
	header    int
	fail      error
}

func (e *eventfulL1) ref(n uint64) types.L1Ref {
	ref := types.L1Ref{Number: n}
	binary.BigEndian.PutUint64(ref.Hash[:], n)
	return ref
}

func (e *eventfulL1) Header(_ context.Context, hash types.Hash) (*gethtypes.Header, error) {
	e.header++
	return &gethtypes.Header{Time: 100 * binary.BigEndian.Uint64(hash[:]), ParentHash: common.Hash{}}, e.fail
}

func (e *eventfulL1) News(_ context.Context, _ types.Address, from uint64, to types.L1Ref) (*registry.News, error) {
	e.requested = append(e.requested, [2]uint64{from, to.Number})
	l1Events := &registry.News{Ejection: &registry.Ejection{After: 99}}
	for n := from; n <= to.Number; n++ {
		l1Events.Checkpoints = append(l1Events.Checkpoints, registry.Checkpoint{Height: types.Height(10 * n),
			L1: e.ref(n)})
		l1Events.Slashes = append(l1Events.Slashes, registry.Slash{Case: types.Hash{1}, Part: 1 / float64(n),
			L1: e.ref(n)})
	}
	return l1Events, nil
}

func TestEventsLimitRequests(t *testing.T) {
	l1 := &eventfulL1{}
	r := NewEvents(l1, types.Address{}, zerolog.Nop())
	look := func(head uint64) {
		t.Helper()
		r.NoteFinalized(l1.ref(head))
		if err := r.read(t.Context(), l1); !errors.Is(err, l1.fail) {
			t.Fatal(err)
		}
	}
	look(0) // No finalized block is known yet.
	look(20_000)
	look(20_000)
	if len(l1.requested) != 1 || l1.requested[0] != [2]uint64{20_000 - eventLookBack, 20_000} ||
		l1.header != maxCheckpoints+maxSlashes {
		t.Fatalf("asked for %v and %d headers", l1.requested, l1.header)
	}
	l1.fail = errors.New("away")
	look(20_001)
	l1.fail = nil
	look(20_002)
	if last := l1.requested[len(l1.requested)-1]; last != [2]uint64{20_001, 20_002} {
		t.Errorf("after a failure it asked for %v", last)
	}
	l1Events := r.Latest()
	if c := l1Events.Checkpoints; len(c) != maxCheckpoints || c[len(c)-1].Height != 200_020 ||
		c[len(c)-1].Timestamp != 2_000_200 {
		t.Errorf("checkpoints %+v", c)
	}
	if s := l1Events.Slashes[types.Hash{1}]; len(l1Events.Slashes) != 1 || s.L1Block != 20_002 || s.Part < 1/20_000. {
		t.Errorf("slash %+v", s)
	}
	if l1Events.Ejection == nil || l1Events.Ejection.L1Block != 20_002 {
		t.Errorf("ejection %+v", l1Events.Ejection)
	}
	if len(r.requested) != 1 {
		t.Error("a look does not have the rest read")
	}
}
