package chain_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// mainnet is an in-memory RPC whose chain advances with the clock. It has a block every 12 seconds, and finalizes 32
// blocks at a time, 64 to 96 blocks behind the head.
type mainnet struct {
	began time.Time

	mu          sync.Mutex
	headerCache []*gethtypes.Header
	asked       map[string]int // Number of calls per method, counting each call in a batch.
	posts       int
}

const slot = 12 * time.Second

// head returns the latest block number, and age returns the time since its epoch started.
func (m *mainnet) head() int          { return 200 + int(time.Since(m.began)/slot) }
func (m *mainnet) age() time.Duration { return time.Duration(m.head()%32) * slot }

func (m *mainnet) final() int { return m.head()/32*32 - 64 }

// block returns a header, which it creates on first use.
func (m *mainnet) block(n int) *gethtypes.Header {
	for len(m.headerCache) <= n {
		number := len(m.headerCache)
		h := &gethtypes.Header{Number: big(int64(number)), Difficulty: new(bigInt), Time: uint64(number) * 12}
		if len(m.headerCache) > 0 {
			h.ParentHash = m.headerCache[len(m.headerCache)-1].Hash()
		}
		m.headerCache = append(m.headerCache, h)
	}
	return m.headerCache[n]
}

func (m *mainnet) RoundTrip(r *http.Request) (*http.Response, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	type request struct {
		ID     json.RawMessage `json:"id"`
		Method string          `json:"method"`
		Params []any           `json:"params"`
	}
	var list []request
	if json.Unmarshal(body, &list) != nil {
		list = make([]request, 1)
		if err := json.Unmarshal(body, &list[0]); err != nil {
			return nil, err
		}
	}
	m.posts++
	answers := make([]map[string]any, len(list))
	for i, q := range list {
		m.asked[q.Method]++
		answers[i] = map[string]any{"jsonrpc": "2.0", "id": q.ID}
		switch q.Method {
		case "eth_chainId":
			answers[i]["result"] = "0x1"
		case "eth_call":
			answers[i]["result"] = "0x07"
		case "eth_getBlockByNumber":
			n := m.final()
			if text, _ := q.Params[0].(string); text != "finalized" {
				asked, err := hexutil.DecodeUint64(text)
				if err != nil {
					return nil, err
				}
				n = int(asked)
			}
			answers[i]["result"] = m.block(n)
		default:
			return nil, errors.New("not expected: " + q.Method)
		}
	}
	var out any = answers
	if len(list) == 1 {
		out = answers[0]
	}
	raw, err := json.Marshal(out)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(raw))}, err
}

// Providers charge per request. Over one day, Watch must report every epoch within 30 seconds, with 5% of the requests
// that polling every 4 seconds would make.
func TestWatchMakesFewRequestsPerDay(t *testing.T) {
	testsize.Slow(t)
	synctest.Test(t, func(t *testing.T) {
		m := &mainnet{began: time.Now(), asked: map[string]int{}}
		c, err := chain.New(chain.Config{URLs: []string{"http://provider.example"}, ChainID: 1, Transport: m})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
		defer cancel()
		epochs := 0
		for ref := range c.Watch(ctx) {
			if epochs++; epochs == 1 {
				continue // That Ethereum epoch started before Watch was called.
			}
			if int(ref.Number) != m.final() || m.age() > 30*time.Second {
				t.Errorf("block %d became known %v after the epoch began", ref.Number, m.age())
			}
			hash := ref.Hash
			for range 32 { // Like a sequencer node, fetch the header of every finalized block.
				header, err := c.Header(ctx, hash)
				if err != nil {
					t.Fatal(err)
				}
				hash = types.Hash(header.ParentHash)
			}
		}
		t.Logf("%d epochs, %d HTTP requests, %v", epochs, m.posts, m.asked)
		if epochs < 224 || m.posts > 3000 || m.asked["eth_getBlockByNumber"] > 10_000 {
			t.Errorf("%d epochs, %d HTTP requests, %v", epochs, m.posts, m.asked)
		}
	})
}
