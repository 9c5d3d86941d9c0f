package apiview

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestNamesAreRememberedWhileOffline(t *testing.T) {
	var n names
	a, b := types.Address{1}, types.Address{2}
	n.learn([]p2p.Status{{Operator: a, Name: "alice"}, {Operator: b}})
	if got := n.learn([]p2p.Status{{Operator: a}, {Operator: b, Name: "bob"}}); got[a] != "alice" || got[b] != "bob" {
		t.Errorf("names %v", got)
	}
	if n.learn([]p2p.Status{{Operator: b}}); len(n.last) != 1 {
		t.Error("who left is remembered for ever")
	}
}
