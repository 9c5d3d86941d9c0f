package operator

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// coverageVariable names the file in which the process with virtual time reports what it has covered.
const coverageVariable = "OPENAPI_COVERAGE"

// Every route is requested from real nodes in several states, with valid, unknown and malformed parameters.
func TestResponsesMatchOpenAPI(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	if file := os.Getenv(coverageVariable); file != "" {
		runCluster(t, 5, configureForOpenAPI, func(t *testing.T, w *cluster) {
			d := loadOpenAPI(t)
			apiCluster{w, d}.exercise()
			seen, err := json.Marshal(d.seen)
			d.must(err)
			d.must(os.WriteFile(file, seen, 0o600))
		})
		return
	}
	d, file := loadOpenAPI(t), filepath.Join(t.TempDir(), "coverage.json")
	operatortest.RunInNewProcess(t, "GOMAXPROCS=1", "NO_PROXY=*", coverageVariable+"="+file)
	seen, err := os.ReadFile(file)
	d.must(err)
	d.must(json.Unmarshal(seen, &d.seen))
	d.exerciseFullNodes()
	d.checkCoverage()
}

var reservationHolder = vouchers.Key(crypto.ToECDSAUnsafe([]byte{31: 1}))

func configureForOpenAPI(c *Config) {
	if c.Name == "node4" {
		c.Storage.Retention, c.Storage.PruneBlocks = 1, true
	}
	c.Reservations = Reservations{KBPerSecond: 2, PricePerMBGwei: 1,
		Grants: []ReservationGrant{{Account: reservationHolder.Address().String(), KBPerSecond: 1}}}
	c.API.MaxBodyBytes, c.Blobs.MaxBytes = 4096, 4096
}

// apiCluster is a network of five operators, the last of which starts from a checkpoint and prunes blocks.
type apiCluster struct {
	*cluster
	doc *openAPI
}

func (c apiCluster) server(i int) apiServer {
	return apiServer{openAPI: c.doc, url: "http://" + c.nodes[i].API()}
}

func (c apiCluster) exercise() {
	l1, honest := c.withCheckpoints(5), new(atomic.Bool)
	c.quiet, c.empty = true, func(s types.Slot) bool { return s.Era.Steady() && !honest.Load() }
	c.vouchers = operatortest.RichPayers{}
	c.run(0)
	first := c.server(0)
	first.sweep(first.valuesAt(0, types.Hash{1}).with("id", "signing")) // This node has no peer and no block.
	first.wantServicesObject()
	for i := 1; i < 4; i++ {
		c.run(i)
	}
	c.eventually("a commit in a fallback era", func() bool {
		c.await(0, c.awaitTransaction(0, c.submit(0, 1, time.Now().String()))+2)
		return first.get("/v0/evidence/fallback", new(any))
	})
	honest.Store(true)
	c.signTwice(4)
	c.doc.must(c.nodes[0].storeConflict(emptyHalt{}))

	// A contract creation without a signature has neither a sender nor a recipient.
	creation := gethtypes.NewTx(&gethtypes.DynamicFeeTx{ChainID: big.NewInt(apiNamespace), Gas: 1})
	encoded, err := creation.MarshalBinary()
	c.doc.must(err)
	tx := c.submit(0, apiNamespace, string(encoded))
	h := c.awaitTransaction(0, tx)
	first.submitAll()
	var blob schema.OrderedBlob
	c.doc.must(json.Unmarshal(first.submitBlob([]byte("a blob")), &blob))
	c.driveTo(0, c.start.Params.First(c.nodes[0].progress.Epoch()+3)+2)
	valid, tip := first.valuesAt(h, tx), c.nodes[0].progress.IndexedHeight()
	first.sweep(valid, unknownValues, malformedValues, first.valuesAt(0, types.Hash(creation.Hash())),
		first.valuesAt(tip, tx).with("epoch", 2, "namespace", 1),
		valid.with("height", blob.Height, "index", blob.Index, "indexes", blob.Index))

	l1.Post(c.t, c.nodes[0].disk, tip)
	c.run(4)
	c.eventually("a node without the first blocks", func() bool { return c.nodes[4].newAPIView().FirstHeight() > h })
	c.server(4).sweep(valid)
	c.exerciseLimits(valid)
}

