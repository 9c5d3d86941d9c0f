package enroll

import (
	"cmp"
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
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/bls"
	core "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// FullMagnitude allocates all of an operator's stake in a strategy.
const FullMagnitude uint64 = 1e18

// MaxSocket is the maximum length of an operator's host:port address in EspressoAVS, in bytes.
const MaxSocket = 255

// NoSocket is the value of Config.Socket for a node that accepts no connections. Such an operator has an empty socket
// in the stake table. It is a member like any other, so it earns rewards and can be slashed.
const NoSocket = deployment.NoSocket

// Chain is the part of an Ethereum client that this package needs. *ethclient.Client implements it.
type Chain interface {
	bind.ContractBackend
	ethereum.ChainIDReader
	BlockNumber(ctx context.Context) (uint64, error)
	BalanceAt(ctx context.Context, account common.Address, block *big.Int) (*big.Int, error)
	NonceAt(ctx context.Context, account common.Address, block *big.Int) (uint64, error)
	TransactionReceipt(ctx context.Context, hash common.Hash) (*types.Receipt, error)
}

// Wallet is the Ethereum account that sends the operator's transactions. Sign may be nil for read-only use.
type Wallet struct {
	Address common.Address
	Sign    func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error)
}

// FromKey returns a Wallet for a private key in memory.
func FromKey(key *ecdsa.PrivateKey) Wallet {
	return Wallet{
		Address: crypto.PubkeyToAddress(key.PublicKey),
		Sign: func(_ context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
			return types.SignTx(tx, types.LatestSignerForChainID(chainID), key)
		},
	}
}

// BLS signs with the operator's consensus key. *bls.SecretKey implements it, and a remote signer can too.
type BLS interface {
	Public() *bls.PublicKey
	Sign(digest core.Hash) core.Signature
}

// Config describes the desired state of an operator. All amounts are totals rather than increments, so running twice
// deposits only once.
type Config struct {
	Deployment *deploy.Deployment
	Wallet     Wallet
	// Operator is the operator that the wallet acts for, as an admin or appointee in EigenLayer's PermissionController.
	// The default is the wallet itself.
	Operator common.Address
	BLS      BLS // May be nil for read-only use.
	// ReplaceKey permanently deregisters a different key that the operator has registered. The operator must have left
	// the set.
	ReplaceKey bool
	Socket     string // The address at which peers reach the node, in at most MaxSocket bytes, or NoSocket.
	// Set is the operator set whose stake an operation acts on. Every operator joins set 0. Set 1 is optional, and its
	// slashed stake pays the reporters of offenses.
	Set uint32
	// AnySet lets an operation also act on the stake of set 1, if Set is 0.
	AnySet bool
	// Strategy is the strategy to act on. By default, an operation chooses the first one that holds the stake.
	Strategy common.Address
	// Deposit is the operator's own stake after slashes, in the token's smallest unit. Leave it nil if the stake comes
	// from delegation or an EigenPod.
	Deposit *big.Int
	// Magnitude is the fraction of the remaining stake to allocate, where FullMagnitude is 100%. If it is 0, an
	// existing allocation is kept, one that a former member is still deallocating is restored, or else everything is
	// allocated.
	Magnitude       uint64
	AllocationDelay uint32      // The number of blocks until an allocation takes effect.
	ChangeDelay     bool        // Whether to replace an existing allocation delay with AllocationDelay.
	MetadataURI     string      // The URI of the operator's metadata, or empty to keep the current one.
	MaxFee          *big.Int    // The maximum fee per gas, in wei. The default is DefaultMaxFee.
	Observe         func(Event) // Optionally receives progress events, in order.
	// Sender sends the wallet's transactions, with its own fee limit. The caller must call Sender.Finish after each
	// call of Operator.Do. If Sender is nil, each operation uses one whose record of sent transactions is only kept in
	// memory.
	Sender *poster.Sender
	// Notify optionally receives warnings, and a message for all stake that an operation leaves out.
	Notify func(message string)
	// ConfirmDefault is called if Magnitude is 0 and the plan makes delegators' stake slashable, or allocates
	// everything for a former member. If it returns an error, nothing is sent. If it is nil, Notify gets the
	// warning.
	ConfirmDefault func(warning string) error
}

