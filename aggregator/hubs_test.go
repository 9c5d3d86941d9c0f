package aggregator_test

import (
	"errors"
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// The light client and both clients accept the certificates that hubs and leaders produce, and reject changed ones.
func TestHubCertificatesAreAccepted(t *testing.T) { checkHubCertificates(t, newKeys(t, 64), 1) }

// `make hub-certificates-test` runs this test, which logs the figures in docs/internals/hubs-performance.md.
func TestHubCertificatesOf14000OperatorsAreAccepted(t *testing.T) {
	testsize.FullOnly(t)
	keys := newKeys(t, 14_000)
	for seed := range testsize.Of(t, "HUB_CERTIFICATE_SEEDS", 1, 1) {
		t.Run(fmt.Sprint("Seed", seed+1), func(t *testing.T) { checkHubCertificates(t, keys, seed+1) })
	}
}

// hubCase is a chain with hubs, whose epoch root in hubEpoch also exists with forged certificates.
type hubCase struct {
	*hubNetwork
	w         *testChain
	root      types.Height
	forgeries []forgery
}

// forgery is an invalid certificate for the child of hubCase.root.
type forgery struct {
	cert   types.QC
	revert string // The light client's error.
	reason verify.Reason
}

func checkHubCertificates(t *testing.T, keys []*bls.SecretKey, seed uint64) {
	c := &hubCase{w: newTestChain(t), root: params.Root(hubEpoch)}
	table, online := drawOperators(t, keys, seed)
	maps.Copy(online, c.w.Keys)
	began := time.Now()
	c.hubNetwork = runHubNetwork(t, c.w.Fixture, table, online, c.root+1)
	t.Logf("seed %d: consensus took %v", seed, time.Since(began))
	for _, b := range c.chain.Blocks[1:] {
		c.w.blocks = append(c.w.blocks, b.Words)
	}
	for _, h := range []types.Height{params.First(hubEpoch), c.root} {
		if b := c.chain.Blocks[h]; !b.WithHubs() || !b.HasHubNote() || b.Header.PayloadSize == 0 {
			t.Fatalf("block %d lacks the flag of hubs, a hub note or a payload", h)
		}
	}
	c.forge(t)
	t.Run("Go", c.checkGoClient) // It is first, so that its time includes the validation of the keys.
	t.Run("LightClient", c.checkLightClient)
	t.Run("TypeScript", c.checkTypeScriptClient)
}

func newKeys(t *testing.T, n int) (keys []*bls.SecretKey) {
	t.Helper()
	random := rand.NewChaCha8([32]byte{'h'})
	for range n {
		key, err := bls.NewSecretKey(random)
		must(t, err)
		keys = append(keys, key)
	}
	return keys
}

// drawOperators returns a table with stakes of 32 to 64 ETH, and the keys of the 98% of operators that are online.
func drawOperators(t *testing.T, keys []*bls.SecretKey, seed uint64) (*committee.Committee,
	map[types.Address]*bls.SecretKey) {
	t.Helper()
	random, online := rand.New(rand.NewPCG(seed, 0)), map[types.Address]*bls.SecretKey{}
	members := make([]committee.Member, len(keys))
	for i, key := range keys {
		members[i] = committee.Member{Operator: types.Address{1, byte(i >> 8), byte(i)}, Key: key.Public(),
			Weight: types.Weight(32e9 + random.Uint64N(32e9))}
		if random.IntN(50) > 0 {
			online[members[i].Operator] = key
		}
	}
	table, err := committee.New(hubEpoch, types.Hash{}, members)
	must(t, err)
	return table, online
}

// forge derives two certificates from the real one. The first names one more signer. The second has a valid signature,
// but lacks the heaviest group, and therefore the quorum at which the leader stopped.
func (c *hubCase) forge(t *testing.T) {
	t.Helper()
	cert := c.chain.Certs[c.root+1]
	flipped, short := cert, cert
	absent := types.OperatorIndex(0)
	for cert.Signers.Has(absent) {
		absent++
	}
	flipped.Signers, short.Signers = slices.Clone(cert.Signers).With(absent), nil
	parts := c.parts[cert.Block] // The heaviest aggregate is first.
	if _, ok := c.chain.Committee.Hubs().GroupOfAll(parts[0].Signers); !ok || parts[0].Signers.Count() == 1 {
		t.Fatal("the leader has not used the aggregate of a group")
	}
	var sigs []types.Signature
	for _, p := range parts[1:] {
		sigs = append(sigs, p.Sig)
		for i := range p.Signers.All() {
			short.Signers = short.Signers.With(i)
		}
	}
	var err error
	short.Sig, err = bls.Aggregate(sigs)
	must(t, err)
	must(t, c.chain.Committee.VerifyAggregate(short.Signers, c.chain.Domain.Digest(short.Vote()), short.Sig))
	c.forgeries = []forgery{{flipped, "InvalidSignature", verify.BadSignature},
		{short, "QuorumMissing", verify.NoQuorum}}
}

// serve returns a node whose last final block is at a height, and whose certificate for the next block is cert.
func (c *hubCase) serve(t *testing.T, final types.Height, cert types.QC) (*apitest.Node, string) {
	t.Helper()
	chain := *c.chain
	chain.Blocks, chain.Certs = chain.Blocks[:final+2], slices.Clone(chain.Certs)
	chain.Certs[final+1] = cert
	node, limits := apitest.NewNode(&chain, mempool.DefaultLimits()), api.DefaultLimits()
	limits.Rate, limits.Burst = 1e6, 1<<20
	s, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits)
	must(t, err)
	server := httptest.NewServer(s.Handler())
	t.Cleanup(server.Close)
	return node, server.URL
}

