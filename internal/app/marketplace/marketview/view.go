// Package marketview serves the state of the marketplace for a node's web page (docs/running/explorer.md).
//
// It reads finalized Ethereum blocks, and only while the page is being viewed. Anyone can view the page and create
// groups, so a request covers one group, and the viewer pauses after each read in proportion to its requests.
package marketview

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/api"
)

// Path is the route of the marketplace's state.
const Path = "/v0/explorer/market"

const (
	shownRounds     = 10
	maxBids         = 16
	maxDisputes     = 100
	disputeLookBack = 50_400 // In L1 blocks, which is one week.
	disputeChunk    = 2_000  // The number of L1 blocks whose events are read at once.
	maxCachedGroups = 64
	// After a read, the next one waits for minPause, and for pausePerCall for each call to the contract.
	minPause     = 2 * time.Second
	pausePerCall = 100 * time.Millisecond
	readTimeout  = 12 * time.Second // The page waits 15 seconds for a response.
)

// Config holds the dependencies of the route.
type Config struct {
	Chain     *chain.Chain
	Contract  common.Address // Zero if the network has no marketplace.
	DataPrice *uint64        // See Market.DataPrice.
	Now       func() time.Time
	Log       zerolog.Logger
	Timeout   time.Duration // The time limit for a request. The default is 12 seconds.
}

// viewer reads the marketplace, and caches the results.
type viewer struct {
	cfg  Config
	turn chan struct{} // Holds a token while a request is served, and guards the fields below.

	contract *marketplace.Contract
	cached   map[uint32]*Market // By the requested group.
	nextRead time.Time
	disputes []MarketDispute
	nextLog  uint64 // The first L1 block whose logs have not been read.
}

// Routes returns the route for api.Server.Mount. It makes no requests.
func Routes(cfg Config) []api.Route {
	v := &viewer{cfg: cfg, turn: make(chan struct{}, 1), cached: map[uint32]*Market{}}
	return []api.Route{{Method: http.MethodGet, Path: Path, Answer: v.serve}}
}

