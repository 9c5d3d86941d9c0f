package rollup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	operatorapi "github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func blobParams() GenesisParams {
	p := testParams()
	p.StartHeight, p.Terms.Namespace, p.Terms.Version, p.Terms.Blobs = 0, blobchaintest.Namespace, derive.Version4, true
	return p
}

// blobNode returns a node without a chain, which can download and publish.
func blobNode(t *testing.T, o *blobchaintest.Operator, url string) *Node {
	g, err := BuildGenesis(blobParams())
	ok(t, err)
	nodes, err := client.New([]string{url}, client.WithPause(time.Millisecond))
	ok(t, err)
	return &Node{genesis: g,
		from: Sources{Nodes: nodes, Verifier: client.Trust(o.Chain.Domain, o.Chain.Epochs, o.Chain.Table(0))}}
}

// downloaded returns the transactions that a node stores for a sequencer block if it starts there.
func downloaded(t *testing.T, n *Node, h types.Height) (out []string) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	blocks, ended := make(chan []*client.Namespace), make(chan error, 1)
	go func() { ended <- n.followAll(ctx, h, blocks) }()
	select {
	case err := <-ended:
		t.Fatal(err)
	case b := <-blocks:
		for _, tx := range b[0].Transactions {
			out = append(out, string(tx.Data))
		}
	}
	cancel()
	<-ended
	return out
}

func TestBlobsTakeThePlaceOfTheirReferencesOnceTheyAreAvailable(t *testing.T) {
	o, texts := blobchaintest.Mixed(t)
	var requests atomic.Int32
	n := blobNode(t, o, o.ServeFaulty(func(_ types.Height, opening []byte) ([]byte, error) {
		if requests.Add(1) <= 3 {
			return nil, operatorapi.ErrPruned
		}
		return opening, nil
	}))
	for h, want := range texts {
		requests.Store(0)
		if got := downloaded(t, n, h); !slices.Equal(got, want) {
			t.Errorf("height %d has %.40q, want %q", h, got, want)
		}
	}
}

func TestBlobsBeyondTheLimitAreNotDownloaded(t *testing.T) {
	o, large := blobchaintest.New(t, 1), strings.Repeat("a", derive.MaxBlobBytes/2)
	h := o.Order(o.Reference(1, large), o.Reference(1, large+"b"), o.Reference(1, "small"), []byte("ordinary"))
	var requests atomic.Int32
	n := blobNode(t, o, o.ServeFaulty(func(_ types.Height, opening []byte) ([]byte, error) {
		requests.Add(1)
		return opening, nil
	}))
	if got := downloaded(t, n, h); !slices.Equal(got, []string{large, "small", "ordinary"}) || requests.Load() != 2 {
		t.Errorf("got %.10q with %d requests", got, requests.Load())
	}
}

// Version 3 reads every tiny blob, and they can displace a large one. Version 4 only gives them what that leaves.
func TestTinyBlobsCountAsTheRollupsVersionSays(t *testing.T) {
	o, large := blobchaintest.New(t, 1), strings.Repeat("a", derive.MaxBlobBytes-100)
	var references [][]byte
	var tiny []string
	for i := range 40 {
		tiny = append(tiny, fmt.Sprint("tiny ", i))
		references = append(references, o.Reference(1, tiny[i]))
	}
	alone := o.Order(references[:20]...)
	mixed := o.Order(append(references[20:], o.Reference(1, large))...)
	n := blobNode(t, o, o.Serve(o))
	for version, want := range map[uint64]map[types.Height][]string{
		derive.Version3: {alone: tiny[:20], mixed: tiny[20:]},
		derive.Version4: {alone: tiny[:8], mixed: {large}},
	} {
		n.genesis.Terms.Version = version
		for h, texts := range want {
			if got := downloaded(t, n, h); !slices.Equal(got, texts) {
				t.Errorf("version %d, height %d: got %.10q, want %.10q", version, h, got, texts)
			}
		}
	}
}

