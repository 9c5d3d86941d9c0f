package simulation

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// Real nodes send proposals down the tree and timeouts up it while one of them is offline. Every online operator must
// then be in the full certificates that a node serves, although a third is missing from each ordinary certificate.
func TestWideAreaTreeOrdersItsLoadAndFillsCertificates(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const online = 9
	runWAN(t, "n=10,tree=1,down=1,entry=1,kB=20", func(t *testing.T, w *wan) {
		incomplete := func(node *inspect.Node) bool {
			list, err := node.Consensus.FullCheckpoints(node.Disk.Tip().Height)
			w.must(err)
			var signers types.Bitmap
			for _, c := range list {
				signers = signers.Or(c.Cert.Signers)
			}
			return signers.Count() < online
		}
		var ordered float64
		for range 15 {
			r := w.play("for=5")
			if ordered += r.Throughput; r.Rank.Era != 0 {
				t.Fatal("the network needed a fallback era")
			}
			if ordered > 0 && !slices.ContainsFunc(w.nodes[:online], incomplete) {
				return
			}
		}
		t.Error("no transaction was ordered, or an online operator is missing from a node's full certificates")
	})
}
