package operator

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// emptyHalt is a conflict for tests that only need the route to respond.
type emptyHalt struct{ error }

func (emptyHalt) Conflict(visit func(types.Height, [2]types.QC)) []*types.Block {
	visit(1, [2]types.QC{})
	return nil
}

// witness is the node that sees both branches. It has only signed the first.
const witness = 0

// certify returns a QC of all operators but the witness.
func (cl *cluster) certify(w *types.Words) types.QC {
	cl.t.Helper()
	q := types.QC{Slot: w.Slot, Block: w.Hash(), Justify: w.Justify.Rank()}
	var sigs []types.Signature
	for i := witness + 1; i < len(cl.keys); i++ {
		q.Signers = q.Signers.With(types.OperatorIndex(i))
		sigs = append(sigs, cl.keys[i].Sign(cl.start.Domain.Digest(q.Vote())))
	}
	var err error
	if q.Sig, err = bls.Aggregate(sigs); err != nil {
		cl.t.Fatal(err)
	}
	return q
}

// twoBranches returns the first three blocks of a running chain, and a certified copy with other timestamps.
func (cl *cluster) twoBranches() (one, other []*types.Block) {
	tree := types.EmptyTree().Append(cl.start.Genesis.Hash())
	for h := range types.Height(3) {
		b, _ := cl.block(0, h+1)
		twin := *b
		twin.Header.TimestampMs, twin.Header.TreeRoot = b.Header.TimestampMs+1, tree.Root()
		if h > 0 {
			twin.Parent, twin.Cert = other[h-1].Hash(), cl.certify(&other[h-1].Words)
		}
		// The store loads the blocks of one height by hash. If the original came first, the high QC would finalize it,
		// and the node would only report the copy as evidence.
		for h == 2 && twin.Hash().String() > b.Hash().String() {
			twin.Header.TimestampMs++
		}
		one, other, tree = append(one, b), append(other, &twin), tree.Append(twin.Hash())
	}
	return one, other
}

// wantStopped checks that a node's health check and readiness check both name the fork.
func (cl *cluster) wantStopped(i int) {
	cl.t.Helper()
	for _, path := range []string{"/healthz", "/readyz"} {
		request, err := http.NewRequestWithContext(cl.t.Context(), http.MethodGet, "http://"+cl.nodes[i].API()+path,
			http.NoBody)
		if err != nil {
			cl.t.Fatal(err)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			cl.t.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil {
			cl.t.Fatal(err)
		}
		if response.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(body), "another branch") {
			cl.t.Errorf("%s returned %s: %s", path, response.Status, body)
		}
	}
}

// The node has both branches on disk, so it stops again at every start, before it has decided a block.
func TestNodeServesTheCommitThatStoppedIt(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, slowBlocks, func(t *testing.T, w *cluster) {
		w.quiet = true
		w.runAll()
		one, other := w.twoBranches()
		w.stopAll()
		if err := os.RemoveAll(filepath.Join(w.dirs[witness], "store")); err != nil {
			t.Fatal(err)
		}
		w.run(witness)
		if err := w.nodes[witness].disk.PutBlocks(slices.Concat(one, other)...); err != nil {
			t.Fatal(err)
		}
		w.stop(witness)
		w.runAll()
		fetch := func() (*branches.Commit, error) {
			return branches.FetchConflict(t.Context(),
				&operatorapi.Node{URL: "http://" + w.nodes[witness].API(), Client: http.DefaultClient})
		}
		check := func(when string) {
			c, err := fetch()
			if err != nil || c.Rival == nil {
				t.Fatalf("%s: got %v: %v", when, c, err)
			}
			if both := slices.Concat(c.Proof, c.Rival.Proof); !slices.ContainsFunc(both, certifies(one[1].Hash())) ||
				!slices.ContainsFunc(both, certifies(other[1].Hash())) {
				t.Errorf("%s: the QC of a branch is missing", when)
			}
		}
		w.eventually("the conflict is served", func() bool {
			_, err := fetch()
			return err == nil
		})
		w.wantStopped(witness)
		for i := witness + 1; i < len(w.nodes); i++ {
			w.stops[i]()
			<-w.done[i] // An offender may have stopped at the evidence against its own key.
			w.nodes[i] = nil
		}
		time.Sleep(conflictGrace / 2)
		check("after the stop")
		if err := <-w.done[witness]; !errors.Is(err, hotshot.ErrState) {
			t.Fatalf("the node exited with %v", err)
		}
		w.run(witness)
		check("after a restart without peers")
	})
}
