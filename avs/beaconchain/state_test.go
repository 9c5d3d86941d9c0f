package beaconchain_test

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// fuluRoot is the root of testdata/fulu.ssz.zst according to an independent library.
const fuluRoot = "5d1fa107b4d656e99f057804d4278d7aa3846c2fa3d74fceefe5965fa9d328d8"

func fixtureOf(t testing.TB, fork string) []byte {
	t.Helper()
	packed, err := os.ReadFile("testdata/" + fork + ".ssz.zst")
	if err != nil {
		t.Fatal(err)
	}
	decoder, err := zstd.NewReader(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer decoder.Close()
	raw, err := decoder.DecodeAll(packed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func TestParseStateMatchesReferenceRoot(t *testing.T) {
	raw := fixtureOf(t, "fulu")
	s, err := beaconchain.ParseState("fulu", raw)
	if err != nil {
		t.Fatal(err)
	}
	root := s.Root()
	if got := hex.EncodeToString(root[:]); got != fuluRoot {
		t.Errorf("root %s, want %s", got, fuluRoot)
	}
	if string(s.Encode()) != string(raw) {
		t.Error("encoded again, the state has other bytes")
	}
}

func TestNewStateRoundTrips(t *testing.T) {
	v := beaconchain.Validator{Credentials: beaconchain.Credentials(1, [20]byte{7}), EffectiveBalance: 32e9, Exit: 9}
	made, err := beaconchain.NewState(77, []beaconchain.Validator{{}, v}, []uint64{1, 32e9})
	if err != nil {
		t.Fatal(err)
	}
	read, err := beaconchain.ParseState("fulu", made.Encode())
	if err != nil || read.Root() != made.Root() || read.Slot() != 77 {
		t.Fatalf("slot %d, root %x, want %x, %v", read.Slot(), read.Root(), made.Root(), err)
	}
	if found := read.Withdrawing([20]byte{7}); len(found) != 1 || found[0].Validator != v || found[0].Index != 1 ||
		found[0].Balance != 32e9 {
		t.Errorf("found %+v", found)
	}
}

func TestParseStateRejectsTruncatedState(t *testing.T) {
	raw := fixtureOf(t, "fulu")
	for name, bad := range map[string][]byte{"nothing": nil, "half": raw[:len(raw)/2],
		"one byte less": raw[:len(raw)-1]} {
		if _, err := beaconchain.ParseState("fulu", bad); err == nil {
			t.Errorf("%s: taken", name)
		}
	}
	if _, err := beaconchain.ParseState("electra", raw); err == nil {
		t.Error("a state of fulu was read as one of electra")
	}
}

// The error for a fork without a schema must name it and give advice.
func TestParseStateRejectsUnsupportedForks(t *testing.T) {
	for fork, want := range map[string]string{"deneb": "caught up", "heze": "update it"} {
		_, err := beaconchain.ParseState(fork, fixtureOf(t, "fulu"))
		if err == nil || !strings.Contains(err.Error(), fork) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", fork, err)
		}
	}
	if err := beaconchain.CheckFork("Electra"); err != nil {
		t.Error(err)
	}
}
