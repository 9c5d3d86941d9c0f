package simulation

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
)

// lateProposer delays steady proposals beyond the view timeout, from before the root of epoch 0 until a later epoch.
// Only fallback eras commit in that time.
type lateProposer struct {
	*vault.Vault
	until types.Epoch
	delay time.Duration
}

func (l lateProposer) Sign(s types.Statement) (types.Signature, error) {
	if p, ok := s.(types.Proposal); ok && p.Slot.Era.Steady() && p.Slot.Epoch < l.until &&
		!p.Slot.Rank().Less(types.Rank{View: 11}) {
		time.Sleep(l.delay)
	}
	return l.Vault.Sign(s)
}

func (l lateProposer) install(_ *wan, _ int, deps *operator.Dependencies) {
	l.Vault = deps.Keeper.(*vault.Vault)
	deps.Keeper = l
}

// passFallbackEpochs waits for a height, and checks that the root of epoch 0 needs an opening as its proof.
func (w *wan) passFallbackEpochs(last types.Height) {
	for h := range last {
		w.until("the next block", func() bool { return w.views[0].Tip() > h })
	}
	nodes, _ := w.dial(0)
	proof, err := nodes.Finality(w.t.Context(), w.start.Params.Root(0))
	if w.must(err); len(proof.TreePath) == 0 {
		w.t.Fatalf("height %d has a steady commit", proof.Checkpoint.Parent.Fields.Height)
	}
}

// checkReaders streams a node's chain up to a height, starting from genesis and from a checkpoint at that height.
func (w *wan) checkReaders(url string, last types.Height) {
	anchor, err := w.nodes[0].Disk.BlockAt(last)
	w.must(err)
	nodes, err := client.New([]string{url}, client.WithHTTP(&http.Client{Transport: dialFrom(w.hosts[0])}))
	w.must(err)
	_, fromGenesis := w.dial(0)
	fromCheckpoint := client.NewFollower(client.NewChainAt(w.start.Domain, w.start.Params,
		client.Anchor{Height: last, Block: anchor.Hash()}))
	for _, v := range []*client.Verifier{fromGenesis, fromCheckpoint} {
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
		var reached types.Height
		_ = nodes.Follow(ctx, v, 1, 1, func(b *client.Namespace) error {
			if reached = b.Height; reached == last {
				cancel()
			}
			return nil
		})
		if cancel(); reached < last {
			_, err := nodes.Verified(w.t.Context(), v, reached+1, 1)
			w.t.Fatalf("a reader of %s stops after height %d of %d: %v", url, reached, last, err)
		}
	}
}

func TestReadersPassEpochsWithoutASteadyCommit(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	late := lateProposer{until: 3, delay: 2200 * time.Millisecond}
	runWANWith(t, "n=4,epoch=16", late.install, func(_ *testing.T, w *wan) {
		full := w.startFullNode(1)
		for _, last := range []types.Height{32, 55} { // During the fallback eras, and after them.
			w.passFallbackEpochs(last + 2)
			w.checkReaders(w.apiURL(0), last)
			w.checkReaders(full, last)
			w.restartFromCheckpoint(3)
			w.until("the old blocks", func() bool {
				first, err := w.nodes[3].Disk.First()
				return err == nil && first <= 1 && w.views[3].Tip() > last+2
			})
			w.checkReaders(w.apiURL(3), last)
		}
	})
}

func TestReadersPassEpochsWithoutASteadyCommitThroughHubsAndLeaves(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	late := lateProposer{until: 2, delay: 5 * time.Second}
	runWANWith(t, "n=6,hubs=1,closed=2,epoch=16", late.install, func(_ *testing.T, w *wan) {
		w.passFallbackEpochs(40)
		for i := range w.nodes {
			w.checkReaders(w.apiURL(i), 36)
		}
	})
}