func TestSubmitterKnowsWhetherItsBlobIsWithinTheLimit(t *testing.T) {
	const tiny, half = 12, derive.MaxBlobBytes / 2
	for name, c := range map[string]struct {
		sizes  []uint32
		own    int
		v3, v4 bool
	}{
		"after 7 tiny ones":         {append(slices.Repeat([]uint32{tiny}, 7), minBlobBytes), 7, true, true},
		"after 8 tiny ones":         {append(slices.Repeat([]uint32{tiny}, 8), minBlobBytes), 8, true, false},
		"large, after a tiny one":   {[]uint32{tiny, derive.MaxBlobBytes}, 1, false, true},
		"small, before larger ones": {[]uint32{minBlobBytes, half, half}, 0, true, false},
	} {
		var txs []payload.Transaction
		for _, size := range c.sizes {
			r := blob.Reference{Receipt: blob.Receipt{Size: size, Count: 1}}
			txs = append(txs, payload.Transaction{Data: r.Encode(1)})
		}
		for version, want := range map[uint64]bool{derive.Version3: c.v3, derive.Version4: c.v4} {
			if got := isWithinLimit(derive.Rules{Version: version}.BlobLimit(), txs, c.own); got != want {
				t.Errorf("%s, version %d: got %t", name, version, got)
			}
		}
	}
}

// floodedAuthor orders a junk blob before each submitted one. If junk is negative, it rejects the submission.
type floodedAuthor struct {
	*blobchaintest.Operator
	junk int
}

func (a floodedAuthor) SubmitBlob(_ context.Context, _ types.NamespaceID, data []byte) (schema.OrderedBlob, error) {
	if a.junk < 0 {
		return schema.OrderedBlob{}, operatorapi.BadRequest("", "no")
	}
	own := a.Encode(blobtest.New, 1, slices.Collect(payload.Transactions(data, payload.MaxTransactions))...)
	h := a.Order(a.Reference(1, strings.Repeat("a", a.junk)), a.Sign(own))
	return schema.OrderedBlob{Height: uint64(h), Index: 1}, nil
}

func TestBlobsThatDoNotCountAreSubmittedAsOrdinaryBatches(t *testing.T) {
	for name, c := range map[string]struct{ batches, bytes, junk, blobs, ordinary int }{
		"little data": {1, 100, 1, 0, 1},
		"two blobs":   {9, batchBytes, 1, 2, 0},
		"crowded out": {2, minBlobBytes, derive.MaxBlobBytes - 100, 1, 2},
		"rejected":    {2, minBlobBytes, -1, 1, 2},
	} {
		o, blobs := blobchaintest.New(t, 1), 0
		n := blobNode(t, o, o.Serve(floodedAuthor{o, c.junk}))
		s := submitter{labeled: true, log: zerolog.Nop(), due: map[common.Hash]submittedTx{}}
		s.publishBlob = func(_ context.Context, batches [][]byte) error {
			blobs++
			return n.publishBlob(t.Context(), batches) // without the timeout, which a busy machine could exceed
		}
		var batches [][]pendingTx
		for i := range c.batches {
			batches = append(batches, []pendingTx{{hash: common.Hash{byte(i)}, raw: make([]byte, c.bytes)}})
		}
		rest := s.submitBlobs(t.Context(), s.submitBlobs(t.Context(), batches)) // the second call must back off
		if blobs != c.blobs || len(rest) != c.ordinary || len(s.due) != c.batches-c.ordinary {
			t.Errorf("%s: %d blobs had %d batches, and %d remain", name, blobs, len(s.due), len(rest))
		}
	}
}

func TestGenesisCommitsToBlobsAndRejectsUnsafeCombinations(t *testing.T) {
	g, err := BuildGenesis(blobParams())
	ok(t, err)
	if parsed, err := ParseGenesis([]byte(genesisText(t, g))); err != nil || !parsed.Terms.Blobs {
		t.Errorf("the file does not select blobs: %v", err)
	}
	_, err = ParseGenesis([]byte(strings.Replace(genesisText(t, g), `"blobs":true`, `"blobs":false`, 1)))
	wantError(t, err, "mixHash")
	for _, change := range []func(*Terms){
		func(t *Terms) { t.Version = derive.Version2 },
		func(t *Terms) { t.Encrypted = true },
		func(t *Terms) { t.FairOrder = true },
		func(t *Terms) { t.Sale = simSale },
	} {
		p := blobParams()
		change(&p.Terms)
		_, err := BuildGenesis(p)
		wantError(t, err, "blobs: ")
	}
}