// serveRoot returns the URL of a node that proves the epoch root with the given certificate.
func (c *hubCase) serveRoot(t *testing.T, cert types.QC) string {
	t.Helper()
	_, url := c.serve(t, c.root, cert)
	return url
}

func (c *hubCase) checkLightClient(t *testing.T) {
	node, url := c.serve(t, 1, c.chain.Certs[2])
	source := aggregator.Node{Node: &operatorapi.Node{URL: url, Client: http.DefaultClient}}
	p := c.w.newProcess(t, source)
	p.tables = source
	p.start()
	defer p.kill()
	post := func(h types.Height) {
		node.Do(func(served *apitest.Chain) { served.Blocks = c.chain.Blocks[:h+2] })
		p.passInterval()
		for i := 0; c.w.final(t) < h; i++ {
			if p.steps(1); i == 100 {
				t.Fatalf("block %d is not on L1: %s", h, p.aggregator.Stats().Error)
			}
		}
	}
	post(params.Root(1))
	first, from, nonce := params.First(hubEpoch), c.w.head(t), p.nonce()
	post(first)
	t.Logf("block %d: %d signers, %d transactions, %d gas", first, c.chain.Certs[first+1].Signers.Count(),
		p.nonce()-nonce, c.gasSince(t, from))
	must(t, c.simulate(t, c.chain.Certs[c.root+1]))
	for _, f := range c.forgeries {
		if err := c.simulate(t, f.cert); !revert.Is(err, f.revert) {
			t.Errorf("got %v, want %s", revert.Explain(err), f.revert)
		}
	}
	post(c.root)
	if c.w.table(t, hubEpoch+2) != c.next.Commitment() {
		t.Error("the light client lacks the stake table that the epoch root names")
	}
}

// gasSince returns the gas of all L1 blocks after the given one.
func (c *hubCase) gasSince(t *testing.T, block uint64) (gas uint64) {
	t.Helper()
	for n := c.w.head(t); n > block; n-- {
		header, err := c.w.L1.Client().HeaderByNumber(t.Context(), new(big.Int).SetUint64(n))
		must(t, err)
		gas += header.GasUsed
	}
	return gas
}

// simulate records the non-signers of a certificate on L1, and returns the result of posting the epoch root with it. It
// does not use the aggregator, which rejects a forged certificate itself.
func (c *hubCase) simulate(t *testing.T, cert types.QC) error {
	t.Helper()
	w, table := c.w, c.chain.Committee
	call, err := calldata.Checkpoint(c.chain.Domain, table,
		&types.Checkpoint{Parent: w.blocks[c.root], Child: w.blocks[c.root+1], Cert: cert})
	must(t, err)
	light, err := bindings.NewLightClientCaller(w.Deployment.LightClient, w.L1.Client())
	must(t, err)
	address, err := light.VERIFIER(nil)
	must(t, err)
	verifier, err := bindings.NewCertificateVerifier(address, w.L1.Client())
	must(t, err)
	sender, err := w.L1.Signer(w.Payer())
	must(t, err)
	var parts []calldata.Part
	call.Certificate, parts = calldata.Split(table, call.Certificate)
	for _, p := range parts {
		recorded, err := verifier.Recorded(nil, p.ID)
		if must(t, err); !recorded {
			_, err = verifier.Record(sender, p.Table, p.Rows, p.Proof)
			must(t, err)
			w.Mine(t, 1)
		}
	}
	sender.NoSend = true
	_, err = chaintest.Extend(t, w.L1.Client(), sender, w.Deployment.LightClient, call, w.blocks)
	return err
}

func (c *hubCase) checkGoClient(t *testing.T) {
	v := client.Trust(c.chain.Domain, c.chain.Epochs, c.chain.Table(0))
	read := func(h types.Height, cert types.QC) (*client.Namespace, error) {
		node, err := client.New([]string{c.serveRoot(t, cert)})
		must(t, err)
		return node.Verified(t.Context(), v, h, hubTransaction.Namespace)
	}
	for _, h := range []types.Height{params.First(hubEpoch), c.root} {
		began := time.Now()
		got, err := read(h, c.chain.Certs[c.root+1])
		must(t, err)
		t.Logf("block %d: verified in %v", h, time.Since(began))
		if got.Block != c.chain.Blocks[h].Hash() || len(got.Transactions) != 1 ||
			got.Transactions[0].Hash() != hubTransaction.Hash() {
			t.Errorf("block %d: got %+v", h, got)
		}
	}
	for _, f := range c.forgeries {
		_, err := read(c.root, f.cert)
		if !errors.Is(err, client.ErrProof) || verify.ReasonOf(err) != f.reason {
			t.Errorf("got %v, want an invalid proof with %q", err, f.reason)
		}
	}
}
