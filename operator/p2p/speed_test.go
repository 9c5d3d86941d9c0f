package p2p_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// visitFrom starts three operators, and a visitor with the given uplink that has visited each of them.
func visitFrom(t *testing.T, w *cluster, mbit float64, prepare func(*replica)) (*p2p.Visitor, []p2p.Peer) {
	t.Helper()
	v, err := p2p.NewSimulatedVisitor(w.links.AddHost(mbit), domain, w.table.Members())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = v.Close() })
	var peers []p2p.Peer
	for i := range 3 {
		node := w.start(t, i, func(c *p2p.Config) { c.Limits.Handshake = 0 })
		prepare(node)
		peers = append(peers, p2p.Peer{Operator: operatorAddress(i), Socket: node.Socket()})
		if _, err := v.Visit(t.Context(), peers[i], ""); err != nil {
			t.Fatal(err)
		}
	}
	return v, peers
}

func TestBandwidthMeasuresTheUplinkOnLinksWithLongDelays(t *testing.T) {
	for mbit, least := range map[float64]float64{1: 0.7, 5: 4.5, 50: 45, 1000: 100} {
		simulateCluster(t, 3, func(t *testing.T, w *cluster) {
			v, peers := visitFrom(t, w, mbit, func(*replica) {})
			up, _, err := v.Bandwidth(t.Context(), peers)
			if got := up * 8 / 1e6; err != nil || got < least || got > 1.2*mbit {
				t.Errorf("measured %.1f of %v Mbit/s: %v", got, mbit, err)
			}
		})
	}
}

func TestBandwidthIsALowerBoundWithOlderPeers(t *testing.T) {
	simulateCluster(t, 3, func(t *testing.T, w *cluster) {
		v, peers := visitFrom(t, w, 50, func(r *replica) { r.RemoveSpeedTest() })
		up, down, err := v.Bandwidth(t.Context(), peers)
		if !errors.Is(err, p2p.ErrOlder) || up <= 0 || up > 50e6/8 || down <= 0 {
			t.Errorf("%v up and %v down: %v", up, down, err)
		}
	})
}