// signTwice makes the key of an operator that is not running sign two votes, until node 0 has the evidence.
func (c apiCluster) signTwice(i int) {
	network, leave := c.connectStranger(i)
	defer leave()
	c.eventually("evidence", func() bool {
		rank := c.status(0).Rank
		for k := range byte(2) {
			vote := types.Vote{Slot: types.Slot{Epoch: rank.Epoch, Era: rank.Era, View: rank.View + 5},
				Block: types.Hash{k + 1}, Justify: rank}
			signature, err := stolenKey{c.cluster, i}.Sign(vote)
			c.doc.must(err)
			signed := types.Signed[types.Vote]{Body: vote, Signer: types.OperatorIndex(i), Sig: signature}
			network.Send(c.members[0].Operator, p2p.ClassConsensus, types.EncodeMessage(&types.VoteMsg{Signed: signed}))
		}
		return len(c.nodes[0].evidence.Cases()) > 0
	})
}

// exerciseLimits restarts a node without peers and with a full mempool, and then with a rate limit that rejects all
// requests but the first.
func (c apiCluster) exerciseLimits(valid apiValues) {
	c.stopAll()
	http.DefaultClient.CloseIdleConnections()
	c.cfg = func(cfg *Config) {
		cfg.Payload.MempoolBytes, cfg.Payload.NamespaceBytes = 1000, 1000
	}
	c.run(0)
	for i := range 20 {
		for _, path := range []string{"/v0/submit/submit", "/v1/submit/submit"} {
			c.server(0).post(path, transactionJSON(i, fmt.Sprintf("%100s", path)))
		}
	}
	c.server(0).sweep(valid)
	c.stop(0)
	c.cfg = func(cfg *Config) { cfg.API.RatePerSec, cfg.API.Burst = 1e-9, 1 }
	c.run(0)
	c.server(0).get("/", new(any))
	c.server(0).sweep(valid)
}

func transactionJSON(namespace int, data string) []byte {
	text, _ := json.Marshal(map[string]any{"namespace": namespace, "payload": []byte(data)})
	return text
}

// submitAll sends valid and invalid bodies to the routes that take transactions or purchases.
func (s apiServer) submitAll() {
	const own = "/v0/submit/submit"
	for _, path := range []string{own, "/v1/submit/submit", "/v1/txn_submit/submit", "/v1/txn_submit/batch"} {
		for _, data := range []string{path, path, strings.Repeat("too large", 1000)} {
			body := transactionJSON(1, data)
			if strings.HasSuffix(path, "batch") {
				body = fmt.Appendf(nil, "[%s]", body)
			}
			s.post(path, body)
		}
		s.post(path, nil, "Content-Type", "text/plain")
	}
	s.submitBlob(make([]byte, 5000))
	var offer schema.ReservationOffer
	s.get(reserved.Path, &offer)
	for _, rate := range []uint64{1, 2, 3} { // These are granted, unpaid and more than the operator has.
		p := schema.ReservationPurchase{Account: reservationHolder.Address(), SignedMillis: offer.NowMillis,
			ReservationTerm: schema.ReservationTerm{KBPerSecond: rate, Until: offer.NowMillis/1000 + 60}}
		unsigned, _ := json.Marshal(p)
		s.must(reserved.SellerOf(&offer).SignPurchase(&p, reservationHolder))
		signed, _ := json.Marshal(p)
		s.post(reserved.Path, unsigned)
		s.post(reserved.Path, signed)
	}
	s.submitReserved()
}

// submitReserved sends submissions with a header that no reservation has signed.
func (s apiServer) submitReserved() {
	for _, header := range []string{"x", reserved.Header{}.String()} {
		for _, route := range s.routes {
			if route.method == "post" {
				s.post(route.path, transactionJSON(1, header), reserved.HeaderName, header)
			}
		}
	}
}

func (s apiServer) submitBlob(data []byte) []byte {
	return s.post("/v0/submit/blob/{namespace}", append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...),
		"Content-Type", "application/octet-stream")
}
