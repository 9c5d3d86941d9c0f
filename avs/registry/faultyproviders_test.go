package registry_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// faultyProvider is one kind of misbehavior. If always is true, every relevant response is wrong, so the provider can
// never agree with an honest one.
type faultyProvider struct {
	name   string
	always bool
	make   func(t *testing.T, l *simChain, rng *rand.Rand) *fault
}

// onAnswer returns a fault that alters the results of contract calls.
func onAnswer(name string, change func(rng *rand.Rand, method string, out []any) ([]any, error)) faultyProvider {
	return faultyProvider{name, true, func(_ *testing.T, _ *simChain, rng *rand.Rand) *fault {
		return &fault{answer: serially(rng, change)}
	}}
}

func serially(rng *rand.Rand, change func(*rand.Rand, string, []any) ([]any, error)) func(string,
	[]any) ([]any, error) {
	var mu sync.Mutex
	return func(method string, out []any) ([]any, error) {
		mu.Lock()
		defer mu.Unlock()
		return change(rng, method, out)
	}
}

// onHTTP returns a fault that replaces entire HTTP responses.
func onHTTP(name string, change func(w http.ResponseWriter, body []byte) bool) faultyProvider {
	return faultyProvider{name, false, func(*testing.T, *simChain, *rand.Rand) *fault { return &fault{whole: change} }}
}

var faultyProviders = []faultyProvider{
	onAnswer("lies about weights", func(rng *rand.Rand, method string, out []any) ([]any, error) {
		if method == "weights" {
			gwei := out[0].([]uint64) //nolint:forcetypeassert // weights returns uint64[]
			gwei[rng.IntN(len(gwei))] += 1 + rng.Uint64N(1000)
		}
		return out, nil
	}),
	onAnswer("leaves a member out", func(rng *rand.Rand, method string, out []any) ([]any, error) {
		if method == "getMembers" {
			m := out[0].([]common.Address) //nolint:forcetypeassert // getMembers returns address[]
			i := rng.IntN(len(m))
			out[0] = append(m[:i:i], m[i+1:]...)
		}
		return out, nil
	}),
	onAnswer("adds a member", func(_ *rand.Rand, method string, out []any) ([]any, error) {
		if method == "getMembers" {
			out[0] = append(out[0].([]common.Address), common.Address{0xee}) //nolint:forcetypeassert // getMembers returns address[]
		}
		return out, nil
	}),
	onAnswer("forges keys", func(rng *rand.Rand, method string, out []any) ([]any, error) {
		switch key := simKey(rng.IntN(poolSize), 1); method {
		case "getBN254Key":
			return points(key, 0), nil
		case "currentKey":
			return []any{[32]byte(key.Hash())}, nil
		}
		return out, nil
	}),
	onAnswer("says that contracts refuse", func(_ *rand.Rand, method string, out []any) ([]any, error) {
		if method == "weights" || method == "getBN254Key" {
			return nil, &simRevert{[]byte{9, 9, 9, 9}}
		}
		return out, nil
	}),
	onAnswer("lies about the window", func(_ *rand.Rand, method string, out []any) ([]any, error) {
		if method == "DEALLOCATION_DELAY" {
			return []any{uint32(299)}, nil
		}
		return out, nil
	}),
	{"has another history", true, func(_ *testing.T, _ *simChain, rng *rand.Rand) *fault {
		other := newSimChain(64, 6, rng.Uint64())
		for range 90 {
			other.reorganise(0, rng)
		}
		return &fault{history: other}
	}},
	{"answers from the block before", false, func(*testing.T, *simChain, *rand.Rand) *fault {
		return &fault{stale: true}
	}},
	{"lags", false, func(_ *testing.T, _ *simChain, rng *rand.Rand) *fault { return &fault{back: 5 + rng.IntN(100)} }},
	{"moves to another chain", true, func(*testing.T, *simChain, *rand.Rand) *fault { return &fault{id: 1} }},
	{"garbles headers", true, func(*testing.T, *simChain, *rand.Rand) *fault {
		return &fault{result: func(method string, raw []byte) []byte {
			if method == "eth_getBlockByNumber" && len(raw) > 100 {
				raw = append(raw[:len(raw)-1:len(raw)-1],
					`,"stateRoot":"0x0100000000000000000000000000000000000000000000000000000000000000"}`...)
			}
			return raw
		}}
	}},
	onHTTP("hangs", func(w http.ResponseWriter, _ []byte) bool {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return false
		}
		var one [1]byte
		conn.Read(one[:]) // Returns when the client disconnects.
		conn.Close()
		return true
	}),
	onHTTP("truncates", func(w http.ResponseWriter, body []byte) bool {
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		w.Write(body[:len(body)/2])
		return true
	}),
	onHTTP("limits requests", func(w http.ResponseWriter, body []byte) bool {
		reply := `{"jsonrpc":"2.0","id":1,"error":{"code":-32005,"message":"too many requests",` +
			`"data":{"see":"https://provider.example"}}}`
		if body[0] == '[' {
			w.WriteHeader(http.StatusTooManyRequests)
		}
		w.Write([]byte(reply))
		return true
	}),
	onHTTP("fails", func(w http.ResponseWriter, _ []byte) bool {
		http.Error(w, "upstream is down", http.StatusBadGateway)
		return true
	}),
	onHTTP("leaves answers of a batch out", func(w http.ResponseWriter, body []byte) bool {
		if body[0] == '[' {
			w.Write([]byte("[]"))
		}
		return body[0] == '['
	}),
}

