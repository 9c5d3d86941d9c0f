package doctor

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// These constants describe what a node requires of its Ethereum endpoints.
const (
	rpcTimeout     = 5 * time.Second
	rpcRetryWindow = 10 * time.Second // How long to keep retrying if an endpoint is rate limiting.
	logTimeout     = 3 * time.Second
	stateBlocks    = 96   // The finalized block is normally up to this many blocks old.
	logBlocks      = 1024 // A node reads logs in ranges of this size at its first start.
	batchCalls     = 100
	maxBehind      = 3 // The number of blocks by which healthy endpoints may differ.
	stale          = 5 * time.Minute
)

const stateRemedy = "retain more state history (geth: --gcmode archive), or replace the endpoint in l1_rpc"

// endpoint is one entry of l1_rpc with the result of probing it.
type endpoint struct {
	*ethrpc.Endpoint
	url     string
	head    *gethtypes.Header
	took    time.Duration // The time that the request for the latest block took.
	problem string        // The reason why a node cannot use the endpoint, if any.
	remedy  string
	silent  bool // The endpoint has failed as it would if the line were down.
	shallow bool // The endpoint serves the finalized state now, but fewer than stateBlocks blocks.
}

func (c *checker) checkEthereum(ctx context.Context) {
	all := make([]*endpoint, len(c.cfg.L1RPC))
	var asking sync.WaitGroup
	for i, url := range c.cfg.L1RPC {
		asking.Go(func() { all[i] = c.probe(ctx, url) })
	}
	asking.Wait()
	var best uint64
	var good []*ethrpc.Endpoint
	var urls []string
	for _, p := range all {
		c.silent = c.silent || p.silent
		if p.problem == "" {
			best, c.internet = max(best, p.head.Number.Uint64()), c.internet || isRemote(ctx, p.url)
			good, urls = append(good, p.Endpoint), append(urls, p.url)
		}
	}
	// need is the number of working endpoints that the node requires: one of one, two of two, or a majority of three or
	// more.
	need := max(min(2, len(all)), len(all)/2+1)
	for _, p := range all {
		c.reportEndpoint(p, best, len(good) >= need)
	}
	if len(good) > 0 {
		c.openEthereum(ctx, good, urls)
	}
}

// openEthereum connects to the working endpoints for the later checks. It verifies that they agree on the finalized
// block and have the contracts.
func (c *checker) openEthereum(ctx context.Context, good []*ethrpc.Endpoint, urls []string) {
	const check = "contracts"
	pool, err := ethrpc.NewPool(good...)
	if err != nil {
		c.unknown(check, err.Error())
		return
	}
	client := ethclient.NewClient(pool.RPC())
	if err := c.deployment.Verify(ctx, client); err != nil {
		c.record(check, Fault, err.Error(), "use your network's deployment file; see config-files/deployments")
		return
	}
	c.l1, err = chain.New(chain.Config{URLs: urls, ChainID: c.deployment.ChainID, Log: zerolog.Nop()})
	if err == nil {
		c.final, err = c.l1.Finalized(ctx)
	}
	if err != nil {
		c.record(check, Fault, err.Error(), "the endpoints must agree: remove the one that differs from l1_rpc")
		return
	}
	c.ethereum = client
	c.ok(check, "found the AVS at "+c.deployment.EspressoAVS.Hex())
}

func (c *checker) reportEndpoint(p *endpoint, best uint64, enough bool) {
	const check = "ethereum"
	if p.problem != "" {
		grade := Fault
		if enough {
			grade = Warning // The other endpoints are enough for the node.
		}
		c.record(check, grade, ethrpc.Redact(p.url)+": "+p.problem, p.remedy)
		return
	}
	number, limits := p.head.Number.Uint64(), p.Limits()
	found := fmt.Sprintf("%s: block %d, responded in %s", p.Name(), number, p.took.Round(time.Millisecond))
	made := time.Unix(int64(p.head.Time), 0)
	switch age := c.Machine.Now().Sub(made); {
	case number+maxBehind < best:
		c.record(check, Warning, fmt.Sprintf("%s, %d blocks behind another endpoint", found, best-number),
			"the endpoint is syncing or slow: wait, or replace it in l1_rpc")
	case age > stale:
		c.record(check, Warning, fmt.Sprintf("%s, block is %s old", found, age.Round(time.Second)),
			"the endpoint has stopped syncing, or this machine's clock is wrong: check the clock, or replace the "+
				"endpoint in l1_rpc")
	case p.shallow:
		c.record(check, Warning, fmt.Sprintf("%s, does not serve the state from %d blocks ago", found, stateBlocks),
			stateRemedy)
	case limits != ethrpc.Limits{}:
		c.ok(check, found+"; limited to "+describe(limits)+", which the node respects")
	default:
		c.ok(check, found)
	}
}

