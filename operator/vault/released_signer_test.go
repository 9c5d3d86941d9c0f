package vault_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// releasedSigner holds the key of the remote signer that a release ran, and copies of its vault.
type releasedSigner struct {
	dir    string
	key    *bls.SecretKey
	domain types.Domain
}

func requireNoError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func loadReleasedSigner(t *testing.T, scenario released.Scenario) releasedSigner {
	dir := scenario.Unpack(t, ".")
	password, err := keystore.ReadPasswordFile(filepath.Join(dir, "operator-0/bls.password"))
	requireNoError(t, err)
	key, err := keystore.LoadBLS(filepath.Join(dir, "operator-0/bls.json"), password)
	requireNoError(t, err)
	raw, err := os.ReadFile(filepath.Join(dir, "operator-0/data/genesis.json"))
	var table schema.StakeTable
	requireNoError(t, err, json.Unmarshal(raw, &table))
	return releasedSigner{dir, key, table.Domain()}
}

func TestReleasedSignerResumesAroundAFallbackEra(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { loadReleasedSigner(t, released.Signer).check(t, 4, nil) })
	// Under protocol 4, the journal and the safety record have version 3 once a lane has been elected.
	t.Run("0.4.0", func(t *testing.T) { loadReleasedSigner(t, released.Signer040).check(t, 8, types.ElectedLanes{5}) })
	t.Run("0.5.0", func(t *testing.T) { loadReleasedSigner(t, released.Signer050).check(t, 4, types.ElectedLanes{2}) })
}

// check opens and imports each copy of the vault. After the fallback era, the signer knew the elected lanes, and timed
// out the given view.
func (s releasedSigner) check(t *testing.T, view types.View, elected types.ElectedLanes) {
	for moment, top := range map[string]types.Rank{
		"era-timeout":                 {View: types.ViewEra},
		"fallback":                    {Era: 1, View: 2},
		"view-timeout-after-fallback": {Era: 2, View: view},
		"era-timeout-after-fallback":  {Era: 2, View: types.ViewEra},
	} {
		t.Run(moment, func(t *testing.T) {
			export, err := os.ReadFile(filepath.Join(s.dir, moment, "protection.json"))
			requireNoError(t, err)
			for _, dir := range []string{filepath.Join(s.dir, moment), s.imported(t, export)} {
				v, err := vault.Open(dir, s.key, s.domain)
				requireNoError(t, err)
				if got, _ := v.Protection().Top(); got != top {
					t.Errorf("the key has signed up to %s, want %s", got, top)
				}
				data, err := v.Export()
				requireNoError(t, err)
				if again, err := vault.EncodeInterchange(data, s.domain); err != nil || !bytes.Equal(again, export) {
					t.Errorf("the export changed (%v):\n%s", err, again)
				}
				if _, got := hotshot.RecordedLanes(v.Record()); top.Era == 2 && !slices.Equal(got, elected) {
					t.Errorf("the elected lanes are %v, want %v", got, elected)
				}
				checkRepeatsOnlyItsLastStatement(t, v, top.Era)
				requireNoError(t, v.Close())
			}
		})
	}
}

// imported returns the directory of a new vault that has imported an export.
func (s releasedSigner) imported(t *testing.T, export []byte) string {
	in, _, err := vault.DecodeInterchange(export, s.key.Public(), s.domain)
	requireNoError(t, err)
	dir := t.TempDir()
	v, err := vault.OpenForMaintenance(dir, s.key, s.domain)
	requireNoError(t, err)
	_, _, err = v.Import(in, true)
	requireNoError(t, err, v.Close())
	return dir
}

// checkRepeatsOnlyItsLastStatement signs the last statement in the safety record again, as a restarted node does. That
// only works if the statement still has the digest that the release stored.
func checkRepeatsOnlyItsLastStatement(t *testing.T, v *vault.Vault, era types.Era) {
	record, err := hotshot.DecodeRecord(v.Record())
	requireNoError(t, err)
	if record.Era != era || len(record.Coins) != int(era/2) ||
		!bytes.Equal(hotshot.EncodeRecord(record), v.Record()) {
		t.Fatalf("the safety record changed: %+v", record)
	}
	var last, conflicting types.Statement
	if era.Steady() {
		timeout := record.Timeout.Body
		timeout.High = types.Rank{}
		last, conflicting = record.Timeout.Body, timeout
	} else {
		vote := record.LaneVotes[len(record.LaneVotes)-1]
		last = vote
		vote.Block[0]++
		conflicting = vote
	}
	_, err = v.Sign(last)
	requireNoError(t, err)
	if v.Persist(v.Record(), conflicting) == nil {
		t.Errorf("the vault accepted %+v after %+v", conflicting, last)
	}
}
