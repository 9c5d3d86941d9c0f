package operator

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// awaitDeleted waits until node i has deleted a block's payload, and checks that it has kept its share.
func (cl *cluster) awaitDeleted(i int, b *types.Block) {
	cl.t.Helper()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 2*time.Minute)
	defer cancel()
	for {
		record, err := cl.nodes[i].disk.Payload(b.Slot.Epoch, b.Header.Payload)
		if record == nil && err == nil {
			break
		}
		if clock.Sleep(ctx, 20*time.Millisecond) != nil {
			cl.t.Fatalf("node %d still has the payload at height %d: %v", i, b.Height, err)
		}
	}
	if share, err := cl.nodes[i].disk.Share(b.Slot.Epoch, b.Header.Payload); share == nil {
		cl.t.Fatalf("node %d has no share of the payload at height %d: %v", i, b.Height, err)
	}
}

// awaitResponse returns the first successful response to a request.
func (cl *cluster) awaitResponse(i int, path string) string {
	cl.t.Helper()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 2*time.Minute)
	defer cancel()
	for {
		status, body := httpGet(cl.t, cl.nodes[i], path)
		if status == http.StatusOK {
			return body
		}
		if status != http.StatusServiceUnavailable || clock.Sleep(ctx, 50*time.Millisecond) != nil {
			cl.t.Fatalf("node %d, %s: %d %s", i, path, status, body)
		}
	}
}

// wantStreamed checks that node i streams the one transaction of each block, in namespace 7.
func (cl *cluster) wantStreamed(i int, blocks []*types.Block) {
	cl.t.Helper()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 2*time.Minute)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprint("http://", cl.nodes[i].API(),
		"/v0/availability/stream/transactions/", blocks[0].Height, "/namespace/7"), nil)
	if err != nil {
		cl.t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		cl.t.Fatal(err)
	}
	defer response.Body.Close()
	lines := json.NewDecoder(response.Body)
	for _, b := range blocks {
		var line json.RawMessage
		if err := lines.Decode(&line); err != nil || uint64(len(line)) < b.Header.PayloadSize ||
			!bytes.Contains(line, fmt.Appendf(nil, `"block_height":%d`, b.Height)) {
			cl.t.Fatalf("height %d was streamed as %.300s: %v", b.Height, line, err)
		}
	}
}

// The DA committee is one operator. The others delete their payloads. After that operator has gone offline, their APIs
// give the same responses as it did, and a late node catches up from their shares.
func TestSharesOnlyNodesServeAndCatchUpWithoutCommittee(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	configure := func(c *Config) { c.Storage.RecentPayloads = time.Second }
	runCluster(t, 4, configure, func(t *testing.T, w *cluster) {
		params := types.DefaultParams()
		params.DADraws, params.EpochBlocks = 1, types.MaxEpochBlocks
		w.setGenesis(params, 4)
		w.quiet = true
		w.runAll()
		member := int(w.nodes[0].daCommittee(0)[0])
		others := slices.DeleteFunc([]int{0, 1, 2, 3}, func(i int) bool { return i == member })
		late := others[2]
		w.await(late, 2)
		w.stop(late)

		var blocks []*types.Block
		responses := map[string]string{}
		for _, size := range []int{10, 5000, 100_000, 400_000} {
			tx := w.submit(member, 7, fmt.Sprintf("%*d", size, size))
			h := w.awaitTransaction(member, tx)
			w.await(member, h)
			blocks = append(blocks, w.nodes[member].retainedBlock(h))
			for _, path := range []string{fmt.Sprint("availability/payload/", h), fmt.Sprint("explorer/contents/", h),
				fmt.Sprint("availability/block/", h, "/", h+1),
				"availability/transaction/hash/" + schema.TxHash(tx).String() + "/noproof"} {
				responses[path] = w.awaitResponse(member, "/v0/"+path)
			}
		}
		for _, b := range blocks {
			for _, i := range others[:2] {
				w.await(i, b.Height)
				w.awaitDeleted(i, b)
			}
			if record, err := w.nodes[member].disk.Payload(0, b.Header.Payload); record == nil {
				t.Fatalf("the DA committee has deleted the payload at height %d: %v", b.Height, err)
			}
		}
		w.stop(member)
		w.run(late)
		w.await(late, blocks[len(blocks)-1].Height)
		w.wantStreamed(others[0], blocks)
		for _, i := range others {
			for path, want := range responses {
				if got := w.awaitResponse(i, "/v0/"+path); got != want {
					t.Errorf("node %d gives a different response for %s", i, path)
				}
			}
			for _, b := range blocks {
				w.awaitResponse(i, fmt.Sprint("/v0/availability/block/", b.Height, "/namespace/7"))
				w.awaitDeleted(i, b)
			}
		}
	})
}