func (c Config) validate() error {
	var errs []error
	if c.Deployment == nil {
		errs = append(errs, errors.New("the deployment is missing"))
	} else if err := c.Deployment.Validate(); err != nil {
		errs = append(errs, err)
	}
	if c.Wallet.Address == (common.Address{}) {
		errs = append(errs, errors.New("the operator's Ethereum account is missing"))
	}
	if len(c.Socket) > MaxSocket {
		errs = append(errs, fmt.Errorf("the socket has %d bytes, but at most %d are allowed", len(c.Socket),
			MaxSocket))
	}
	if c.Deposit != nil && c.Deposit.Sign() < 0 {
		errs = append(errs, errors.New("the deposit is negative"))
	}
	if c.MaxFee != nil && c.MaxFee.Sign() <= 0 {
		errs = append(errs, errors.New("the fee limit is zero"))
	}
	if c.Set > 1 {
		errs = append(errs, fmt.Errorf("invalid operator set %d: use 0 or 1", c.Set))
	} else if c.Deployment != nil && c.Set == 1 && c.Strategy == (common.Address{}) &&
		len(c.Deployment.Redistributing) == 0 {
		errs = append(errs, errors.New("the deployment file lists no strategy for operator set 1: specify one"))
	}
	if c.Magnitude > FullMagnitude {
		errs = append(errs, fmt.Errorf("magnitude %d is more than all of the stake (%d)", c.Magnitude,
			FullMagnitude))
	}
	return errors.Join(errs...)
}

// operator returns the operator's address, which defaults to that of the wallet.
func (c *Config) operator() common.Address {
	if c.Operator != (common.Address{}) {
		return c.Operator
	}
	return c.Wallet.Address
}

// scope returns the stake that an operation may act on.
func (c *Config) scope() position.Scope {
	if c.AnySet && c.Set == 0 {
		return position.Scope{Sets: []uint32{0, 1}, Strategy: c.Strategy}
	}
	return position.Scope{Sets: []uint32{c.Set}, Strategy: c.Strategy}
}

// Operator plans and sends the transactions of one operator on one deployment.
type Operator struct {
	cfg              Config
	chain            Chain
	lastReceiptBlock uint64 // The block of the last receipt. State from an earlier block is stale.
	// nonce is the account's nonce at the L1 block that was read last. A transaction that was planned on that block's
	// state must use it.
	nonce       uint64
	metadataURI string        // The last metadata URI known to be on chain. Only logs record it.
	pace        time.Duration // The block time, or 0 if it has not been measured yet.
}

// New returns an Operator, or an error if the configuration is invalid. It does not access the chain.
func New(chain Chain, cfg Config) (*Operator, error) {
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("invalid operator configuration:\n%w", err)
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
	if cfg.Notify == nil {
		cfg.Notify = func(string) {}
	}
	if cfg.ConfirmDefault == nil {
		cfg.ConfirmDefault = func(warning string) error {
			cfg.Notify("warning: " + warning)
			return nil
		}
	}
	return &Operator{cfg: cfg, chain: chain}, nil
}

// Plan returns the steps that remain until the operator is registered as configured, in order. It returns an error with
// the reason if they cannot succeed.
func (o *Operator) Plan(ctx context.Context) ([]Step, error) { return o.Run(ctx, false) }

// Run executes the plan until no step remains, and returns the steps that it executed. If broadcast is false, it only
// returns the plan. An interrupted Run can be started again. A member of operator set 0 needs no BLS key or socket.
func (o *Operator) Run(ctx context.Context, broadcast bool) ([]Step, error) {
	c, selected := o.cfg, position.Joining{}
	return o.run(ctx, broadcast, func(b *stepBuilder, v *chainState) {
		// The previous fraction is only visible until its deallocation takes effect, which the plan waits for.
		c.Magnitude = cmp.Or(c.Magnitude, v.PreviousFraction(c.scope()))
		selected = plan(b, v, c, selected)
	})
}