// manualClock is a fake clock that the test advances.
type manualClock struct{ ms atomic.Int64 }

func (c *manualClock) now() time.Time { return time.UnixMilli(c.ms.Load()) }

// One provider returns false data, lags, hangs or truncates. With three providers, the correct stake table must be
// read, and the faulty one must be used again after it recovers. With two providers, the result must be the correct
// table or an error. REGISTRY_SEEDS sets the number of chains for each fault.
func TestReaderNeverReturnsWrongTableWithFaultyProvider(t *testing.T) {
	seeds := testsize.Of(t, "REGISTRY_SEEDS", 50, 5) // There are 16 faults, so 50 seeds make 800 reads.
	d := simDeployment(t)
	for k, f := range faultyProviders {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			l, alone := newSimChain(64, 6, uint64(k)), 0
			rng := rand.New(rand.NewPCG(15, uint64(k))) // A fixed seed makes the test reproducible.
			for range 80 {
				l.reorganise(0, rng)
			}
			seed := uint64(0)
			for ; testsize.More(t, seed < seeds); seed++ {
				rng := rand.New(rand.NewPCG(uint64(k), seed))
				l.reorganise(1+rng.IntN(8), rng)
				_, final := l.heights()
				truth := l.block(final)
				synctest.Test(t, func(t *testing.T) {
					p := newProviders(t, d, l)
					p.bad.behave(f.make(t, l, rng))
					one := p.outvoted(t, truth, rng.IntN(3))
					p.bad.behave(nil)
					comesBack(t, one)
					p.bad.behave(f.make(t, l, rng))
					if p.twoOfTwo(t, truth) {
						alone++
					}
				})
			}
			if f.always && alone > 0 {
				t.Errorf("two providers of which one %s agreed %d times", f.name, alone)
			}
			t.Logf("%d chains", seed)
		})
	}
}

// providers are two honest RPC providers and a faulty one. They use in-memory connections, so that their timeouts can
// run in virtual time.
type providers struct {
	bad       *simRPC
	transport http.RoundTripper
}

const goodURL, otherURL, badURL = "http://good.example", "http://other.example", "http://bad.example"

func newProviders(t *testing.T, d *deploy.Deployment, l *simChain) *providers {
	honest, bad, listener := &simRPC{d: d, from: l}, &simRPC{d: d, from: l}, pipetest.New()
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if "http://"+r.Host == badURL {
			bad.serve(w, r)
		} else {
			honest.serve(w, r)
		}
	})}
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return &providers{bad, listener.Client().Transport}
}

// watchedNode is a node with a fake clock.
type watchedNode struct {
	*node
	clock *manualClock
}

// outvoted reads the stake table once, with the faulty RPC provider at the given position among the two honest ones.
func (p *providers) outvoted(t *testing.T, truth *simBlock, place int) *watchedNode {
	t.Helper()
	clock := new(manualClock)
	urls := slices.Insert([]string{goodURL, otherURL}, place, badURL)
	one := &watchedNode{newNode(t, p.bad.d, chain.Config{URLs: urls, Transport: p.transport, Now: clock.now}), clock}
	table, err := one.attempt(t.Context(), truth)
	if err != nil {
		t.Fatalf("no table with two honest providers of three: %v", err)
	}
	if table != truth.bytes() {
		t.Fatalf("read\n%s\nwant\n%s", table, truth.bytes())
	}
	return one
}

// attempt reads the stake table at the finalized block, as a node does. It returns an error unless that block is truth,
// the one that is really finalized.
func (n *watchedNode) attempt(ctx context.Context, truth *simBlock) (string, error) {
	at, err := n.chain.Finalized(ctx)
	if err != nil {
		return "", err
	}
	if at != truth.ref() {
		return "", fmt.Errorf("finalized is %v, the truth %v", at, truth.ref())
	}
	table, err := n.Table(ctx, at)
	if err != nil {
		return "", err
	}
	return tableBytes(table), nil
}

