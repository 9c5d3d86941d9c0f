package enroll

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestProofOfAReleaseIsValid(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedProof(t, released.Blobs040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedProof(t, released.Blobs050) })
}

func checkReleasedProof(t *testing.T, scenario released.Scenario) {
	dir := scenario.Unpack(t, "joining")
	d, loadErr := deployment.Load(filepath.Join(dir, "deployment.json"))
	p, err := LoadProof(filepath.Join(dir, "proof.json"))
	if err := errors.Join(err, loadErr); err != nil || len(p.PublicKey) != g1Bytes+g2Bytes {
		t.Fatalf("the proof is %+v: %v", p, err)
	}
	key, err := bls.ParsePublicKey([g1Bytes]byte(p.PublicKey), [g2Bytes]byte(p.PublicKey[g1Bytes:]))
	if err == nil {
		err = bls.Verify(key, possessionDigest(p.ChainID, d.KeyRegistrar, "1", p.Operator, p.AVS, key), p.Signature)
	}
	if err != nil || p.AVS != d.EspressoAVS || p.Socket != "127.0.0.1:9470" {
		t.Errorf("the proof is %+v: %v", p, err)
	}
}
