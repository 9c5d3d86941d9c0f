package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// search requests a page of results and returns the HTTP status.
func search(t *testing.T, url string, into any) int {
	t.Helper()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(into); err != nil {
		t.Fatalf("%s: %v", url, err)
	}
	return response.StatusCode
}

// senders returns a chain with one block per second, in which two accounts write to namespace 42. One of them writes to
// every second block only.
func senders(t *testing.T, blocks int) *apitest.Chain {
	t.Helper()
	c := apitest.NewChain(t, 1, 5, 5)
	c.Epochs = types.Params{EpochBlocks: epochBlocks}
	for i := 1; i <= blocks; i++ {
		c.Wait(750 * time.Millisecond) // Together with the default 250 ms, this makes one second per block.
		txs := []payload.Transaction{tx(7, "alice elsewhere"), tx(42, fmt.Sprintf("%-20s%03d", "alice", i))}
		if i%2 == 0 {
			txs = append(txs, tx(42, fmt.Sprintf("%-20s%03d", "bob", i)), tx(42, fmt.Sprintf("%-20s%03d", "bob", -i)))
		}
		c.Append(txs...)
	}
	return c
}

// Nodes with an index support paged searches by sender and time. Other nodes return an error with a hint.
func TestSearchFindsTransactionsBySender(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c := senders(t, 21)
		op := serve(t, apitest.NewNode(c, mempool.DefaultLimits()))
		kept := open()
		t.Cleanup(func() { _ = kept.Close() })
		url, _ := start(t, c, kept, node.Keep{}, op)
		await(t, url, c.Tip())
		if strings.HasSuffix(t.Name(), "disk") {
			for _, url := range []string{op, url} {
				var no schema.Error
				if status := search(t, url+"/v0/search/transactions/42?sender=0x626f62", &no); status != 501 ||
					no.Reason != schema.ReasonNoIndex || !strings.Contains(no.Hint, "PostgreSQL") {
					t.Errorf("%d, %+v", status, no)
				}
			}
			return
		}
		find := func(query string) (found []string) {
			t.Helper()
			for after := ""; ; {
				var page schema.FoundTransactions
				if status := search(t, url+"/v0/search/transactions/42?limit=3"+query+after, &page); status != 200 {
					t.Fatalf("%s: %d", query, status)
				}
				for _, one := range page.Transactions {
					if one.Hash != schema.TxHash(tx(42, string(one.Start)).Hash()) {
						t.Errorf("%q is not %s", one.Start, one.Hash)
					}
					found = append(found, strings.Join(strings.Fields(string(one.Start)), " "))
				}
				if page.Next == "" {
					return found
				}
				after = "&after=" + page.Next
			}
		}
		bob := "&sender=0x" + fmt.Sprintf("%x", "bob ")
		since := fmt.Sprint("&since=", c.Blocks[7].Header.TimestampMs, "&before=", c.Blocks[12].Header.TimestampMs)
		var want []string
		for i := 2; i <= 20; i += 2 {
			want = append(want, fmt.Sprintf("bob %03d", i), fmt.Sprintf("bob %03d", -i))
		}
		if got := find(bob); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
		if got := find(bob + since); !slices.Equal(got, want[6:10]) {
			t.Errorf("%q, want %q", got, want[6:10])
		}
		whole := "&sender=0x" + fmt.Sprintf("%x", fmt.Sprintf("%-20s%03d", "alice", 9))
		if got := find(whole); !slices.Equal(got, []string{"alice 009"}) {
			t.Errorf("%q", got)
		}
		if got := find(""); len(got) != 20+20 {
			t.Errorf("%d transactions of the namespace", len(got))
		}
	})
}

// Every node can find headers by time, and blocks by payload commitment.
func TestSearchFindsHeadersByTime(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c := senders(t, 12)
		op := serve(t, apitest.NewNode(c, mempool.DefaultLimits()))
		kept := open()
		t.Cleanup(func() { _ = kept.Close() })
		url, _ := start(t, c, kept, node.Keep{}, op)
		await(t, url, c.Tip())
		for _, url := range []string{op, url} {
			var heights []uint64
			span := fmt.Sprintf("?limit=2&since=%d&before=%d", c.Blocks[3].Header.TimestampMs-999,
				c.Blocks[8].Header.TimestampMs)
			for after := ""; ; {
				var page schema.FoundHeaders
				if status := search(t, url+"/v0/search/headers"+span+after, &page); status != 200 {
					t.Fatal(status)
				}
				for _, h := range page.Headers {
					heights = append(heights, h.Fields.Height)
				}
				if after = "&after=" + page.Next; page.Next == "" {
					break
				}
			}
			if !slices.Equal(heights, []uint64{3, 4, 5, 6, 7}) {
				t.Errorf("%v", heights)
			}
			hash := schema.PayloadHash(c.Blocks[5].Header.Payload).String()
			var header struct{ Fields struct{ Height int } }
			if status := search(t, url+"/v1/availability/header/payload-hash/"+hash, &header); status != 200 ||
				header.Fields.Height != 5 {
				t.Errorf("%d, %+v", status, header)
			}
			for _, wrong := range []string{"since=yesterday", "limit=0", "limit=501", "after=x", "after=1.-1"} {
				var no schema.Error
				if status := search(t, url+"/v0/search/headers?"+wrong, &no); status != 400 || no.Hint == "" {
					t.Errorf("%s: %d, %+v", wrong, status, no)
				}
			}
		}
	})
}