// twoOfTwo reads the stake table at a known finalized block once, through two RPC providers that must agree, and
// reports whether that succeeded.
func (p *providers) twoOfTwo(t *testing.T, truth *simBlock) bool {
	t.Helper()
	one := newNode(t, p.bad.d, chain.Config{URLs: []string{goodURL, badURL}, Transport: p.transport})
	if at, err := one.chain.Finalized(t.Context()); err == nil && !isAncestor(at, truth) {
		t.Fatalf("two providers agreed on %v, which is not in the chain of %v", at, truth.ref())
	}
	table, err := one.Table(t.Context(), truth.ref())
	if err == nil && tableBytes(table) != truth.bytes() {
		t.Fatalf("read\n%s\nwant\n%s", tableBytes(table), truth.bytes())
	}
	return err == nil
}

func isAncestor(at types.L1Ref, of *simBlock) bool {
	for b := of; b != nil; b = b.parent {
		if b.ref() == at {
			return true
		}
	}
	return false
}

// comesBack checks that the recovered provider is live again after its backoff.
func comesBack(t *testing.T, one *watchedNode) {
	t.Helper()
	time.Sleep(time.Hour) // This ends the requests that still hang.
	one.clock.ms.Add(time.Hour.Milliseconds())
	_, err := one.chain.Finalized(t.Context())
	must(t, err)
	synctest.Wait()
	for _, s := range one.chain.Endpoints() {
		if !s.Live {
			t.Fatalf("%s works, but is still dropped: %s", s.Endpoint, s.Reason)
		}
	}
}

// Two nodes share no RPC provider, and each has one faulty provider. Their stake tables must be identical.
func TestReadersWithDifferentProvidersAgree(t *testing.T) {
	d, l := simDeployment(t), newSimChain(64, poolSize, 4)
	rng := rand.New(rand.NewPCG(16, 0))
	for range 300 {
		l.reorganise(0, rng)
	}
	_, final := l.heights()
	truth := l.block(final)
	var tables [2]string
	for i, f := range []faultyProvider{faultyProviders[0], faultyProviders[3]} {
		p := newProviders(t, d, l)
		p.bad.behave(f.make(t, l, rng))
		one := p.outvoted(t, truth, i)
		table, err := one.Table(t.Context(), truth.ref())
		must(t, err)
		tables[i] = tableBytes(table)
		t.Logf("%d rows, %d members left out", len(table.Members), len(table.LeftOut))
	}
	if tables[0] != tables[1] {
		t.Errorf("%s\nand\n%s", tables[0], tables[1])
	}
}

// If the RPC fails while a large stake table is being read, the operators that were already read must not be read
// again.
func TestReaderResumesAfterOutage(t *testing.T) {
	d, l := simDeployment(t), newSimChain(64, poolSize, 5)
	rng := rand.New(rand.NewPCG(17, 0))
	for range 600 {
		l.reorganise(0, rng)
	}
	_, final := l.heights()
	truth := l.block(final)
	rpc, clock := newSimRPC(t, d, l), new(manualClock)
	one := newNode(t, d, chain.Config{URLs: []string{rpc.URL}, Now: clock.now})
	var asked, budget atomic.Int64
	// The provider fails after this many operators, which is enough for the two chunks of 48 that are read
	// concurrently.
	const enough = 100
	budget.Store(enough)
	rpc.behave(&fault{answer: func(method string, out []any) ([]any, error) {
		if method == "currentKey" {
			asked.Add(1)
			if budget.Add(-1) < 0 {
				return nil, fmt.Errorf("the node is stopping")
			}
		}
		return out, nil
	}})
	attempts := 0
	for {
		attempts++
		table, err := one.Table(t.Context(), truth.ref())
		if err == nil {
			if tableBytes(table) != truth.bytes() {
				t.Fatal("another table after outages")
			}
			t.Logf("%d members, %d attempts, %d questions for keys", len(table.Members)+len(table.LeftOut), attempts,
				asked.Load())
			break
		}
		if attempts > 200 {
			t.Fatal(err)
		}
		budget.Store(enough)
		clock.ms.Add(time.Hour.Milliseconds())
	}
	if attempts < 2 {
		t.Error("no outage happened: the test shows nothing")
	}
	before := asked.Load()
	if _, err := one.Table(t.Context(), truth.ref()); err != nil || asked.Load() != before {
		t.Errorf("the kept table was read again: %v", err)
	}
}
