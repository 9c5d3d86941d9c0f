package availability

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/mascarpone"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// dispatchCluster adds a Dispatcher to each Layer of a cluster.
type dispatchCluster struct {
	*cluster
	domain  types.Domain
	com     *committee.Committee
	keys    []*bls.SecretKey
	members *mascarpone.Committee
	nodes   []*Dispatcher
	leader  types.OperatorIndex
	synced  []bool

	mu     sync.Mutex
	sent   map[types.OperatorIndex]int // bytes that the leader uploaded
	pushes map[types.OperatorIndex]func(ctx context.Context, raw []byte) ([]byte, error)
}

var slot = types.Slot{Epoch: testEpoch, View: 3}

// signer is the Signer of operator i. It checks that data is stored before it is signed for.
type signer struct {
	f *dispatchCluster
	i int
}

func (s signer) Sign(a types.Statement) (types.Signature, error) {
	if !s.f.synced[s.i] {
		s.f.t.Errorf("operator %d signs before its disk is settled", s.i)
	}
	return s.f.keys[s.i].Sign(s.f.domain.Digest(a)), nil
}

// Push implements Pusher for the leader.
func (c *dispatchCluster) Push(ctx context.Context, _ types.Epoch, to types.OperatorIndex, body []byte,
	limit int) ([]byte, error) {
	c.mu.Lock()
	c.sent[to] += len(body)
	act := c.pushes[to]
	c.mu.Unlock()
	if act == nil {
		act = func(ctx context.Context, raw []byte) ([]byte, error) {
			return c.nodes[to].Receive(ctx, c.com.Member(c.leader).Operator, bytes.Clone(raw))
		}
	}
	b, err := act(ctx, body)
	if len(b) > limit {
		c.t.Errorf("answer of %d bytes", len(b))
	}
	return b, err
}

func newDispatchCluster(t testing.TB, budget uint64, weights ...types.Weight) *dispatchCluster {
	t.Helper()
	f := &dispatchCluster{cluster: newCluster(t, weights...), domain: types.Domain{ChainID: 5},
		synced: make([]bool, len(weights)), sent: map[types.OperatorIndex]int{},
		pushes: map[types.OperatorIndex]func(context.Context, []byte) ([]byte, error){}}
	var rows []committee.Member
	for i, weight := range weights {
		k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), 7}))
		if err != nil {
			t.Fatal(err)
		}
		f.keys = append(f.keys, k)
		rows = append(rows, committee.Member{Operator: types.Address{byte(i + 1)}, Key: k.Public(), Weight: weight})
	}
	var err error
	if f.com, err = committee.New(testEpoch, types.Hash{8}, rows); err != nil {
		t.Fatal(err)
	}
	if f.members, err = mascarpone.Draw(f.com, 20, 80); err != nil {
		t.Fatal(err)
	}
	f.nodes = make([]*Dispatcher, len(weights))
	for i := range weights {
		f.dispatcher(i, budget)
	}
	return f
}

func (c *dispatchCluster) dispatcher(i int, budget uint64) {
	c.nodes[i] = NewDispatcher(DispatcherConfig{Self: c.com.Member(types.OperatorIndex(i)).Operator, Domain: c.domain,
		Committees: verify.FixedCommittees{c.com},
		Crypto:     verify.BLS{}, Signer: signer{c, i}, Pusher: c, Budget: budget,
		Mascarpone: func(e types.Epoch) (*mascarpone.Committee, bool) { return c.members, e == testEpoch },
		LeadsSoon:  func(s types.Slot, from types.OperatorIndex) bool { return s.View < 1000 && from == c.leader },
		Sync:       func() error { c.synced[i] = true; return nil }}, c.layers[i])
}

// relayed configures a relay for all operators.
func (c *dispatchCluster) relayed(r Relay, budget uint64) {
	for i := range c.nodes {
		c.withRelay(i, r)
		c.dispatcher(i, budget)
	}
}

func (c *dispatchCluster) prepare(size int) (*Prepared, []byte) {
	c.t.Helper()
	_, d, data := c.propose(c.leader, size)
	p, err := c.nodes[c.leader].Prepare(c.t.Context(), slot, data, d.Namespaces)
	if err != nil {
		c.t.Fatal(err)
	}
	return p, data
}

// block returns the leader's proposal, with the DA certificate if there is one.
func (c *dispatchCluster) block(p *Prepared) *types.Block {
	b := blockOf(c.leader, p.Dispersal)
	if b.DA = p.DA(); b.DA != nil {
		b.Header.DACert = b.DA.Hash()
	}
	return b
}

