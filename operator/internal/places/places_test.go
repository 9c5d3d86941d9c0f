package places

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestTableLimitsNewNamespacesButAdmitsARetry(t *testing.T) {
	table, now, admitted := New(), time.Unix(1, 0), 0
	for ns := range types.NamespaceID(1001) {
		now = now.Add(10 * time.Millisecond)
		if _, err := table.Admit(100+ns, now, 2); err == nil {
			admitted++
		}
	}
	if want := minBurst + 20; admitted < want-1 || admitted > want {
		t.Errorf("admitted %d namespaces in 10 seconds, want %d", admitted, want)
	}
	table.Admit(1, now, 2)
	if seniority, err := table.Admit(1, now, 2); err != nil || seniority == Newcomer {
		t.Errorf("a retry got the seniority %d: %v", seniority, err)
	}
}

func TestTableKeepsAPlaceForAsLongAsItIsUsed(t *testing.T) {
	table, now := New(), time.Unix(1, 0)
	useTwice := func(ns types.NamespaceID) uint64 {
		now = now.Add(time.Second)
		table.Admit(ns, now, 1)
		seniority, _ := table.Admit(ns, now, 1)
		return seniority
	}
	for ns := range types.NamespaceID(2 * maxEstablished) {
		if got := useTwice(ns); (got == Newcomer) != (ns >= maxEstablished) {
			t.Fatalf("namespace %d has the seniority %d", ns, got)
		}
	}
	useTwice(0)
	now = now.Add(lifetime - time.Minute)
	if late, first := useTwice(1000), useTwice(0); late == Newcomer || first != 1 {
		t.Errorf("after the flood, a new namespace has the seniority %d, and the first one has %d", late, first)
	}
}
