package slasher

import (
	"encoding/hex"
	"encoding/json"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// A node lists its evidence oldest first. If there is too much, the slasher must read the newest.
func TestDecodeCasesKeepsTheNewest(t *testing.T) {
	type row struct {
		Bytes string `json:"bytes"`
	}
	var rows []row
	for view := range types.View(maxCases + 3) {
		said := func(block byte) evidence.SignedStatement {
			return evidence.SignedStatement{Statement: types.Vote{Slot: types.Slot{View: view},
				Block: types.Hash{block}}, Signers: types.NewBitmap(0)}
		}
		e := &evidence.Evidence{Kind: evidence.TwoVotes, A: said(1), B: said(2)}
		rows = append(rows, row{"0x" + hex.EncodeToString(e.Encode())})
	}
	body, err := json.Marshal(rows)
	if err != nil {
		t.Fatal(err)
	}
	cases, err := decodeCases(body)
	if err != nil || len(cases) != maxCases {
		t.Fatalf("%d cases, %v", len(cases), err)
	}
	if first, last := cases[0].Slot().View, cases[len(cases)-1].Slot().View; first != 3 || last != maxCases+2 {
		t.Errorf("cases of views %d to %d, want the newest", first, last)
	}
}
