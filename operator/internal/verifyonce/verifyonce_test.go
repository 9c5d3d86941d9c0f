package verifyonce

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

type fixedScheme struct {
	verify.BLS
	result error
}

func (s fixedScheme) Verify(...verify.Claim) error { return s.result }

type epochCommittee struct {
	verify.Committee
	epoch types.Epoch
}

func (c epochCommittee) Epoch() types.Epoch { return c.epoch }

func TestVerifyOnlySkipsACheckThatHasSucceeded(t *testing.T) {
	c, valid := New(fixedScheme{}), verify.Claim{Committee: epochCommittee{}, Signers: types.NewBitmap(0)}
	first := c.Verify(valid)
	c.Crypto = fixedScheme{result: errors.New("checked again")}
	if err := errors.Join(first, c.Verify(valid)); err != nil {
		t.Fatal(err)
	}
	for field, change := range map[string]func(*verify.Claim){
		"epoch":     func(c *verify.Claim) { c.Committee = epochCommittee{epoch: 1} },
		"signers":   func(c *verify.Claim) { c.Signers = types.NewBitmap(0, 1) },
		"digest":    func(c *verify.Claim) { c.Digest[0]++ },
		"signature": func(c *verify.Claim) { c.Sig[0]++ },
	} {
		other := valid
		change(&other)
		for range 2 {
			if c.Verify(other) == nil || c.Verify(valid, other) == nil {
				t.Errorf("accepted a change of the %s without a check", field)
			}
		}
	}
}
