package node_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// forgingNode is an operator that changes fields that the block hash does not cover.
type forgingNode struct {
	api.Node
	forge func(*types.Block)
}

func (n forgingNode) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	b, err := n.Node.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	forged := *b
	n.forge(&forged)
	return &forged, nil
}

// forgeTable gives a block a false but well-formed namespace table, which assigns its whole payload to namespace 666.
func forgeTable(b *types.Block) {
	b.Namespaces = []types.Namespace{{ID: 666, End: uint32(b.Header.PayloadSize), Count: 1}}
}

func statusAndBody(t *testing.T, url string) string {
	t.Helper()
	r, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d %s", r.StatusCode, text)
}

// tableRoutes are the routes that depend on the namespace table of the block at height H. N is the next height.
var tableRoutes = []string{
	"/v1/availability/block/H/namespace/42", "/v1/availability/block/H/N/namespace/666", "/v1/availability/header/H",
	"/v1/availability/header/H/N", "/v1/availability/leaf/H", "/v1/availability/block/H", "/v1/availability/payload/H",
	"/v1/availability/block/summary/H", "/v1/availability/vid/common/H", "/v1/explorer/block/H",
	"/v1/explorer/blocks/H/1", "/v1/explorer/transactions/latest/5/block/H", "/v1/node/payloads/size/666/H/H",
	"/v1/node/transactions/count/namespace/666/H/H", "/v0/availability/block/H", "/v0/availability/payload/H",
	"/v0/availability/block/H/namespace/42", "/v0/explorer/contents/H",
}

func routeAt(route string, h types.Height) string {
	return strings.NewReplacer("H", fmt.Sprint(h), "N", fmt.Sprint(h+1)).Replace(route)
}

// checkTables checks that a node reports some blocks as pruned, and serves others exactly as an honest operator does.
func checkTables(t *testing.T, url, honest string, pruned, served []types.Height) {
	t.Helper()
	for _, h := range served {
		for _, route := range append([]string{"/v0/availability/leaf/H", "/v0/explorer/blocks/H/N"}, tableRoutes...) {
			path := routeAt(route, h)
			if got, want := statusAndBody(t, url+path), statusAndBody(t, honest+path); got != want {
				t.Errorf("%s:\n got %.300s\nwant %.300s", path, got, want)
			}
		}
	}
	for _, h := range pruned {
		for _, route := range tableRoutes {
			if got := statusAndBody(t, url+routeAt(route, h)); !strings.HasPrefix(got, "410 ") {
				t.Errorf("%s: got %.300s, want status 410", routeAt(route, h), got)
			}
		}
		for _, route := range []string{"/v0/explorer/blocks/H/N", "/v0/availability/block/H/N/namespaces/42"} {
			if got := statusAndBody(t, url+routeAt(route, h)); !strings.Contains(got, `"pruned":true`) {
				t.Errorf("%s: got %.300s, want it marked as pruned", routeAt(route, h), got)
			}
		}
		if b, err := await(t, url, h).Block(t.Context(), h); err != nil || b.Namespaces != nil {
			t.Errorf("the leaf at height %d is %+v, %v; want one without a table", h, b, err)
		}
	}
}

func TestNodeServesNoUnverifiedNamespaceTable(t *testing.T) {
	c, op := operators(t, 20)
	url, _ := start(t, c, disk(t), node.Keep{From: 9}, serve(t, forgingNode{op, func(b *types.Block) {
		if b.Height == 3 || b.Height == 7 { // The node does not retain the payload of block 3, and block 7 is empty.
			forgeTable(b)
		}
	}}))
	await(t, url, c.Tip())
	checkTables(t, url, serve(t, op), []types.Height{3}, []types.Height{7, 9, 11})
}

// writeArchive stores the chain as version 0.2.0 did, which did not check what a source put in a block.
func writeArchive(t *testing.T, kept archive.Archive, c *apitest.Chain, change func(*archive.Entry)) {
	t.Helper()
	var entries []archive.Entry
	for h := range c.Tip() + 1 {
		b := *c.Blocks[h]
		e := archive.Entry{Block: &b, Soundness: c.Sound[b.Header.Payload]}
		if b.Header.PayloadSize > 0 {
			e.Data = &archive.Data{Raw: c.Payloads[h], BadEncoding: c.Bad[b.Header.Payload]}
		}
		change(&e)
		entries = append(entries, e)
	}
	final, _ := c.Checkpoint(c.Tip())
	if err := kept.Append(t.Context(), entries, final); err != nil {
		t.Fatal(err)
	}
}

