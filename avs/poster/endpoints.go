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
	"github.com/espresso-avs/espresso/avs/internal/heads"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/failover"
)

// quietPeriod is how long an endpoint is skipped after a timeout, as long as others respond. Waiting for it again would
// delay every request.
const quietPeriod = 15 * time.Second

// Endpoint is one Ethereum RPC endpoint. Name appears in logs and must not contain secrets.
type Endpoint struct {
	Name  string
	Chain Chain
}

// Endpoints implements Chain on top of several endpoints. Transactions are sent to all of them, and reads go to the
// best one that responds. An endpoint that is offline, hangs or lags is logged and skipped until it recovers.
type Endpoints struct {
	group *failover.Group[Chain]
	heads *heads.Tracker[Chain]
	log   zerolog.Logger

	mu        sync.Mutex // Guards unhealthy.
	unhealthy map[*member]bool
}

type member = failover.Member[Chain]

// NewEndpoints combines the given endpoints without contacting them, and returns an error if there are none. timeout
// applies to one request to one endpoint, and defaults to 3 seconds.
func NewEndpoints(timeout time.Duration, log zerolog.Logger, endpoints ...Endpoint) (*Endpoints, error) {
	if len(endpoints) == 0 {
		return nil, errors.New("sending transactions requires at least one Ethereum endpoint")
	}
	if timeout == 0 {
		timeout = 3 * time.Second
	}
	members := make([]*member, len(endpoints))
	for i, e := range endpoints {
		members[i] = &member{Name: e.Name, Endpoint: e.Chain}
	}
	group := failover.New(failover.Options{Timeout: timeout, Skip: quietPeriod}, members...)
	en := &Endpoints{group: group, log: log, unhealthy: map[*member]bool{}}
	en.heads = heads.NewTracker(group, func(ctx context.Context, c Chain, number *big.Int) (*types.Header, error) {
		return c.HeaderByNumber(ctx, number)
	}, en.updateHealth)
	return en, nil
}

// readCurrent returns the first response of an endpoint that is not behind. Outdated state could make the account pay
// for a transaction that reverts.
func readCurrent[R any](ctx context.Context, en *Endpoints, request failover.Request[Chain, R]) (R, error) {
	return failover.FirstOf(ctx, en.group, en.group.Current(), request)
}

// healthy returns the available endpoints that had a current head when it was last read, or all if none had.
func (en *Endpoints) healthy() []*member {
	en.mu.Lock()
	defer en.mu.Unlock()
	members := slices.DeleteFunc(en.group.Available(), func(e *member) bool { return en.unhealthy[e] })
	if len(members) == 0 {
		return en.group.Available()
	}
	return members
}

// updateHealth records the result of a request, and logs when the endpoint becomes unhealthy or recovers.
func (en *Endpoints) updateHealth(e *member, err error) {
	en.mu.Lock()
	defer en.mu.Unlock()
	switch {
	case err == nil && en.unhealthy[e]:
		en.log.Info().Str("endpoint", e.Name).Msg("Ethereum endpoint recovered")
	case err != nil && !en.unhealthy[e]:
		en.log.Warn().Str("endpoint", e.Name).Err(err).Msg("skipping unhealthy Ethereum endpoint")
	}
	en.unhealthy[e] = err != nil
}

// ChainID returns the chain ID of the endpoints that respond. It returns an error if they disagree, because sending
// transactions to the wrong chain could lose funds.
func (en *Endpoints) ChainID(ctx context.Context) (*big.Int, error) {
	var id *big.Int
	var errs []error
	request := func(ctx context.Context, c Chain) (*big.Int, error) {
		return c.ChainID(ctx)
	}
	for _, got := range failover.Poll(ctx, en.group, request) {
		switch {
		case got.Err != nil:
			errs = append(errs, got.Err)
		case id != nil && id.Cmp(got.Value) != 0:
			return nil, fmt.Errorf("endpoints serve different chains: %s and %s (%s)", id, got.Value, got.From.Name)
		default:
			id = got.Value
		}
	}
	if id == nil {
		return nil, errors.Join(errs...)
	}
	return id, nil
}

// HeaderByNumber returns a block header. If number is nil, it queries all endpoints for their head, and only reads from
// those that are up to date from then on.
func (en *Endpoints) HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error) {
	if number == nil {
		return en.heads.Compare(ctx)
	}
	return readCurrent(ctx, en, func(ctx context.Context, c Chain) (*types.Header, error) {
		return c.HeaderByNumber(ctx, number)
	})
}

// NonceAt returns the account's nonce from the best endpoint that responds.
func (en *Endpoints) NonceAt(ctx context.Context, a common.Address, number *big.Int) (uint64, error) {
	return readCurrent(ctx, en, func(ctx context.Context, c Chain) (uint64, error) {
		return c.NonceAt(ctx, a, number)
	})
}

// BalanceAt returns the account's balance from the best endpoint that responds.
func (en *Endpoints) BalanceAt(ctx context.Context, a common.Address, number *big.Int) (*big.Int, error) {
	return readCurrent(ctx, en, func(ctx context.Context, c Chain) (*big.Int, error) {
		return balanceAt(ctx, c, a, number)
	})
}

// SuggestGasTipCap returns the suggested priority fee from the best endpoint that responds.
func (en *Endpoints) SuggestGasTipCap(ctx context.Context) (*big.Int, error) {
	return readCurrent(ctx, en, func(ctx context.Context, c Chain) (*big.Int, error) {
		return c.SuggestGasTipCap(ctx)
	})
}

// EstimateGas returns the first successful estimate. It only returns a revert if no endpoint succeeds.
func (en *Endpoints) EstimateGas(ctx context.Context, call ethereum.CallMsg) (uint64, error) {
	var reverted error
	gas, err := readCurrent(ctx, en, func(ctx context.Context, c Chain) (uint64, error) {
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

// Reverts reports whether an RPC error is a contract revert, as opposed to a failure of the endpoint.
func Reverts(err error) bool {
	if err == nil {
		return false
	}
	_, ok := revert.Data(err)
	return ok || strings.Contains(err.Error(), "execution reverted")
}

// SendTransaction sends the transaction to every endpoint, and succeeds if one that is not behind accepts it.
func (en *Endpoints) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	var errs []error
	request := func(ctx context.Context, c Chain) (struct{}, error) {
		return struct{}{}, c.SendTransaction(ctx, tx)
	}
	current := en.group.Current()
	for _, got := range failover.All(ctx, en.group, en.group.Available(), request) {
		if !slices.Contains(current, got.From) {
			got.Err = fmt.Errorf("%s is behind the other endpoints", got.From.Name)
		}
		if got.Err == nil {
			return nil
		}
		if ethrpc.Known(got.Err) {
			return got.Err // This lets the caller see that the transaction was not new.
		}
		errs = append(errs, got.Err)
	}
	return errors.Join(errs...)
}

// TransactionReceipt returns the receipt if any healthy endpoint has it. It returns an error if endpoints have
// conflicting receipts, as they can during a reorg, and ethereum.NotFound if none that responds has one.
func (en *Endpoints) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	var found *types.Receipt
	var errs []error
	missing := false
	request := func(ctx context.Context, c Chain) (*types.Receipt, error) {
		return c.TransactionReceipt(ctx, tx)
	}
	for _, got := range failover.All(ctx, en.group, en.healthy(), request) {
		switch {
		case errors.Is(got.Err, ethereum.NotFound):
			missing = true
		case got.Err != nil:
			errs = append(errs, got.Err)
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
		return nil, errors.Join(errs...)
	}
}
