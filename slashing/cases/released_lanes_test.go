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

// releasedTable reads a stake table that a release wrote.
func releasedTable(t *testing.T, path string) (types.Domain, *committee.Committee) {
	t.Helper()
	raw, err := os.ReadFile(path)
	var table schema.StakeTable
	err = errors.Join(err, json.Unmarshal(raw, &table))
	c, tableErr := table.Committee()
	if err := errors.Join(err, tableErr); err != nil {
		t.Fatal(err)
	}
	return table.Domain(), c
}

// Evidence that names elected lanes has version 2.
func TestReleasedStoreKeepsEvidenceThatNamesLanes(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedLanes(t, released.Rare040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedLanes(t, released.Rare050) })
}

func checkReleasedLanes(t *testing.T, scenario released.Scenario) {
	dir := scenario.Unpack(t, ".")
	domain, table := releasedTable(t, filepath.Join(dir, "table.json"))
	list, err := Read(filepath.Join(dir, "docket"))
	if err != nil || len(list) != 2 {
		t.Fatalf("%d cases, %v", len(list), err)
	}
	single, singleErr := evidence.Decode(list[0].Evidence)
	fork, err := evidence.DecodeJoint(list[1].Evidence)
	if err := errors.Join(err, singleErr); err != nil {
		t.Fatal(err)
	}
	err = errors.Join(single.Verify(domain, table),
		fork.Verify(domain, func(types.Epoch) (*committee.Committee, error) { return table, nil }))
	if err != nil || !single.NamesLanes() || single.Kind != evidence.LyingTimeout || !fork.HasFallbackCommit() {
		t.Errorf("the evidence does not prove a hidden lane and its fork: %v", err)
	}
	if single.ID(list[0].Operator) != list[0].ID || !bytes.Equal(single.Encode(), list[0].Evidence) ||
		fork.ID(domain) != list[1].ID || !bytes.Equal(fork.Encode(), list[1].Evidence) {
		t.Error("the ID or the encoding of the evidence changed")
	}
}

// An operator stores the proof of its latest fallback commit next to its evidence store.
func TestReleasedFallbackCommitIsValid(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedFallbackCommit(t, released.Signer040, 5) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedFallbackCommit(t, released.Signer050, 2) })
}

func checkReleasedFallbackCommit(t *testing.T, scenario released.Scenario, lane types.Lane) {
	dir := scenario.Unpack(t, "operator-0/data")
	domain, table := releasedTable(t, filepath.Join(dir, "genesis.json"))
	raw, err := os.ReadFile(filepath.Join(dir, "evidence.fallback"))
	var stored schema.FallbackCommit
	err = errors.Join(err, json.Unmarshal(raw, &stored))
	commit, certificates, decodeErr := stored.Decode()
	if err := errors.Join(err, decodeErr); err != nil || len(certificates) == 0 {
		t.Fatalf("%d certificates, %v", len(certificates), err)
	}
	q := commit.Cert
	if err := table.VerifyAggregate(q.Signers, domain.Digest(q.Vote()), q.Sig); err != nil ||
		q.Block != commit.Child.Hash() || q.Slot.Era != 1 || q.Slot.Lane != lane {
		t.Errorf("%+v does not commit the elected lane: %v", q, err)
	}
}
