package cocoa_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// timeout limits every wait in these tests.
const timeout = 60 * time.Second

var domain = types.Domain{ChainID: 31337, AVS: types.Address{1}}

// clock is a clock that tests advance manually.
type clock struct {
	mu sync.Mutex
	at time.Time
}

func newClock() *clock { return &clock{at: time.Unix(1_700_000_000, 0)} }

func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at
}

func (c *clock) add(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at = c.at.Add(d)
}

// fixture is a committee for epochs 0 and 1, which its relays use as their stake tables.
type fixture struct {
	listen func() net.Listener // See cocoa.Deps.Listen.

	t     *testing.T
	clock *clock
	keys  []*bls.SecretKey

	mu     sync.Mutex // guards tables
	tables map[types.Epoch]*committee.Committee
}

func newFixture(t *testing.T, weights ...types.Weight) *fixture {
	t.Helper()
	w := &fixture{t: t, clock: newClock(), tables: map[types.Epoch]*committee.Committee{}}
	var members []committee.Member
	for i, weight := range weights {
		key, err := bls.NewSecretKey(rand.Reader)
		must(t, err)
		w.keys = append(w.keys, key)
		members = append(members, committee.Member{Operator: address(i), Key: key.Public(), Weight: weight})
	}
	first, err := committee.New(0, types.Hash{7}, members)
	must(t, err)
	w.tables[0], w.tables[1] = first, first.WithEpoch(1, types.Hash{8})
	return w
}

func (f *fixture) Committee(e types.Epoch) (*committee.Committee, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c := f.tables[e]
	return c, c != nil
}

// set replaces an epoch's stake table while the relay runs. A nil table removes it.
func (f *fixture) set(e types.Epoch, c *committee.Committee) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tables[e] = c
}

func address(i int) types.Address { return types.Address{0xAA, byte(i)} }

func config(dir string) cocoa.Config {
	cfg := cocoa.DefaultConfig()
	cfg.Listen, cfg.DataDir, cfg.MaxPayload = "127.0.0.1:0", dir, 1<<20
	cfg.Readers = cocoa.Readers{Requests: 100_000, Connections: 10_000, All: 10_000}
	cfg.Time.Request = timeout
	return cfg
}

// relay starts a relay, which stops with the test or with the returned function.
func (f *fixture) relay(cfg cocoa.Config) (*cocoa.Server, func()) {
	f.t.Helper()
	s, err := cocoa.New(cfg, cocoa.Deps{Domain: domain, Tables: f, Now: f.clock.now, Log: zerolog.Nop(),
		Listen: f.listen})
	must(f.t, err)
	ctx, cancel := context.WithCancel(f.t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	stop := sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			f.t.Errorf("relay: %v", err)
		}
	})
	f.t.Cleanup(stop)
	return s, stop
}

// signer signs with an operator's key.
type signer struct {
	key *bls.SecretKey
}

func (s signer) Sign(st types.Statement) (types.Signature, error) {
	return s.key.Sign(domain.Digest(st)), nil
}

// client returns a relay client for operator i.
func (f *fixture) client(i int, relays ...string) *client.Client {
	f.t.Helper()
	c, err := client.New(client.Config{Relays: relays, Domain: domain, Signer: signer{f.keys[i]}, MaxPayload: 1 << 20,
		Now: f.clock.now, Log: zerolog.Nop(),
		Self:     func() (types.Epoch, types.Address, bool) { return 0, address(i), true },
		Patience: timeout, Hedge: 20 * time.Millisecond, Rest: time.Millisecond})
	must(f.t, err)
	for e, table := range f.tables {
		must(f.t, c.Open(e, table.Weights(), types.OperatorIndex(i), true))
	}
	return c
}

// testPayload is a payload with its encoding for one epoch.
type testPayload struct {
	epoch types.Epoch
	claim savoiardi.Claim
	doc   *wire.Document
}

// payload returns a payload of about size bytes with three namespaces.
func (f *fixture) payload(e types.Epoch, size int) *testPayload {
	f.t.Helper()
	var txs []payload.Transaction
	for _, id := range []types.NamespaceID{1, 5, 9} {
		data := make([]byte, size/3)
		_, err := rand.Read(data)
		must(f.t, err)
		txs = append(txs, payload.Transaction{Namespace: id, Data: data})
	}
	data, table, err := payload.Build(txs, 1<<20)
	must(f.t, err)
	params, err := savoiardi.NewParams(f.tables[e].Weights())
	must(f.t, err)
	enc, err := savoiardi.NewEncoder(params)
	must(f.t, err)
	claim, err := enc.Encode(data, payload.HashTable(table), params.KeepNone())
	must(f.t, err)
	return &testPayload{e, claim, &wire.Document{Namespaces: table, Payload: data}}
}

func (p *testPayload) path() string { return wire.PathPayloads + p.claim.Commitment.String() }

// pushReceiver verifies and collects pushed data, as an operator's data availability layer does.
type pushReceiver struct {
	layer     *availability.Layer
	shares    chan wire.Share
	proposals chan []byte
}

