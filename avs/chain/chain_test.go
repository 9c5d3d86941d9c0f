package chain_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	mathbig "math/big"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/core/types"
)

func big(n int64) *mathbig.Int { return mathbig.NewInt(n) }

type bigInt = mathbig.Int

func tokenAddress(l1 *devl1.L1) common.Address {
	return crypto.CreateAddress(l1.Account(0).Address, 0)
}

// clock is a fake clock that the test advances.
type clock struct{ ms atomic.Int64 }

func (c *clock) now() time.Time          { return time.UnixMilli(c.ms.Load()) }
func (c *clock) advance(d time.Duration) { c.ms.Add(d.Milliseconds()) }

// logBuffer collects log output, and is safe for concurrent use.
type logBuffer struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.String()
}

// newReader returns a Chain, its fake clock and its log output.
func newReader(t *testing.T, cfg chain.Config) (*chain.Chain, *clock, *logBuffer) {
	t.Helper()
	logged, now := new(logBuffer), new(clock)
	cfg.Log, cfg.Now = zerolog.New(logged), now.now
	if cfg.ChainID == 0 {
		cfg.ChainID = devl1.DefaultChainID
	}
	c, err := chain.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c, now, logged
}

func at(t *testing.T, l1 *devl1.L1, number int64) types.L1Ref {
	t.Helper()
	h, err := l1.Client().HeaderByNumber(t.Context(), big(number))
	if err != nil {
		t.Fatal(err)
	}
	return types.L1Ref{Number: h.Number.Uint64(), Hash: types.Hash(h.Hash())}
}

func finalized(t *testing.T, c *chain.Chain, want types.L1Ref) {
	t.Helper()
	got, err := c.Finalized(t.Context())
	if err != nil || got != want {
		t.Fatalf("finalized %v, %v, want %v", got, err, want)
	}
}

// dropped checks that only the given endpoint is dropped, and that the reason contains words.
func dropped(t *testing.T, c *chain.Chain, endpoint int, words string) {
	t.Helper()
	for i, s := range c.Endpoints() {
		if s.Live == (i == endpoint) || !s.Live && !strings.Contains(s.Reason, words) {
			t.Errorf("endpoint %d: live %v, %q", i, s.Live, s.Reason)
		}
	}
}

func TestChainWorksWithOneEndpoint(t *testing.T) {
	l1, _ := ethereum(t, "a")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	finalized(t, c, at(t, l1, 8))
	mine(t, l1, 3)
	finalized(t, c, at(t, l1, 11))
	if header, err := c.Header(t.Context(), at(t, l1, 5).Hash); err != nil || header.Number.Uint64() != 5 {
		t.Fatalf("header by hash: %v, %v", header, err)
	}
}

// The faulty endpoint serves a valid chain with the same ID and a different history.
func TestFinalizedDropsEndpointWithDifferentHistory(t *testing.T) {
	l1, _ := ethereum(t, "a")
	other, _ := ethereum(t, "b")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP(), newProvider(t, l1.HTTP()).URL, other.HTTP()}})
	finalized(t, c, at(t, l1, 8))
	dropped(t, c, 2, "disagrees with the quorum")
}

func TestFinalizedFailsIfTwoEndpointsDisagree(t *testing.T) {
	l1, _ := ethereum(t, "a")
	other, _ := ethereum(t, "b")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP(), other.HTTP()}})
	if _, err := c.Finalized(t.Context()); !errors.Is(err, chain.ErrUnavailable) {
		t.Fatalf("got %v", err)
	}
}

func TestFinalizedRejectsHeaderWithWrongHash(t *testing.T) {
	l1, _ := ethereum(t, "a")
	p := newProvider(t, l1.HTTP())
	p.behave(func(method string, _ []json.RawMessage, result json.RawMessage) json.RawMessage {
		if method != "eth_getBlockByNumber" {
			return result
		}
		return bytes.Replace(result, []byte(`"gasUsed":"0x0"`), []byte(`"gasUsed":"0x1"`), 1)
	}, nil)
	c, _, _ := newReader(t, chain.Config{URLs: []string{p.URL}})
	if _, err := c.Finalized(t.Context()); err == nil || !strings.Contains(err.Error(), "does not hash") {
		t.Fatalf("got %v", err)
	}
}

