package poster

import (
	"context"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"
)

// scriptedEndpoint is an endpoint with responses that the test sets.
type scriptedEndpoint struct {
	id      int64
	height  int64
	failure error
	gas     error
	receipt *types.Receipt
	hangs   bool
	got     []common.Hash
}

func (s *scriptedEndpoint) say(ctx context.Context) error {
	if s.hangs {
		<-ctx.Done()
		return ctx.Err()
	}
	return s.failure
}

func (s *scriptedEndpoint) ChainID(ctx context.Context) (*big.Int, error) {
	return big.NewInt(s.id), s.say(ctx)
}

func (s *scriptedEndpoint) HeaderByNumber(ctx context.Context, _ *big.Int) (*types.Header, error) {
	return &types.Header{Number: big.NewInt(s.height)}, s.say(ctx)
}

func (s *scriptedEndpoint) NonceAt(ctx context.Context, _ common.Address, _ *big.Int) (uint64, error) {
	return uint64(s.height), s.say(ctx)
}

func (s *scriptedEndpoint) SuggestGasTipCap(ctx context.Context) (*big.Int, error) {
	return big.NewInt(s.height), s.say(ctx)
}

func (s *scriptedEndpoint) EstimateGas(ctx context.Context, _ ethereum.CallMsg) (uint64, error) {
	return uint64(s.height), errors.Join(s.say(ctx), s.gas)
}

func (s *scriptedEndpoint) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	if err := s.say(ctx); err != nil {
		return err
	}
	s.got = append(s.got, tx.Hash())
	return nil
}

func (s *scriptedEndpoint) TransactionReceipt(ctx context.Context, _ common.Hash) (*types.Receipt, error) {
	if err := s.say(ctx); err != nil {
		return nil, err
	}
	if s.receipt == nil {
		return nil, ethereum.NotFound
	}
	return s.receipt, nil
}

func several(t *testing.T, members ...*scriptedEndpoint) *Endpoints {
	t.Helper()
	var list []Endpoint
	for i, e := range members {
		list = append(list, Endpoint{Name: string(rune('a' + i)), Chain: e})
	}
	s, err := NewEndpoints(time.Minute, zerolog.Nop(), list...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestEndpointsPreferUpToDateEndpoint(t *testing.T) {
	for name, c := range map[string]struct {
		members []*scriptedEndpoint
		want    int64
	}{
		"the first of two that agree": {[]*scriptedEndpoint{{height: 10}, {height: 11}}, 10},
		"dead":                        {[]*scriptedEndpoint{{failure: errors.New("refused")}, {height: 11}}, 11},
		"hanging":                     {[]*scriptedEndpoint{{hangs: true}, {height: 11}}, 11},
		"frozen":                      {[]*scriptedEndpoint{{height: 10}, {height: 99}}, 99},
		"one of three claims a great height": {[]*scriptedEndpoint{{height: 1_000_000}, {height: 50}, {height: 51}},
			50},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := several(t, c.members...)
				h, err := s.HeaderByNumber(t.Context(), nil)
				if err != nil || h.Number.Int64() != c.want {
					t.Fatalf("head %v, %v, want %d", h, err, c.want)
				}
				if n, err := s.NonceAt(t.Context(), common.Address{}, nil); err != nil || int64(n) != c.want {
					t.Errorf("nonce from the endpoint at %d (%v), want %d", n, err, c.want)
				}
			})
		})
	}
}

func TestEndpointsReuseRecoveredEndpoint(t *testing.T) {
	a, b := &scriptedEndpoint{height: 10, failure: errors.New("refused")}, &scriptedEndpoint{height: 10}
	s := several(t, a, b)
	for _, want := range []string{"b", "b"} {
		if _, err := s.HeaderByNumber(t.Context(), nil); err != nil || s.group.Available()[0].Name != want {
			t.Fatalf("first is %s, %v", s.group.Available()[0].Name, err)
		}
	}
	a.failure = nil
	b.failure = errors.New("refused")
	if _, err := s.HeaderByNumber(t.Context(), nil); err != nil || s.group.Available()[0].Name != "a" {
		t.Fatalf("first is %s, %v", s.group.Available()[0].Name, err)
	}
}

func TestEndpointsSendToAll(t *testing.T) {
	a, b, c := &scriptedEndpoint{}, &scriptedEndpoint{failure: errors.New("refused")}, &scriptedEndpoint{}
	s := several(t, a, b, c)
	if err := s.SendTransaction(t.Context(), types.NewTx(&types.DynamicFeeTx{})); err != nil || len(a.got) != 1 ||
		len(c.got) != 1 {
		t.Fatalf("%v, %d and %d", err, len(a.got), len(c.got))
	}
	a.failure, c.failure = b.failure, errors.New("replacement transaction underpriced")
	if err := s.SendTransaction(t.Context(), types.NewTx(&types.DynamicFeeTx{})); err == nil ||
		!strings.Contains(err.Error(), "underpriced") {
		t.Fatalf("nobody took it: %v", err)
	}
}

