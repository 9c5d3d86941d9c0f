package newrollup

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func TestOutputWritesAnArchiveForEveryCombinationOfOptions(t *testing.T) {
	sale := &derive.Sale{Marketplace: common.Address{9}, Seller: common.Address{8}, Namespace: 5, RoundZero: 1,
		RoundSeconds: 12}
	for name, c := range map[string]struct {
		options     Params
		start, from types.Height
	}{
		"plain":           {Params{}, 10_500, 10_500},
		"sale":            {Params{Sale: sale}, 10_500, 10_500},
		"encrypted":       {Params{Encrypted: true}, 10_500, 9001},
		"blobs":           {Params{Blobs: true}, 10_500, 9001},
		"fair":            {Params{FairOrder: true}, 10_500, 7001},
		"both":            {Params{Encrypted: true, FairOrder: true}, 10_500, 7001},
		"a young network": {Params{Encrypted: true, FairOrder: true}, 500, 1},
	} {
		for _, want := range [][]types.NamespaceID{{77}, {77, 78}} {
			p, n := validParams(), mainnetTiming()
			p.Sale, p.Encrypted, p.FairOrder = c.options.Sale, c.options.Encrypted, c.options.FairOrder
			p.Blobs = c.options.Blobs
			p.Chains, n.StartHeight = append(p.Chains, NewChain(1, 9002, 78))[:len(want)], c.start
			if p.Sale != nil {
				want = append(want, sale.Namespace)
			}
			plan, err := NewPlan(p, n)
			must(t, err)
			genesis, err := plan.buildGenesis([]common.Address{{0xa}, {0xb}})
			must(t, err)
			out := Output{Dir: t.TempDir(), Listen: "127.0.0.1:8645", L1RPC: []string{"https://l1.example"},
				Operators: []string{"http://operator.example"}, EpochBlocks: 1000}
			must(t, out.Write([]Created{{Chain: p.Chains[0], Genesis: genesis[0]}}))
			cfg, err := node.LoadConfig(filepath.Join(out.Dir, archiveFile))
			must(t, err)
			if !slices.Equal(cfg.Keep.Namespaces, want) || cfg.Keep.From != c.from || cfg.Keep.Blocks != 0 ||
				cfg.Keep.Blobs != p.Blobs {
				t.Errorf("%s: the archive keeps %+v, want %d from height %d", name, cfg.Keep, want, c.from)
			}
		}
	}
}
