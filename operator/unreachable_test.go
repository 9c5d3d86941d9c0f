package operator

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Five of seven operators run, so every decision needs all five votes. The first two cannot connect to each other, but
// must still receive and vote for each other's proposals.
func TestNodesVoteForEachOtherWithoutDirectConnection(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 7, nil, func(t *testing.T, w *cluster) {
		sockets := w.start.Sockets
		for i := range 5 {
			w.start.Sockets = slices.Clone(sockets)
			if i < 2 {
				w.start.Sockets[1-i] = hostPort(w.addHost(), 9470) // Nothing listens there.
			}
			w.run(i)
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
	})
}
