package node_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
)

// slowArchive records the highest number of payloads that were being read at the same time.
type slowArchive struct {
	archive.Archive
	mu            sync.Mutex
	reading, most int
}

func (a *slowArchive) add(n int) (most int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.reading += n
	a.most = max(a.most, a.reading)
	return a.most
}

func (a *slowArchive) Data(ctx context.Context, b *types.Block) (*archive.Data, error) {
	a.add(1)
	defer a.add(-1)
	time.Sleep(50 * time.Millisecond)
	return a.Archive.Data(ctx, b)
}

// The node must limit concurrent header requests for old blocks. The response is small, but the first such request
// reads and erasure-codes the block's whole payload, to verify the list of its namespaces.
func TestNodeLimitsConcurrentTableVerifications(t *testing.T) {
	c, op := operators(t, 24)
	kept := &slowArchive{Archive: disk(t)}
	writeArchive(t, kept, c, func(*archive.Entry) {})
	url, _ := start(t, c, kept, node.Keep{}, serve(t, op))
	await(t, url, c.Tip())
	var requests sync.WaitGroup
	for h := range c.Tip() {
		requests.Go(func() {
			response, err := http.Get(fmt.Sprint(url, "/v1/availability/header/", h))
			if err != nil {
				t.Error(err)
				return
			}
			if _ = response.Body.Close(); response.StatusCode != http.StatusOK {
				t.Errorf("height %d: status %d", h, response.StatusCode)
			}
		})
	}
	requests.Wait()
	// Four verifications may run at once, and the follower reads one more payload when it starts.
	if most := kept.add(0); most > 5 {
		t.Errorf("%d payloads were read at the same time", most)
	}
}

func TestSyncStatusReportsLeavesWithoutTablesAsPruned(t *testing.T) {
	c, op := operators(t, 20)
	for _, keep := range []node.Keep{{From: 9}, {From: 9, Namespaces: []types.NamespaceID{42}}} {
		url, _ := start(t, c, disk(t), keep, serve(t, op))
		await(t, url, c.Tip())
		got := statusAndBody(t, url+"/v1/node/sync-status")
		for _, resource := range []string{"leaves", "vid_common"} {
			want := fmt.Sprintf(`%q:{"missing":0,"ranges":[{"start":0,"end":9,"status":"Pruned"},`+
				`{"start":9,"end":%d,"status":"Present"}]}`, resource, c.Tip()+1)
			if !strings.Contains(got, want) {
				t.Errorf("%+v: got %s, want %s", keep, got, want)
			}
		}
	}
}
