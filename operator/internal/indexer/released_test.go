package indexer

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/store"
)

// This hub was stopped for a while, so it has two periods.
func TestLoadPresencesReadsThoseOfARelease(t *testing.T) {
	disk, err := store.Open(released.Hubs050.Unpack(t, "operator-3/data/store"), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	want := presences{
		{time.Unix(1798837730, 0), time.Unix(1798837880, 0)},
		{time.Unix(1798837890, 0), time.Unix(1798837980, 0)},
	}
	if got, err := loadPresences(disk, want[1].to.Add(time.Hour)); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, want %v: %v", got, want, err)
	}
}

// This leaf started from a checkpoint, and had not indexed the first 96 blocks yet.
func TestIndexerLoadsThePositionOfAReleasedLeaf(t *testing.T) {
	disk, err := store.Open(released.Hubs050.Unpack(t, "operator-7/data/store"), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	i := &Indexer{disk: disk}
	if err := errors.Join(i.loadPosition(), i.loadOmitted()); err != nil {
		t.Fatal(err)
	}
	if i.position != (indexPosition{361, 131, 49782}) || i.gaps.Size() != 96 || i.omitted.Load() != 361 {
		t.Errorf("got the position %+v, a gap of %d and the omitted height %d", i.position, i.gaps.Size(),
			i.omitted.Load())
	}
}
