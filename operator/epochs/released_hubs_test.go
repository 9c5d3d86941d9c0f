package epochs

import (
	"bytes"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/store"
)

// Operator 1 is a hub. Operator 7 is a leaf that started from a later checkpoint, and fetched these schedules. Two hubs
// were offline before epoch 8, so its record and schedule have version 5 instead of 4.
func TestReleasedEpochsKeepTheirHubs(t *testing.T) {
	for _, name := range []string{"operator-1", "operator-7"} {
		t.Run(name, func(t *testing.T) {
			disk, err := store.Open(released.Hubs050.Unpack(t, name+"/data/store"), store.SmallOptions())
			if err != nil {
				t.Fatal(err)
			}
			defer disk.Close()
			checkReleasedHubs(t, disk, 5, 4, 0)
			checkReleasedHubs(t, disk, 8, 5, 2)
		})
	}
}

func checkReleasedHubs(t *testing.T, disk *store.Store, epoch types.Epoch, version byte, offline int) {
	raw, rawErr := disk.Table(epoch)
	record, rows, recordErr := readEpochRecord(disk, epoch, NewKeyCache())
	schedule, scheduleErr := (&Epochs{disk: disk}).storedSchedule(epoch)
	agenda, err := hotshot.DecodeAgenda(schedule)
	if err := errors.Join(err, rawErr, recordErr, scheduleErr); err != nil {
		t.Fatal(err)
	}
	if record.protocol != 5 || len(rows.members) != 8 || record.dialable.Bitmap().Count() != 4 ||
		record.offline.Bitmap().Count() != offline {
		t.Errorf("epoch %d has %d members and the record %+v", epoch, len(rows.members), record)
	}
	if p := agenda.Now; p.Epoch != epoch || p.Protocol != 5 || p.HubsFrom != 1 || p.Table != record.table ||
		p.Dialable != record.dialable || agenda.Offline != record.offline {
		t.Errorf("epoch %d has the schedule %+v", epoch, agenda)
	}
	if raw[0] != version || !bytes.Equal(record.encode(), raw) ||
		schedule[0] != version || !bytes.Equal(hotshot.EncodeAgenda(agenda), schedule) {
		t.Errorf("the encoding of version %d changed", version)
	}
}

func TestReleasedEpochWithHubsHasASampledDealing(t *testing.T) {
	const epoch = 9
	disk, err := store.Open(released.Hubs050.Unpack(t, "operator-1/data/store"), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	record, rows, err := readEpochRecord(disk, epoch, NewKeyCache())
	if err != nil {
		t.Fatal(err)
	}
	var keys []*bls.PublicKey
	var weights []types.Weight
	for _, m := range rows.members {
		keys, weights = append(keys, m.Key), append(weights, m.Weight)
	}
	raw, readErr := dealingStore{disk}.Get(record.coin)
	table := coin.NewTable(types.Hash{}, epoch, keys, weights).WithSample(types.Hash{}) // Decoding needs neither hash.
	dealing, err := table.Decode(raw)
	if err := errors.Join(err, readErr); err != nil || !coin.IsSampled(raw) || !bytes.Equal(dealing.Encode(), raw) {
		t.Errorf("the dealing of %d bytes is not sampled, or its encoding changed: %v", len(raw), err)
	}
}
