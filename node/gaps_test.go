package node

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// All blocks lack an added namespace, and every third one also lacks a blob. The list is saved every few blocks, so it
// must not grow with the history.
func TestGapsStayShortIfTheirKindsAlternate(t *testing.T) {
	var list gaps
	for h := range types.Height(3000) {
		list = list.with(gap{From: h, Until: h + 1, Payloads: true, Except: []types.NamespaceID{7}, Blobs: h%3 == 0})
	}
	if len(list) != 2 || list.size() != 3000 {
		t.Fatalf("got %d gaps with %d heights, want 2 with 3000", len(list), list.size())
	}
	left := list.without(1000, 3000)
	if end := left.end(func(g gap) bool { return g.Blobs }); end != 1000 || left.size() != 1000 {
		t.Errorf("after a refill, %d heights are left and blobs are missing below %d, want 1000", left.size(), end)
	}
}
