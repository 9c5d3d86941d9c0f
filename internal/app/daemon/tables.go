package daemon

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// These constants bound the interval at which a relay or builder polls for new stake tables. The interval is one eighth
// of the time that the current epoch has lasted. Operators only serve a table once its epoch has started, so a request
// for a missing table shortens the wait to tablesFirst.
const (
	tablesFirst = 5 * time.Second
	tablesLast  = 5 * time.Minute
)

// stakeTables caches the stake tables of the epochs around the light client's current one. It fetches them in advance,
// because relays and builders must respond to requests immediately.
type stakeTables struct {
	domain types.Domain
	params types.Params
	source *operatorapi.Tables
	// reached returns the epoch of the light client's latest checkpoint.
	reached func(context.Context) (types.Epoch, error)
	checkL1 func(context.Context) error // This returns an error if L1 is behind.
	log     zerolog.Logger
	file    verifiedFile[savedTables]
	wanted  chan struct{} // This is signaled if the table of an upcoming epoch is requested but missing.

	mu       sync.Mutex  // mu guards the fields below.
	read     bool        // Set once L1 has been read at a recent block.
	failedAt time.Time   // Since when L1 has been unreachable or behind, or zero.
	epoch    types.Epoch // The light client's last known epoch.
	known    map[types.Epoch]*committee.Committee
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

// tablesBefore is the number of epochs before the light client's epoch whose tables are retained. The next two epochs
// are fetched as well, because the light client has already committed to their tables and may lag behind the chain.
const tablesBefore = 2

// refresh fetches the missing tables and evicts old ones. It returns the light client's epoch, or 0 if L1 cannot be
// read.
func (t *stakeTables) refresh(ctx context.Context) types.Epoch {
	reached, err := t.reached(ctx)
	if err != nil {
		t.noteL1(err)
		return 0
	}
	t.noteL1(t.checkL1(ctx))
	first := reached - min(reached, tablesBefore)
	for e := first; e <= reached+2; e++ {
		if t.has(e) {
			continue
		}
		c, err := t.source.Committee(ctx, e)
		if err != nil {
			t.log.Debug().Err(err).Uint64("epoch", uint64(e)).Msg("the stake table is not available from Ethereum yet")
			continue
		}
		t.mu.Lock()
		t.known[e] = c
		t.mu.Unlock()
		t.save(reached)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.epoch = reached
	for e := range t.known {
		if e < first {
			delete(t.known, e)
		}
	}
	return reached
}

// noteL1 records the result of reading L1.
func (t *stakeTables) noteL1(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err == nil {
		t.read, t.failedAt = true, time.Time{}
		return
	}
	t.log.Warn().Err(err).Msg("failed to read from L1; continuing with the cached stake tables")
	if t.failedAt.IsZero() {
		t.failedAt = time.Now()
	}
}

func (t *stakeTables) follow(ctx context.Context) error {
	for epoch, since := types.Epoch(0), time.Now(); ; {
		if reached := t.refresh(ctx); reached != epoch || len(t.problems()) > 0 {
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

// tableSettings configures the sources of stake tables.
type tableSettings struct {
	deployment string
	l1RPC      []string
	operators  []string // The APIs that serve the tables of later epochs.
	timeout    time.Duration
}

// openTables waits for the genesis state and fetches the current stake tables. The returned function closes the L1
// connection.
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
	eth := &Ethereum{Log: log}
	if err := eth.dialChain(cfg.l1RPC, deployment.ChainID); err != nil {
		return nil, nil, err
	}
	light, err := deployment.LightClientCaller(eth.Client)
	if err != nil {
		eth.Close()
		return nil, nil, fmt.Errorf("open the light client: %w", err)
	}
	agent, sources := httpx.NewClient(httpx.ClientOptions{Timeout: cfg.timeout}), []operatorapi.TableSource(nil)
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
		known: map[types.Epoch]*committee.Committee{}, checkL1: eth.Check}
	Dependency{"stake-table", "the stake tables (l1_rpc, operators)"}.report(ctx, nil)
	t.file = verifiedFile[savedTables]{verifiedPath(cfg.deployment), deployment, log}
	t.refresh(ctx)
	t.restore()
	return t, eth.Close, nil
}
