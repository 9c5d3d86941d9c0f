package hotshot

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestCertifyNeitherFailsNorBlamesInAForgottenEpoch(t *testing.T) {
	v := verify.New(verify.Config{Committees: verify.FixedCommittees{}, Crypto: verify.BLS{}})
	for _, combine := range []bool{false, true} {
		out, err := Certify{Combine: combine, Parts: []types.Part{{Signers: types.NewBitmap(0)}}}.Answer(v)
		if err != nil || out.QC != nil || out.Part != nil || len(out.Bad) > 0 {
			t.Errorf("combine %t: got %+v, %v; want an empty result", combine, out, err)
		}
	}
}
