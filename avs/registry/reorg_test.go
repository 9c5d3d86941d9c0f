package registry_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// node is a process that reads stake tables, with its own RPC providers, cache and stored finalized block.
type node struct {
	chain *chain.Chain
	*registry.Reader
}

func newNode(t testing.TB, d *deploy.Deployment, cfg chain.Config) *node {
	t.Helper()
	cfg.ChainID = d.ChainID
	if cfg.Timeout == 0 {
		cfg.Timeout = time.Minute // A slow machine must not make a provider look faulty.
	}
	c, err := chain.New(cfg)
	must(t, err)
	t.Cleanup(c.Close)
	return &node{c, registry.NewReader(c, d)}
}

// bytesOf serializes every part of a table that the protocol uses.
func bytesOf(at types.L1Ref, window uint64, members []committee.Member, sockets []string) string {
	out := fmt.Sprintf("%d %s window %d", at.Number, at.Hash, window)
	for i, m := range members {
		g1, g2 := m.Key.G1(), m.Key.G2()
		out += fmt.Sprintf("\n%s %d %x %x %q", m.Operator, m.Weight, g1, g2, sockets[i])
	}
	return out
}

func tableBytes(table *registry.Table) string {
	return bytesOf(table.L1, table.Window, table.Members, table.Sockets)
}

func (sb *simBlock) bytes() string {
	members, sockets := sb.expected()
	return bytesOf(sb.ref(), 300, members, sockets)
}

// Two nodes with different providers go through reorgs of depth 1 to 64 with joins, leaves, slashes, deposits and
// invalid keys. After each reorg, their tables at the finalized block must be identical to a fresh replay.
// REGISTRY_REORGS sets the number of reorgs.
func TestReaderMatchesReplayUnderReorgs(t *testing.T) {
	t.Parallel()
	n := int(testsize.Of(t, "REGISTRY_REORGS", 500, 50))
	rng := rand.New(rand.NewPCG(13, 0)) // A fixed seed makes the test reproducible.
	d, l := simDeployment(t), newSimChain(64, 12, 1)
	l.reorganise(0, rng)
	for range 70 { // Build enough blocks for the first deep reorg.
		l.reorganise(0, rng)
	}
	var urls []string
	for range 3 {
		urls = append(urls, newSimRPC(t, d, l).URL)
	}
	a := newNode(t, d, chain.Config{URLs: urls[:2]})
	b := newNode(t, d, chain.Config{URLs: urls[1:]})
	must(t, a.chain.Resume(t.TempDir()+"/position"))
	compared, changed, last := 0, 0, ""
	i := 0
	for ; testsize.More(t, i < n); i++ {
		l.reorganise(1+rng.IntN(64), rng)
		_, final := l.heights()
		truth := l.block(final)
		want := truth.bytes()
		for name, one := range map[string]*node{"a": a, "b": b} {
			if name == "b" && i%4 != 0 { // The second node skips rounds, so that it has to catch up.
				continue
			}
			at, err := one.chain.Finalized(t.Context())
			if err != nil || at != truth.ref() {
				t.Fatalf("reorganisation %d: node %s has finalized %v, %v, want %v", i, name, at, err, truth.ref())
			}
			table, err := one.Table(t.Context(), at)
			if err != nil {
				t.Fatalf("reorganisation %d: node %s: %v", i, name, err)
			}
			if got := tableBytes(table); got != want {
				t.Fatalf("reorganisation %d: node %s reads\n%s\nand a replay gives\n%s", i, name, got, want)
			}
			compared += len(table.Members)
		}
		if members, _ := truth.expected(); len(members) > 0 && last != bytesOf(types.L1Ref{}, 0, members,
			make([]string, len(members))) {
			last, changed = bytesOf(types.L1Ref{}, 0, members, make([]string, len(members))), changed+1
		}
	}
	for _, s := range append(a.chain.Endpoints(), b.chain.Endpoints()...) {
		if !s.Live {
			t.Errorf("an honest provider was dropped: %s", s.Reason)
		}
	}
	t.Logf("%d reorganisations, %d rows compared, the table changed %d times", i, compared, changed)
	if changed < i/2 {
		t.Errorf("the table changed %d times only: the test shows too little", changed)
	}
}

// A table that was cached for a reorged block must not be returned for the new block with the same number.
func TestReaderDoesNotReuseTableOfReorgedBlock(t *testing.T) {
	rng := rand.New(rand.NewPCG(14, 0))
	d, l := simDeployment(t), newSimChain(64, 100, 2)
	for range 80 {
		l.reorganise(0, rng)
	}
	one := newNode(t, d, chain.Config{URLs: []string{newSimRPC(t, d, l).URL}})
	for range 20 {
		head, _ := l.heights()
		old := l.block(head - 3)
		first, err := one.Table(t.Context(), old.ref())
		must(t, err)
		if got := tableBytes(first); got != old.bytes() {
			t.Fatalf("before:\n%s\nwant\n%s", got, old.bytes())
		}
		l.reorganise(10, rng)
		now := l.block(head - 3)
		second, err := one.Table(t.Context(), now.ref())
		must(t, err)
		if got := tableBytes(second); got != now.bytes() {
			t.Fatalf("after:\n%s\nwant\n%s", got, now.bytes())
		}
	}
}
