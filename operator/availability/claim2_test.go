package availability

import (
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/types"
)

// This checks claim 2 in docs/internals/tiramisu.md by counting bytes sent: a leader's upload does not grow with the
// number of operators. Without a relay, it is at most 3.9 payloads plus proofs. With a relay, it is one payload plus a
// few hundred bytes per member of the DA committee.
func TestClaim2UploadIsIndependentOfN(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 400_000
		for _, n := range []int{4, 16, 64} {
			weights := make([]types.Weight, n)
			for i := range weights {
				weights[i] = types.Weight(100 + 37*i%91)
			}
			f := newDispatchCluster(t, 1, weights...) // the budget is too small to send whole payloads
			p, data := f.prepare(size)
			if err := f.nodes[0].Send(t.Context(), p); err != nil {
				t.Fatal(err)
			}
			direct := f.uploaded()
			if bound := 3.9*float64(len(data)) + float64(n*(pushHead+5+32*2*16)+64*9*n); float64(direct) > bound {
				t.Errorf("n = %d: %d bytes for %d", n, direct, len(data))
			}
			for i := range types.OperatorIndex(n) {
				if i != f.leader && !p.Has(i) {
					t.Errorf("n = %d: operator %d has no share", n, i)
				}
			}

			r := &countingRelay{memoryRelay: newMemoryRelay()}
			f.relayed(r, 0)
			f.sent = map[types.OperatorIndex]int{}
			p, data = f.prepare(size)
			if err := f.nodes[0].Send(t.Context(), p); err != nil {
				t.Fatal(err)
			}
			relayed := f.uploaded() + r.up
			if bound := len(data) + 1000 + 20*pushHead; relayed > bound {
				t.Errorf("n = %d through a relay: %d bytes for %d", n, relayed, len(data))
			}
			f.wantCertificate(f.block(p))
			t.Logf("n = %d: payload %d, uploaded %d directly (%.2f), %d through a relay (%.3f)", n, len(data), direct,
				float64(direct)/float64(len(data)),
				relayed, float64(relayed)/float64(len(data)))
		}
	})
}

// A small payload is sent in full to the DA committee, within the upload budget.
func TestClaim2CommitteeStaysWithinItsBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, budget = 100_000, 1 << 20
		for _, n := range []int{4, 64} {
			f := newDispatchCluster(t, budget, equal(n)...)
			p, data := f.prepare(size)
			if err := f.nodes[0].Send(t.Context(), p); err != nil {
				t.Fatal(err)
			}
			others := len(f.members.Members())
			if f.members.Has(f.leader) {
				others--
			}
			if within := others*len(data) <= budget; within != (p.DA() != nil) {
				t.Errorf("n = %d: %d members, certificate %t", n, others, p.DA() != nil)
			}
			if up := f.uploaded(); float64(up) > 3.9*float64(len(data))+budget+float64(n*2000) {
				t.Errorf("n = %d: %d bytes", n, up)
			}
		}
	})
}

// uploaded returns the number of bytes that the leader sent.
func (c *dispatchCluster) uploaded() (sum int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.sent {
		sum += n
	}
	return sum
}
