package enroll

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/bls"
	core "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// FullMagnitude allocates all of an operator's stake in a strategy.
const FullMagnitude uint64 = 1e18

// MaxSocket is the longest socket that EspressoAVS stores, in bytes.
const MaxSocket = 255

// Chain is the part of an Ethereum client that enrolling needs; *ethclient.Client is one.
type Chain interface {
	bind.ContractBackend
	ethereum.ChainIDReader
	BlockNumber(ctx context.Context) (uint64, error)
	BalanceAt(ctx context.Context, account common.Address, block *big.Int) (*big.Int, error)
	NonceAt(ctx context.Context, account common.Address, block *big.Int) (uint64, error)
	TransactionReceipt(ctx context.Context, hash common.Hash) (*types.Receipt, error)
}

// Wallet is the operator's Ethereum account. Sign may be nil for one that only looks.
type Wallet struct {
	Address common.Address
	Sign    func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error)
}

// FromKey is a wallet around a key in memory.
func FromKey(key *ecdsa.PrivateKey) Wallet {
	return Wallet{
		Address: crypto.PubkeyToAddress(key.PublicKey),
		Sign: func(_ context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
			return types.SignTx(tx, types.LatestSignerForChainID(chainID), key)
		},
	}
}

// BLS is the operator's consensus key; *bls.SecretKey is one. A remote signer can be another.
type BLS interface {
	Public() *bls.PublicKey
	Sign(digest core.Hash) core.Signature
}

// Config says what the operator wants to be. All amounts are targets, not additions: running twice deposits once.
type Config struct {
	Deployment *deploy.Deployment
	Wallet     Wallet
	// whom the wallet acts for, as an admin or appointee of EigenLayer's PermissionController; zero: itself
	Operator common.Address
	BLS      BLS // nil: look only
	// give up another key that is registered for this operator, for good; only who has left the set can
	ReplaceKey bool
	Socket     string // where peers reach the node, at most MaxSocket bytes; empty: look only
	// operator set: 0, which everybody joins, or 1, whose slashed stake pays reporters, beside it
	Set      uint32
	Strategy common.Address // where to stake; zero: the deployment's first of the set
	// own deposit to reach, in the token's smallest unit; nil: none (stake comes from delegation or an EigenPod)
	Deposit *big.Int
	// share of the stake to allocate to the operator set, FullMagnitude is all; 0: what is allocated already, or all
	// for who has allocated nothing
	Magnitude       uint64
	AllocationDelay uint32      // blocks until an allocation counts
	ChangeDelay     bool        // AllocationDelay is also for who has another one already
	MetadataURI     string      // where the operator describes itself; empty: as it is
	MaxFee          *big.Int    // what a unit of gas may cost at most, in wei; nil: DefaultMaxFee
	Observe         func(Event) // called in order as things happen; may be nil
	// Sender sends the wallet's transactions, with its own fee limit. The caller calls its Finish after each Do. If
	// Sender is nil, each operation uses one that keeps its journal in memory.
	Sender *poster.Sender
}

func (c Config) validate() error {
	var faults []error
	if c.Deployment == nil {
		faults = append(faults, errors.New("the deployment is missing"))
	} else if err := c.Deployment.Validate(); err != nil {
		faults = append(faults, err)
	}
	if c.Wallet.Address == (common.Address{}) {
		faults = append(faults, errors.New("the operator's Ethereum account is missing"))
	}
	if len(c.Socket) > MaxSocket {
		faults = append(faults, fmt.Errorf("the socket has %d bytes, at most %d are stored", len(c.Socket), MaxSocket))
	}
	if c.Deposit != nil && c.Deposit.Sign() < 0 {
		faults = append(faults, errors.New("the deposit is negative"))
	}
	if c.MaxFee != nil && c.MaxFee.Sign() <= 0 {
		faults = append(faults, errors.New("the fee limit is zero"))
	}
	if c.Set > 1 {
		faults = append(faults, fmt.Errorf("operator set %d: there are 0 and 1", c.Set))
	} else if c.Deployment != nil && c.Set == 1 && c.Strategy == (common.Address{}) &&
		len(c.Deployment.Redistributing) == 0 {
		faults = append(faults, errors.New("the deployment file names no strategy of operator set 1: choose one"))
	}
	if c.Magnitude > FullMagnitude {
		faults = append(faults, fmt.Errorf("magnitude %d is more than all of the stake (%d)", c.Magnitude,
			FullMagnitude))
	}
	return errors.Join(faults...)
}

// operator is the account that is an operator, or wants to become one.
func (c *Config) operator() common.Address {
	if c.Operator != (common.Address{}) {
		return c.Operator
	}
	return c.Wallet.Address
}