func (v *viewer) serve(r *http.Request) (any, error) {
	if v.cfg.Contract == (common.Address{}) {
		return nil, api.NotHere("Add its address to the deployment file if there is one.",
			"this node knows no marketplace contract")
	}
	group := uint64(1)
	if text := r.URL.Query().Get("group"); text != "" {
		var err error
		if group, err = strconv.ParseUint(text, 10, 32); err != nil || group == 0 {
			return nil, api.BadRequest("Groups are numbered from 1.", "invalid group %.40q", text)
		}
	}
	ctx, cancel := context.WithTimeout(r.Context(), cmp.Or(v.cfg.Timeout, readTimeout))
	defer cancel()
	select {
	case v.turn <- struct{}{}:
		defer func() { <-v.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	m, err := v.market(ctx, uint32(group))
	if err != nil {
		v.cfg.Log.Debug().Err(err).Msg("failed to read the marketplace from Ethereum for the web page")
		return nil, fmt.Errorf("%w: %w", api.ErrUnavailable, err)
	}
	if m.Group == nil && group > 1 {
		return nil, api.NotHere(fmt.Sprintf("The marketplace has %d groups.", m.Groups), "there is no such group")
	}
	return m, nil
}

// market returns the cached state of a group during a pause, and otherwise reads it if it may have changed.
func (v *viewer) market(ctx context.Context, group uint32) (*Market, error) {
	cached, pause := v.cached[group], v.nextRead.Sub(v.cfg.Now())
	if cached != nil && pause > 0 {
		return cached, nil
	}
	if err := clock.Sleep(ctx, pause); err != nil {
		return nil, err
	}
	calls := &countingCaller{}
	defer func() { v.nextRead = v.cfg.Now().Add(max(minPause, time.Duration(calls.count)*pausePerCall)) }()
	at, err := v.cfg.Chain.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	calls.View = v.cfg.Chain.At(at)
	if v.contract == nil {
		if v.contract, err = marketplace.Open(ctx, calls.View, v.cfg.Chain.ChainID(), v.cfg.Contract); err != nil {
			return nil, err
		}
	}
	now := uint64(v.cfg.Now().Unix())
	if cached != nil && cached.L1Block == at.Number && cached.Round == v.contract.RoundAt(now) {
		return cached, nil
	}
	m, err := v.read(ctx, calls, group, now)
	if err != nil {
		return nil, err
	}
	if len(v.cached) >= maxCachedGroups {
		clear(v.cached)
	}
	v.cached[group] = m
	return m, nil
}

func (v *viewer) read(ctx context.Context, calls *countingCaller, group uint32, now uint64) (*Market, error) {
	c, err := v.contract.With(calls)
	if err != nil {
		return nil, err
	}
	m := &Market{Contract: c.Address, L1Block: calls.Ref().Number, Round: c.RoundAt(now), Genesis: c.Genesis,
		RoundSeconds: uint64(c.Params.Round), DataPrice: v.cfg.DataPrice}
	if m.Groups, err = c.GroupCount(ctx, nil); err != nil {
		return nil, err
	}
	if group <= m.Groups {
		if m.Group, err = readGroup(ctx, c, group, now); err != nil {
			return nil, err
		}
	}
	if err := v.readDisputes(m.L1Block, func(from, to uint64) ([]marketplace.DisputeEvent, error) {
		return c.Disputes(ctx, logSource{v.cfg.Chain}, from, to)
	}); err != nil {
		return nil, err
	}
	m.Disputes = append([]MarketDispute{}, v.disputes...)
	return m, nil
}

// readDisputes adds the events up to an L1 block. It keeps its progress after an error, because a provider that limits
// the range of a query can need more time for a week of logs than one request has.
func (v *viewer) readDisputes(last uint64, read func(from, to uint64) ([]marketplace.DisputeEvent, error)) error {
	for v.nextLog = max(v.nextLog, last-min(last, disputeLookBack)); v.nextLog <= last; {
		to := min(last, v.nextLog+disputeChunk-1)
		events, err := read(v.nextLog, to)
		if err != nil {
			return err
		}
		v.addDisputes(events)
		v.nextLog = to + 1
	}
	return nil
}

// addDisputes adds events that are newer than all known ones.
func (v *viewer) addDisputes(events []marketplace.DisputeEvent) {
	var added []MarketDispute
	for _, e := range slices.Backward(events) {
		d := MarketDispute{Kind: strings.ToLower(e.Kind), Preconfer: e.Preconfer, Round: e.Round, Number: e.Number,
			Account: e.Account, Amount: "0", L1Block: e.L1Block, Tx: e.Tx}
		if e.Amount != nil {
			d.Amount = e.Amount.String()
		}
		added = append(added, d)
	}
	v.disputes = append(added, v.disputes...)
	// A challenge that anyone can raise must not displace a promise that was proven broken.
	for i := len(v.disputes) - 1; i >= 0 && len(v.disputes) > maxDisputes; i-- {
		if kind := v.disputes[i].Kind; kind == "challenged" || kind == "answered" {
			v.disputes = slices.Delete(v.disputes, i, i+1)
		}
	}
	v.disputes = v.disputes[:min(len(v.disputes), maxDisputes)]
}

// countingCaller counts the calls to a contract.
type countingCaller struct {
	chain.View
	count int
}

func (c *countingCaller) CallContract(ctx context.Context, msg ethereum.CallMsg, block *big.Int) ([]byte, error) {
	c.count++
	return c.View.CallContract(ctx, msg, block)
}

// logSource adapts a Chain to ethlogs.Source.
type logSource struct{ *chain.Chain }

func (s logSource) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error) {
	return s.Logs(ctx, q)
}

func (s logSource) HeaderByNumber(ctx context.Context, number *big.Int) (*gethtypes.Header, error) {
	ref, err := s.Finalized(ctx)
	if err == nil && number != nil && number.IsUint64() {
		ref, err = s.Number(ctx, number.Uint64())
	}
	if err != nil {
		return nil, err
	}
	return s.Header(ctx, ref.Hash)
}
