package operator

import (
	"context"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/espressoapi"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// exerciseFullNodes covers the responses that need PostgreSQL, Ethereum or the shipped startup code, which do not run
// in virtual time.
func (d *openAPI) exerciseFullNodes() {
	tx := payload.Transaction{Namespace: apiNamespace, Data: []byte("a transaction")}
	c := apitest.NewChain(d.t, 1, 5, 5, 5, 5)
	c.Epochs = types.Params{EpochBlocks: types.MinEpochBlocks}
	c.Append(tx)
	garbled := c.AppendGarbled(payload.Transaction{Namespace: apiNamespace, Data: []byte("incorrectly encoded")})
	c.Append()
	c.Append()
	source := apitest.NewNode(c, mempool.DefaultLimits())
	market, formGroup := d.marketplace()
	full := d.startFullNode(c, d.serve(source).url, market)
	avstest.Until(d.t, func() bool {
		var height types.Height
		return full.get("/v0/status/block-height", &height) && height == c.Tip()
	})
	valid, invalid := full.valuesAt(1, tx.Hash()), full.valuesAt(garbled.Height, tx.Hash())
	full.sweep(valid, invalid, unknownValues, malformedValues)
	full.submitReserved()
	full.submitBlob([]byte("a blob"))
	formGroup()
	avstest.Until(d.t, func() bool {
		var m marketview.Market
		return full.get(marketview.Path, &m) && m.Group != nil
	})
	full.sweep(valid)
	d.serve(withoutEncodingProofs{source}).sweep(invalid)
	d.exerciseMissingPayloads(source, valid)
	d.startWithoutEthereum().sweep(valid)
}

// exerciseMissingPayloads covers a node that has the headers, but has pruned the payloads or cannot fetch them.
func (d *openAPI) exerciseMissingPayloads(n *apitest.Node, values apiValues) {
	for _, failure := range []error{api.ErrPruned, api.ErrUnavailable} {
		fail := func(method string) error { return map[string]error{"Payload": failure, "Prove": failure}[method] }
		n.Do(func(*apitest.Chain) { n.Fail, n.State.Health = fail, api.PartiallyHealthy })
		d.serve(n).sweep(values)
	}
}

// withoutEncodingProofs is a node that cannot prove that a payload was encoded incorrectly.
type withoutEncodingProofs struct{ *apitest.Node }

func (withoutEncodingProofs) BadEncoding(context.Context, types.Epoch, types.Hash) ([]byte, error) {
	return nil, nil
}

// serve serves the API of a prepared chain.
func (d *openAPI) serve(n api.Node) apiServer {
	limits := api.DefaultLimits()
	limits.Rate, limits.Burst = 1e6, 1e6
	s, err := api.New(n, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits)
	d.must(err)
	s.Mount(append(espressoapi.Routes(n, limits), marketview.Routes(marketview.Config{})...))
	server := httptest.NewServer(s.Handler())
	d.t.Cleanup(server.Close)
	d.t.Cleanup(server.CloseClientConnections)
	return apiServer{openAPI: d, url: server.URL}
}

// marketplace deploys an empty marketplace. It returns its route, and a function that adds a group with one seller.
func (d *openAPI) marketplace() (routes []api.Route, formGroup func()) {
	l1 := devl1test.Start(d.t, devl1.Config{BlockTime: -1, Fast: true, Finality: 1})
	seller, err := l1.Signer(0)
	d.must(err)
	head, err := l1.Client().HeaderByNumber(d.t.Context(), nil)
	d.must(err)
	address, tx, contract, err := bindings.DeployMarketplace(seller, l1.Client(), bindings.MarketplaceParameters{
		Avs: common.Address{1}, Namespace: 5, Genesis: head.Time, Round: 1, Period: 30, Lead: 1, Dispute: 100})
	d.must(err)
	devl1test.Mined(d.t, l1, tx)
	d.must(l1.Mine(2))
	reader, err := chain.New(chain.Config{URLs: []string{l1.HTTP()}, ChainID: l1.ChainID()})
	d.must(err)
	d.t.Cleanup(reader.Close)
	cfg := marketview.Config{Chain: reader, Contract: address, Now: time.Now, Timeout: devl1test.Limit}
	return marketview.Routes(cfg), func() {
		group := bindings.MarketplaceGroup{Bond: big.NewInt(1000), Sellers: []common.Address{seller.From}}
		tx, err := contract.Form(seller, group)
		d.must(err)
		devl1test.Mined(d.t, l1, tx)
		d.must(l1.Mine(2))
	}
}

// startFullNode starts a full node with PostgreSQL, and checks that it follows api.eigen_services.
func (d *openAPI) startFullNode(c *apitest.Chain, source string, routes []api.Route) apiServer {
	archive, err := postgres.Open(d.t.Context(), pgtest.Start(d.t).New(d.t))
	d.must(err)
	cfg := node.DefaultConfig()
	cfg.Operators, cfg.API.RatePerSec, cfg.API.Burst, cfg.API.EigenServices = []string{source}, 1e6, 1e6, "object"
	n, err := node.New(cfg, node.Dependencies{Trust: node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0)},
		Archive: archive, Now: time.Now, Log: zerolog.Nop(), Routes: routes})
	d.must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	d.must(err)
	d.t.Cleanup(func() { archive.Close() })
	d.inBackground(func(ctx context.Context) error { return n.Run(ctx, listener) })
	s := apiServer{openAPI: d, url: "http://" + listener.Addr().String()}
	avstest.Until(d.t, func() bool { return s.get("/eigen/node", new(any)) })
	s.wantServicesObject()
	return s
}

// wantServicesObject checks that the node returns the specification's shape of /eigen/node/services.
func (s apiServer) wantServicesObject() {
	var response struct{ Services []schema.EigenService }
	if !s.get("/eigen/node/services", &response) || len(response.Services) == 0 {
		s.t.Errorf("%s does not list its services in an object", s.url)
	}
}

// startWithoutEthereum runs `espresso node` with an Ethereum endpoint that is unavailable, so it never finishes
// starting. An operator uses the same code until it has started.
func (d *openAPI) startWithoutEthereum() apiServer {
	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	d.t.Cleanup(down.Close)
	address, err := p2p.Loopback()
	d.must(err)
	deployment, err := filepath.Abs("../config-files/deployments/devnet.json")
	d.must(err)
	file := filepath.Join(d.t.TempDir(), "node.yaml")
	d.must(os.WriteFile(file, fmt.Appendf(nil, "{deployment: %q, l1_rpc: [%q], operators: [%[2]q], api: {listen: %q}, "+
		"log_level: error}", deployment, down.URL, address), 0o600))
	d.inBackground(func(ctx context.Context) error { return RunFullNode(ctx, file, nil) })
	avstest.Until(d.t, func() bool {
		connection, err := net.Dial("tcp", address)
		return err == nil && connection.Close() == nil
	})
	return apiServer{openAPI: d, url: "http://" + address, starting: true}
}

// RunFullNode runs a full node as its command does. See daemon_test.go.
var RunFullNode func(ctx context.Context, file string, fatal func(error)) error

// inBackground runs a service until the test ends.
func (d *openAPI) inBackground(run func(context.Context) error) {
	var service sync.WaitGroup
	service.Go(func() {
		if err := run(d.t.Context()); err != nil {
			d.t.Error(err)
		}
	})
	d.t.Cleanup(service.Wait)
}
