package store

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

func TestSoundnessReadsBack(t *testing.T) {
	s := testStore(t)
	ac := &types.AvailabilityCert{Epoch: 2, Payload: types.Hash{9}, Signers: types.NewBitmap(0, 11),
		Sig: types.Signature{5}}
	other := types.Availability{Epoch: 3, Payload: types.Hash{1}}
	if err := errors.Join(s.WantSoundness(other), s.WantSoundness(types.Availability{Epoch: 2, Payload: types.Hash{9}}),
		s.WantSoundness(other)); err != nil {
		t.Fatal(err)
	}
	if wanted, err := s.WantedSoundness(types.Availability{}, 1); err != nil || len(wanted) != 1 ||
		wanted[0].Epoch != 2 {
		t.Errorf("first wanted: %v, %v", wanted, err)
	} else if wanted, err = s.WantedSoundness(wanted[0], 5); err != nil ||
		!slices.Equal(wanted, []types.Availability{other}) {
		t.Errorf("wanted after it: %v, %v", wanted, err)
	}
	if err := errors.Join(s.PutSoundness(ac), s.PutBadEncoding(3, types.Hash{1}, []byte("proof"))); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Soundness(2, types.Hash{9}); err != nil || !bytes.Equal(encodeSoundness(got),
		encodeSoundness(ac)) {
		t.Errorf("soundness: %+v, %v", got, err)
	}
	if wanted, err := s.WantedSoundness(types.Availability{}, 9); err != nil ||
		!slices.Equal(wanted, []types.Availability{other}) {
		t.Errorf("wanted after one is here: %v, %v", wanted, err)
	}
	if got, err := s.Soundness(1, types.Hash{9}); got != nil || err != nil {
		t.Errorf("certificate of another epoch: %v, %v", got, err)
	}
	if got, err := s.BadEncoding(3, types.Hash{1}); string(got) != "proof" || err != nil {
		t.Errorf("bad-encoding proof: %q, %v", got, err)
	}
	if got, err := s.BadEncoding(2, types.Hash{9}); got != nil || err != nil {
		t.Errorf("absent bad-encoding proof: %q, %v", got, err)
	}
}

func TestEpochsReadBack(t *testing.T) {
	s := testStore(t)
	m := &types.HandOverMsg{Into: 7, HandOver: types.HandOver{Last: types.Words{Slot: types.Slot{Epoch: 6, View: 9},
		Height: 4200},
		First: types.QC{Slot: types.Slot{Epoch: 6, View: 9}, Signers: types.NewBitmap(0, 2)}}}
	if err := errors.Join(s.PutTable(7, []byte("seven")), s.PutTable(8, []byte("eight")),
		s.PutHandOver(m)); err != nil {
		t.Fatal(err)
	}
	if b, err := s.Table(8); err != nil || string(b) != "eight" {
		t.Errorf("table of epoch 8: %q, %v", b, err)
	}
	if got, err := s.HandOver(7); err != nil || !bytes.Equal(types.EncodeMessage(got), types.EncodeMessage(m)) {
		t.Errorf("hand-over into 7: %+v, %v", got, err)
	}
	for name, err := range map[string]error{
		"table": second(s.Table(9)), "hand-over": second(s.HandOver(8)), "block": second(s.Block(types.Hash{1})),
		"meta":        second(s.Meta("no")),
		"transaction": second(s.Transaction(types.Hash{1})), "height": second(s.HeightOf(types.Hash{1})),
		"checkpoint": second(s.Checkpoint(0)),
	} {
		if !errors.Is(err, ErrNotFound) {
			t.Errorf("absent %s: %v", name, err)
		}
	}
	if err := s.PutTable(9, make([]byte, maxTable+1)); err == nil {
		t.Error("a table above the limit was stored")
	}
}

// The parameters of the current and upcoming epochs, which are stored with the tip, must survive a restart.
func TestTipKeepsEpochSchedule(t *testing.T) {
	fs := vfs.NewMem()
	s := openOn(t, fs)
	c := chain(3)
	for i := range c {
		c[i].Agenda = fmt.Appendf(nil, "after height %d", i)
	}
	decideAll(t, s, c)
	closeStore(t, s)
	s = openOn(t, fs)
	defer closeStore(t, s)
	if tip := s.Tip(); string(tip.Agenda) != "after height 2" {
		t.Errorf("agenda %q", tip.Agenda)
	}
}

// The finality of an epoch's last two blocks is proven by the certificates that ended the epoch (the handover), which
// no block of the chain carries.
func TestCheckpointsAtTheEndOfAnEpoch(t *testing.T) {
	s := testStore(t)
	tree := types.EmptyTree()
	var decided []Decided
	add := func(slot types.Slot, cert types.QC) types.Hash {
		b := &types.Block{Words: types.Words{Slot: slot, Justify: cert.Slot, Parent: cert.Block}, Cert: cert}
		b.Height = types.Height(len(decided))
		hash := b.Hash()
		tree = tree.Append(hash)
		decided = append(decided, Decided{Block: b, Hash: hash, Tree: tree})
		return hash
	}
	qc := func(slot types.Slot, block types.Hash) types.QC { return types.QC{Slot: slot, Block: block} }
	at := func(e types.Epoch, v types.View) types.Slot { return types.Slot{Epoch: e, View: v} }
	genesis := add(types.Slot{}, types.QC{})
	one := add(at(0, 1), types.HandOverQC(0, genesis))
	last := add(at(0, 2), qc(at(0, 1), one))
	closing := types.Words{Slot: at(0, 3), Height: 2, Parent: last, Justify: at(0, 2),
		Header: types.Header{Flags: types.FlagClosing}}
	if err := s.PutHandOver(&types.HandOverMsg{Into: 1, HandOver: types.HandOver{Last: decided[2].Block.Words,
		Closing: []types.Words{closing},
		First:   qc(at(0, 2), last), Second: qc(at(0, 3), closing.Hash())}}); err != nil {
		t.Fatal(err)
	}
	first := add(at(1, 1), types.HandOverQC(1, last))
	second := add(at(1, 2), qc(at(1, 1), first))
	end := &types.Block{Words: types.Words{Slot: at(1, 3), Height: 5, Parent: second, Justify: at(1, 2)},
		Cert: qc(at(1, 2), second)}
	if err := s.Decide(decided, end, qc(at(1, 3), end.Hash())); err != nil {
		t.Fatal(err)
	}
	for h, child := range map[types.Height]types.Hash{1: last, 2: closing.Hash(), 3: second, 4: end.Hash()} {
		cp, err := s.Checkpoint(h)
		if err != nil || cp.Parent.Hash() != decided[h].Hash || cp.Child.Hash() != child || cp.Cert.Block != child {
			t.Errorf("height %d: %+v, %v", h, cp, err)
		}
	}
}
