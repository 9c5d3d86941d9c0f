package store

import (
	"encoding/hex"
	"reflect"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// The stores of all releases hold these records, so their encoding must never change.
func TestSoundnessRecordEncodingIsStable(t *testing.T) {
	c := &types.AvailabilityCert{Epoch: 7, Payload: types.Hash{1}, Signers: types.NewBitmap(0, 2),
		Sig: types.Signature{9}}
	const signers = "0001" + "05" // The length and the bits.
	want := "01" + "0000000000000007" + "01" + strings.Repeat("00", 31) + signers + "09" + strings.Repeat("00", 63)
	b := encodeSoundness(c)
	if got := hex.EncodeToString(b); got != want {
		t.Errorf("a certificate is\n%s, want\n%s", got, want)
	}
	if read, err := decodeSoundness(b); err != nil || !reflect.DeepEqual(read, c) {
		t.Errorf("read back as %+v, %v", read, err)
	}
	b[0]++
	if _, err := decodeSoundness(b); err == nil {
		t.Error("a certificate of another version was read")
	}
}
