package operator

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/damagetest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/store"
)

// victim is the node whose store is damaged.
const victim = 3

// storedResponse is a correct response of the API about the block at a height.
type storedResponse struct {
	path, body string
	height     types.Height
}

func httpGet(t testing.TB, n *Node, path string) (int, string) {
	t.Helper()
	response, err := http.Get("http://" + n.API() + path)
	if err != nil {
		return 0, err.Error() // the node has exited
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(body)
}

// responsesAbout waits until the victim has a transaction, and returns its responses about it.
func (cl *cluster) responsesAbout(tx types.Hash) (out []storedResponse) {
	h := cl.awaitTransaction(victim, tx)
	cl.await(victim, h+2)
	for _, path := range []string{fmt.Sprint("header/", h), fmt.Sprint("payload/", h),
		"transaction/hash/" + schema.TxHash(tx).String() + "/noproof"} {
		status, body := httpGet(cl.t, cl.nodes[victim], "/v0/availability/"+path)
		if status != http.StatusOK {
			cl.t.Fatalf("%s: %d %s", path, status, body)
		}
		out = append(out, storedResponse{"/v0/availability/" + path, body, h})
	}
	return out
}

// writeSegment makes the transaction index of the node to be damaged write a segment file. It indexes made-up
// transactions in an empty block, a few at a time, so that the block's row stays small.
func (cl *cluster) writeSegment() {
	n := cl.nodes[victim]
	h, txs, random := n.progress.IndexedHeight(), make([]store.Tx, 128), rand.NewChaCha8([32]byte{})
	for range 1024 {
		for i := range txs {
			_, _ = random.Read(txs[i].Hash[:])
		}
		if err := n.disk.PutTransactions(h, txs); err != nil {
			cl.t.Fatal(err)
		}
	}
}

// ensureBlobFile makes the victim write a blob file if it has none. Every payload can consist of transaction batches,
// and is then stored as links instead.
func (cl *cluster) ensureBlobFile() {
	if files, _ := fs.Glob(os.DirFS(cl.dirs[victim]), "store/*.blob"); len(files) > 0 {
		return
	}
	if err := cl.nodes[victim].disk.PutMeta("large value", make([]byte, 5000)); err != nil {
		cl.t.Fatal(err)
	}
	cl.stop(victim)
	cl.run(victim)
}

// fillStore gives the victim every kind of file, and stops it.
func (cl *cluster) fillStore() (responses []storedResponse) {
	honest := cl.runBribed(true) // censor at first, so that a payload is stored as links to transaction batch files
	var txs []types.Hash
	for k := range 8 {
		txs = append(txs, cl.submit(k%4, 1, fmt.Sprintf("%20000d", k)))
	}
	for i := range cl.nodes {
		cl.awaitCertified(i, txs...)
	}
	honest.Store(true)
	responses = cl.responsesAbout(txs[0])
	for round := range 2 {
		for _, size := range []int{5000, 100_000} { // for a blob file and for a payload file
			responses = append(responses, cl.responsesAbout(cl.submit(0, 2, fmt.Sprintf("%*d", size, round)))...)
		}
		cl.writeSegment()
		cl.stop(victim)
		cl.run(victim) // this moves the write-ahead log into a table, and starts a new payload file
	}
	cl.ensureBlobFile()
	responses = append(responses, cl.responsesAbout(cl.submit(0, 3, "only in the write-ahead log"))...)
	cl.stop(victim)
	return responses
}

// After any single file of its store is deleted, truncated or corrupted, an operator either serves only correct
// responses and repairs itself, or names the directory to remove.
func TestOperatorRepairsOrReportsEveryDamagedFile(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.quiet = true
		responses, dir := w.fillStore(), filepath.Join(w.dirs[victim], "store")
		w.stop(1) // without a quorum the chain stops growing, and node 0 only serves data
		w.stop(2)
		original := t.TempDir()
		files := copyStore(t, original, dir)
		for _, ext := range []string{".sst", ".blob", ".log", ".txs", ".bulk", ".linked"} {
			if !slices.ContainsFunc(files, func(file string) bool { return filepath.Ext(file) == ext }) {
				t.Fatalf("the store has no %s file: %v", ext, files)
			}
		}
		// Virtual time does not allow the subtests of damagetest.Each.
		for _, file := range files {
			for _, kind := range slices.Sorted(maps.Keys(damagetest.Kinds)) {
				t.Log(kind, file)
				copyStore(t, dir, original)
				if err := damagetest.Kinds[kind](filepath.Join(dir, file)); err != nil {
					t.Fatal(err)
				}
				w.checkDamage(responses, dir, filepath.Ext(file))
			}
		}
		if err := os.RemoveAll(dir); err != nil { // removing the directory, as the error advises, must fix the node
			t.Fatal(err)
		}
		w.run(victim)
		if reported, err := w.checkResponses(responses, dir, false); reported || err != nil {
			t.Errorf("after removing the store: reported %t, %v", reported, err)
		}
	})
}

