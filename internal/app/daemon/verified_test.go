package daemon

import (
	"encoding/json"
	"math"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func TestVerifiedFileHasRoomForTheLargestStakeTables(t *testing.T) {
	member, err := json.Marshal(schema.Member{Stake: math.MaxUint64, G1: make([]byte, 64), G2: make([]byte, 128)})
	if err != nil {
		t.Fatal(err)
	}
	const header = 1024 // An upper bound for the other fields of a table and of the file.
	table := header + types.MaxOperators*(len(member)+len(","))
	if need := 2 * (tablesBefore + 3) * table; need > maxVerifiedSize {
		t.Errorf("the saved stake tables can take %d bytes, but the limit is %d", need, maxVerifiedSize)
	}
}