// wantCertificate verifies the DA certificate without using this package.
func (c *dispatchCluster) wantCertificate(b *types.Block) {
	c.t.Helper()
	if b.DA == nil {
		c.t.Fatal("no certificate")
	}
	if err := c.members.Check(&b.Header, testEpoch, b.DA); err != nil {
		c.t.Error(err)
	}
	if err := c.com.VerifyAggregate(b.DA.Signers, c.domain.Digest(types.Availability{Epoch: testEpoch,
		Payload: b.Header.Payload}), b.DA.Sig); err != nil {
		c.t.Error(err)
	}
}

func equal(n int) []types.Weight {
	out := make([]types.Weight, n)
	for i := range out {
		out[i] = 10
	}
	return out
}

// All operators can vote without a share in the proposal and without any request. DA committee members hold the whole
// payload.
func TestSendDeliversPayloadBeforeProposal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newDispatchCluster(t, 0, equal(12)...)
		p, data := f.prepare(50_000)
		if err := f.nodes[0].Send(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		b := f.block(p)
		f.wantCertificate(b)
		forged := *b // a share that was sent ahead must not be accepted for a block with another namespace table
		forged.Namespaces = []types.Namespace{{ID: 99, End: uint32(len(data)), Count: 1}}
		for i, l := range f.layers {
			if !f.members.Has(types.OperatorIndex(i)) && types.OperatorIndex(i) != f.leader {
				wantReason(t, "another table", l.Accept(t.Context(), &forged, nil), WrongLength)
			}
		}
		for i, l := range f.layers {
			if op := types.OperatorIndex(i); op != f.leader && !p.Has(op) {
				t.Errorf("operator %d has nothing", i)
			}
			if err := l.Accept(t.Context(), b, nil); err != nil {
				t.Errorf("operator %d: %v", i, err)
			}
			if holds, err := l.Holds(b); err != nil || !holds ||
				!bytes.Equal(f.stores[i].shares[key{testEpoch, b.Header.Payload}], p.Share(types.OperatorIndex(i))) {
				t.Errorf("operator %d does not hold its share: %v", i, err)
			}
		}
		if len(f.asked) != 0 {
			t.Errorf("asked %v", f.asked)
		}
		for _, i := range f.members.Members() {
			if got, err := f.layers[i].Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) ||
				len(f.asked) != 0 {
				t.Errorf("member %d does not hold the payload: %v", i, err)
			}
		}
	})
}

// The leader sends each share ahead of the proposal. If the proposal arrives first, the voter waits for that share
// instead of requesting it. If sending the share failed, the proposal includes it.
func TestProposalMayOvertakeThePush(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newDispatchCluster(t, 0, equal(4)...)
		p, _ := f.prepare(20_000)
		slow := types.OperatorIndex(1)
		f.pushes[2] = crashed
		f.layers[slow].store = slowStore{f.stores[slow]}
		sent := make(chan error, 1)
		go func() { sent <- f.nodes[0].Send(t.Context(), p) }()
		synctest.Wait()
		if !p.Has(slow) || p.Has(2) {
			t.Errorf("on its way %t, failed %t", p.Has(slow), p.Has(2))
		}
		b := f.block(p)
		wantReason(t, "before it is there", f.layers[slow].Accept(t.Context(), b, nil), WrongLength)
		f.asked = nil
		if err := f.layers[slow].Obtain(t.Context(), b); err != nil || len(f.asked) != 0 {
			t.Errorf("obtain: %v, asked %v", err, f.asked)
		}
		if err := <-sent; err != nil {
			t.Fatal(err)
		}
		if len(f.layers[slow].arriving) != 0 {
			t.Error("something is arriving for ever")
		}
	})
}

// slowStore is a store whose PutShare takes half a second.
type slowStore struct{ *memoryStore }

func (s slowStore) PutShare(e types.Epoch, c types.Hash, b []byte) error {
	time.Sleep(500 * time.Millisecond)
	return s.memoryStore.PutShare(e, c, b)
}

// If the DA committee hangs, crashes or signs invalid data, the leader waits until its deadline and proposes without a
// certificate.
func TestSendSurvivesUnresponsiveCommittee(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newDispatchCluster(t, 0, equal(7)...)
		for _, i := range f.members.Members() {
			if i == f.leader {
				continue
			}
			f.pushes[i] = []func(context.Context, []byte) ([]byte, error){hanging, crashed,
				func(context.Context, []byte) ([]byte, error) {
					return encodePushResponse(true, &types.Signature{1}), nil
				},
				func(context.Context, []byte) ([]byte, error) { return []byte{7}, nil }}[int(i)%4]
		}
		p, _ := f.prepare(20_000)
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		defer cancel()
		began := time.Now()
		if err := f.nodes[0].Send(ctx, p); err != nil || time.Since(began) != 300*time.Millisecond {
			t.Errorf("%v after %v", err, time.Since(began))
		}
		select {
		case <-p.Done():
		default:
			t.Error("the leader would wait on")
		}
		b := f.block(p)
		if b.DA != nil {
			t.Fatal("a certificate of a silent committee")
		}
		for i, l := range f.layers {
			if err := l.Accept(t.Context(), b, p.Share(types.OperatorIndex(i))); err != nil {
				t.Errorf("operator %d: %v", i, err)
			}
		}
	})
}