func describe(l ethrpc.Limits) string {
	var out []string
	if l.Batch > 0 {
		out = append(out, fmt.Sprintf("%d calls per batch", l.Batch))
	}
	if l.LogBlocks > 0 {
		out = append(out, fmt.Sprintf("%d blocks per log query", l.LogBlocks))
	}
	return strings.Join(out, " and ")
}

// probe sends one endpoint each kind of request that a node needs.
func (c *checker) probe(ctx context.Context, url string) *endpoint {
	p := &endpoint{url: url}
	fail := func(err error, remedy string) *endpoint {
		p.problem, p.remedy = err.Error(), remedy
		var busy *ethrpc.RateLimited
		if errors.As(err, &busy) {
			p.remedy = "the provider's rate limit is too low for a node: upgrade the plan, " +
				"or replace the endpoint in l1_rpc"
		}
		return p
	}
	var err error
	if p.Endpoint, err = ethrpc.New(url, ethrpc.Options{Timeout: rpcTimeout, Patience: rpcRetryWindow}); err != nil {
		return fail(err, "use a URL such as https://host/path")
	}
	client := ethclient.NewClient(p.RPC())
	id, err := client.ChainID(ctx)
	if err != nil {
		why := c.endpointCause(ctx, err)
		p.silent = why == causeLine || why == causeDNS
		return fail(err, c.connectRemedy(ctx, url, why))
	}
	if id.Cmp(new(big.Int).SetUint64(c.deployment.ChainID)) != 0 {
		return fail(fmt.Errorf("serves chain %v, but the deployment is on chain %d", id, c.deployment.ChainID),
			"set l1_rpc and deployment to the same chain")
	}
	began := time.Now()
	if p.head, err = client.HeaderByNumber(ctx, nil); err != nil {
		return fail(err, "replace the endpoint in l1_rpc")
	}
	p.took = time.Since(began)
	final, err := client.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return fail(fmt.Errorf("no finalized block: %w", err),
			"wait until it has synced with its consensus client, or replace the endpoint in l1_rpc")
	}
	number := p.head.Number.Uint64()
	if _, err = client.BalanceAt(ctx, c.deployment.EspressoAVS, final.Number); err != nil {
		age, remedy := number-min(number, final.Number.Uint64()), stateRemedy
		if age > stateBlocks {
			remedy = "Ethereum's finality is overdue: wait until it returns, " + remedy
		}
		return fail(fmt.Errorf("does not serve the state of the finalized block, %d blocks ago: %w", age, err), remedy)
	}
	_, err = client.BalanceAt(ctx, c.deployment.EspressoAVS, new(big.Int).SetUint64(number-min(number, stateBlocks)))
	p.shallow = err != nil
	p.learnLimits(ctx, client, c.deployment.EspressoAVS)
	return p
}

// endpointCause returns why a request to an endpoint has failed.
func (c *checker) endpointCause(ctx context.Context, err error) cause {
	why := causeOf(visit{err: err})
	if why == causeRefused || why == causeOther { // These do not depend on the line.
		return why
	}
	if why == causeFrozen || why == causeMTU { // A request's timeout does not show whether TCP has connected.
		why = causeSilence
	}
	return c.lineFacts(ctx, false).narrow(why)
}

// connectRemedy returns the remedy for an endpoint that does not respond.
func (c *checker) connectRemedy(ctx context.Context, url string, why cause) string {
	const otherwise = "start the Ethereum node, or replace the endpoint in l1_rpc"
	switch {
	case why == causeDNS:
		return "the name cannot be resolved: check the URL in l1_rpc, the servers in /etc/resolv.conf, and whether " +
			"the line is down"
	case why.lacksIPVersion():
		return diagnoses[why].found + ": replace the endpoint in l1_rpc"
	case why == causeLine && (c.node != nil || isRemote(ctx, url)): // The running node has no peers either.
		return "check whether the line is down; if other sites work, " + otherwise
	default:
		return otherwise
	}
}

// isRemote reports whether the host of a URL has a public address.
func isRemote(ctx context.Context, url string) bool {
	u, err := httpx.Parse(url, "http", "https", "ws", "wss")
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupHost(ctx, u.Hostname())
	if err != nil || len(ips) == 0 {
		return false
	}
	socket, err := p2p.ParseSocket(net.JoinHostPort(ips[0], "1"))
	return err == nil && !socket.Private()
}

// learnLimits sends a large batch and a wide log query, so that the endpoint records the provider's limits. It ignores
// errors, because the node splits its requests in the same way.
func (e *endpoint) learnLimits(ctx context.Context, client *ethclient.Client, contract common.Address) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	batch := make([]rpc.BatchElem, batchCalls)
	for i := range batch {
		batch[i] = rpc.BatchElem{Method: "eth_chainId", Result: new(string)}
	}
	_ = client.Client().BatchCallContext(ctx, batch)
	head := e.head.Number.Uint64()
	_, _ = client.FilterLogs(ctx, ethereum.FilterQuery{Addresses: []common.Address{contract},
		FromBlock: new(big.Int).SetUint64(head - min(head, logBlocks)), ToBlock: e.head.Number})
}