func TestEndpointsIgnoreRevertFromOneEndpoint(t *testing.T) {
	s := several(t, &scriptedEndpoint{gas: errors.New("execution reverted: NotNewer")}, &scriptedEndpoint{height: 7})
	if gas, err := s.EstimateGas(t.Context(), ethereum.CallMsg{}); err != nil || gas != 7 {
		t.Fatalf("%d, %v", gas, err)
	}
	s = several(t, &scriptedEndpoint{gas: errors.New("execution reverted: NotNewer")},
		&scriptedEndpoint{failure: errors.New("refused")})
	if _, err := s.EstimateGas(t.Context(), ethereum.CallMsg{}); !Reverts(err) {
		t.Fatalf("a revert is hidden: %v", err)
	}
	s = several(t, &scriptedEndpoint{failure: errors.New("refused")})
	if _, err := s.EstimateGas(t.Context(), ethereum.CallMsg{}); err == nil || Reverts(err) {
		t.Fatalf("a dead endpoint counts as a revert: %v", err)
	}
}

func TestEndpointsRejectConflictingReceipts(t *testing.T) {
	at := func(b byte) *types.Receipt { return &types.Receipt{BlockHash: common.Hash{b}} }
	if _, err := several(t, &scriptedEndpoint{receipt: at(1)}, &scriptedEndpoint{receipt: at(2)}).
		TransactionReceipt(t.Context(), common.Hash{}); err == nil || errors.Is(err, ethereum.NotFound) {
		t.Fatalf("two branches: %v", err)
	}
	if r, err := several(t, &scriptedEndpoint{}, &scriptedEndpoint{receipt: at(2)}).TransactionReceipt(t.Context(),
		common.Hash{}); err != nil || r == nil {
		t.Fatalf("one endpoint is behind: %v", err)
	}
	if _, err := several(t, &scriptedEndpoint{}, &scriptedEndpoint{failure: errors.New("refused")}).
		TransactionReceipt(t.Context(), common.Hash{}); !errors.Is(err, ethereum.NotFound) {
		t.Fatalf("a dead endpoint hides that there is none: %v", err)
	}
}

func TestEndpointsRejectDifferentChains(t *testing.T) {
	if _, err := several(t, &scriptedEndpoint{id: 1}, &scriptedEndpoint{id: 2}).ChainID(t.Context()); err == nil {
		t.Fatal("two chains at a time")
	}
	if id, err := several(t, &scriptedEndpoint{id: 1, failure: errors.New("refused")}, &scriptedEndpoint{id: 2}).
		ChainID(t.Context()); err != nil || id.Int64() != 2 {
		t.Fatalf("%v, %v", id, err)
	}
}

// relay is a fake block builder that does not share the transactions that it receives.
type relay struct {
	got     []*types.Transaction
	failure error
}

func (r *relay) SendTransaction(_ context.Context, tx *types.Transaction) error {
	r.got = append(r.got, tx)
	return r.failure
}

func TestPosterHidesPrivateJobUntilPublicAfter(t *testing.T) {
	w := newTestChain(t)
	w.kill()
	builder := &relay{}
	cfg := w.config()
	cfg.Relay, cfg.PublicAfter = builder, 3
	p, err := Open(cfg, w.wire, FromKey(w.key), zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	w.p = p
	hidden := Job{ID: common.Hash{1}, To: counter, Private: true}
	if err := w.p.Submit(t.Context(), hidden); err != nil {
		t.Fatal(err)
	}
	w.step()
	w.mine(2)
	if w.wire.sent != 0 || len(builder.got) < 2 {
		t.Fatalf("%d public sends while the relay has time, %d to the relay", w.wire.sent, len(builder.got))
	}
	w.mine(1)
	if w.wire.sent == 0 {
		t.Fatal("still hidden after the relay's time")
	}
	w.mine(4)
	w.want(hidden.ID, Confirmed)
	if w.effects() != 1 || w.nonce() != 1 {
		t.Fatalf("effects %d, nonce %d", w.effects(), w.nonce())
	}
	open := w.submit(2, "")
	before := w.wire.sent
	w.step()
	w.want(open, Sent)
	if w.wire.sent != before+1 {
		t.Fatal("a public job was hidden")
	}
}

func TestOpenLocksTheKeyFile(t *testing.T) {
	w := newTestChain(t)
	w.kill()
	key := filepath.Join(w.dir, "key.json")
	if err := os.WriteFile(key, []byte("{}"), 0o400); err != nil {
		t.Fatal(err)
	}
	signer := FromKey(w.key)
	signer.File = key
	one, err := Open(Config{Journal: filepath.Join(w.dir, "one", "posts.json")}, w.wire, signer, zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Open(Config{Journal: filepath.Join(w.dir, "two", "posts.json")}, w.wire, signer,
		zerolog.Nop()); err == nil || !strings.Contains(err.Error(), "with this key") {
		t.Fatalf("two processes own one key: %v", err)
	}
	if err := one.Close(); err != nil {
		t.Fatal(err)
	}
	two, err := Open(Config{Journal: filepath.Join(w.dir, "two", "posts.json")}, w.wire, signer, zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	if err := two.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestEndpointsIgnoreSuccessOfAnEndpointThatIsBehind(t *testing.T) {
	current := &scriptedEndpoint{height: 99, gas: errors.New("execution reverted: NotNewer")}
	s := several(t, &scriptedEndpoint{height: 10}, current)
	if _, err := s.HeaderByNumber(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := s.EstimateGas(t.Context(), ethereum.CallMsg{}); !Reverts(err) {
		t.Errorf("the simulation used outdated state: %v", err)
	}
	current.failure = errors.New("replacement transaction underpriced")
	if err := s.SendTransaction(t.Context(), types.NewTx(&types.DynamicFeeTx{})); !errors.Is(err, current.failure) {
		t.Errorf("the rejection is hidden: %v", err)
	}
}
