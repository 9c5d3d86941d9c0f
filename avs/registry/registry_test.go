package registry_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// The subtests only read, so they share one chain.
func TestStartedChain(t *testing.T) {
	w := newTestChain(t, 100, 300, 200)
	w.start()
	for _, law := range []struct {
		name string
		test func(*testing.T, *testChain)
	}{
		{"genesis is what the contract fixed", testGenesisIsWhatTheContractFixed},
		{"genesis is the same for everybody", testGenesisIsTheSameForEverybody},
		{"genesis twice is genesis once", testGenesisTwiceIsGenesisOnce},
		{"forged events are a mismatch", testForgedEventsAreAMismatch},
		{"operators show stake, socket and key", testOperatorsShowStakeSocketAndKey},
		{"mistakes get a sentence", testMistakesGetASentence},
	} {
		t.Run(law.name, func(t *testing.T) { law.test(t, w) })
	}
}

func testGenesisIsWhatTheContractFixed(t *testing.T, w *testChain) {
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)

	if s.Domain != w.d.Domain() {
		t.Errorf("domain %v", s.Domain)
	}
	weight := make(map[types.Address]types.Weight)
	for i, tokens := range []types.Weight{100, 300, 200} {
		// Half of the stake is allocated, and weights are in gwei.
		weight[types.Address(w.Account(i+1).Address)] = tokens / 2 * 1e9
	}
	if len(s.Table) != 3 || len(s.Sockets) != 3 {
		t.Fatalf("%d members, %d sockets", len(s.Table), len(s.Sockets))
	}
	for i, m := range s.Table {
		if m.Weight != weight[m.Operator] {
			t.Errorf("operator %s weighs %d, want %d", m.Operator, m.Weight, weight[m.Operator])
		}
		if !m.Key.Equal(w.keys[m.Operator].Public()) {
			t.Errorf("operator %s has another key", m.Operator)
		}
		if i > 0 && bytes.Compare(s.Table[i-1].Operator[:], m.Operator[:]) >= 0 {
			t.Error("the table is not in ascending order")
		}
		for k := 1; k <= 3; k++ {
			if types.Address(w.Account(k).Address) == m.Operator && s.Sockets[i] != socket(k) {
				t.Errorf("operator %s listens on %q", m.Operator, s.Sockets[i])
			}
		}
	}
	for _, epoch := range []types.Epoch{0, 1} {
		c, err := s.Committee(epoch)
		if err != nil || c.Epoch() != epoch || c.Commitment() != s.Genesis.Table || c.Seed() != s.Genesis.Seed {
			t.Errorf("committee of epoch %d: %v", epoch, err)
		}
	}
	if _, err := s.Committee(2); err == nil {
		t.Error("the genesis table serves no other epoch")
	}

	at, err := w.chain.Finalized(t.Context())
	must(t, err)
	f, err := registry.LightClient(t.Context(), w.chain, w.d, at)
	if err != nil || f.Height != 0 || f.Block != s.Block.Hash() || f.L1Block != s.Genesis.L1.Number+1 {
		t.Errorf("light client %+v, %v, genesis %s", f, err, s.Block.Hash())
	}
	points, err := registry.Checkpoints(t.Context(), w.chain, w.d, 0, at)
	if err != nil || len(points) != 0 {
		t.Errorf("checkpoints %v, %v", points, err)
	}
}

// Nodes with different providers must get identical tables, regardless of when they read them.
func testGenesisIsTheSameForEverybody(t *testing.T, w *testChain) {
	first, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	must(t, w.Mine(10))
	later, err := registry.Genesis(t.Context(), w.reader(w.HTTP(), w.WS()), w.d)
	must(t, err)
	if later.Genesis != first.Genesis || later.Params != first.Params || later.Window != first.Window ||
		later.Block.Hash() != first.Block.Hash() || !slices.Equal(later.Sockets, first.Sockets) {
		t.Errorf("%+v and %+v", later.Genesis, first.Genesis)
	}
}

func TestGenesisWaitsForTheStartToBeFinal(t *testing.T) {
	w := newTestChain(t, 100)
	must(t, w.Mine(int(w.Finality())))
	if _, err := registry.Genesis(t.Context(), w.chain, w.d); !errors.Is(err, registry.ErrNotStarted) {
		t.Fatalf("before the start: %v", err)
	}
	at, err := w.chain.Finalized(t.Context())
	must(t, err)
	if _, err := registry.LightClient(t.Context(), w.chain, w.d, at); !errors.Is(err, registry.ErrNotStarted) {
		t.Fatalf("light client before the start: %v", err)
	}
	// Require a total weight of 51 tokens, although only 50 are allocated.
	err = deploy.Genesis(t.Context(), w.Client(), w.owner, w.d, 51e9)
	if err == nil || !strings.Contains(err.Error(), "StakeTooLow") {
		t.Fatalf("too little stake: %v", err)
	}
	must(t, deploy.Genesis(t.Context(), chaintest.CappedClient{Client: w.Client()}, w.owner, w.d, 1))
	if _, err := registry.Genesis(t.Context(), w.chain, w.d); !errors.Is(err, registry.ErrNotStarted) {
		t.Fatalf("started, but not final: %v", err)
	}
	must(t, w.Mine(int(w.Finality())))
	if _, err := registry.Genesis(t.Context(), w.chain, w.d); err != nil {
		t.Fatal(err)
	}
}