// A hanging relay delays the leader only briefly, after which it sends the shares directly. A relay that recently
// failed is skipped, and used again later.
func TestSendSkipsHangingRelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newDispatchCluster(t, 0, equal(7)...)
		r := &hangingRelay{memoryRelay: newMemoryRelay()}
		f.relayed(r, 0)
		for round, c := range []struct {
			stuck, relayed bool
			took           time.Duration
		}{{false, true, 0}, {true, false, 250 * time.Millisecond}, {false, false, 0}, {false, true, 0}} {
			if round == 3 {
				time.Sleep(time.Hour) // let its penalty expire
			}
			r.hanging = c.stuck
			f.sent = map[types.OperatorIndex]int{}
			p, _ := f.prepare(20_000 + round)
			p.Slot.View += types.View(round)
			began := time.Now()
			if err := f.nodes[0].Send(t.Context(), p); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(began); took != c.took {
				t.Errorf("round %d took %v", round, took)
			}
			if small := f.uploaded() < 7*1000; small != c.relayed {
				t.Errorf("round %d: %d bytes sent directly", round, f.uploaded())
			}
			b := f.block(p)
			f.wantCertificate(b)
			for i := range f.layers {
				if !p.Has(types.OperatorIndex(i)) && i != 0 {
					t.Errorf("round %d: operator %d has nothing", round, i)
				}
			}
		}
	})
}

// hangingRelay is a relay whose uploads may hang.
type hangingRelay struct {
	*memoryRelay
	hanging bool
}

func (h *hangingRelay) Put(ctx context.Context, e types.Epoch, c types.Hash, b []byte) error {
	if h.hanging {
		<-ctx.Done()
		return ctx.Err()
	}
	return h.memoryRelay.Put(ctx, e, c, b)
}

func TestSendDropsAndReportsInvalidSignatures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newDispatchCluster(t, 0, equal(20)...)
		bad := types.OperatorIndex(0)
		for _, i := range f.members.Members() { // find a member that the threshold does not depend on
			if i != f.leader && f.members.Draws(i) <= 20-f.members.Threshold() {
				bad = i
				break
			}
		}
		sig := f.keys[bad].Sign(types.Hash{1})
		f.pushes[bad] = func(context.Context, []byte) ([]byte, error) { return encodePushResponse(true, &sig), nil }
		p, _ := f.prepare(20_000)
		f.nodes[0].cfg.Pushes = 1 // so that the invalid signature arrives before the last one
		if err := f.nodes[0].Send(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		b := f.block(p)
		f.wantCertificate(b)
		if b.DA.Signers.Has(bad) {
			t.Error("the bad signature is in the certificate")
		}
		if r := f.reasons(); !r[report{bad, BadSignature}] && len(r) != 0 {
			t.Errorf("reports %v", r)
		}
	})
}

// pushTest holds a message in which the leader sends a payload to one member of the DA committee, ahead of the
// proposal.
type pushTest struct {
	*dispatchCluster
	member  types.OperatorIndex
	leader  types.Address
	payload *Prepared
	good    push
}

func newPushTest(t *testing.T) *pushTest {
	t.Helper()
	f := newDispatchCluster(t, 0, equal(4)...)
	p, data := f.prepare(20_000)
	member := f.members.Members()[0]
	if member == f.leader {
		member = f.members.Members()[1]
	}
	return &pushTest{f, member, f.com.Member(f.leader).Operator, p, push{Kind: pushWhole, Slot: slot, Claim: p.Claim,
		Body: encodePayload(&Data{Payload: data, Namespaces: p.Namespaces})}}
}

// with returns the encoding of the leader's valid message after applying change to a copy of it.
func (p *pushTest) with(change func(*push)) []byte {
	m := p.good
	m.Body = bytes.Clone(m.Body)
	change(&m)
	return m.encode()
}

func (p *pushTest) receive(from types.Address, raw []byte) ([]byte, error) {
	return p.nodes[p.member].Receive(p.t.Context(), from, raw)
}

