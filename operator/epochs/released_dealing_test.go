package epochs

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/store"
)

// The dealing holds the operators' encrypted shares of the epoch's coin and decryption key.
func TestReleasedEpochHasItsTableAndDealing(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedEpoch(t, released.Encrypted, 3) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedEpoch(t, released.Encrypted040, 4) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedEpoch(t, released.Encrypted050, 5) })
}

func checkReleasedEpoch(t *testing.T, scenario released.Scenario, protocol types.Protocol) {
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	const epoch = 3
	dir := scenario.Unpack(t, ".")
	raw, err := os.ReadFile(filepath.Join(dir, "rollup/data/genesis.json"))
	var genesis schema.StakeTable
	check(err, json.Unmarshal(raw, &genesis))
	disk, err := store.Open(filepath.Join(dir, "operator-0/data/store"), store.SmallOptions())
	check(err)
	defer func() { check(disk.Close()) }()

	record, rows, err := readEpochRecord(disk, epoch, NewKeyCache())
	check(err)
	com, err := committee.New(epoch, record.seed, rows.members)
	check(err)
	if record.protocol != protocol || com.N() != 4 || com.Commitment() != record.table {
		t.Errorf("the epoch has %d members and the record %+v", com.N(), record)
	}
	var keys []*bls.PublicKey
	for _, m := range rows.members {
		keys = append(keys, m.Key)
	}
	table := coin.NewTable(genesis.Domain().Separator(), epoch, keys, com.Weights())
	raw, err = dealingStore{disk}.Get(record.coin)
	check(err)
	dealing, err := table.Decode(raw)
	check(err)
	check(table.Verify(dealing))
}
