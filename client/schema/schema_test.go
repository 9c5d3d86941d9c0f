package schema

import (
	"encoding/json"
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"testing/quick"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// printed holds TaggedBase64 strings from Espresso's reference files (data/v1 and data/v2 in its repository).
var printed = []string{
	"NSTABLE~tMW0-hGn0563bgYgvsO9r95f2AUiTD_2tvjDOuGRwNA5",
	"L1BLOCK~4HpzluLK2Isz3RdPNvNrDAyQcWOF2c9JeLZzVNLmfpQ9",
	"CHAIN_CONFIG~L6HmMktJbvnEGgpmRrsiYvQmIBstSj9UtDM7eNFFqYFO",
	"FEE_INFO~xCCeTjJClBtwtOUrnAmT65LNTQGceuyjSJHUFfX6VRXR",
	"TX~EikfLslj3g6sIWRZYpN6ZuU1gadN77AHXmRA56yNnPrQ",
	"BLOCK~dh1KpdvvxSvnnPpOi2yI3DOg8h6ltr2Kv13iRzbQvtN2",
	"BLOCK~V0GJjL19nCrlm9n1zZ6gaOKEekSMCT6uR5P-h7Gi6UJR",
}

func TestTaggedMatchesEspressoEncoding(t *testing.T) {
	for _, text := range printed {
		tag, value, err := ParseTagged(text)
		if err != nil || len(value) != 32 || Tagged(tag, value) != text {
			t.Errorf("%s: %s, %d bytes, %v", text, tag, len(value), err)
		}
	}
}

func TestParseTaggedDetectsAnyChangedCharacter(t *testing.T) {
	for _, text := range printed {
		for i := range text {
			for _, c := range "Ab~-_0" {
				if rune(text[i]) == c {
					continue
				}
				if tag, value, err := ParseTagged(text[:i] + string(c) + text[i+1:]); err == nil {
					t.Fatalf("%s with %c at %d is taken for %s of %d bytes", text, c, i, tag, len(value))
				}
			}
		}
	}
}

func TestParseTaggedRejectsMalformedInput(t *testing.T) {
	for _, text := range []string{"", "~", "TX~", "TX", "~AAAA", "TX~A",
		"TX~EikfLslj3g6sIWRZYpN6ZuU1gadN77AHXmRA56yNnPrQ=", "TX~\n", strings.Repeat("A", 300), "0x12"} {
		var h TxHash
		if err := h.UnmarshalText([]byte(text)); !errors.Is(err, ErrForm) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestHeaderRoundTripPreservesHash(t *testing.T) {
	law := func(w types.Words) bool {
		b, err := json.Marshal(NewHeader(&w))
		if err != nil {
			return false
		}
		var back Header
		return json.Unmarshal(b, &back) == nil && back.Words() == w
	}
	if err := quick.Check(law, nil); err != nil {
		t.Fatal(err)
	}
	var h Header
	if err := json.Unmarshal([]byte(`{"version":{"Version":{"major":0,"minor":3}},"fields":{}}`), &h); !errors.Is(err,
		ErrForm) {
		t.Fatalf("a header of another version: %v", err)
	}
}

func table(t testing.TB) StakeTable {
	t.Helper()
	random := rand.NewChaCha8([32]byte{1})
	var members []committee.Member
	for i := range 3 {
		sk, err := bls.NewSecretKey(random)
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, committee.Member{Operator: types.Address{byte(i)}, Key: sk.Public(),
			Weight: types.Weight(10 + i)})
	}
	c, err := committee.New(0, types.Hash{9}, members)
	if err != nil {
		t.Fatal(err)
	}
	return NewStakeTable(types.Domain{ChainID: 5, AVS: types.Address{6}}, types.Params{EpochBlocks: 16}, c)
}

func TestStakeTableRoundTrip(t *testing.T) {
	want := table(t)
	b, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	got, c, err := ParseStakeTable(b)
	if err != nil || !reflect.DeepEqual(*got, want) || c.Commitment() != want.Commitment ||
		got.Domain() != want.Domain() {
		t.Fatalf("%v", err)
	}
}

func TestParseStakeTableRejectsInconsistentTables(t *testing.T) {
	for name, spoil := range map[string]func(*StakeTable){
		"stake":            func(s *StakeTable) { s.Members[0].Stake++ },
		"no stake":         func(s *StakeTable) { s.Members[0].Stake = 0 },
		"operator":         func(s *StakeTable) { s.Members[1].Operator[0] ^= 1 },
		"same operator":    func(s *StakeTable) { s.Members[1].Operator = s.Members[0].Operator },
		"order":            func(s *StakeTable) { s.Members[0], s.Members[1] = s.Members[1], s.Members[0] },
		"row gone":         func(s *StakeTable) { s.Members = s.Members[:2] },
		"no rows":          func(s *StakeTable) { s.Members = nil },
		"keys of two":      func(s *StakeTable) { s.Members[0].G2 = s.Members[1].G2 },
		"point off curve":  func(s *StakeTable) { s.Members[0].G1[63] ^= 1 },
		"short key":        func(s *StakeTable) { s.Members[0].G1 = s.Members[0].G1[:63] },
		"key of infinity":  func(s *StakeTable) { s.Members[0].G1, s.Members[0].G2 = make(Hex, 64), make(Hex, 128) },
		"total":            func(s *StakeTable) { s.Total++ },
		"quorum":           func(s *StakeTable) { s.Quorum-- },
		"root":             func(s *StakeTable) { s.Root[0] ^= 1 },
		"table commitment": func(s *StakeTable) { s.Commitment[0] ^= 1 },
	} {
		s := table(t)
		spoil(&s)
		if _, err := s.Committee(); !errors.Is(err, ErrForm) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzParseTagged(f *testing.F) {
	for _, text := range printed {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		tag, value, err := ParseTagged(text)
		if err == nil && Tagged(tag, value) != text {
			t.Fatalf("%q reads as %s %x, which prints as %q", text, tag, value, Tagged(tag, value))
		}
	})
}

func FuzzParseStakeTable(f *testing.F) {
	b, err := json.Marshal(table(f))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Add([]byte(`{"stake_table":[{"key_g1":"0x","key_g2":"0x"}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		s, c, err := ParseStakeTable(b)
		if err == nil && (c.N() != len(s.Members) || c.Commitment() != s.Commitment) {
			t.Fatal("a table that is not its committee")
		}
	})
}
