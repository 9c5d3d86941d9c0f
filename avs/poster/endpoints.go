package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/revert"
)

// maxLag is how many blocks an endpoint may be behind the others before it is asked last.
const maxLag = 3

// quietPeriod is how long an endpoint that did not answer in time is left alone while others answer: waiting for it
// would hold up everything.
const quietPeriod = 15 * time.Second

// Endpoint is one way to Ethereum. Name is for logs and must hold no secret.
type Endpoint struct {
	Name  string
	Chain Chain
}

// Endpoints is a Chain over several endpoints: what is sent goes to all of them, what is read comes from the best one
// that answers. An endpoint that is dead, hangs, serves another chain or lags is passed over with a reason in the log,
// and comes back by itself.
type Endpoints struct {
	patience time.Duration // with one endpoint
	log      zerolog.Logger

	mu   sync.Mutex       // guards ends and what is in them
	ends []*endpointState // best first
}

type endpointState struct {
	Endpoint
	fault       string    // why it was passed over last
	silentSince time.Time // when it last gave no answer in time
}

// NewEndpoints asks nobody anything. Patience is how long one endpoint may take for one answer; 0 is 3 s.
func NewEndpoints(patience time.Duration, log zerolog.Logger, endpoints ...Endpoint) (*Endpoints, error) {
	if len(endpoints) == 0 {
		return nil, errors.New("posting needs at least one Ethereum endpoint")
	}
	if patience == 0 {
		patience = 3 * time.Second
	}
	s := &Endpoints{patience: patience, log: log}
	for _, e := range endpoints {
		s.ends = append(s.ends, &endpointState{Endpoint: e})
	}
	return s, nil
}

// ordered are the endpoints to ask, the best first.
func (s *Endpoints) ordered() []*endpointState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.responsive(s.ends)
}

// responsive leaves out who was silent a moment ago, unless that is everybody.
func (s *Endpoints) responsive(ends []*endpointState) []*endpointState {
	now := time.Now()
	list := slices.DeleteFunc(slices.Clone(ends), func(e *endpointState) bool {
		return now.Sub(e.silentSince) < quietPeriod
	})
	if len(list) == 0 {
		return slices.Clone(ends)
	}
	return list
}

// healthy are the endpoints without a fault; all of them when none is.
func (s *Endpoints) healthy() []*endpointState {
	s.mu.Lock()
	defer s.mu.Unlock()
	ends := slices.DeleteFunc(slices.Clone(s.ends), func(e *endpointState) bool { return e.fault != "" })
	if len(ends) == 0 {
		return s.responsive(s.ends)
	}
	return ends
}

// logFault logs an endpoint's fault once, and its return.
func (s *Endpoints) logFault(e *endpointState, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fault := ""
	if err != nil {
		fault = err.Error()
	}
	switch {
	case fault == "" && e.fault != "":
		s.log.Info().Str("endpoint", e.Name).Msg("Ethereum endpoint is back")
	case fault != "" && e.fault == "":
		s.log.Warn().Str("endpoint", e.Name).Err(err).Msg("Ethereum endpoint passed over")
	}
	e.fault = fault
}

// reply is what one endpoint said.
type reply[T any] struct {
	from  *endpointState
	value T
	err   error
}

// askOne puts one question to one endpoint.
func askOne[T any](ctx context.Context, s *Endpoints, e *endpointState,
	question func(context.Context, Chain) (T, error)) reply[T] {
	ctx, cancel := context.WithTimeout(ctx, s.patience)
	defer cancel()
	v, err := question(ctx, e.Chain)
	s.setSilent(e, errors.Is(ctx.Err(), context.DeadlineExceeded))
	if err != nil {
		err = fmt.Errorf("%s: %w", e.Name, err)
	}
	return reply[T]{e, v, err}
}

// setSilent remembers who was silent.
func (s *Endpoints) setSilent(e *endpointState, silent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e.silentSince = time.Time{}
	if silent {
		e.silentSince = time.Now()
	}
}

// askAll asks every endpoint at the same time; answers come best endpoint first.
func askAll[T any](ctx context.Context, s *Endpoints, ends []*endpointState,
	question func(context.Context, Chain) (T, error)) []reply[T] {
	out := make([]reply[T], len(ends))
	var group sync.WaitGroup
	for i, e := range ends {
		group.Go(func() { out[i] = askOne(ctx, s, e, question) })
	}
	group.Wait()
	return out
}

// askInTurn asks one endpoint after the other until one answers.
func askInTurn[T any](ctx context.Context, s *Endpoints, question func(context.Context, Chain) (T, error)) (T, error) {
	var faults []error
	var none T
	for _, e := range s.ordered() {
		got := askOne(ctx, s, e, question)
		if got.err == nil {
			return got.value, nil
		}
		faults = append(faults, got.err)
		if ctx.Err() != nil {
			break
		}
	}
	return none, errors.Join(faults...)
}

// ChainID is the id on which the endpoints that answer agree: on another chain money would be lost.
func (s *Endpoints) ChainID(ctx context.Context) (*big.Int, error) {
	var id *big.Int
	var faults []error
	for _, got := range askAll(ctx, s, s.ordered(), func(ctx context.Context, c Chain) (*big.Int, error) {
		return c.ChainID(ctx)
	}) {
		switch {
		case got.err != nil:
			faults = append(faults, got.err)
		case id != nil && id.Cmp(got.value) != 0:
			return nil, fmt.Errorf("endpoints serve different chains: %s and %s (%s)", id, got.value, got.from.Name)
		default:
			id = got.value
		}
	}
	if id == nil {
		return nil, errors.Join(faults...)
	}
	return id, nil
}

