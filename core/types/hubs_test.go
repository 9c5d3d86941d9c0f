package types_test

import (
	"encoding/hex"
	"errors"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestGroupVotesOmitLeadingZerosCanonically(t *testing.T) {
	frame := func(signers string) string {
		return "010e" + strings.Repeat("00", 84) + "00000005" + signers + "06" + strings.Repeat("00", 63)
	}
	m := &types.GroupVotesMsg{From: 5, Part: types.Part{Signers: types.NewBitmap(8005, 8009), Sig: types.Signature{6}}}
	if got, want := hex.EncodeToString(types.EncodeMessage(m)), frame("03e8"+"0002"+"2002"); got != want {
		t.Errorf("got\n%s, want\n%s", got, want)
	}
	for name, signers := range map[string]string{
		"no signers":           "0000" + "0000",
		"a leading zero":       "03e7" + "0003" + "002002",
		"a trailing zero":      "03e8" + "0003" + "200200",
		"an index above limit": "07ff" + "0002" + "2002",
	} {
		b, _ := hex.DecodeString(frame(signers))
		if _, err := types.DecodeMessage(b); !errors.Is(err, types.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestHubNoteIsEncodedAndHashedWithItsBlock(t *testing.T) {
	hashes := map[types.Hash]bool{new(types.Block).Hash(): true}
	for _, note := range []types.HubNote{
		{Dialable: types.SetOf(types.NewBitmap(3, 13_999))},
		{Dialable: types.SetOf(types.NewBitmap(3))},
		{Schedule: types.Hash{1}},
		{Absent: types.SetOf(types.NewBitmap(3))},
	} {
		b := &types.Block{}
		if note.Dialable != "" {
			b.Header.NextTable = types.Hash{2}
		}
		b.SetHubNote(note)
		got, err := types.DecodeBlock(types.EncodeBlock(b))
		if err != nil || got.HubNote() != note || hashes[got.Hash()] {
			t.Fatalf("the note %+v was lost, or did not change the hash: %v", note, err)
		}
		hashes[got.Hash()] = true
	}
	signed := &types.Block{DA: &types.AvailabilityCert{Payload: types.Hash{1}, Sig: types.Signature{1}}}
	if signed.HasHubNote() || signed.HubNote() != (types.HubNote{}) {
		t.Error("a DA certificate was read as a note")
	}
}

func TestSelectHubsLeavesOtherFlagsAlone(t *testing.T) {
	var h types.Header
	h.Propose(types.ProtocolHubs)
	h.Reinstate(types.MaxOperators - 1)
	h.SelectHubs(types.NoHubs)
	if i, _ := h.Reinstated(); i != types.MaxOperators-1 || h.Protocol() != types.ProtocolHubs ||
		h.HubsFrom() != types.NoHubs || !h.FlagsKnown() {
		t.Errorf("flags %x", h.Flags)
	}
}