// strategies are those of the operator set, as the deployment file names them.
func (c *Config) strategies() []common.Address {
	if c.Set == 1 {
		return c.Deployment.Redistributing
	}
	return c.Deployment.Strategies
}

// Operator is one operator on one deployment.
type Operator struct {
	cfg              Config
	chain            Chain
	lastReceiptBlock uint64 // block of our last receipt: state from before it is stale
	// of the account in the state looked at last: what was planned on it can only be sent with this one
	nonce       uint64
	metadataURI string        // the last one known to be on the chain, which only logs tell
	pace        time.Duration // between blocks; 0 until somebody asked
}

// New checks the configuration and sends nothing.
func New(chain Chain, cfg Config) (*Operator, error) {
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("operator's configuration:\n%w", err)
	}
	if cfg.Strategy == (common.Address{}) {
		cfg.Strategy = cfg.strategies()[0]
	}
	if cfg.Deposit == nil {
		cfg.Deposit = new(big.Int)
	}
	if cfg.MaxFee == nil {
		cfg.MaxFee = DefaultMaxFee
	}
	if cfg.Observe == nil {
		cfg.Observe = func(Event) {}
	}
	return &Operator{cfg: cfg, chain: chain}, nil
}

// Plan looks at the chain and lists what is missing, in order; an empty plan means that the operator is registered as
// configured. It is an error when the plan cannot succeed; the sentence says why.
func (o *Operator) Plan(ctx context.Context) ([]Step, error) {
	steps, err := o.missing(ctx)
	if err != nil {
		return nil, err
	}
	return steps, o.finishPlan(ctx, steps)
}

// finishPlan signs what a plan lacks for being sent by anybody, and tries it.
func (o *Operator) finishPlan(ctx context.Context, steps []Step) error {
	for i := range steps {
		if err := o.signRegistration(ctx, &steps[i]); err != nil {
			return fmt.Errorf("%s: %w", steps[i].Text, err)
		}
	}
	return o.simulate(ctx, steps)
}

func (o *Operator) missing(ctx context.Context) ([]Step, error) {
	if o.cfg.Set == 0 && (o.cfg.BLS == nil || o.cfg.Socket == "") {
		return nil, errors.New("registering needs the BLS key and a socket")
	}
	v, err := o.readState(ctx)
	if err != nil {
		return nil, err
	}
	return plan(v, o.cfg)
}

// Run plans, and with broadcast carries the plan out until nothing is missing. It returns the steps that it has done,
// or with broadcast false those that it would do. An interrupted Run may be started again.
func (o *Operator) Run(ctx context.Context, broadcast bool) ([]Step, error) {
	if !broadcast {
		return o.Plan(ctx)
	}
	return o.carryOut(ctx, o.missing)
}

// carryOut does the first missing step until none is missing.
func (o *Operator) carryOut(ctx context.Context, missing func(context.Context) ([]Step, error)) ([]Step, error) {
	var done []Step
	sender := o.sender(true)
	for pause := pollFirst; ; {
		if err := sender.Settle(ctx); err != nil {
			return done, err
		}
		steps, err := missing(ctx)
		if err != nil || len(steps) == 0 {
			return done, err
		}
		next := steps[0]
		if n := len(done); n > 0 && next.Kind != Wait && done[n-1].Kind == next.Kind {
			return done,
				fmt.Errorf("%q was mined but the chain does not show it: is another program using the account, or "+
					"does the RPC mix several nodes?", next.Kind)
		}
		err = o.doStep(ctx, sender, &next, o.planned())
		if errors.Is(err, poster.ErrNonceUsed) {
			if err := clock.Sleep(ctx, pause); err != nil {
				return done, err
			}
			pause = longerPause(pause)
			continue
		}
		if err != nil {
			return done, fmt.Errorf("%s: %w", next.Text, err)
		}
		done, pause = append(done, next), pollFirst
	}
}

// Deregister leaves both operator sets, or set 1 alone when that is the configured one; with broadcast false it only
// says what that would cost and mean. Leaving twice is no error. The stake stays slashable for the deallocation delay,
// and the node must keep its safety record: signatures from before still count.
func (o *Operator) Deregister(ctx context.Context, broadcast bool) ([]Step, error) {
	sender := o.sender(broadcast)
	if err := sender.Settle(ctx); err != nil {
		return nil, err
	}
	v, err := o.readState(ctx)
	if err != nil || len(setsToLeave(v, o.cfg)) == 0 {
		return nil, err
	}
	leave, err := leaveStep(v, o.cfg)
	if err != nil {
		return nil, err
	}
	steps := []Step{leave}
	if !broadcast {
		return steps, o.simulate(ctx, steps)
	}
	if err := o.doStep(ctx, sender, &steps[0], o.planned()); err != nil {
		return nil, fmt.Errorf("%s: %w", leave.Text, err)
	}
	return steps, nil
}
