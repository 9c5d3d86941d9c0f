package client_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http/httptest"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func tx(ns types.NamespaceID, text string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(text)}
}

// chain returns a chain with two namespaces at height 1, an empty block at height 2, a skipped view after height 3, and
// a certified tip.
func chain(t testing.TB) *apitest.Chain {
	t.Helper()
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Append(tx(7, "seven"), tx(42, "hello"), tx(42, "world"))
	c.Append()
	c.Append(tx(42, string(apitest.Bytes("big", 3_000))))
	c.SkipView()
	c.Append()
	c.Append()
	c.Append()
	return c
}

func limits() api.Limits {
	l := api.DefaultLimits()
	l.Rate, l.Burst = 1e6, 1<<20
	l.Heartbeat = 20 * time.Millisecond
	return l
}

// serve serves a node's API on a loopback port.
func serve(t testing.TB, n api.Node) *httptest.Server {
	t.Helper()
	s, err := api.New(n, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits())
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(s.Handler())
	t.Cleanup(server.CloseClientConnections)
	t.Cleanup(server.Close)
	return server
}

func node(c *apitest.Chain) *apitest.Node { return apitest.NewNode(c, mempool.DefaultLimits()) }

func verifier(c *apitest.Chain) *client.Verifier {
	return client.NewVerifier(c.Domain, client.FixedTable(c.Committee))
}

