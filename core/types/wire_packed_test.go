package types_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func hubProposal(signers []byte) *types.ProposalMsg {
	b := &types.Block{Cert: types.QC{Signers: append(slices.Clone(signers), 1)}}
	b.Header.Flags = types.FlagHubs
	return &types.ProposalMsg{Block: b}
}

func TestPackedProposalShrinksRunsAndBarelyGrowsOtherwise(t *testing.T) {
	random := make([]byte, 1750)
	_, _ = rand.NewChaCha8([32]byte{}).Read(random)
	for name, c := range map[string]struct {
		signers []byte
		most    int
	}{
		"two thirds in a row": {slices.Concat(bytes.Repeat([]byte{0xff}, 1200), make([]byte, 550)), 50},
		"random":              {random, 1790},
		"short runs":          {bytes.Repeat([]byte{0, 0, 7}, 583), 1790},
	} {
		if got := len(types.EncodeMessage(hubProposal(c.signers))); got > c.most {
			t.Errorf("%s: %d bytes, want at most %d", name, got, c.most)
		}
	}
}

func TestPackedProposalHasOneEncoding(t *testing.T) {
	good, plain := types.EncodeMessage(hubProposal(nil)), hubProposal(nil)
	plain.Block.Header.Flags = 0
	unpacked := types.EncodeMessage(plain)
	unpacked[2+96+7] = byte(types.FlagHubs)
	if want := []byte{1, 15, 0xbf, 0xa6, 0, 4}; !bytes.HasPrefix(good, want) {
		t.Fatalf("the encoding %x does not start with %x", good, want)
	}
	for name, b := range map[string][]byte{
		"not packed":       unpacked,
		"without hubs":     slices.Concat(good[:5], []byte{1}, good[6:]),
		"a split run":      slices.Concat(good[:2], []byte{0x9f, 0x9f}, good[3:]),
		"a short literal":  good[:5],
		"trailing bytes":   append(slices.Clone(good), 0, 1),
		"above MaxMessage": append(good[:2:2], bytes.Repeat([]byte{0xbf}, types.MaxMessage/64+1)...),
	} {
		if _, err := types.DecodeMessage(b); !errors.Is(err, types.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The input is used both as a packed proposal and as the signers of one.
func FuzzPackedProposal(f *testing.F) {
	f.Add(types.EncodeMessage(hubProposal(nil))[2:])
	f.Add(slices.Concat(bytes.Repeat([]byte{0xff}, 65), bytes.Repeat([]byte{0, 7}, 65), make([]byte, 129)))
	f.Fuzz(func(t *testing.T, b []byte) {
		frame := append([]byte{types.WireVersion, 15}, b...)
		if m, err := types.DecodeMessage(frame); err == nil && !bytes.Equal(types.EncodeMessage(m), frame) {
			t.Fatalf("two encodings of one proposal: %x and %x", frame, types.EncodeMessage(m))
		}
		m := hubProposal(b[:min(len(b), 2000)])
		if got, err := types.DecodeMessage(types.EncodeMessage(m)); err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("the signers %x did not survive the encoding: %v", b, err)
		}
	})
}
