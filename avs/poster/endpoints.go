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
	"github.com/espresso-avs/espresso/internal/failover"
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
	group *failover.Group[Chain]
	log   zerolog.Logger

	mu        sync.Mutex // guards unhealthy
	unhealthy map[*member]bool
}

type (
	member      = failover.Member[Chain]
	headerReply = failover.Response[Chain, *types.Header]
)

// NewEndpoints makes no requests. patience is the timeout of one request to one endpoint, and defaults to 3 seconds.
func NewEndpoints(patience time.Duration, log zerolog.Logger, endpoints ...Endpoint) (*Endpoints, error) {
	if len(endpoints) == 0 {
		return nil, errors.New("posting needs at least one Ethereum endpoint")
	}
	if patience == 0 {
		patience = 3 * time.Second
	}
	members := make([]*member, len(endpoints))
	for i, e := range endpoints {
		members[i] = &member{Name: e.Name, Endpoint: e.Chain}
	}
	group := failover.New(failover.Options{Timeout: patience, Skip: quietPeriod}, members...)
	return &Endpoints{group: group, log: log, unhealthy: map[*member]bool{}}, nil
}

// healthy returns the available endpoints that had a current head when it was last read, or all if none had.
func (s *Endpoints) healthy() []*member {
	s.mu.Lock()
	defer s.mu.Unlock()
	ends := slices.DeleteFunc(s.group.Available(), func(e *member) bool { return s.unhealthy[e] })
	if len(ends) == 0 {
		return s.group.Available()
	}
	return ends
}

// logFault logs when an endpoint becomes unhealthy, and when it recovers.
func (s *Endpoints) logFault(e *member, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err == nil && s.unhealthy[e]:
		s.log.Info().Str("endpoint", e.Name).Msg("Ethereum endpoint is back")
	case err != nil && !s.unhealthy[e]:
		s.log.Warn().Str("endpoint", e.Name).Err(err).Msg("Ethereum endpoint passed over")
	}
	s.unhealthy[e] = err != nil
}

// ChainID is the id on which the endpoints that answer agree: on another chain money would be lost.
func (s *Endpoints) ChainID(ctx context.Context) (*big.Int, error) {
	var id *big.Int
	var faults []error
	request := func(ctx context.Context, c Chain) (*big.Int, error) {
		return c.ChainID(ctx)
	}
	for _, got := range failover.All(ctx, s.group, s.group.Available(), request) {
		switch {
		case got.Err != nil:
			faults = append(faults, got.Err)
		case id != nil && id.Cmp(got.Value) != 0:
			return nil, fmt.Errorf("endpoints serve different chains: %s and %s (%s)", id, got.Value, got.From.Name)
		default:
			id = got.Value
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
		return failover.First(ctx, s.group, question)
	}
	var heights []uint64
	var faults []error
	answers := failover.All(ctx, s.group, s.group.Available(), question)
	for _, got := range answers {
		if got.Err == nil {
			heights = append(heights, got.Value.Number.Uint64())
		} else {
			faults = append(faults, got.Err)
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
func (s *Endpoints) rank(answers []headerReply, best uint64) *types.Header {
	distance := func(a headerReply) uint64 {
		switch h := a.Value; {
		case a.Err != nil:
			return 1 << 63
		case h.Number.Uint64() > best:
			return h.Number.Uint64() - best
		default:
			return best - h.Number.Uint64()
		}
	}
	slices.SortStableFunc(answers, func(a, b headerReply) int {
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
	ends := make([]*member, len(answers))
	for i, a := range answers {
		ends[i] = a.From
		fault := a.Err
		if d := distance(a); fault == nil && d > maxLag {
			fault = fmt.Errorf("its head is %d blocks from that of the others", d)
		}
		s.logFault(a.From, fault)
	}
	s.group.Prefer(ends...)
	return answers[0].Value
}

// NonceAt fails over.
func (s *Endpoints) NonceAt(ctx context.Context, a common.Address, number *big.Int) (uint64, error) {
	return failover.First(ctx, s.group, func(ctx context.Context, c Chain) (uint64, error) {
		return c.NonceAt(ctx, a, number)
	})
}

// BalanceAt returns the account's balance from the best endpoint that responds.
func (s *Endpoints) BalanceAt(ctx context.Context, a common.Address, number *big.Int) (*big.Int, error) {
	return failover.First(ctx, s.group, func(ctx context.Context, c Chain) (*big.Int, error) {
		return balanceAt(ctx, c, a, number)
	})
}

// SuggestGasTipCap fails over.
func (s *Endpoints) SuggestGasTipCap(ctx context.Context) (*big.Int, error) {
	return failover.First(ctx, s.group, func(ctx context.Context, c Chain) (*big.Int, error) {
		return c.SuggestGasTipCap(ctx)
	})
}

// EstimateGas gives the first endpoint's estimate; a revert counts when no endpoint says otherwise.
func (s *Endpoints) EstimateGas(ctx context.Context, call ethereum.CallMsg) (uint64, error) {
	var reverted error
	gas, err := failover.First(ctx, s.group, func(ctx context.Context, c Chain) (uint64, error) {
		gas, err := c.EstimateGas(ctx, call)
		if reverted == nil && Reverts(err) {
			reverted = err
		}
		return gas, err
	})
	if err != nil && reverted != nil {
		return 0, reverted
	}
	return gas, err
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
	request := func(ctx context.Context, c Chain) (struct{}, error) {
		return struct{}{}, c.SendTransaction(ctx, tx)
	}
	for _, got := range failover.All(ctx, s.group, s.group.Available(), request) {
		if got.Err == nil {
			return nil
		}
		if ethrpc.Known(got.Err) {
			return got.Err // so the caller does not take it for news
		}
		faults = append(faults, got.Err)
	}
	return errors.Join(faults...)
}

// TransactionReceipt is the receipt that any sound endpoint knows. Endpoints that are on different branches give no
// answer until they agree. NotFound when all that answer say so.
func (s *Endpoints) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	var found *types.Receipt
	var faults []error
	missing := false
	request := func(ctx context.Context, c Chain) (*types.Receipt, error) {
		return c.TransactionReceipt(ctx, tx)
	}
	for _, got := range failover.All(ctx, s.group, s.healthy(), request) {
		switch {
		case errors.Is(got.Err, ethereum.NotFound):
			missing = true
		case got.Err != nil:
			faults = append(faults, got.Err)
		case found == nil:
			found = got.Value
		case found.BlockHash != got.Value.BlockHash || found.Status != got.Value.Status:
			return nil, fmt.Errorf("endpoints disagree about transaction %s: block %s or %s", tx, found.BlockHash,
				got.Value.BlockHash)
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
