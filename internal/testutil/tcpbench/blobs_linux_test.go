package tcpbench

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

const blobNamespace = 100

// blobLoad holds the blobs that have become final in the current phase. They may have been submitted in an earlier one.
var blobLoad struct {
	sync.Mutex
	waits []float64
	final []*schema.OrderedBlob
}

// measureBlobs submits blobs through the API of the entry nodes for one phase.
func measureBlobs(t *testing.T, nodes []*client.Client, settings map[string]float64) (result phase) {
	gap := time.Duration(settings["blob"] / settings["blobkB"] * float64(time.Millisecond))
	end := time.Now().Add(time.Duration(settings["for"] * float64(time.Second)))
	for i, next := 0, time.Now(); next.Before(end); i, next = i+1, next.Add(gap) {
		time.Sleep(time.Until(next))
		go submitBlob(t.Context(), nodes[i%int(settings["entry"])], int(settings["blob"]))
	}
	time.Sleep(time.Until(end))
	blobLoad.Lock()
	defer blobLoad.Unlock()
	if waits := slices.Sorted(slices.Values(blobLoad.waits)); len(waits) > 0 {
		result.Throughput = float64(len(waits)) * settings["blob"] / 1000 / settings["for"]
		result.Latency = waits[len(waits)/2]
	}
	blobLoad.waits = nil
	return result
}

func submitBlob(ctx context.Context, node *client.Client, size int) {
	data, began := make([]byte, size-4), time.Now()
	_, _ = rand.Read(data)
	if at, err := node.SubmitBlob(ctx, nil, blobNamespace, [][]byte{data}); err == nil { // Rejections are expected.
		blobLoad.Lock()
		defer blobLoad.Unlock()
		blobLoad.waits, blobLoad.final = append(blobLoad.waits, time.Since(began).Seconds()), append(blobLoad.final, at)
	}
}

// verifyBlobs reads about ten of the final blobs. It runs after the phases, because a reader outside an operator's
// namespace uses that operator's limited uplink, which the simulated readers do not.
func verifyBlobs(t *testing.T, node *client.Client, epochBlocks uint64) {
	blobLoad.Lock()
	final := blobLoad.final
	blobLoad.Unlock()
	if len(final) == 0 {
		return
	}
	table, err := node.StakeTable(t.Context(), 0)
	must(t, err)
	genesis, err := table.Committee()
	must(t, err)
	v := client.Trust(table.Domain(), types.Params{EpochBlocks: epochBlocks}, genesis)
	for i := 0; i < len(final); i += 1 + len(final)/10 {
		b, err := node.Verified(t.Context(), v, types.Height(final[i].Height), blobNamespace)
		must(t, err)
		if txs, err := node.ReadBlob(t.Context(), v, b, int(final[i].Index)); err != nil || len(txs) != 1 {
			t.Errorf("the blob at height %d has %d transactions: %v", final[i].Height, len(txs), err)
		}
	}
}
