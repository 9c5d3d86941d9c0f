package vault

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// oracle is a slow reference implementation of slashing protection. It stores every signed statement, and compares a
// new statement with all of them.
type oracle []types.Statement

func eraOf(s types.Statement) (types.Rank, bool) {
	switch s := s.(type) {
	case types.Vote:
		return types.Rank{Epoch: s.Slot.Epoch, Era: s.Slot.Era}, true
	case types.Proposal:
		return types.Rank{Epoch: s.Slot.Epoch, Era: s.Slot.Era}, true
	case types.Timeout:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}, true
	case types.Coin:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}, true
	}
	return types.Rank{}, false
}

// allows reports whether s may be signed after the stored statements. All statements must be well-formed.
func (o oracle) allows(s types.Statement) bool {
	at, bound := eraOf(s)
	if !bound {
		r, ok := s.(types.Resume)
		return !ok || o.resumes(r)
	}
	repeated, newest := false, true // newest stays true if no later statement has the same type and era.
	for _, was := range o {
		before, ok := eraOf(was)
		if ok && at.Less(before) {
			return false // Eras and epochs never decrease.
		}
		if before != at {
			continue
		}
		repeated = repeated || was == s
	}
	if _, coin := s.(types.Coin); coin {
		return true
	}
	for _, was := range o {
		if before, ok := eraOf(was); !ok || before != at || was == s {
			continue
		}
		if contradicts(was, s) {
			return false
		}
		if later(was, s) {
			newest = false
		}
	}
	if repeated {
		return newest
	}
	return newest && o.newIn(at, s)
}

// contradicts reports whether a and b are different statements of the same type for the same position in the chain.
func contradicts(a, b types.Statement) bool {
	switch a := a.(type) {
	case types.Vote:
		b, ok := b.(types.Vote)
		return ok && a.Slot == b.Slot
	case types.Proposal:
		b, ok := b.(types.Proposal)
		return ok && a.Slot == b.Slot
	case types.Timeout:
		b, ok := b.(types.Timeout)
		return ok && a.Epoch == b.Epoch && a.Era == b.Era && a.View == b.View
	}
	return false
}

// later reports whether a has the same type as b, and a later view within the same run of leader-based views (a steady
// era).
func later(a, b types.Statement) bool {
	switch a := a.(type) {
	case types.Vote:
		b, ok := b.(types.Vote)
		return ok && a.Slot.Era.Steady() && a.Slot.View > b.Slot.View
	case types.Proposal:
		b, ok := b.(types.Proposal)
		return ok && a.Slot.Era.Steady() && a.Slot.View > b.Slot.View
	case types.Timeout:
		b, ok := b.(types.Timeout)
		return ok && a.View > b.View
	}
	return false
}

// newIn applies the slashing protection rules to a statement that has not been signed before.
func (o oracle) newIn(at types.Rank, s types.Statement) bool {
	for _, was := range o {
		before, _ := eraOf(was)
		timeout, isTimeout := was.(types.Timeout)
		vote, isVote := was.(types.Vote)
		switch s := s.(type) {
		case types.Vote: // Rule R3: no vote in a view that was timed out.
			if isTimeout && before == at && s.Slot.View <= timeout.View {
				return false
			}
		case types.Proposal: // Rule R7: no proposal after the whole era was timed out.
			if isTimeout && before == at && timeout.View == types.ViewEra {
				return false
			}
		case types.Timeout:
			if isVote && before == at && s.View < vote.Slot.View { // Rule R4: no timeout before the latest vote.
				return false
			}
			if isVote && vote.Slot.Epoch == s.Epoch && (vote.Slot.Lane == 0 || vote.Slot.View == 1) &&
				s.High.Less(vote.Justify) { // The timeout under-reports the high QC (offense E3).
				return false
			}
		}
	}
	return true
}

