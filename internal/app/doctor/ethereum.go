package doctor

import (
	"context"
	"errors"
	"fmt"
	"math/big"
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
)

// What a node asks of its endpoints.
const (
	rpcTimeout  = 5 * time.Second
	rpcPatience = 10 * time.Second // with one that limits requests
	logTimeout  = 3 * time.Second
	stateBlocks = 200  // it reads the state of so many blocks back
	logBlocks   = 1024 // it reads logs in long ranges at its first start
	batchCalls  = 100
	maxBehind   = 3 // blocks that honest endpoints may differ by
	stale       = 5 * time.Minute
)

// endpoint is one of l1_rpc and how it does.
type endpoint struct {
	*ethrpc.Endpoint
	url     string
	head    *gethtypes.Header
	took    time.Duration // for the newest block
	problem string        // why a node cannot use it
	cure    string
}

func (e *examination) checkEthereum(ctx context.Context) {
	all := make([]*endpoint, len(e.cfg.L1RPC))
	var asking sync.WaitGroup
	for i, url := range e.cfg.L1RPC {
		asking.Go(func() { all[i] = e.probe(ctx, url) })
	}
	asking.Wait()
	var best uint64
	var good []*ethrpc.Endpoint
	var urls []string
	for _, p := range all {
		if p.problem == "" {
			best = max(best, p.head.Number.Uint64())
			good, urls = append(good, p.Endpoint), append(urls, p.url)
		}
	}
	// one is believed, of two both must answer, of three a majority
	need := max(min(2, len(all)), len(all)/2+1)
	for _, p := range all {
		e.judgeEndpoint(p, best, len(good) >= need)
	}
	if len(good) > 0 {
		e.openEthereum(ctx, good, urls)
	}
}

// openEthereum is for the checks that follow: the endpoints must agree, and have the contracts.
func (e *examination) openEthereum(ctx context.Context, good []*ethrpc.Endpoint, urls []string) {
	const check = "contracts"
	pool, err := ethrpc.NewPool(good...)
	if err != nil {
		e.unknown(check, err.Error())
		return
	}
	client := ethclient.NewClient(pool.RPC())
	if err := e.deployment.Verify(ctx, client); err != nil {
		e.judge(check, Fault, err.Error(), "take your chain's file from config-files/deployments")
		return
	}
	e.l1, err = chain.New(chain.Config{URLs: urls, ChainID: e.deployment.ChainID, Log: zerolog.Nop()})
	if err == nil {
		e.final, err = e.l1.Finalized(ctx)
	}
	if err != nil {
		e.judge(check, Fault, err.Error(), "the endpoints must agree: leave out under l1_rpc the one that does not")
		return
	}
	e.ethereum = client
	e.ok(check, "AVS "+e.deployment.EspressoAVS.Hex()+" is there")
}

func (e *examination) judgeEndpoint(p *endpoint, best uint64, enough bool) {
	const check = "ethereum"
	if p.problem != "" {
		grade := Fault
		if enough {
			grade = Warning // the others carry the node
		}
		e.judge(check, grade, ethrpc.Redact(p.url)+": "+p.problem, p.cure)
		return
	}
	number, limits := p.head.Number.Uint64(), p.Limits()
	found := fmt.Sprintf("%s: block %d after %s", p.Name(), number, p.took.Round(time.Millisecond))
	made := time.Unix(int64(p.head.Time), 0)
	switch age := e.Machine.Now().Sub(made); {
	case number+maxBehind < best:
		e.judge(check, Warning, fmt.Sprintf("%s, %d behind another one", found, best-number),
			"it is catching up, or its provider is slow: wait, or name another one under l1_rpc")
	case age > stale:
		e.judge(check, Warning, fmt.Sprintf("%s, made %s ago", found, age.Round(time.Second)),
			"it no longer follows Ethereum, or this machine's clock is wrong: name another one under l1_rpc")
	case limits != ethrpc.Limits{}:
		e.ok(check, found+"; it takes "+describe(limits)+", which the node keeps to")
	default:
		e.ok(check, found)
	}
}

func describe(l ethrpc.Limits) string {
	var out []string
	if l.Batch > 0 {
		out = append(out, fmt.Sprintf("%d calls a request", l.Batch))
	}
	if l.LogBlocks > 0 {
		out = append(out, fmt.Sprintf("logs of %d blocks", l.LogBlocks))
	}
	return strings.Join(out, " and ")
}

// probe asks one endpoint for everything that a node will.
func (e *examination) probe(ctx context.Context, url string) *endpoint {
	p := &endpoint{url: url}
	fail := func(err error, cure string) *endpoint {
		p.problem, p.cure = err.Error(), cure
		var busy *ethrpc.RateLimited
		if errors.As(err, &busy) {
			p.cure = "its plan is too small for a node: take a larger one, or name another endpoint under l1_rpc"
		}
		return p
	}
	var err error
	if p.Endpoint, err = ethrpc.New(url, ethrpc.Options{Timeout: rpcTimeout, Patience: rpcPatience}); err != nil {
		return fail(err, "write it like https://host/path")
	}
	client := ethclient.NewClient(p.RPC())
	id, err := client.ChainID(ctx)
	if err != nil {
		return fail(err, "start it, or name another one under l1_rpc")
	}
	if id.Cmp(new(big.Int).SetUint64(e.deployment.ChainID)) != 0 {
		return fail(fmt.Errorf("it serves chain %v, and the deployment is on chain %d", id, e.deployment.ChainID),
			"name an endpoint of that chain under l1_rpc, or the other chain's file under deployment")
	}
	began := time.Now()
	if p.head, err = client.HeaderByNumber(ctx, nil); err != nil {
		return fail(err, "name another one under l1_rpc")
	}
	p.took = time.Since(began)
	if _, err = client.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber))); err != nil {
		return fail(fmt.Errorf("it names no finalized block: %w", err),
			"let it finish its sync with a consensus client, or name another one under l1_rpc")
	}
	number := p.head.Number.Uint64()
	old := new(big.Int).SetUint64(number - min(number, stateBlocks))
	if _, err = client.BalanceAt(ctx, e.deployment.EspressoAVS, old); err != nil {
		return fail(fmt.Errorf("it has no state of %d blocks back: %w", stateBlocks, err),
			"raise what it keeps (geth: --history.state), or name another one under l1_rpc")
	}
	p.learnLimits(ctx, client, e.deployment.EspressoAVS)
	return p
}

// learnLimits asks for much at once; the endpoint's refusals are remembered. A failure is no fault: the node divides
// its questions as this does.
func (p *endpoint) learnLimits(ctx context.Context, client *ethclient.Client, contract common.Address) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	batch := make([]rpc.BatchElem, batchCalls)
	for i := range batch {
		batch[i] = rpc.BatchElem{Method: "eth_chainId", Result: new(string)}
	}
	_ = client.Client().BatchCallContext(ctx, batch)
	head := p.head.Number.Uint64()
	_, _ = client.FilterLogs(ctx, ethereum.FilterQuery{Addresses: []common.Address{contract},
		FromBlock: new(big.Int).SetUint64(head - min(head, logBlocks)), ToBlock: p.head.Number})
}
