package contracts_test

import (
	"encoding/json"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/core/bls"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// forgeFixture describes the initial state of the Solidity invariant tests: the addresses of the contracts and
// operators, and the keys to sign with. The state itself is written separately, as genesis allocations.
type forgeFixture struct {
	Block      uint64           `json:"block"`
	Timestamp  uint64           `json:"timestamp"`
	AVS        common.Address   `json:"avs"`
	Light      common.Address   `json:"light"`
	Slasher    common.Address   `json:"slasher"`
	Treasury   common.Address   `json:"treasury"`
	Core       common.Address   `json:"allocation_manager"`
	Delegation common.Address   `json:"delegation_manager"`
	Manager    common.Address   `json:"strategy_manager"`
	Owner      common.Address   `json:"owner"`
	Strategies []common.Address `json:"strategies"` // One strategy for each operator set.
	Token      common.Address   `json:"token"`      // The token of the second strategy.
	Members    []common.Address `json:"members"`    // In the order of the first stake table.
	Stakers    []common.Address `json:"stakers"`    // The account that delegates to each member.
	Secrets    []hexutil.Bytes  `json:"secrets"`
	G1         []*hexutil.Big   `json:"g1"` // Two words per member.
	G2         []*hexutil.Big   `json:"g2"` // Four words per member.
	// Subsets has the aggregate G2 key of every subset of the members, indexed by bitmap. The empty subset has zero.
	// The list is repeated with 1 to 5 added to the secret, for subsets in which members have rotated their keys.
	Subsets []*hexutil.Big `json:"subsets"`
	Weight  uint64         `json:"weight"` // The weight of each member.
}

type allocation struct {
	// Balance must be present, or forge assumes a different format and loads nothing.
	Balance *hexutil.Big                `json:"balance"`
	Nonce   hexutil.Uint64              `json:"nonce,omitempty"`
	Code    hexutil.Bytes               `json:"code,omitempty"`
	Storage map[common.Hash]common.Hash `json:"storage,omitempty"`
}

// TestForgeWorld writes the initial state of the Solidity invariant tests to the directory FORGE_WORLD, which
// contracts/build.sh --check sets, or otherwise to a temporary one. It checks that the dump matches the chain.
func TestForgeWorld(t *testing.T) {
	testsize.Slow(t)
	dir := os.Getenv("FORGE_WORLD")
	if dir == "" {
		dir = t.TempDir()
	}
	// The handler in test/invariant posts checkpoints without consistency proofs. The one in test/coalition replaces
	// the light client with a strict one.
	o := options(1, 1, delay)
	o.PlainCheckpoints = true
	w := newFixtureOf(t, o)
	c := w.run(100, 100, 100, 100, 100)
	for i := range avs.OperatorIndex(c.table.N()) {
		op := c.operator(i)
		tx, err := w.joinSetOne(op)
		w.sent("join set 1", tx, err)
		w.delegate(signer(t, w.l1, 30+int(i)), op, 1000)
	}
	allocs := w.dump()
	for _, at := range []common.Address{w.core.AllocationManager, w.core.DelegationManager, w.core.KeyRegistrar,
		w.avsAt, w.lightClientAt, w.slasherAt} {
		code, err := w.client.CodeAt(t.Context(), at, nil)
		if a := allocs[at]; err != nil || a == nil || string(a.Code) != string(code) {
			t.Errorf("the code of %s is not in the dump, %v", at, err)
		}
	}
	head, err := w.client.HeaderByNumber(t.Context(), nil)
	must(t, err)
	slot, err := w.client.StorageAt(t.Context(), w.lightClientAt, common.BigToHash(big.NewInt(1)), nil)
	if err != nil || allocs[w.lightClientAt].Storage[common.BigToHash(big.NewInt(1))] != common.BytesToHash(slot) {
		t.Errorf("slot 1 of the light client is %x on chain, %v", slot, err)
	}
	must(t, os.MkdirAll(dir, 0o755))
	writeJSON(t, filepath.Join(dir, "allocs.json"), allocs)
	writeJSON(t, filepath.Join(dir, "world.json"), w.forgeFixture(c, head.Number.Uint64(), head.Time))
}

func writeJSON(t testing.TB, path string, v any) {
	t.Helper()
	raw, err := json.Marshal(v)
	must(t, err)
	must(t, os.WriteFile(path, raw, 0o600))
}

func (w *fixture) forgeFixture(c *chain, block, timestamp uint64) forgeFixture {
	f := forgeFixture{
		Block: block, Timestamp: timestamp, AVS: w.avsAt, Light: w.lightClientAt, Slasher: w.slasherAt,
		Treasury: w.treasuryAt,
		Core:     w.core.AllocationManager, Delegation: w.core.DelegationManager, Manager: w.core.StrategyManager,
		Owner:      w.owner.From,
		Strategies: []common.Address{w.strategies[0], w.lsts[0]}, Token: w.tokensAt[1],
		Weight: uint64(c.table.Member(0).Weight),
	}
	words := func(b []byte) (out []*hexutil.Big) {
		for ; len(b) > 0; b = b[32:] {
			out = append(out, (*hexutil.Big)(new(big.Int).SetBytes(b[:32])))
		}
		return out
	}
	for i := range avs.OperatorIndex(c.table.N()) {
		m := c.table.Member(i)
		g1, g2 := m.Key.G1(), m.Key.G2()
		f.Members = append(f.Members, common.Address(m.Operator))
		f.Stakers = append(f.Stakers, signer(w.t, w.l1, 30+int(i)).From)
		f.Secrets = append(f.Secrets, c.signer[m.Operator].Bytes())
		f.G1, f.G2 = append(f.G1, words(g1[:])...), append(f.G2, words(g2[:])...)
	}
	one, err := bls.SecretKeyFromBytes(common.Hash{31: 1}.Bytes())
	must(w.t, err)
	for subset := range (c.table.N() + 1) << c.table.N() {
		keys := slices.Repeat([]*bls.PublicKey{one.Public()}, subset>>c.table.N())
		for i := range c.table.N() {
			if subset>>i&1 == 1 {
				m := c.table.Member(avs.OperatorIndex(i))
				keys = append(keys, m.Key)
			}
		}
		var g2 [128]byte
		if len(keys) != 0 {
			sum := bls.AggregateKeys(keys...)
			g2 = sum.G2()
		}
		f.Subsets = append(f.Subsets, words(g2[:])...)
	}
	return f
}

// dump reconstructs the current state from the traces of all transactions so far.
func (w *fixture) dump() map[common.Address]*allocation {
	w.t.Helper()
	type account struct {
		Balance *hexutil.Big                `json:"balance"`
		Nonce   uint64                      `json:"nonce"`
		Code    hexutil.Bytes               `json:"code"`
		Storage map[common.Hash]common.Hash `json:"storage"`
	}
	head, err := w.client.BlockNumber(w.t.Context())
	must(w.t, err)
	out := map[common.Address]*allocation{}
	for n := uint64(1); n <= head; n++ {
		var traces []struct {
			Result struct {
				Pre  map[common.Address]account `json:"pre"`
				Post map[common.Address]account `json:"post"`
			} `json:"result"`
		}
		err := w.client.Client().CallContext(w.t.Context(), &traces, "debug_traceBlockByNumber", hexutil.Uint64(n),
			map[string]any{"tracer": "prestateTracer", "tracerConfig": map[string]any{"diffMode": true}})
		must(w.t, err)
		for _, tr := range traces {
			for at, before := range tr.Result.Pre {
				if a := out[at]; a != nil {
					for slot := range before.Storage { // Slots that are still nonzero are set again below.
						delete(a.Storage, slot)
					}
				}
			}
			for at, after := range tr.Result.Post {
				a := out[at]
				if a == nil {
					a = &allocation{Balance: new(hexutil.Big), Storage: map[common.Hash]common.Hash{}}
					out[at] = a
				}
				if after.Balance != nil {
					a.Balance = after.Balance
				}
				if after.Nonce != 0 {
					a.Nonce = hexutil.Uint64(after.Nonce)
				}
				if len(after.Code) != 0 {
					a.Code = after.Code
				}
				for slot, value := range after.Storage {
					a.Storage[slot] = value
				}
			}
		}
	}
	return out
}

// EspressoAVS is upgradeable, so fields may only be appended to its storage. This test checks that the committed layout
// lists the existing fields in order. contracts/build.sh --check compares that file with the compiler's layout.
func TestStorageLayoutIsPinned(t *testing.T) {
	raw, err := os.ReadFile("testdata/storage-layout.txt")
	must(t, err)
	last := -1
	for _, field := range []string{"keys", "joined", "sockets", "multipliers", "minimumStake", "capacity", "setIds",
		"joins", "leaves", "leavings", "ejections", "steward"} {
		at := strings.Index(string(raw), " "+field+" ")
		if at <= last {
			t.Errorf("%s is missing or out of order", field)
		}
		last = at
	}
}
