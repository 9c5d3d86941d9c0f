package node

import (
	"reflect"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/node/archive"
)

func TestInventoryOfAReleaseIsRead(t *testing.T) {
	dir := released.Blobs050.Unpack(t, "node-disk/chain")
	disk, err := archive.OpenDisk(dir, zerolog.Nop(), func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	got, err := (&inventory{view: &view{archive: disk}}).read(t.Context())
	want := holdings{Version: 1, Namespaces: []types.NamespaceID{42}, Blobs: true, Until: 128, Oldest: 117}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v: %v", got, want, err)
	}
}
