package consensus

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Saved voting state (a safety record) in an unknown format version must cause an error with instructions for the user,
// and must stay on disk.
func TestRecoverStateRejectsUnknownRecordVersion(t *testing.T) {
	key, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 7))
	if err != nil {
		t.Fatal(err)
	}
	dir, domain := t.TempDir(), types.Domain{ChainID: 1}
	if err := vault.Init(dir, key, domain); err != nil {
		t.Fatal(err)
	}
	v, err := vault.Open(dir, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	later := hotshot.EncodeRecord(hotshot.NewRecord(types.Hash{}))
	later[0]++
	if err := v.Persist(later); err != nil {
		t.Fatal(err)
	}
	c := &Consensus{cfg: Config{Signer: v, Silent: func() bool { return false },
		Doppelganger: doppelganger.New(doppelganger.Config{}),
		Machine:      hotshot.Config{Genesis: &types.Block{}}}}
	if _, _, err := c.recoverState(); !errors.Is(err, hotshot.ErrRecord) ||
		!strings.Contains(err.Error(), "start the version") ||
		// A remote signer stores any record that its node sends, and its history may cover an attacker's future votes.
		!strings.Contains(err.Error(), "Never move or delete the slashing protection database") {
		t.Errorf("a record of a later version: %v", err)
	}
	if !bytes.Equal(v.Record(), later) {
		t.Error("the record changed")
	}
}