// awaitRepair waits until a node serves the block at height h and advertises all blocks. The second condition is not
// enough, because a node advertises its newest blocks before it has inspected them.
func awaitRepair(t *testing.T, url string, h types.Height) {
	t.Helper()
	await(t, url, h)
	waitUntil(t, func() error {
		if got := statusAndBody(t, url+routeAt("/v0/availability/payload/H", h)); !strings.HasPrefix(got, "200 ") {
			return fmt.Errorf("height %d: got %.300s", h, got)
		}
		return nil
	})
	awaitClaim(t, url, schema.Archive{Namespaces: namespaces()})
}

func TestNodeServesNoFalseTableFromAnOldArchive(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 12)
		c.AppendRaw(c.Payloads[2], c.Blocks[2].Namespaces) // height 13 has the same commitment as height 2
		for range 3 {
			c.Append()
		}
		kept := open()
		t.Cleanup(func() { _ = kept.Close() })
		writeArchive(t, kept, c, func(e *archive.Entry) {
			if h := e.Block.Height; h == 2 || h == 3 || h == 7 {
				e.Data = nil
				forgeTable(e.Block)
			}
		})
		honest := serve(t, op)
		url, stop := start(t, c, kept, node.Keep{}, serve(t, &pruned{op, 4}))
		awaitClaim(t, url, schema.Archive{From: 4, Namespaces: namespaces()})
		checkTables(t, url, honest, []types.Height{2, 3}, []types.Height{7, 9, 11, 13})
		stop()

		// A source that has the payloads fills the gap, which also replaces the false table.
		url, _ = start(t, c, kept, node.Keep{}, honest)
		awaitRepair(t, url, 2)
		checkTables(t, url, honest, nil, []types.Height{2, 3, 13})
	})
}

// Both archives find a proof of bad encoding by commitment. A source that has not verified a table sends none.
func TestNodeRepairsTheTableOfABlockThatSharesABadEncoding(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 2)
		for range 2 {
			c.AppendGarbled(tx(42, "garbled")) // heights 3 and 4 have the same commitment
		}
		for range 3 {
			c.Append()
		}
		kept := open()
		t.Cleanup(func() { _ = kept.Close() })
		writeArchive(t, kept, c, func(e *archive.Entry) {
			if e.Block.Height == 3 {
				e.Data, e.Block.Namespaces = nil, nil
			}
		})
		url, stop := start(t, c, kept, node.Keep{}, serve(t, &pruned{op, 4}))
		awaitClaim(t, url, schema.Archive{From: 4, Namespaces: namespaces()})
		stop()

		honest := serve(t, op)
		url, _ = start(t, c, kept, node.Keep{}, honest)
		awaitRepair(t, url, 3)
		checkTables(t, url, honest, nil, []types.Height{3, 4})
	})
}

func TestNodeVerifiesTablesWithNamespaceProofsAfterARestart(t *testing.T) {
	c, op := operators(t, 10)
	honest, kept, keep := serve(t, op), disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}
	for range 2 {
		url, stop := start(t, c, kept, keep, honest)
		await(t, url, c.Tip())
		const path = "/v1/availability/header/0/9"
		if got, want := statusAndBody(t, url+path), statusAndBody(t, honest+path); got != want {
			t.Errorf("got %.300s, want %.300s", got, want)
		}
		stop()
	}
}

const testBeaconSteps = 64