func TestReceiveRejectsInvalidPushes(t *testing.T) {
	f := newPushTest(t)
	share := func(i types.OperatorIndex, change func(*push)) []byte {
		return f.with(func(m *push) { m.Kind, m.Body = pushShare, bytes.Clone(f.payload.Share(i)); change(m) })
	}
	same := func(*push) {}
	for name, c := range map[string]struct {
		raw    []byte
		from   types.Address
		reason Reason
	}{
		"cut":       {f.good.encode()[:40], f.leader, Malformed},
		"stranger":  {f.good.encode(), types.Address{0xEE}, WrongSigner},
		"oversize":  {f.with(func(m *push) { m.Claim.Size = 5 << 20 }), f.leader, Oversize},
		"length":    {f.with(func(m *push) { m.Body = m.Body[:len(m.Body)-1] }), f.leader, WrongLength},
		"data":      {f.with(func(m *push) { m.Slot.View++; m.Body[len(m.Body)-1] ^= 1 }), f.leader, WrongData},
		"table":     {f.with(func(m *push) { m.Slot.View += 2; m.Body[8] ^= 1 }), f.leader, BadTable},
		"share":     {f.with(func(m *push) { m.Kind = pushShare }), f.leader, WrongIndex},
		"proof":     {share(f.member, func(m *push) { m.Body[99] ^= 1 }), f.leader, BadProof},
		"another's": {share((f.member+1)%4, same), f.leader, WrongIndex},
		"claim":     {share(f.member, func(m *push) { m.Claim.Table[0]++ }), f.leader, BadProof},
	} {
		_, err := f.receive(c.from, c.raw)
		wantReason(t, name, err, c.reason)
	}
	for name, raw := range map[string][]byte{
		"not coming":      f.with(func(m *push) { m.Slot.View = 1000 }),
		"unknown epoch":   f.with(func(m *push) { m.Slot.Epoch++ }),
		"empty":           f.with(func(m *push) { m.Claim.Size = 0 }),
		"without a relay": f.with(func(m *push) { m.Kind, m.Body, m.Slot.View = pushReference, nil, 77 }),
	} {
		if response, err := f.receive(f.leader, raw); err != nil || !bytes.Equal(response, []byte{0}) {
			t.Errorf("%s: %v, %v", name, response, err)
		}
	}
	if _, err := f.receive(f.com.Member((f.member+1)%4).Operator, f.good.encode()); err != nil {
		t.Errorf("who does not lead is not answered, and not refused: %v", err)
	}
	if len(f.stores[f.member].payloads) != 0 {
		t.Error("a refused push was stored")
	}
}

// A DA committee member signs again if the leader resends a payload, but does not sign a second payload for the same
// view.
func TestReceiveSignsOnePayloadPerSlot(t *testing.T) {
	f := newPushTest(t)
	for range 2 {
		response, err := f.receive(f.leader, f.good.encode())
		if _, sig, oerr := decodePushResponse(response); err != nil || oerr != nil || sig == nil {
			t.Errorf("a good push: %v, %v", response, err)
		}
	}
	_, other, _ := f.propose(0, 21_000)
	second := f.with(func(m *push) { m.Claim = other.Claim })
	if response, err := f.receive(f.leader, second); err != nil || !bytes.Equal(response, []byte{0}) {
		t.Errorf("a second payload for one slot: %v, %v", response, err)
	}
}

// Shares that are never proposed only evict those of the same sender, and are never written to disk.
func TestEarlySharesAreBounded(t *testing.T) {
	f := newDispatchCluster(t, 0, equal(4)...)
	for from := range types.OperatorIndex(3) {
		for i := range 6 {
			_, d, _ := f.propose(from, 1000+i)
			if err := f.layers[3].AcceptUnproposed(t.Context(), testEpoch, from, d.Claim, d.Share(3)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if n := len(f.layers[3].unproposed.shares); n != 3*unproposedPerOperator || len(f.stores[3].shares) != 0 {
		t.Errorf("%d shares in memory, %d on disk", n, len(f.stores[3].shares))
	}
	f.layers[3].Close(testEpoch)
	if n := len(f.layers[3].unproposed.shares) + len(f.layers[3].unproposed.by); n != 0 {
		t.Errorf("%d left after the epoch", n)
	}
}

func TestSendDoesNotSignAfterDiskFailure(t *testing.T) {
	f := newDispatchCluster(t, 0, equal(4)...)
	full := errors.New("no space left")
	f.nodes[0].cfg.Sync = func() error { return full }
	p, _ := f.prepare(5000)
	if err := f.nodes[0].Send(t.Context(), p); !errors.Is(err, full) && f.members.Has(0) {
		t.Errorf("%v", err)
	}
}

func FuzzPush(f *testing.F) {
	f.Add((&push{Kind: pushShare, Slot: slot, Body: []byte("share")}).encode())
	f.Add((&push{Kind: pushReference, Slot: slot}).encode())
	f.Add(encodePushResponse(true, &types.Signature{1}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := decodePush(b); err == nil && !bytes.Equal(m.encode(), b) {
			t.Fatal("encode(decode(push)) is not the push")
		}
		if taken, sig, err := decodePushResponse(b); err == nil && !bytes.Equal(encodePushResponse(taken, sig), b) {
			t.Fatal("encode(decode(answer)) is not the answer")
		}
	})
}