func (o oracle) resumes(r types.Resume) bool {
	var last *types.Resume
	for _, was := range o {
		if was, ok := was.(types.Resume); ok {
			last = &was
		}
	}
	switch {
	case last == nil:
		return true
	case *last == r:
		return true
	case r.L1.Number < last.L1.Number || r.L1.Number == last.L1.Number && r.Epoch == last.Epoch ||
		r.Epoch < last.Epoch || r.Epoch == last.Epoch && r.Height < last.Height:
		return false
	}
	return r.Epoch != last.Epoch || r.Height != last.Height || r.Block == last.Block && r.TreeRoot == last.TreeRoot
}

// statementSource generates random well-formed statements near a view that slowly advances, so that every rule is
// exercised often.
type statementSource struct {
	*rand.Rand
	epoch types.Epoch
	era   types.Era
	view  types.View
}

func (s *statementSource) advance() {
	s.view += types.View(s.IntN(2))
	switch s.IntN(40) {
	case 0:
		s.era, s.view = s.era+1, 1
	case 1:
		s.epoch, s.era, s.view = s.epoch+1, 0, 1
	}
}

func (s *statementSource) statement() types.Statement {
	s.advance()
	epoch, era := s.epoch-min(s.epoch, types.Epoch(s.IntN(20)/19)), s.era-min(s.era, types.Era(s.IntN(10)/9))
	view := max(1, s.view-min(s.view, types.View(s.IntN(3))))
	block := types.Hash{byte(s.IntN(2))}
	steady, odd := era&^1, era|1
	slot := types.Slot{Epoch: epoch, Era: steady, View: view}
	if s.IntN(2) == 0 && era == odd {
		slot = types.Slot{Epoch: epoch, Era: odd, View: types.View(1 + s.IntN(2)), Lane: types.Lane(1 + s.IntN(3))}
	}
	justify := types.Rank{Epoch: epoch, Era: slot.Era, View: slot.View - 1 - min(slot.View-1, types.View(s.IntN(2)))}
	switch s.IntN(10) {
	case 0, 1, 2, 3:
		return types.Vote{Slot: slot, Block: block, Justify: justify}
	case 4, 5:
		return types.Proposal{Slot: slot, Block: block}
	case 6, 7:
		t := types.Timeout{Epoch: epoch, Era: steady, View: view,
			High: types.Rank{Epoch: epoch, Era: steady, View: view - min(view, types.View(s.IntN(3)))}}
		if s.IntN(8) == 0 {
			t.View = types.ViewEra
		}
		return t
	case 8:
		return types.Coin{Epoch: epoch, Era: odd}
	}
	return types.Resume{Epoch: epoch, Height: types.Height(s.IntN(3)), Block: block,
		L1: types.L1Ref{Number: uint64(s.epoch)*4 + uint64(s.IntN(4)) + 1}}
}

// Without crashes, the vault must allow exactly the statements that the oracle allows.
func TestVaultAgreesWithTheSlowOracle(t *testing.T) {
	key := newKey(t, 1)
	allowed, refused := 0, 0
	for seed := range uint64(300 / stride) {
		d, w := newCrashDisk(), &statementSource{Rand: rand.New(rand.NewPCG(seed, 11)), view: 1}
		if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
			t.Fatal(err)
		}
		v, err := open(d, key, domain)
		if err != nil {
			t.Fatal(err)
		}
		var o oracle
		for i := range 250 {
			s := w.statement()
			want, err := o.allows(s), v.ensureRecorded(s)
			var refusal *Refusal
			if err != nil && !errors.As(err, &refusal) {
				t.Fatal(err)
			}
			if (err == nil) != want {
				t.Fatalf("seed %d, step %d, %T %+v: vault says %v, oracle %v", seed, i, s, s, err, want)
			}
			if want {
				o = append(o, s)
				allowed++
			} else {
				refused++
			}
		}
	}
	t.Logf("%d allowed, %d refused", allowed, refused)
	if allowed < 9000/stride || refused < 9000/stride {
		t.Errorf("%d allowed, %d refused: the statements meet too few rules", allowed, refused)
	}
}