// HeaderByNumber without a number asks all endpoints and puts those that are up to date first. Of three or more the
// highest claim alone is not believed.
func (s *Endpoints) HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error) {
	question := func(ctx context.Context, c Chain) (*types.Header, error) { return c.HeaderByNumber(ctx, number) }
	if number != nil {
		return askInTurn(ctx, s, question)
	}
	var heights []uint64
	var faults []error
	answers := askAll(ctx, s, s.ordered(), question)
	for _, got := range answers {
		if got.err == nil {
			heights = append(heights, got.value.Number.Uint64())
		} else {
			faults = append(faults, got.err)
		}
	}
	if len(heights) == 0 {
		return nil, errors.Join(faults...)
	}
	slices.Sort(heights)
	best := heights[len(heights)-1]
	if len(heights) > 2 {
		best = heights[len(heights)-2]
	}
	return s.rank(answers, best), nil
}

// rank puts the endpoints in order by how far they are from the best height, and gives the head of the first.
func (s *Endpoints) rank(answers []reply[*types.Header], best uint64) *types.Header {
	distance := func(a reply[*types.Header]) uint64 {
		switch h := a.value; {
		case a.err != nil:
			return 1 << 63
		case h.Number.Uint64() > best:
			return h.Number.Uint64() - best
		default:
			return best - h.Number.Uint64()
		}
	}
	slices.SortStableFunc(answers, func(a, b reply[*types.Header]) int {
		da, db := distance(a), distance(b)
		if da <= maxLag && db <= maxLag { // nearly level: keep the order, so that reads do not jump between endpoints
			da, db = 0, 0
		}
		switch {
		case da < db:
			return -1
		case da > db:
			return 1
		default:
			return 0
		}
	})
	ends := make([]*endpointState, len(answers))
	for i, a := range answers {
		ends[i] = a.from
		fault := a.err
		if d := distance(a); fault == nil && d > maxLag {
			fault = fmt.Errorf("its head is %d blocks from that of the others", d)
		}
		s.logFault(a.from, fault)
	}
	s.mu.Lock()
	for _, e := range s.ends {
		if !slices.Contains(ends, e) { // it was not asked
			ends = append(ends, e)
		}
	}
	s.ends = ends
	s.mu.Unlock()
	return answers[0].value
}

// NonceAt fails over.
func (s *Endpoints) NonceAt(ctx context.Context, a common.Address, number *big.Int) (uint64, error) {
	return askInTurn(ctx, s, func(ctx context.Context, c Chain) (uint64, error) { return c.NonceAt(ctx, a, number) })
}

// BalanceAt returns the account's balance from the best endpoint that responds.
func (s *Endpoints) BalanceAt(ctx context.Context, a common.Address, number *big.Int) (*big.Int, error) {
	return askInTurn(ctx, s, func(ctx context.Context, c Chain) (*big.Int, error) {
		return balanceAt(ctx, c, a, number)
	})
}

// SuggestGasTipCap fails over.
func (s *Endpoints) SuggestGasTipCap(ctx context.Context) (*big.Int, error) {
	return askInTurn(ctx, s, func(ctx context.Context, c Chain) (*big.Int, error) { return c.SuggestGasTipCap(ctx) })
}

// EstimateGas gives the first endpoint's estimate; a revert counts when no endpoint says otherwise.
func (s *Endpoints) EstimateGas(ctx context.Context, call ethereum.CallMsg) (uint64, error) {
	var reverted, faults []error
	for _, e := range s.ordered() {
		got := askOne(ctx, s, e, func(ctx context.Context, c Chain) (uint64, error) { return c.EstimateGas(ctx, call) })
		switch {
		case got.err == nil:
			return got.value, nil
		case Reverts(got.err):
			reverted = append(reverted, got.err)
		default:
			faults = append(faults, got.err)
		}
	}
	if len(reverted) > 0 {
		return 0, reverted[0]
	}
	return 0, errors.Join(faults...)
}

// Reverts reports whether an RPC error says that the contract refused, as opposed to a fault of the endpoint.
func Reverts(err error) bool {
	if err == nil {
		return false
	}
	_, ok := revert.Data(err)
	return ok || strings.Contains(err.Error(), "execution reverted")
}

// SendTransaction hands the transaction to every endpoint: one pool that takes it suffices.
func (s *Endpoints) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	var faults []error
	for _, got := range askAll(ctx, s, s.ordered(), func(ctx context.Context, c Chain) (struct{}, error) {
		return struct{}{}, c.SendTransaction(ctx, tx)
	}) {
		if got.err == nil {
			return nil
		}
		if ethrpc.Known(got.err) {
			return got.err // so the caller does not take it for news
		}
		faults = append(faults, got.err)
	}
	return errors.Join(faults...)
}

// TransactionReceipt is the receipt that any sound endpoint knows. Endpoints that are on different branches give no
// answer until they agree. NotFound when all that answer say so.
func (s *Endpoints) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	var found *types.Receipt
	var faults []error
	missing := false
	for _, got := range askAll(ctx, s, s.healthy(), func(ctx context.Context, c Chain) (*types.Receipt, error) {
		return c.TransactionReceipt(ctx, tx)
	}) {
		switch {
		case errors.Is(got.err, ethereum.NotFound):
			missing = true
		case got.err != nil:
			faults = append(faults, got.err)
		case found == nil:
			found = got.value
		case found.BlockHash != got.value.BlockHash || found.Status != got.value.Status:
			return nil, fmt.Errorf("endpoints disagree about transaction %s: block %s or %s", tx, found.BlockHash,
				got.value.BlockHash)
		}
	}
	switch {
	case found != nil:
		return found, nil
	case missing:
		return nil, ethereum.NotFound
	default:
		return nil, errors.Join(faults...)
	}
}