func dial(t testing.TB, urls ...string) *client.Client {
	t.Helper()
	c, err := client.New(urls, client.WithPause(time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// proofOf returns a genuine proof in its JSON form.
func proofOf(t testing.TB, c *apitest.Chain, h types.Height, ns types.NamespaceID) *schema.NamespaceProof {
	t.Helper()
	d, err := dial(t, serve(t, node(c)).URL).NamespaceBlock(t.Context(), h, ns)
	if err != nil {
		t.Fatal(err)
	}
	return d.Proof
}

func textsOf(n *client.Namespace) []string {
	var out []string
	for _, tx := range n.Transactions {
		out = append(out, string(tx.Data))
	}
	return out
}

func TestVerifierAcceptsValidProofs(t *testing.T) {
	c := chain(t)
	for _, x := range []struct {
		h    types.Height
		ns   types.NamespaceID
		want []string
	}{
		{0, 42, nil},
		{1, 42, []string{"hello", "world"}},
		{1, 7, []string{"seven"}},
		{1, 8, nil},
		{2, 42, nil},
		// A view is skipped after block 3, so it can only be proven final through a later block.
		{3, 42, []string{string(apitest.Bytes("big", 3_000))}},
	} {
		p := proofOf(t, c, x.h, x.ns)
		n, err := verifier(c).Namespace(p)
		if err != nil || n.Height != x.h || n.Block != c.Blocks[x.h].Hash() || !reflect.DeepEqual(textsOf(n), x.want) {
			t.Errorf("height %d, namespace %d: %v", x.h, x.ns, err)
		}
		if want := 0; x.h == 3 {
			want = 1
			if len(p.Finality.Path) != want {
				t.Errorf("height %d: %d headers between", x.h, len(p.Finality.Path))
			}
		}
	}
}

// Every value of a genuine proof is mutated in several ways, one at a time. A mutated proof must either be rejected or
// give the original result.
func TestVerifierRejectsMutationsThatChangeResult(t *testing.T) {
	c := chain(t)
	v := verifier(c)
	apiErr, accepted := 0, 0
	for _, x := range []struct {
		h  types.Height
		ns types.NamespaceID
	}{{1, 42}, {1, 8}, {3, 42}} {
		p := proofOf(t, c, x.h, x.ns)
		truth, err := v.Namespace(p)
		if err != nil {
			t.Fatal(err)
		}
		raw, err := json.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		for i := 0; ; i++ {
			changed, where := mutate(t, raw, i)
			if changed == nil {
				break
			}
			var q schema.NamespaceProof
			if json.Unmarshal(changed, &q) != nil {
				apiErr++
				continue
			}
			got, err := v.Namespace(&q)
			if err != nil {
				if !errors.Is(err, client.ErrProof) && !errors.Is(err, client.ErrTable) &&
					!errors.Is(err, client.ErrNotYetKnown) {
					t.Fatalf("%s: %v", where, err)
				}
				apiErr++
				continue
			}
			accepted++
			if got.ID != truth.ID { // it is now a valid proof that a different namespace is absent
				if _, _, there := payload.Find(c.Blocks[got.Height].Namespaces, got.ID); there ||
					len(got.Transactions) != 0 {
					t.Fatalf("%s: accepted as namespace %d", where, got.ID)
				}
				continue
			}
			if !reflect.DeepEqual(got, truth) {
				t.Fatalf("%s: accepted with another meaning", where)
			}
		}
	}
	if apiErr < 500 || accepted == 0 {
		t.Fatalf("%d refused, %d accepted: the mutations do not reach far", apiErr, accepted)
	}
}

// mutate applies the i-th mutation to a JSON document. It returns nil if there are fewer mutations.
func mutate(t *testing.T, raw []byte, i int) (changed []byte, where string) {
	t.Helper()
	var doc any
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	if err := d.Decode(&doc); err != nil {
		t.Fatal(err)
	}
	m := mutation{left: i}
	if !m.walk("", doc, func(any) {}) {
		return nil, ""
	}
	changed, err := json.Marshal(doc)
	if err != nil {
		t.Fatal(err)
	}
	return changed, m.where
}

// mutation counts candidate mutations while walking a document, and applies the selected one.
type mutation struct {
	left  int
	where string
}

// hit calls set with one of values if the selected mutation is among them, and reports whether it did.
func (m *mutation) hit(at string, set func(any), values ...any) bool {
	if m.left < len(values) {
		set(values[m.left])
		m.where = fmt.Sprintf("%s = %.60v", at, values[m.left])
		return true
	}
	m.left -= len(values)
	return false
}

func (m *mutation) walk(at string, v any, set func(any)) bool {
	switch v := v.(type) {
	case map[string]any:
		for _, k := range slices.Sorted(maps.Keys(v)) {
			if m.hit(at+"."+k, func(any) { delete(v, k) }, "gone") ||
				m.walk(at+"."+k, v[k], func(x any) { v[k] = x }) {
				return true
			}
		}
	case []any:
		if len(v) > 0 && m.hit(at, set, v[1:], v[:len(v)-1], append([]any{v[0]}, v...), []any{}) {
			return true
		}
		for j := range v {
			if m.walk(fmt.Sprintf("%s[%d]", at, j), v[j], func(x any) { v[j] = x }) {
				return true
			}
		}
	case json.Number:
		one := json.Number("1")
		if v == one {
			one = "2"
		}
		return m.hit(at, set, one, json.Number("7"), json.Number("18446744073709551615"), json.Number("0"))
	case string:
		return m.hit(at, set, otherStrings(v)...)
	}
	return false
}

// otherStrings returns the empty string, and variants of v with one character changed or removed near the start, the
// middle and the end.
func otherStrings(v string) []any {
	values := []any{""}
	for _, p := range []int{2, len(v) / 2, len(v) - 2} {
		if p > 0 && p < len(v) {
			c := byte('1')
			if v[p] == c {
				c = '2'
			}
			values = append(values, v[:p]+string(c)+v[p+1:], v[:p]+v[p+1:])
		}
	}
	return values
}

// A certificate that is one signer short of its threshold is invalid, and so are signatures for a different chain.
func TestVerifierEnforcesCertificateThresholds(t *testing.T) {
	// The total weight is 15, so a quorum needs 11, and more than one third is 6.
	c := apitest.NewChain(t, 3, 10, 1, 1, 1, 1, 1)
	c.Append(tx(1, "x"))
	c.Append()
	p := proofOf(t, c, 1, 1)
	certify := func(signers ...types.OperatorIndex) *schema.NamespaceProof {
		q := *p
		q.Finality.Checkpoint = schema.NewCheckpoint(&types.Checkpoint{Child: c.Blocks[2].Words,
			Parent: c.Blocks[1].Words,
			Cert:   c.Certify(&c.Blocks[2].Words, types.NewBitmap(signers...))})
		return &q
	}
	sound := func(signers ...types.OperatorIndex) *schema.NamespaceProof {
		q := *certify(0, 1)
		q.Soundness = schema.NewSoundness(c.Soundness(c.Blocks[1].Header.Payload, types.NewBitmap(signers...)))
		return &q
	}
	stranger := sound(0)
	stranger.Soundness.Signers = schema.Hex{0x81}
	nobody := certify(0, 1)
	cert := c.Certify(&c.Blocks[2].Words, types.NewBitmap(0, 1))
	cert.Signers = nil
	nobody.Finality.Checkpoint = schema.NewCheckpoint(&types.Checkpoint{Child: c.Blocks[2].Words,
		Parent: c.Blocks[1].Words, Cert: cert})
	v := verifier(c)
	for name, x := range map[string]struct {
		p    *schema.NamespaceProof
		want error
	}{
		"quorum":            {sound(0), nil},
		"below quorum":      {certify(1, 2, 3, 4, 5), client.ErrProof},
		"one short":         {certify(0), client.ErrProof},
		"nobody":            {nobody, client.ErrProof},
		"below blocking":    {sound(1, 2, 3, 4, 5), client.ErrProof},
		"a stranger signed": {stranger, client.ErrProof},
	} {
		if _, err := v.Namespace(x.p); !errors.Is(err, x.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	other := client.NewVerifier(types.Domain{ChainID: 1, AVS: c.Domain.AVS}, client.FixedTable(c.Committee))
	if _, err := other.Namespace(sound(0)); !errors.Is(err, client.ErrProof) {
		t.Errorf("another chain's verifier: %v", err)
	}
	later := client.NewVerifier(c.Domain, client.FixedTable(c.Committee.WithEpoch(5, types.Hash{})))
	if _, err := later.Namespace(sound(0)); !errors.Is(err, client.ErrTable) {
		t.Errorf("a verifier without the epoch's table: %v", err)
	}
}

// A quorum can certify a commitment to an erasure-coded payload with valid data shards and invalid parity shards. The
// namespace proof is then valid, but must not be accepted, because an incorrectly encoded payload counts as empty.
func TestVerifierRejectsInvalidParity(t *testing.T) {
	c := chain(t)
	raw, table, err := payload.Build([]payload.Transaction{tx(42, "looks real")}, 1000)
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := savoiardi.NewEncoder(c.Params)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := encoder.Encode(raw, payload.HashTable(table), c.Params.KeepNone()); err != nil {
		t.Fatal(err)
	}
	roots := encoder.ShardRoots()
	roots[len(roots)-1][0] ^= 1
	root, err := savoiardi.ShardTreeRoot(c.Params.Code, roots)
	if err != nil {
		t.Fatal(err)
	}
	bad := c.AppendCommitment(savoiardi.Commit(c.Params.Code, uint64(len(raw)), payload.HashTable(table), root), raw,
		roots, table)
	c.Append()
	n := node(c)
	n.Sound = func(h types.Hash) bool { return h != bad.Header.Payload }
	d, err := dial(t, serve(t, n).URL).NamespaceBlock(t.Context(), bad.Height, 42)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := verifier(c).Namespace(d.Proof); !errors.Is(err, client.ErrNotYetKnown) {
		t.Fatalf("without a certificate: %v", err)
	}
	if _, err := dial(t, serve(t, n).URL).Verified(t.Context(), verifier(c), bad.Height, 42); !errors.Is(err,
		client.ErrProof) {
		t.Fatalf("with the payload encoded again: %v", err)
	}
}

// One dishonest proposer must not halt rollups with an incorrectly erasure-coded payload. Its block counts as empty,
// and there is a proof of that.
func TestFollowDeliversBadlyEncodedBlockAsEmpty(t *testing.T) {
	c := chain(t)
	bad := c.AppendGarbled(tx(42, "looks real"))
	c.Append(tx(42, "after it"))
	c.Append()
	var got []string
	done := errors.New("enough")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	nodes, err := client.New([]string{serve(t, node(c)).URL}, client.WithNotice(func(err error) {
		t.Errorf("the node was refused: %v", err)
		cancel()
	}))
	if err != nil {
		t.Fatal(err)
	}
	err = nodes.Follow(ctx, verifier(c), bad.Height, 42, func(n *client.Namespace) error {
		if got = append(got, textsOf(n)...); n.Height > bad.Height {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) || !slices.Equal(got, []string{"after it"}) {
		t.Fatalf("%q, %v", got, err)
	}
	lie := proofOf(t, c, 1, 42)
	lie.BadEncoding = c.Bad[bad.Header.Payload]
	if n, err := verifier(c).Namespace(lie); !errors.Is(err, client.ErrProof) || n != nil {
		t.Errorf("a good payload that is said to be none: %v, %v", n, err)
	}
}

func TestProveReencodesPayloadWithoutCertificate(t *testing.T) {
	c := chain(t)
	n := node(c)
	n.Sound = func(types.Hash) bool { return false }
	got, kept, err := dial(t, serve(t, n).URL).Prove(t.Context(), verifier(c), 1, 42, false)
	if err != nil || len(got.Transactions) != 2 {
		t.Fatal(err)
	}
	alone, err := verifier(c).Namespace(kept) // The saved proof can be verified without any node.
	if err != nil || !reflect.DeepEqual(alone, got) {
		t.Fatalf("the kept proof: %v", err)
	}
	kept.Payload[len(kept.Payload)-1] ^= 1
	if _, err := verifier(c).Namespace(kept); !errors.Is(err, client.ErrProof) {
		t.Fatalf("another payload: %v", err)
	}
	n.Do(func(*apitest.Chain) {
		n.Fail = func(method string) error {
			if method == "Payload" {
				return api.ErrUnavailable
			}
			return nil
		}
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := dial(t, serve(t, n).URL).Verified(ctx, verifier(c), 1, 42); !errors.Is(err, client.ErrNotYetKnown) {
		t.Fatalf("nothing to encode: %v", err)
	}
}
