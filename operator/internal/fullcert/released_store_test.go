package fullcert

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/store"
)

func TestLoadReadsTheCertificatesOfARelease(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedCertificates(t, released.Encrypted) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedCertificates(t, released.Encrypted040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedCertificates(t, released.Encrypted050) })
}

func checkReleasedCertificates(t *testing.T, scenario released.Scenario) {
	dir := scenario.Unpack(t, ".")
	raw, readErr := os.ReadFile(filepath.Join(dir, "rollup/data/genesis.json"))
	var genesis schema.StakeTable
	disk, err := store.Open(filepath.Join(dir, "operator-0/data/store"), store.SmallOptions())
	if err := errors.Join(err, readErr, json.Unmarshal(raw, &genesis)); err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	table, tableErr := genesis.Committee()
	c := &Collector{cfg: Config{Store: disk}}
	list, err := c.load(schema.FullInterval)
	if err := errors.Join(err, tableErr); err != nil || len(list) == 0 {
		t.Fatalf("got %d certificates, %v", len(list), err)
	}
	for _, checkpoint := range list {
		q := checkpoint.Cert
		err := table.VerifyAggregate(q.Signers, genesis.Domain().Digest(q.Vote()), q.Sig)
		if err != nil || q.Signers.Count() < 3 || q.Block != checkpoint.Child.Hash() {
			t.Errorf("%+v is not a quorum's certificate for the stored block: %v", q, err)
		}
	}
}
