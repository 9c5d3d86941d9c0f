package simulation

import (
	"context"
	"math/big"
	"net"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Two of seven operators with equal stakes are 40 ms farther away, so most ordinary certificates lack them. The code of
// `espresso steward rewards` must still pay them within 5% of the others.
func TestWideAreaDistantOperatorsEarnAsMuchAsNearOnes(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const operators, first, end = 7, schema.FullInterval + 1, schema.FullInterval + 1 + schema.FullWindow
	runWAN(t, "n=7,far=2,entry=1,kB=20", func(t *testing.T, w *wan) {
		for i := 0; w.nodes[0].Progress.IndexedHeight() < end+16; i++ {
			if w.play("for=5"); i == 40 {
				t.Fatal("the chain is too slow")
			}
		}
		var ordinary [operators]int
		var times []time.Time
		for h := types.Height(first); h <= end; h++ {
			c, err := w.nodes[0].Disk.Checkpoint(h)
			if err != nil {
				continue // The next view failed.
			}
			times = append(times, time.UnixMilli(int64(c.Parent.Header.TimestampMs)))
			for i := range c.Cert.Signers.All() {
				ordinary[i]++
			}
		}
		dial := func(ctx context.Context, _, address string) (net.Conn, error) { return w.hosts[1].Dial(ctx, address) }
		nodes, err := client.New([]string{"http://" + w.hosts[0].Addr().String() + ":8770"},
			client.WithHTTP(&http.Client{Transport: &http.Transport{DialContext: dial}}))
		w.must(err)
		verifier := client.NewVerifier(w.start.Domain, client.FixedTable(w.start.Tables[0]))
		p, err := nodes.Participation(t.Context(), verifier, times[0], times[len(times)-1], 40)
		w.must(err)
		var earned []int64
		for _, r := range steward.Divide(big.NewInt(operators*1000), p.Signed) {
			earned = append(earned, r.Amount.Int64())
		}
		t.Logf("in %v of %d ordinary certificates; rewards %v", ordinary, len(times), earned)
		if len(earned) != operators || slices.Min(earned)*100 < slices.Max(earned)*95 {
			t.Error("an operator earns more than 5% less than another one")
		}
		if slices.Min(ordinary[:])*100 > slices.Max(ordinary[:])*80 {
			t.Error("the ordinary certificates are already fair, so the test shows nothing")
		}
	})
}
