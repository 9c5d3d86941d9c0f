package daemon

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// A relay or builder polls for new stake tables at an eighth of the time that the current epoch has lasted, within
// these bounds. Operators only serve a table once its epoch has started, so a request for a missing table shortens the
// wait to tablesFirst.
const (
	tablesFirst = 5 * time.Second
	tablesLast  = 5 * time.Minute
)

// stakeTables are the stake tables of the epochs around the one that L1 has reached. Relays and builders answer at
// once, so they ask ahead.
type stakeTables struct {
	domain  types.Domain
	params  types.Params
	source  *operatorapi.Tables
	reached func(context.Context) (types.Epoch, error) // the epoch of the last block that is final on L1
	log     zerolog.Logger
	wanted  chan struct{} // signaled when the table of an upcoming epoch is requested but missing

	mu     sync.Mutex  // guards the fields below
	readAt time.Time   // when L1 was last read
	epoch  types.Epoch // that L1 had reached then
	known  map[types.Epoch]*committee.Committee
}

// Committee implements cocoa.Tables and builders.Tables.
func (t *stakeTables) Committee(e types.Epoch) (*committee.Committee, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c, ok := t.known[e]
	if !ok && e >= t.epoch && e <= t.epoch+2 {
		select {
		case t.wanted <- struct{}{}:
		default:
		}
	}
	return c, ok
}

func (t *stakeTables) has(e types.Epoch) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.known[e] != nil
}

// tablesBefore is how many epochs before the one that L1 has reached are still served. L1 fixes two ahead of it, and
// may lag behind the chain.
const tablesBefore = 2

// refresh asks for the tables that are not known yet, and gives the epoch that L1 has reached.
func (t *stakeTables) refresh(ctx context.Context) types.Epoch {
	reached, err := t.reached(ctx)
	if err != nil {
		t.log.Warn().Err(err).Msg("L1 cannot be read; this program goes on with the stake tables that it has")
		return 0
	}
	first := reached - min(reached, tablesBefore)
	for e := first; e <= reached+2; e++ {
		if t.has(e) {
			continue
		}
		c, err := t.source.Committee(ctx, e)
		if err != nil {
			t.log.Debug().Err(err).Uint64("epoch", uint64(e)).Msg("stake table not known yet")
			continue
		}
		t.mu.Lock()
		t.known[e] = c
		t.mu.Unlock()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.readAt, t.epoch = time.Now(), reached
	for e := range t.known {
		if e < first {
			delete(t.known, e)
		}
	}
	return reached
}

func (t *stakeTables) follow(ctx context.Context) error {
	for epoch, since := types.Epoch(0), time.Now(); ; {
		if reached := t.refresh(ctx); reached != epoch {
			epoch, since = reached, time.Now()
		}
		next := time.After(min(time.Since(since)/8, tablesLast))
		if err := clock.Sleep(ctx, tablesFirst); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-next:
		case <-t.wanted:
		}
	}
}

// tableSettings say where stake tables are found.
type tableSettings struct {
	deployment string
	l1RPC      []string
	operators  []string // APIs that show later tables
	timeout    time.Duration
}

// openTables reads the start of the chain and how the later tables are found.
func openTables(ctx context.Context, cfg tableSettings, log zerolog.Logger) (*stakeTables, func(), error) {
	deployment, err := deploy.Load(cfg.deployment)
	if err != nil {
		return nil, nil, err
	}
	reader, err := chain.New(chain.Config{URLs: cfg.l1RPC, ChainID: deployment.ChainID, Log: log})
	if err != nil {
		return nil, nil, err
	}
	defer reader.Close()
	start, err := AwaitStart(ctx, reader, deployment, log, registry.RecordFile(cfg.deployment))
	if err != nil {
		return nil, nil, err
	}
	pool, err := openPool(cfg.l1RPC)
	if err != nil {
		return nil, nil, err
	}
	light, err := bindings.NewLightClient(deployment.LightClient, ethclient.NewClient(pool.RPC()))
	if err != nil {
		pool.Close()
		return nil, nil, fmt.Errorf("open the light client: %w", err)
	}
	agent, sources := &http.Client{Timeout: cfg.timeout}, []operatorapi.TableSource(nil)
	for _, url := range cfg.operators {
		sources = append(sources, &operatorapi.Node{URL: url, Client: agent})
	}
	commitment := func(ctx context.Context, e types.Epoch) (types.Hash, error) {
		h, err := light.TableOf(&bind.CallOpts{Context: ctx}, uint64(e))
		return types.Hash(h), err
	}
	reached := func(ctx context.Context) (types.Epoch, error) {
		f, err := light.Finalized(&bind.CallOpts{Context: ctx})
		return types.Epoch(f.Epoch), err
	}
	t := &stakeTables{domain: start.Domain, params: start.Params, source: operatorapi.NewTables(start.Committee,
		commitment, sources...), reached: reached, log: log, wanted: make(chan struct{}, 1),
		known: map[types.Epoch]*committee.Committee{}}
	t.refresh(ctx)
	return t, pool.Close, nil
}

// openPool puts RPCs together that stand in for each other. It asks nobody anything.
func openPool(urls []string) (*ethrpc.Pool, error) {
	var ends []*ethrpc.Endpoint
	for _, u := range urls {
		e, err := ethrpc.New(u, ethrpc.Options{})
		if err != nil {
			return nil, err
		}
		ends = append(ends, e)
	}
	return ethrpc.NewPool(ends...)
}