// addCertificates gives a block a valid value for every optional field that its header can commit to.
func addCertificates(t *testing.T, c *apitest.Chain, b *types.Block) {
	h := &b.Header
	b.DA = c.Soundness(h.Payload, c.Everybody())
	h.DACert = b.DA.Hash()

	h.Propose(types.ProtocolLatest)
	h.SelectHubs(100)
	b.Ready = &types.ReadyCert{Signers: c.Everybody(), Sig: c.Sign(b.Words.Ready(), c.Everybody())}
	h.Reinstate(1)
	vote := b.Cert.Vote()
	b.Alive = &types.Signed[types.Vote]{Body: vote, Signer: 1, Sig: c.Sign(vote, types.NewBitmap(1))}

	out := beacon.Output{Input: types.Hash{1}}
	e, err := beacon.New(out.Input, testBeaconSteps)
	for err == nil && !e.Finished() {
		e = e.Advance(testBeaconSteps)
	}
	if out.Result, err = e.Result(); err != nil {
		t.Fatal(err)
	}
	h.BeaconOutput, h.BeaconProof, b.Beacon = out.Result.OutputHash(), out.Result.ProofHash(), out.Encode()

	key, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	h.FeeAccount, h.FeeGwei = types.Address(crypto.PubkeyToAddress(key.PublicKey)), 7
	digest := market.OfferOf(&b.Words, c.Committee.Operator(h.Proposer)).Digest(c.Domain)
	sig, err := crypto.Sign(digest[:], key)
	if err != nil {
		t.Fatal(err)
	}
	sig[64] += 27
	b.Builder = (*types.AccountSignature)(sig)
}

// forgeCertificates replaces every optional field with a plausible false one, taken from another block.
func forgeCertificates(b, other *types.Block) {
	b.TC, b.Coin = &types.TC{View: 9}, &types.CoinCert{Era: 9}
	b.DA, b.Builder = other.DA, other.Builder
	b.Beacon = append([]byte{2}, other.Beacon[1:]...) // a different input with the same output
	b.Ready = &types.ReadyCert{Signers: other.Ready.Signers, Sig: other.Cert.Sig}
	b.Alive = &types.Signed[types.Vote]{Body: b.Cert.Vote(), Signer: 1, Sig: other.Alive.Sig}
}

func TestNodeServesOnlyVerifiedCertificates(t *testing.T) {
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs = types.Params{EpochBlocks: epochBlocks}
	c.Amend = func(b *types.Block) {
		if b.Height == 2 || b.Height == 3 {
			addCertificates(t, c, b)
		}
	}
	for i := 1; i <= 7; i++ {
		c.Append(tx(42, fmt.Sprint(i)))
	}
	forge := func(b *types.Block) {
		if b.Height != 2 {
			forgeCertificates(b, c.Blocks[2])
		}
		if b.Height == 0 {
			b.Cert.Signers = c.Everybody()
		}
	}
	op, old, stripped := apitest.NewNode(c, mempool.DefaultLimits()), disk(t), *c.Blocks[3]
	stripped.DA, stripped.Builder, stripped.Beacon = nil, nil, nil
	stripped.Ready, stripped.Alive = &types.ReadyCert{}, &types.Signed[types.Vote]{}
	writeArchive(t, old, c, func(e *archive.Entry) { forge(e.Block) })

	// The nodes do not know the number of VDF steps of the randomness beacon, as if they were started from a stake
	// table file. They learn it from their source.
	status := op.Status()
	status.Params.BeaconSteps = testBeaconSteps
	source := serve(t, fixedStatus{forgingNode{op, forge}, status})
	synced, _ := start(t, c, disk(t), node.Keep{}, source)
	upgraded, _ := start(t, c, old, node.Keep{}, source)
	downstream, _ := start(t, c, disk(t), node.Keep{}, upgraded)
	for name, url := range map[string]string{"synced": synced, "upgraded": upgraded, "downstream": downstream} {
		nodes := await(t, url, c.Tip())
		for h, want := range []*types.Block{c.Blocks[0], c.Blocks[1], c.Blocks[2], &stripped} {
			if name == "downstream" && h == 2 {
				// This node cannot verify the beacon output, because its source does not report the number of VDF
				// steps.
				continue
			}
			got, err := nodes.Block(t.Context(), types.Height(h))
			if err != nil || !bytes.Equal(types.EncodeBlock(got), types.EncodeBlock(want)) {
				t.Errorf("%s, height %d: %v\n got %+v\nwant %+v", name, h, err, got, want)
			}
		}
	}
}

type fixedStatus struct {
	api.Node
	status api.Status
}

func (f fixedStatus) Status() api.Status { return f.status }