// copyStore replaces the directory to with a copy of from, and returns the names of the files.
func copyStore(t *testing.T, to, from string) []string {
	t.Helper()
	files, err := fs.Glob(os.DirFS(from), "*")
	if err = errors.Join(err, os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); err != nil {
		t.Fatal(err)
	}
	return files
}

// checkDamage runs the victim after a file with the given extension was damaged in its store, which is in dir.
func (cl *cluster) checkDamage(responses []storedResponse, dir, ext string) {
	reported, err := false, cl.tryRun(victim)
	if err == nil {
		reported, err = cl.checkResponses(responses, dir, ext == ".bulk" || ext == ".linked")
	}
	var damage *store.DamageError
	if err != nil && (!errors.As(err, &damage) || !strings.Contains(damage.Remedy(), dir)) {
		cl.t.Fatalf("the error does not name the directory to remove: %v", err)
	}
	if (reported || err != nil) && (ext == ".bulk" || ext == ".linked" || ext == ".txs") {
		cl.t.Fatalf("the node did not repair this file: %v", err)
	}
	cl.t.Logf("reported by the health check: %t; exit error: %v", reported, err)
}

// checkResponses waits until the victim has given every response or has reported damage, and stops it. It returns the
// error with which the node exited. With background set, the repair must happen before any request asks for the data.
func (cl *cluster) checkResponses(want []storedResponse, dir string, background bool) (reported bool, exit error) {
	n, done := cl.nodes[victim], cl.done[victim]
	defer func() {
		cl.stops[victim]()
		exit, cl.nodes[victim] = <-done, nil
	}()
	// Start the other nodes if the victim has lost blocks, because it only learns of them from a running chain.
	if n.disk.Tip().Height < want[len(want)-1].height {
		for _, i := range []int{1, 2} {
			cl.run(i)
			defer cl.stop(i)
		}
	}
	if background {
		cl.eventually("a verification pass", func() bool {
			return gauges(cl.t.(*testing.T), n.registry)["espresso_store_last_verified_time"] > 0
		})
	}
	hasReported := func() bool {
		_, health := httpGet(cl.t, n, "/healthz")
		reported = strings.Contains(health, "remove the directory "+dir)
		return reported || len(done) > 0
	}
	cl.eventually("the repair", func() bool { return hasReported() || n.disk.Problem() == "" })
	for _, r := range want {
		cl.eventually(r.path, func() bool {
			behind := n.progress.IndexedHeight() < r.height
			status, body := httpGet(cl.t, n, r.path)
			switch {
			case status == http.StatusOK && body == r.body:
				return true
			case status == http.StatusOK, status == http.StatusNotFound && !behind, status == http.StatusGone:
				cl.t.Fatalf("wrong response to %s: %d %.200s", r.path, status, body)
			}
			return hasReported()
		})
	}
	if background && len(done) == 0 {
		cl.checkPayloadsAreStored(want)
	}
	return reported, nil
}

func (cl *cluster) checkPayloadsAreStored(want []storedResponse) {
	disk := cl.nodes[victim].disk
	for _, r := range want {
		b, err := disk.BlockAt(r.height)
		if err != nil {
			cl.t.Fatal(err)
		}
		if record, err := disk.Payload(b.Slot.Epoch, b.Header.Payload); record == nil {
			cl.t.Errorf("the payload at height %d is not on disk: %v", r.height, err)
		}
	}
}

// gauges returns the values of a registry's gauges by name.
func gauges(t *testing.T, registry *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			out[f.GetName()] += m.GetGauge().GetValue()
		}
	}
	return out
}
