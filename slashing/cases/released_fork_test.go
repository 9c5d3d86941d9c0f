package cases

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

func TestReleasedStoreKeepsItsOpenForkCase(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedFork(t, released.Fork) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedFork(t, released.Fork040) })
}

func checkReleasedFork(t *testing.T, scenario released.Scenario) {
	for moment, detail := range map[string]string{"open": "proof of the certificates", "slashed": "slash of a chunk"} {
		dir := scenario.Unpack(t, moment)
		raw, err := os.ReadFile(filepath.Join(dir, "genesis.json"))
		var table schema.StakeTable
		s, openErr := Open(filepath.Join(dir, "docket"))
		if err := errors.Join(err, openErr, json.Unmarshal(raw, &table)); err != nil {
			t.Fatal(err)
		}
		list := s.Cases()
		if err := s.Close(); err != nil || len(list) != 1 {
			t.Fatalf("%s: %d cases, %v", moment, len(list), err)
		}
		c := list[0]
		if c.State != Revealed || c.Detail != detail || c.Tx.IsZero() {
			t.Errorf("%s: the progress is %+v", moment, c.Mark)
		}
		j, err := evidence.DecodeJoint(c.Evidence)
		if err != nil {
			t.Fatal(err)
		}
		err = j.Verify(table.Domain(), func(types.Epoch) (*committee.Committee, error) { return table.Committee() })
		if err != nil || j.Kind() != evidence.Fork || j.Guilty().Count() != 3 || !j.Provable() {
			t.Errorf("%s: the evidence does not prove a fork by three operators: %v", moment, err)
		}
		if j.ID(table.Domain()) != c.ID || !bytes.Equal(j.Encode(), c.Evidence) {
			t.Errorf("%s: the ID or the encoding of the evidence changed", moment)
		}
	}
}

// Starting with 0.5.0, a fork names the stake table in which its offenders were weighed, and has no proofs of finality.
func TestReleasedStoreKeepsItsForkByWeight(t *testing.T) {
	for moment, detail := range map[string]string{"open": "proof of the certificates", "slashed": "slash of a chunk"} {
		dir := released.Fork050.Unpack(t, moment)
		domain, table := releasedTable(t, filepath.Join(dir, "genesis.json"))
		list, err := Read(filepath.Join(dir, "docket"))
		if err != nil || len(list) != 2 {
			t.Fatalf("%s: %d cases, %v", moment, len(list), err)
		}
		c := list[0]
		j, err := evidence.DecodeJoint(c.Evidence)
		if err != nil || c.State != Revealed || c.Detail != detail {
			t.Fatalf("%s: the progress is %+v: %v", moment, c.Mark, err)
		}
		err = j.Verify(domain, func(types.Epoch) (*committee.Committee, error) { return table, nil })
		if err != nil || j.Kind() != evidence.Fork || j.Guilty().Count() != 3 || j.ForkTable != table.Commitment() {
			t.Errorf("%s: the evidence does not prove a fork by three operators of the table: %v", moment, err)
		}
		if j.ID(domain) != c.ID || !bytes.Equal(j.Encode(), c.Evidence) {
			t.Errorf("%s: the ID or the encoding of the evidence changed", moment)
		}
	}
}
