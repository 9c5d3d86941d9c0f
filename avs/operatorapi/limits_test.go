package operatorapi_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func TestMaxTableFitsLargestCommittee(t *testing.T) {
	member := schema.Member{Stake: 1 << 62, G1: make([]byte, 64), G2: make([]byte, 128)}
	raw, err := json.Marshal(schema.StakeTable{Members: slices.Repeat([]schema.Member{member}, types.MaxOperators)})
	if err != nil || len(raw) > operatorapi.MaxTable {
		t.Errorf("%d bytes: %v", len(raw), err)
	}
}
