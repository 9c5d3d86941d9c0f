package simulation

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// A user without a reservation submits 18 blobs of 12 bytes per second to each operator, which is within the limits. A
// reader that lists three operators must read them faster than they were ordered, under both versions of the rules.
func TestRollupKeepsUpWithTinyBlobs(t *testing.T) {
	testsize.FullOnly(t)
	runWAN(t, "n=7,entry=1"+smallDisk, func(t *testing.T, w *wan) {
		const perSecond = 18
		seconds := 8
		var ordered atomic.Int32
		from := w.views[0].Tip()
		for range seconds * perSecond {
			for i := range w.nodes {
				go func() {
					if _, err := w.submitBlob(i, randomBlob(12)); err == nil {
						ordered.Add(1)
					}
				}()
			}
			time.Sleep(time.Second / perSecond)
		}
		time.Sleep(4 * time.Second) // All blocks of the junk now have their soundness certificates.
		end := w.views[0].Tip() - 4
		for _, version := range []uint64{derive.Version3, derive.Version4} {
			// The readers use different operators, because an operator caches the blobs that it has retrieved.
			first := 3 * int(version-derive.Version3)
			rules := derive.BlobRules(derive.Cursor{})
			if version == derive.Version4 {
				rules = client.BlobRules{Limit: derive.Rules{Version: version}.BlobLimit()}
			}
			began := time.Now()
			read, most := w.countBlobs(first, from, end, rules)
			took := time.Since(began)
			t.Logf("%d blobs in %d s; version %d read %d in %v", ordered.Load(), seconds, version, read, took)
			if took > time.Duration(seconds)*time.Second {
				t.Errorf("version %d: the reader is slower than the junk", version)
			}
			if version == derive.Version3 && read < max(int(ordered.Load()), seconds*perSecond*len(w.nodes)*9/10) ||
				version == derive.Version4 && most != 8 {
				t.Errorf("version %d: read %d blobs, and at most %d in one block", version, read, most)
			}
		}
	})
}

// countBlobs reads the heights from to end at three operators, starting with the one at index first. It returns the
// number of blobs, and the highest number in one block.
func (w *wan) countBlobs(first int, from, end types.Height, rules client.BlobRules) (read, most int) {
	host := w.links.AddHost(1000)
	dial := func(ctx context.Context, _, address string) (net.Conn, error) { return host.Dial(ctx, address) }
	var urls []string
	for _, h := range w.hosts[first : first+3] {
		urls = append(urls, "http://"+h.Addr().String()+":8770")
	}
	transport := &http.Transport{MaxIdleConnsPerHost: 64, DialContext: dial}
	nodes, err := client.New(urls, client.WithHTTP(&http.Client{Transport: transport}))
	w.must(err)
	v, inBlock := client.Trust(w.start.Domain, w.start.Params, operatortest.OwnTable(w.start.Tables[0])), 0
	err = nodes.StreamBlobs(w.t.Context(), v, from, wanBlobNamespace, rules, func(p *client.BlockPart) error {
		if p.Reference != nil {
			read, inBlock, most = read+1, inBlock+1, max(most, inBlock+1)
		} else if p.Last && p.Block.Height == end {
			return io.EOF
		} else if p.Last {
			inBlock = 0
		}
		return nil
	})
	if !errors.Is(err, io.EOF) {
		w.t.Errorf("the reader ended with %v", err)
	}
	return read, most
}
