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

func TestTableKeepsOldAndActivePlacesDuringAFlood(t *testing.T) {
	table, now := New(), time.Unix(1, 0)
	useTwice := func(ns types.NamespaceID) uint64 {
		now = now.Add(time.Second)
		table.Admit(ns, now, 1)
		seniority, _ := table.Admit(ns, now, 1)
		return seniority
	}
	for ns := range types.NamespaceID(maxEstablished) {
		useTwice(ns)
	}
	for ns := range types.NamespaceID(maxEstablished) {
		if got := useTwice(1000); got != maxEstablished+1 {
			t.Fatalf("an active namespace that found all places taken has the seniority %d", got)
		}
		useTwice(2000 + ns)
	}
	if first := useTwice(0); first != 1 || len(table.established) != maxEstablished {
		t.Errorf("the first of %d namespaces has the seniority %d", len(table.established), first)
	}
	now = now.Add(lifetime - time.Second)
	if useTwice(3000); len(table.established) != 2 {
		t.Errorf("%d places are taken, but only 2 were used recently", len(table.established))
	}
}

func TestCanceledOpeningTakesNeitherRateNorPlace(t *testing.T) {
	table, now := New(), time.Unix(1, 0)
	for i := range types.NamespaceID(100) {
		opening, err := table.Open(i/2, now, 1)
		if err != nil {
			t.Fatalf("after %d canceled openings: %v", i, err)
		}
		opening.Cancel()
	}
	admitted := 0
	for ns := range types.NamespaceID(100) {
		if _, err := table.Admit(1000+ns, now, 1); err == nil {
			admitted++
		}
	}
	if admitted != minBurst || len(table.established) > 0 {
		t.Errorf("%d namespaces were admitted, and %d have a place; want %d and 0", admitted, len(table.established),
			minBurst)
	}
}