func testGenesisTwiceIsGenesisOnce(t *testing.T, w *testChain) {
	before, err := w.Client().NonceAt(t.Context(), w.owner.From, nil)
	must(t, err)
	must(t, deploy.Genesis(t.Context(), w.Client(), w.owner, w.d, 1))
	after, err := w.Client().NonceAt(t.Context(), w.owner.From, nil)
	must(t, err)
	if before != after {
		t.Fatal("a started light client was sent something")
	}
}

// Anyone can add operators to the light client's stake snapshot, in any order, and deploy.Genesis must continue from
// there.
func TestGenesisContinuesPartialSnapshot(t *testing.T) {
	w := newTestChain(t, 100, 200, 300)
	members := []common.Address{w.Account(1).Address, w.Account(2).Address, w.Account(3).Address}
	slices.SortFunc(members, func(a, b common.Address) int { return a.Cmp(b) })
	light, err := bindings.NewLightClient(w.d.LightClient, w.Client())
	must(t, err)
	w.sent(light.Snapshot(w.owner, members[1:2]))
	w.start()
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	if err != nil || len(s.Table) != 3 {
		t.Fatalf("%v", err)
	}
}

// The light client's Started event identifies the stake snapshot that it used, so earlier and later snapshots have no
// effect on the genesis.
func TestGenesisIgnoresOtherSnapshots(t *testing.T) {
	w := newTestChain(t, 100, 200)
	light, err := bindings.NewLightClient(w.d.LightClient, w.Client())
	must(t, err)
	all := []common.Address{w.Account(1).Address, w.Account(2).Address}
	w.sent(light.Snapshot(w.owner, all))
	w.start()
	w.sent(light.Snapshot(w.owner, all))
	must(t, w.Mine(int(w.Finality())))
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	if err != nil || len(s.Table) != 2 {
		t.Fatalf("%v", err)
	}
}

// The table's commitment must expose a forged weight in the logs, even if there is only one provider.
func testForgedEventsAreAMismatch(t *testing.T, w *testChain) {
	weight := func(tokens uint64) []byte { return fmt.Appendf(nil, "%064x", tokens*1e9) }
	liar := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		resp, err := http.Post(w.HTTP(), "application/json", bytes.NewReader(body)) //nolint:noctx // the test ends the chain behind
		if err != nil {
			return
		}
		defer resp.Body.Close()
		answer, err := io.ReadAll(resp.Body)
		if err != nil {
			return
		}
		if bytes.Contains(body, []byte("eth_getLogs")) {
			answer = bytes.ReplaceAll(answer, weight(50), weight(51))
		}
		rw.Header().Set("Content-Type", "application/json")
		rw.Write(answer)
	}))
	defer liar.Close()
	if _, err := registry.Genesis(t.Context(), w.reader(liar.URL), w.d); !errors.Is(err, registry.ErrMismatch) {
		t.Fatalf("got %v", err)
	}
}

func testOperatorsShowStakeSocketAndKey(t *testing.T, w *testChain) {
	got, err := registry.Operators(t.Context(), w.chain, w.d, w.head())
	must(t, err)
	if len(got) != 3 {
		t.Fatalf("%d operators", len(got))
	}
	for _, o := range got {
		i := 1
		for o.Address != types.Address(w.Account(i).Address) {
			i++
		}
		tokens := []types.Weight{50, 150, 100}[i-1]
		if o.Weight != tokens*1e9 || o.Socket != socket(i) || o.KeyHash != w.keys[o.Address].Public().Hash() ||
			o.JoinedBlock == 0 {
			t.Errorf("operator %d: %+v", i, o)
		}
		if len(o.Stakes) != 2 || o.Stakes[tokenStake].Allocated != 5e17 || o.Stakes[tokenStake].Slashed != 0 ||
			new(big.Int).Div(o.Stakes[tokenStake].Slashable, big.NewInt(1e9)).Uint64() != uint64(o.Weight) {
			t.Errorf("stakes of operator %d: %+v", i, o.Stakes)
		}
	}
}

func testMistakesGetASentence(t *testing.T, w *testChain) {
	elsewhere := *w.d
	elsewhere.LightClient = common.Address{9}
	if _, err := registry.Genesis(t.Context(), w.chain, &elsewhere); err == nil || !strings.Contains(err.Error(),
		"no contract at") {
		t.Errorf("wrong address: %v", err)
	}
	other := *w.d
	other.ChainID = 1
	if _, err := registry.Genesis(t.Context(), w.chain, &other); err == nil || !strings.Contains(err.Error(),
		"same chain") {
		t.Errorf("wrong chain: %v", err)
	}
	nobody, err := chain.New(chain.Config{URLs: []string{"http://127.0.0.1:1/KEY12345"}, ChainID: w.ChainID()})
	must(t, err)
	if _, err := registry.Genesis(t.Context(), nobody, w.d); !errors.Is(err, chain.ErrUnavailable) ||
		strings.Contains(err.Error(), "KEY12345") {
		t.Errorf("no RPC: %v", err)
	}
}