func TestFinalizedDropsAndRestoresLaggingEndpoint(t *testing.T) {
	l1, _ := ethereum(t, "a")
	slow := newProvider(t, l1.HTTP())
	old, err := json.Marshal(rawBlock(t, l1, "0x3"))
	if err != nil {
		t.Fatal(err)
	}
	slow.behave(func(method string, params []json.RawMessage, result json.RawMessage) json.RawMessage {
		if method == "eth_getBlockByNumber" && string(params[0]) == `"finalized"` {
			return old
		}
		return result
	}, nil)
	c, now, logged := newReader(t, chain.Config{URLs: []string{l1.HTTP(), newProvider(t, l1.HTTP()).URL, slow.URL},
		MaxLag: 3})
	finalized(t, c, at(t, l1, 8))
	dropped(t, c, 2, "endpoint lags")

	slow.behave(nil, nil)
	finalized(t, c, at(t, l1, 8))
	dropped(t, c, 2, "endpoint lags") // Endpoint 2 is still dropped, because its backoff has not ended.
	now.advance(time.Hour)
	finalized(t, c, at(t, l1, 8))
	for i, s := range c.Endpoints() {
		if !s.Live {
			t.Errorf("endpoint %d did not come back: %s", i, s.Reason)
		}
	}
	for _, want := range []string{"temporarily stopped using a faulty Ethereum RPC endpoint",
		"Ethereum RPC endpoint recovered"} {
		if strings.Count(logged.String(), want) != 1 {
			t.Errorf("%q is not logged once:\n%s", want, logged)
		}
	}
}

func rawBlock(t *testing.T, l1 *devl1.L1, number string) map[string]any {
	t.Helper()
	client, err := rpc.DialContext(t.Context(), l1.HTTP())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var block map[string]any
	if err := client.CallContext(t.Context(), &block, "eth_getBlockByNumber", number, false); err != nil {
		t.Fatal(err)
	}
	return block
}

func TestFinalizedRejectsChangedHistory(t *testing.T) {
	l1, _ := ethereum(t, "a")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	c.Trust(at(t, l1, 5))
	finalized(t, c, at(t, l1, 8))

	other, _ := ethereum(t, "b")
	c, _, _ = newReader(t, chain.Config{URLs: []string{other.HTTP()}})
	c.Trust(at(t, l1, 5))
	if _, err := c.Finalized(t.Context()); !errors.Is(err, chain.ErrConflict) {
		t.Fatalf("another chain was taken for the same: %v", err)
	}
	if _, err := c.HeadNumber(t.Context()); !errors.Is(err, chain.ErrConflict) {
		t.Fatalf("the head of another chain was accepted: %v", err)
	}
	c.Trust(at(t, other, 5))
	finalized(t, c, at(t, other, 8))
	if _, err := c.HeadNumber(t.Context()); err != nil {
		t.Fatalf("after the conflict: %v", err)
	}
}

func TestViewReadsOnlyItsBlock(t *testing.T) {
	l1, token := ethereum(t, "a")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	before, after := at(t, l1, 8), at(t, l1, 9)
	mint(t, l1, token, 100)
	opts := &bind.CallOpts{Context: t.Context()}
	for ref, want := range map[types.L1Ref]int64{before: 0, after: 7} {
		if supply, err := caller(t, c.At(ref), l1).TotalSupply(opts); err != nil || supply.Int64() != want {
			t.Errorf("supply at block %d: %v, %v, want %d", ref.Number, supply, err, want)
		}
	}
	if _, err := caller(t, c.At(types.L1Ref{Number: 9, Hash: types.Hash{1}}), l1).TotalSupply(opts); err == nil {
		t.Error("a view of a block that does not exist was answered")
	}
	if err := c.At(after).Require(t.Context(), "the token", tokenAddress(l1)); err != nil {
		t.Error(err)
	}
	if err := c.At(after).Require(t.Context(), "the token", common.Address{9}); err == nil ||
		!strings.Contains(err.Error(), "no contract at") {
		t.Errorf("no contract: %v", err)
	}
}

func TestViewReturnsRevertData(t *testing.T) {
	l1, _ := ethereum(t, "a")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP(), newProvider(t, l1.HTTP()).URL}})
	to := tokenAddress(l1)
	// Call transfer(address,uint256) with more than the balance.
	call := append(common.FromHex("0xa9059cbb"), make([]byte, 64)...)
	call[35], call[67] = 1, 0xff
	_, err := c.At(at(t, l1, 9)).CallContract(t.Context(), geth.CallMsg{From: common.Address{5}, To: &to, Data: call},
		nil)
	var coded rpc.DataError
	if !errors.As(err, &coded) {
		t.Fatalf("got %v", err)
	}
	// ERC20InsufficientBalance(address,uint256,uint256)
	if data, ok := coded.ErrorData().(string); !ok || !strings.HasPrefix(data, "0xe450d38c") {
		t.Fatalf("revert data %v", coded.ErrorData())
	}
	for _, s := range c.Endpoints() {
		if !s.Live {
			t.Errorf("dropped for telling the truth: %s", s.Reason)
		}
	}
}

