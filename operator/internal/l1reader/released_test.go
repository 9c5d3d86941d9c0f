package l1reader

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/store"
)

func TestReleasesReadsTheStoredSelectionOfHubs(t *testing.T) {
	disk, err := store.Open(released.Hubs050.Unpack(t, "operator-1/data/store"), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	notes, err := (&Releases{disk: disk}).storedNotes()
	if err != nil || notes.Protocol == nil || notes.Protocol.Protocol != 5 || notes.Protocol.HubsFrom() != 1 {
		t.Errorf("got %+v, %v", notes, err)
	}
}