func (p *pushReceiver) Share(ctx context.Context, share wire.Share) error {
	if err := p.layer.AcceptUnproposed(ctx, share.Epoch, availability.RelayIndex, share.Claim,
		share.Bytes); err != nil {
		return err
	}
	select {
	case p.shares <- share:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p *pushReceiver) Proposal(ctx context.Context, message []byte) error {
	select {
	case p.proposals <- message:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// memory is a stub store and network for a data availability layer that only receives shares ahead of their proposals.
type memory struct{ availability.Store }

func (memory) Fetch(context.Context, types.Epoch, types.OperatorIndex, []byte, int) ([]byte, error) {
	return nil, availability.ErrUnavailable
}

// subscribe runs operator i's push streams until the test ends.
func (f *fixture) subscribe(i int, relays ...string) *pushReceiver {
	f.t.Helper()
	layer, err := availability.New(availability.Config{MaxPayload: 1 << 20}, memory{}, memory{})
	must(f.t, err)
	for e, table := range f.tables {
		must(f.t, layer.Open(e, table.Weights(), availability.Membership{Index: types.OperatorIndex(i), Member: true}))
	}
	c := f.client(i, relays...)
	s := &pushReceiver{layer: layer, shares: make(chan wire.Share, 1024), proposals: make(chan []byte, 1024)}
	ctx, cancel := context.WithCancel(f.t.Context())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx, s) }()
	f.t.Cleanup(func() {
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			f.t.Errorf("subscription: %v", err)
		}
	})
	return s
}

// wait returns the next value from c, or fails the test after a timeout.
func wait[T any](t *testing.T, c <-chan T) T {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	select {
	case v := <-c:
		return v
	case <-ctx.Done():
		t.Fatal("nothing came")
		panic("unreachable")
	}
}

// until polls until cond is true.
func until(t *testing.T, what string, cond func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("never: %s", what)
		}
	}
}

// gauge reads one metric of a relay.
func gauge(t *testing.T, s *cocoa.Server, name string) string {
	t.Helper()
	_, body := do(t, http.MethodGet, "http://"+s.Addr()+wire.PathMetrics, nil, nil)
	for line := range bytes.Lines(body) {
		if value, ok := bytes.CutPrefix(line, []byte(name+" ")); ok {
			return string(bytes.TrimSpace(value))
		}
	}
	t.Fatalf("no metric %s", name)
	return ""
}

// httpClient sends the requests of do. A test in virtual time replaces it, so no test may run in parallel.
var httpClient = http.DefaultClient

// do performs one HTTP request.
func do(t *testing.T, method, url string, body io.Reader, header map[string]string) (*http.Response, []byte) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, body)
	must(t, err)
	for k, v := range header {
		r.Header.Set(k, v)
	}
	answer, err := httpClient.Do(r)
	must(t, err)
	b, err := io.ReadAll(answer.Body)
	must(t, err)
	must(t, answer.Body.Close())
	return answer, b
}

// reason returns the reason code of an error response.
func reason(t *testing.T, body []byte) cocoa.Reason {
	t.Helper()
	var r wire.Refusal
	if err := json.Unmarshal(body, &r); err != nil {
		t.Fatalf("%q: %v", body, err)
	}
	return cocoa.Reason(r.Reason)
}

// challenge requests a login challenge from a relay.
func challenge(t *testing.T, s *cocoa.Server) types.Hash {
	t.Helper()
	_, body := do(t, http.MethodGet, "http://"+s.Addr()+wire.PathChallenge, nil, nil)
	var c wire.Challenge
	must(t, json.Unmarshal(body, &c))
	return c.Challenge
}

// login signs and posts a login for operator i. If change is set, it modifies the login.
func (f *fixture) login(s *cocoa.Server, i int, change func(l *wire.Login)) (int, []byte) {
	f.t.Helper()
	l := wire.Login{Operator: address(i), Expiry: uint64(f.clock.now().Add(time.Minute).Unix()),
		Challenge: challenge(f.t, s)}
	l.Signature = f.keys[i].Sign(domain.Digest(wire.Auth(s.URL(), l.Epoch, l.Expiry, l.Challenge)))
	if change != nil {
		change(&l)
	}
	b, err := json.Marshal(l)
	must(f.t, err)
	answer, body := do(f.t, http.MethodPost, "http://"+s.Addr()+wire.PathSessions, bytes.NewReader(b), nil)
	return answer.StatusCode, body
}

// token logs in as operator i and returns the request headers for its session.
func (f *fixture) token(s *cocoa.Server, i int) map[string]string {
	f.t.Helper()
	status, body := f.login(s, i, nil)
	var session wire.Session
	if err := json.Unmarshal(body, &session); err != nil || status != http.StatusOK {
		f.t.Fatalf("login: status %d, %s, %v", status, body, err)
	}
	return map[string]string{"Authorization": "Bearer " + session.Token}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