func TestLogsRejectsTruncatedResponse(t *testing.T) {
	l1, token := ethereum(t, "a")
	mint(t, l1, token, 3)
	cut := newProvider(t, l1.HTTP())
	cut.behave(func(method string, _ []json.RawMessage, result json.RawMessage) json.RawMessage {
		var logs []json.RawMessage
		if method != "eth_getLogs" || json.Unmarshal(result, &logs) != nil {
			return result
		}
		out, err := json.Marshal(logs[:len(logs)-1])
		if err != nil {
			return result
		}
		return out
	}, nil)
	// One provider omits logs, so a quorum of three must fail. A quorum of two must return all logs.
	query := geth.FilterQuery{Addresses: []common.Address{tokenAddress(l1)}, FromBlock: big(0), ToBlock: big(11)}
	urls := []string{cut.URL, l1.HTTP(), newProvider(t, l1.HTTP()).URL}
	strict, _, _ := newReader(t, chain.Config{URLs: urls, Quorum: 3})
	if logs, err := strict.Logs(t.Context(), query); !errors.Is(err, chain.ErrUnavailable) {
		t.Fatalf("three of three agreed on %d logs, %v", len(logs), err)
	}
	c, _, _ := newReader(t, chain.Config{URLs: urls})
	logs, err := c.Logs(t.Context(), query)
	if err != nil || len(logs) != 2 {
		t.Fatalf("%d logs, %v, want 2", len(logs), err)
	}
}

// Some clients omit the block timestamp from logs. Consensus does not cover that field.
func TestLogsIgnoresBlockTimestamps(t *testing.T) {
	l1, token := ethereum(t, "a")
	mint(t, l1, token, 8)
	other := newProvider(t, l1.HTTP())
	other.behave(func(method string, _ []json.RawMessage, result json.RawMessage) json.RawMessage {
		var logs []map[string]any
		if method != "eth_getLogs" || json.Unmarshal(result, &logs) != nil {
			return result
		}
		for _, l := range logs {
			delete(l, "blockTimestamp")
		}
		out, err := json.Marshal(logs)
		if err != nil {
			return result
		}
		return out
	}, nil)
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP(), other.URL}})
	logs, err := c.Logs(t.Context(), geth.FilterQuery{Addresses: []common.Address{tokenAddress(l1)}, FromBlock: big(0),
		ToBlock: big(11)})
	if err != nil || len(logs) != 2 {
		t.Fatalf("%d logs, %v, want 2", len(logs), err)
	}
}

func TestWatchFollowsAndEnds(t *testing.T) {
	l1, _ := ethereum(t, "a")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}, Interval: time.Millisecond})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	heads := c.Watch(ctx)
	if first := <-heads; first != at(t, l1, 8) {
		t.Fatalf("first %v", first)
	}
	mine(t, l1, 5)
	want := at(t, l1, 13)
	for ref := range heads {
		if ref == want {
			cancel()
		}
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		t.Fatal("the newest block was not reported")
	}
}

func TestChainErrorsNameTheCauseWithoutSecrets(t *testing.T) {
	l1, _ := ethereum(t, "a")
	host := strings.TrimPrefix(l1.HTTP(), "http://")
	cases := map[string]struct {
		cfg  chain.Config
		want string
	}{
		"nobody there": {chain.Config{URLs: []string{"http://me:hunter22@127.0.0.1:1/v3/SECRETKEY?token=SECRETKEY"}},
			"127.0.0.1:1"},
		"no websocket": {chain.Config{URLs: []string{"ws://me:hunter22@127.0.0.1:1/v3/SECRETKEY"}}, "check the URLs"},
		"wrong chain": {chain.Config{URLs: []string{"http://me:hunter22@" + host + "/?key=SECRETKEY"}, ChainID: 5},
			"serves chain 31337, not 5"},
		"wrong path": {chain.Config{URLs: []string{"http://" + host + "/SECRETKEY"}}, "404"},
		"not a JSON-RPC": {chain.Config{URLs: []string{newProvider(t, "http://127.0.0.1:1").URL + "/SECRETKEY"}},
			"502"},
	}
	for name, k := range cases {
		t.Run(name, func(t *testing.T) {
			c, _, logged := newReader(t, k.cfg)
			_, err := c.Finalized(t.Context())
			if !errors.Is(err, chain.ErrUnavailable) || !strings.Contains(err.Error(), k.want) {
				t.Errorf("%q does not say %q", err, k.want)
			}
			for _, text := range []string{err.Error(), logged.String(), c.Endpoints()[0].Endpoint,
				c.Endpoints()[0].Reason} {
				if strings.Contains(text, "SECRETKEY") || strings.Contains(text, "hunter22") {
					t.Errorf("a secret got out: %s", text)
				}
			}
		})
	}
}

func TestNewReportsAllConfigurationErrors(t *testing.T) {
	_, err := chain.New(chain.Config{URLs: []string{"ftp://a/SECRETKEY", "nonsense", "http://b/SECRETKEY",
		"http://b/SECRETKEY"}, Quorum: 9})
	if err == nil {
		t.Fatal("accepted")
	}
	for _, want := range []string{"RPC 1 is not", "RPC 2 is not a valid URL", "twice", "no chain id", "quorum 9 of 4"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q does not say %q", err, want)
		}
	}
	if strings.Contains(err.Error(), "SECRETKEY") {
		t.Errorf("a secret got out: %v", err)
	}
}
