package operator

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Five of seven operators run, so every decision needs all five votes. The first two cannot connect to each other, but
// must still receive and vote for each other's proposals.
func TestNodesVoteForEachOtherWithoutDirectConnection(t *testing.T) {
	t.Parallel()
	w := newCluster(t, 7, func(c *Config) { c.Consensus.ViewTimeout = 2 * time.Second })
	sockets := w.start.Sockets
	for i := range 5 {
		w.start.Sockets = slices.Clone(sockets)
		if i < 2 {
			dead, err := p2p.Loopback()
			if err != nil {
				t.Fatal(err)
			}
			w.start.Sockets[1-i] = dead
		}
		w.run(i)
		defer w.stop(i)
	}
	missing := map[types.OperatorIndex]bool{0: true, 1: true}
	for h := types.Height(1); len(missing) > 0; h++ {
		w.submit(int(h)%5, 7, fmt.Sprint("transaction ", h))
		w.await(2, h)
		b, err := w.nodes[2].disk.BlockAt(h)
		if err != nil {
			t.Fatal(err)
		}
		delete(missing, b.Header.Proposer)
	}
}
