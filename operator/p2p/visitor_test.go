package p2p_test

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// A machine that is not an operator can check its reachability and its clock.
func TestVisitorReportsReachabilityAndClockOffset(t *testing.T) {
	w := newCluster(t, 3)
	a := w.start(t, 0, nil)
	late := w.start(t, 1, func(c *p2p.Config) {
		c.Now = func() time.Time { return time.Now().Add(-time.Hour) }
	})
	v, err := p2p.NewVisitor([]string{"127.0.0.1:0"}, domain, w.table.Members(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = v.Close() }()
	free, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	port := func(address string) string { return address[strings.LastIndex(address, ":"):] }
	visit := func(n *replica, operator int, own string) p2p.Visit {
		t.Helper()
		seen, err := v.Visit(t.Context(), p2p.Peer{Operator: operatorAddress(operator), Socket: n.Socket()}, own)
		if err != nil {
			t.Fatal(err)
		}
		return seen
	}
	listens, began := v.Listens()[0], time.Now()
	if seen := visit(a, 0, listens); seen.Answers != v.ID() || seen.Closed || seen.Up <= 0 || seen.Down <= 0 ||
		seen.Ahead.Abs() > time.Second+time.Since(began) {
		t.Errorf("%+v", seen)
	}
	if seen := visit(late, 1, port(free)); seen.Answers != "" || !seen.Closed ||
		(seen.Ahead-time.Hour).Abs() > time.Second+time.Since(began) {
		t.Errorf("%+v", seen)
	}
	if seen := visit(a, 0, "[::1]"+port(free)); seen.Answers != "" || seen.Closed {
		t.Errorf("an operator dials whom a stranger names: %+v", seen)
	}
	if _, err := v.Visit(t.Context(), p2p.Peer{Operator: operatorAddress(2), Socket: a.Socket()}, free); err == nil {
		t.Error("one operator passes for another")
	}
}
