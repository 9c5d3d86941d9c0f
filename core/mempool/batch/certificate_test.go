package batch

import (
	"encoding/hex"
	"reflect"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// Nodes that run different releases exchange certificates, so the encoding must not change.
func TestCertificateEncodingIsStable(t *testing.T) {
	c := &types.AvailabilityCert{Epoch: 7, Payload: types.Hash{1}, Signers: types.NewBitmap(0, 2),
		Sig: types.Signature{9}}
	const signers = "0001" + "05" // length and bits
	want := "01" + "0000000000000007" + "01" + strings.Repeat("00", 31) + signers + "09" + strings.Repeat("00", 63)
	b := EncodeCertificate(c)
	if got := hex.EncodeToString(b); got != want {
		t.Errorf("a certificate is\n%s, want\n%s", got, want)
	}
	if read, err := DecodeCertificate(b); err != nil || !reflect.DeepEqual(read, c) {
		t.Errorf("read back as %+v, %v", read, err)
	}
	b[0]++
	if _, err := DecodeCertificate(b); err == nil {
		t.Error("a certificate of another version was read")
	}
}
